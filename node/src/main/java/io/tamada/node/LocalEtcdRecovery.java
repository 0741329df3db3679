package io.tamada.node;

import io.tamada.config.AgentSettings;
import io.tamada.config.Etcd3Settings;
import io.tamada.config.mapping.SettingsMapping;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.failover.RecoveredEtcdRules;
import io.tamada.core.membership.EtcdMember;
import io.tamada.core.membership.KnownCluster;
import io.tamada.core.membership.NodeAddress;
import io.tamada.core.net.HostPort;
import io.tamada.core.port.ClusterStore.WriteResult;
import io.tamada.core.port.ControlStore;
import io.tamada.core.port.EtcdCluster;
import io.tamada.core.port.EtcdCluster.EtcdResult;
import io.tamada.core.port.EtcdCluster.Members;
import io.tamada.core.port.EtcdRecovery;
import io.tamada.core.wal.Timeline;
import io.tamada.dcs.ClusterKeys;
import io.tamada.dcs.EtcdMaintenance;
import io.tamada.dcs.EtcdMaintenance.Alarm;
import io.tamada.dcs.PatroniControlStore;
import io.tamada.dcs.RestoreBarrierStore;
import io.tamada.dcs.grpc.EtcdConnection;
import io.tamada.node.etcd.SupervisedEtcd;
import io.tamada.platform.runtime.Deadline;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Restarts the local etcd member as the only member, and reserves timeline numbers in it. The
/// member listens on a private port meanwhile, so that no HA loop on any node can promote first.
///
/// @param onRecovered runs when the keys are prepared, before any other client can read them.
record LocalEtcdRecovery(SupervisedEtcd etcd, AgentSettings agent, Runnable onRecovered)
        implements EtcdRecovery {

    private static final Logger LOG = LoggerFactory.getLogger(LocalEtcdRecovery.class);

    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(40);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    @Override
    public @Nullable Members standAlone(NodeAddress self, KnownCluster known) {
        boolean learner =
                known.members().stream()
                        .anyMatch(member -> member.id() == known.memberId() && member.learner());
        etcd.standAlone(self, learner, known.generations().pendingRaftTerm());
        Deadline deadline = Deadline.after(ATTEMPT_TIMEOUT);
        try {
            while (!deadline.hasPassed()) {
                String url = etcd.privateListener();
                HostPort listener = url == null ? null : HostPort.ofUrl(url, 0);
                Members alone = listener == null ? null : prepare(listener, known);
                if (alone != null) {
                    onRecovered.run();
                    return alone;
                }
                Thread.sleep(POLL_INTERVAL);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return null;
    }

    private @Nullable Members prepare(HostPort listener, KnownCluster known) {
        Etcd3Settings settings =
                agent.etcd3()
                        .withHosts(List.of(listener))
                        .withSearch(Etcd3Settings.SearchSettings.NONE);
        try (EtcdConnection connection = EtcdConnection.open(SettingsMapping.etcd(settings))) {
            Members alone = membersIfAlone(connection.cluster());
            return alone != null && prepareKeys(connection, known) ? alone : null;
        }
    }

    /// etcd removes the other voters, but keeps any learner that is listed in its last snapshot.
    /// Such a learner may hold entries that this member lacks, so it is removed and has to rejoin
    /// too.
    ///
    /// @return null unless the local member is the only one already.
    static @Nullable Members membersIfAlone(EtcdCluster cluster) {
        if (!(cluster.members(REQUEST_TIMEOUT) instanceof EtcdResult.Done<Members>(Members now))) {
            return null;
        }
        for (EtcdMember other : now.members()) {
            if (other.learner()) {
                EtcdResult<Members> _ = cluster.remove(other.id(), REQUEST_TIMEOUT);
            }
        }
        return now.members().size() == 1 ? now : null;
    }

    private boolean prepareKeys(EtcdConnection connection, KnownCluster known) {
        ClusterKeys keys = new ClusterKeys(agent.namespace(), agent.scope());
        if (!(new PatroniControlStore(connection.kv(), keys).read(REQUEST_TIMEOUT)
                instanceof ControlStore.ClusterReadResult.Seen seen)) {
            return false;
        }
        ClusterView view = seen.view();
        Timeline claim =
                RecoveredEtcdRules.timelineToClaim(view, LastKnownConfig.record(agent), known);
        WriteResult result =
                new RestoreBarrierStore(connection.kv(), keys)
                        .prepareRecovered(
                                view,
                                claim,
                                RecoveredEtcdRules.syncAfter(agent.name(), view, known),
                                RecoveredEtcdRules.deletesLeaderLock(agent.name(), view));
        if (result instanceof WriteResult.Done) {
            LOG.info("the next promotion skips the timelines up to {}", claim);
            return true;
        }
        clearSpaceAlarms(connection.maintenance());
        return false;
    }

    /// etcd rejects every write under such an alarm. If it is still full after the recovery, it
    /// raises the alarm again, and the space is reclaimed as usual.
    private static void clearSpaceAlarms(EtcdMaintenance maintenance) {
        if (maintenance.alarms(REQUEST_TIMEOUT)
                instanceof EtcdResult.Done<List<Alarm>>(var alarms)) {
            for (Alarm alarm : alarms) {
                if (alarm.kind().equals("NOSPACE")) {
                    var _ = maintenance.disarm(alarm, REQUEST_TIMEOUT);
                }
            }
        }
    }
}
