package io.tamada.core.switchover;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The standbys that a clean shutdown has to wait for, because the next primary is among them.
///
/// @param candidate the member that a switchover names, or the member through which it cascades;
///     null if no member is named.
/// @param successors the members that could be elected. If the candidate is not connected, the
///     shutdown waits until one of these has all WAL.
/// @param unknownSuccessor whether the next primary is outside this cluster, as it is when the
///     cluster is demoted. The shutdown then waits for every standby that makes progress.
public record WalRecipients(
        @Nullable String candidate, List<String> successors, boolean unknownSuccessor) {

    /// For a server that keeps its role: every standby can fetch the remaining WAL after the start.
    public static final WalRecipients NONE = new WalRecipients(null, List.of(), false);

    public WalRecipients {
        successors = List.copyOf(successors);
    }

    /// For a primary that gives up its role.
    public static WalRecipients of(
            MemberName self, @Nullable String candidate, ClusterConfig config, ClusterView view) {
        SyncState sync = config.synchronous().isOn() ? view.sync() : null;
        List<String> successors = new ArrayList<>();
        for (Member member : view.members()) {
            if (!member.name().equals(self)
                    && !member.tags().neverLeads()
                    && (sync == null || sync.standbys().isEmpty() || sync.lists(member.name()))) {
                successors.add(member.name().value());
            }
        }
        Member named = candidate == null ? null : view.member(candidate);
        return new WalRecipients(
                named == null ? candidate : directStandby(named, self, view),
                successors,
                config.standbyCluster());
    }

    private static String directStandby(Member member, MemberName self, ClusterView view) {
        Member current = member;
        // The number of members bounds a loop of replicatefrom tags.
        for (int hops = 0; hops < view.members().size(); hops++) {
            MemberName source = current.tags().replicateFrom();
            if (source == null || source.equals(self) || view.member(source) == null) {
                return current.name().value();
            }
            current = Objects.requireNonNull(view.member(source));
        }
        return member.name().value();
    }
}
