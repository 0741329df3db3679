package io.tamada.cli.change;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.MemberHealth;
import io.tamada.core.failover.SyncRace;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberRole;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// What can be rehearsed, and when not.
enum Drill {
    SWITCHOVER("hands the lead from %s to a standby"),
    RESTART("restarts the server of %s"),
    SERVER("kills the server of %s"),
    NODE("kills the server of %s, and stops its agent until another member leads");

    private final String description;

    Drill(String description) {
        this.description = description;
    }

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    String description(MemberName leader) {
        return description.formatted(leader);
    }

    /// Why it could hurt more than it has to; null when it would not.
    ///
    /// @param here the member on whose machine the command runs.
    @Nullable String whyNot(ClusterView view, MemberName here, boolean acceptsLoss) {
        Member leader = view.leaderMember();
        ClusterConfig config = Objects.requireNonNullElse(view.config(), ClusterConfig.DEFAULTS);
        if (leader == null || leader.role() != MemberRole.PRIMARY) {
            return "the cluster has no primary";
        }
        if (config.pause() || view.failover() != null) {
            return config.pause() ? "the cluster is paused" : "a switchover is asked for already";
        }
        for (Member member : view.members()) {
            String problem =
                    member.pendingRestart()
                            ? "it waits for a restart, which the drill could bring about"
                            : MemberHealth.lagBytes(view, member)
                                            > config.maximumLagOnFailoverBytes()
                                    ? "it is too far behind"
                                    : MemberHealth.problem(view, member);
            if (problem != null) {
                return member.name() + ": " + problem;
            }
        }
        if (this != RESTART
                && view.members().stream()
                        .noneMatch(
                                member ->
                                        MemberHealth.couldTakeOver(view, member)
                                                && SyncRace.whyForbidden(
                                                                member.name(), config, view)
                                                        == null)) {
            return "nobody could take over";
        }
        if (this == SWITCHOVER || this == RESTART) {
            return null;
        }
        if (!leader.name().equals(here)) {
            return "it kills processes, so it has to run on the machine of %s, with its file"
                    .formatted(leader.name());
        }
        boolean mayLose =
                (!config.synchronous().isOn() || view.sync() == null)
                        && (this == NODE || config.primaryStartTimeout().isZero());
        return mayLose && !acceptsLoss
                ? "replication is asynchronous, so the last commits of applications could be lost; --accept-loss takes that risk"
                : null;
    }
}
