package io.tamada.features.clusters.changeover;

import io.tamada.core.net.HostPort;
import io.tamada.features.api.link.ChangeoverSettings;
import io.tamada.features.clusters.host.ClusterInspector;
import io.tamada.features.clusters.host.HostMachine;
import io.tamada.features.clusters.inventory.ClusterInfo;
import io.tamada.node.LastKnownConfig;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/// Looks after a replaced cluster, on the machine of its primary, until the confirmation.
public record ChangeoverUpkeep(HostMachine host, ChangeoverCluster replaced) {

    public static void run(HostMachine host, String name) throws IOException, InterruptedException {
        var cluster = ChangeoverCluster.of(host, name);
        if (ChangeoverSettings.of(LastKnownConfig.of(cluster.node().agent())).isReplaced()) {
            var upkeep = new ChangeoverUpkeep(host, cluster);
            upkeep.restoreLock();
            upkeep.updateServers();
        }
    }

    /// A restore, or the promotion of a standby that was far behind, brings the logins back.
    private void restoreLock() throws IOException, InterruptedException {
        try (SqlSession primary = replaced.connect()) {
            // The settings are read last, because a rollback changes them before it removes the
            // lock.
            if (LoginLock.find(primary) == null && replaced.settings().isReplaced()) {
                var lock = new LoginLock(replaced);
                var _ = lock.close(primary);
                lock.endSessions(primary);
            }
        } catch (SqlFailure failure) {
            throw new IOException(failure.getMessage(), failure);
        }
    }

    /// The poolers have to learn of a machine that has joined the new cluster.
    private void updateServers() throws IOException {
        ChangeoverSettings settings = replaced.settings();
        String target = settings.target();
        ClusterInfo info =
                target == null ? null : new ClusterInspector(host).find(host.inventory(), target);
        if (info == null || !info.state().equals(ClusterInfo.RUNNING) || !settings.isReplaced()) {
            return;
        }
        List<HostPort> servers =
                info.members().stream()
                        .sorted(Comparator.comparing(member -> !member.isPrimary()))
                        .map(member ->
                                new HostPort(Objects.requireNonNull(member.host()), info.port()))
                        .toList();
        if (!Set.copyOf(servers).equals(Set.copyOf(settings.servers()))) {
            replaced.node()
                    .patchConfig(
                            ChangeoverCluster.patch(
                                    null,
                                    target,
                                    servers.stream().map(HostPort::toString).toList()));
        }
    }
}
