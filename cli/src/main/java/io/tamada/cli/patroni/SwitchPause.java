package io.tamada.cli.patroni;

import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.StoredConfigEdit;
import io.tamada.config.DcsSettings;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.PauseNote;
import io.tamada.core.member.Member;
import io.tamada.core.port.ClusterStore;
import io.tamada.rest.control.ConfigPatch;
import io.tamada.rest.control.JsonBody;
import io.tamada.rest.control.PausePatch;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/// Pauses the cluster while the program of one member is replaced.
///
/// Neither Patroni nor the agent stops PostgreSQL when it exits during a pause. Nobody fences a
/// primary between the two programs, but no other member is promoted either.
///
/// The reason of the pause names the member. The pause is thus also a lock, for a playbook that
/// installs the package on all nodes at once.
final class SwitchPause {

    private static final String REASON = "tamada-patroni replaces the program of ";

    /// Both programs read this value of `pause` as true, and no command writes it. Patroni leaves
    /// the reason behind when it ends a pause, so the reason alone could match a later one.
    private static final String ON = "on";

    /// Who has paused the cluster.
    enum PauseHolder {
        NOBODY,
        THIS_MEMBER,
        ANOTHER_MEMBER,
        OPERATOR
    }

    private final DcsSettings store;
    private final String scope;
    private final String member;

    SwitchPause(DcsSettings store, String scope, String member) {
        this.store = store;
        this.scope = scope;
        this.member = member;
    }

    static PauseHolder holder(@Nullable ClusterConfig config, String member) {
        if (config == null || !config.pause()) {
            return PauseHolder.NOBODY;
        }
        String reason = Objects.requireNonNullElse(config.pauseNote().reason(), "");
        ObjectNode document = JsonBody.parse(config.json());
        if (!reason.startsWith(REASON)
                || document == null
                || !ON.equals(document.path("pause").stringValue(null))) {
            return PauseHolder.OPERATOR;
        }
        return reason.equals(REASON + member)
                ? PauseHolder.THIS_MEMBER
                : PauseHolder.ANOTHER_MEMBER;
    }

    PauseHolder holder() throws CommandException {
        return holder(view().config(), member);
    }

    ClusterView view() throws CommandException {
        return DcsOptions.read(store, scope).view();
    }

    /// Returns whether the cluster is now paused for this member or by an operator.
    boolean tryToBegin() throws CommandException {
        DcsOptions.Cluster cluster = DcsOptions.read(store, scope);
        Member self = cluster.view().member(member);
        return switch (holder(cluster.view().config(), member)) {
            case THIS_MEMBER, OPERATOR -> true;
            case ANOTHER_MEMBER -> false;
            // A member that still reports the previous pause may be about to act on its end.
            case NOBODY ->
                    self != null
                            && !self.pause()
                            && change(
                                    cluster,
                                    config ->
                                            PausePatch.begin(
                                                            config,
                                                            new PauseNote(REASON + member, null))
                                                    .put("pause", ON));
        };
    }

    /// Returns whether this member's pause has ended. Any other pause stays.
    boolean tryToEnd() throws CommandException {
        DcsOptions.Cluster cluster = DcsOptions.read(store, scope);
        return holder(cluster.view().config(), member) != PauseHolder.THIS_MEMBER
                || change(cluster, PausePatch::end);
    }

    /// Returns false if the change may not have been made, as after a concurrent change.
    private boolean change(DcsOptions.Cluster cluster, UnaryOperator<ObjectNode> patch)
            throws CommandException {
        return StoredConfigEdit.apply(
                        store,
                        scope,
                        cluster,
                        "tamada-patroni",
                        config -> ConfigPatch.apply(config, patch.apply(config)))
                instanceof ClusterStore.WriteResult.Done;
    }
}
