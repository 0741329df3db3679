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

/// The kinds of drill, and the conditions under which each one is refused.
enum Drill {
    SWITCHOVER("switches over from %s to a standby"),
    RESTART("restarts PostgreSQL on %s"),
    SERVER("kills PostgreSQL on %s"),
    NODE("kills PostgreSQL on %s, and suspends its agent until another member is the leader");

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

    /// Returns why the drill could cause more disruption than intended, or null if it is safe.
    ///
    /// @param here the member on whose machine the command runs.
    @Nullable String whyNot(ClusterView view, MemberName here, boolean acceptsLoss) {
        Member leader = view.leaderMember();
        ClusterConfig config = Objects.requireNonNullElse(view.config(), ClusterConfig.DEFAULTS);
        if (leader == null || leader.role() != MemberRole.PRIMARY) {
            return "the cluster has no primary";
        }
        if (config.pause() || view.failover() != null) {
            return config.pause()
                    ? "the cluster is paused"
                    : "a switchover has already been requested";
        }
        for (Member member : view.members()) {
            String problem =
                    member.pendingRestart()
                            ? "it has a pending restart, which the drill could trigger"
                            : MemberHealth.lagBytes(view, member)
                                            > config.maximumLagOnFailoverBytes()
                                    ? "its replication lag exceeds maximum_lag_on_failover"
                                    : MemberHealth.problem(view, member);
            if (problem != null) {
                return member.name() + ": " + problem;
            }
        }
        if (this != RESTART
                && view.members().stream()
                        .noneMatch(member ->
                                MemberHealth.couldTakeOver(view, member)
                                        && SyncRace.whyForbidden(member.name(), config, view)
                                                == null)) {
            return "no standby is eligible to become the leader";
        }
        if (this == SWITCHOVER || this == RESTART) {
            return null;
        }
        if (!leader.name().equals(here)) {
            return "it kills processes, so it must run on the node of %s, with that member's configuration file"
                    .formatted(leader.name());
        }
        boolean mayLose =
                (!config.synchronous().isOn() || view.sync() == null)
                        && (this == NODE || config.primaryStartTimeout().isZero());
        return mayLose && !acceptsLoss
                ? "replication is asynchronous, so the last commits of applications could be lost; use --accept-loss to accept that risk"
                : null;
    }
}
