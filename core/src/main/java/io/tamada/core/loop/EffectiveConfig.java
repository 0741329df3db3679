package io.tamada.core.loop;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.SettingsByRole;
import io.tamada.core.lease.LeaseTiming;
import io.tamada.core.member.MemberProfile;
import io.tamada.core.port.PostgresControl;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.slot.SlotCopying;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Holds the effective configuration of this member and its server. It is the dynamic configuration
/// from the DCS, or a fallback if the DCS has none, overridden by the local settings.
final class EffectiveConfig {

    private final PostgresControl postgres;
    private final ClusterRecorder records;
    private final UnaryOperator<ClusterConfig> localSettings;
    private final ClusterConfig bootstrap;
    private @Nullable ClusterConfig current;

    EffectiveConfig(
            PostgresControl postgres,
            ClusterRecorder records,
            UnaryOperator<ClusterConfig> localSettings,
            ClusterConfig bootstrap) {
        this.postgres = postgres;
        this.records = records;
        this.localSettings = localSettings;
        this.bootstrap = bootstrap;
    }

    ClusterConfig current() {
        return current == null ? ClusterConfig.DEFAULTS : current;
    }

    /// Returns the configuration that applies while the DCS has none. The first choice is the
    /// configuration that was last recorded for the cluster of the local data. The second is the
    /// copy in the data directory, which exists after Patroni's pg_upgrade procedure, for example.
    /// The last is the bootstrap configuration.
    ClusterConfig first() {
        ClusterConfig recorded = recorded();
        if (recorded == null && postgres.observe().directory() instanceof DataDirectory.Ready) {
            recorded = records.configInData();
        }
        return recorded == null ? bootstrap : recorded;
    }

    private @Nullable ClusterConfig recorded() {
        return records.lostConfig(postgres.observe().directory());
    }

    /// Returns the lease timings. The first cycle uses the recorded timings, because longer
    /// defaults would let an unreachable DCS delay a member that the others are waiting for.
    ///
    /// @param last the last state that was read from the DCS; null if there is none.
    LeaseTiming timing(MemberProfile self, @Nullable ClusterView last) {
        ClusterConfig known = current == null ? recorded() : current;
        return (known == null ? ClusterConfig.DEFAULTS : known)
                .timing(
                        last == null
                                ? ClusterConfig.MemberKinds.WITH_PATRONI
                                : last.memberKinds(self.name()));
    }

    /// Updates the configuration after a successful read of the DCS.
    ///
    /// @param inStore the dynamic configuration; null if the DCS has none.
    ClusterConfig read(@Nullable ClusterConfig inStore, ClusterView view, MemberProfile self) {
        ClusterConfig wanted = localSettings.apply(inStore == null ? first() : inStore);
        SettingsByRole byRole = wanted.postgres().byRole();
        if (byRole.isUsed()
                && wanted.standbyCluster()
                && view.leader() != null
                && view.leader().name().equals(self.name())) {
            wanted = wanted.withPostgres(wanted.postgres().withByRole(byRole.asStandbyLeader()));
        }
        return use(wanted, SlotCopying.needsFeedback(self.name(), self.tags(), view, wanted));
    }

    /// Handles a DCS that is unreachable when the agent starts. The configuration that was last
    /// recorded for the cluster of the local data applies until the DCS responds.
    void dcsUnavailable(MemberProfile self) {
        ClusterConfig last = current == null ? recorded() : null;
        if (last != null) {
            ClusterConfig wanted = localSettings.apply(last);
            use(wanted, SlotCopying.mayNeedFeedback(self.tags(), wanted));
        }
    }

    private ClusterConfig use(ClusterConfig config, boolean feedback) {
        ClusterConfig wanted =
                feedback ? config.withSlots(config.slots().withFeedback(true)) : config;
        if (!wanted.equals(current)) {
            current = wanted;
            postgres.configure(wanted);
        }
        return wanted;
    }
}
