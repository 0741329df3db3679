package io.tamada.cli.doctor;

import io.tamada.config.DcsSettings;
import io.tamada.config.mapping.SettingsMapping;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.core.net.HostPort;
import io.tamada.core.port.EtcdCluster.EtcdMemberStatus;
import io.tamada.core.port.EtcdCluster.EtcdResult;
import io.tamada.core.port.EtcdCluster.Members;
import io.tamada.core.takeover.TakeoverCheck;
import io.tamada.dcs.grpc.EtcdConnection;
import io.tamada.features.api.Diagnosis;
import java.time.Duration;
import java.util.List;

/// Reports whether fast failover is armed, if the cluster has turned it on.
final class FastFailoverCheck {

    private static final String SUBJECT = "fast failover";
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private FastFailoverCheck() {}

    static void run(Diagnosis diagnosis, DcsSettings settings, ClusterView view) {
        ClusterConfig config = view.config();
        if (config == null || !config.fastFailover()) {
            return;
        }
        String reason = TakeoverCheck.whyNotArmed(config, view);
        if (reason == null && sharesMachineWithEtcdLeader(settings, view)) {
            diagnosis.warn(
                    SUBJECT,
                    "it is armed, but etcd's leader runs on the primary's machine, and an election in etcd would delay the takeover",
                    "managed etcd moves its leader within seconds; for an external etcd, run: etcdctl move-leader");
        } else if (reason == null) {
            diagnosis.ok(SUBJECT, "it is armed");
        } else {
            diagnosis.warn(
                    SUBJECT,
                    "it is not armed, because " + reason,
                    "until that changes, a failover waits for the lease");
        }
    }

    /// Returns false if etcd has no voting member on another machine.
    private static boolean sharesMachineWithEtcdLeader(DcsSettings settings, ClusterView view) {
        Member primary = view.leaderMember();
        if (primary == null) {
            return false;
        }
        try (EtcdConnection etcd =
                EtcdConnection.openForCommand(SettingsMapping.etcd(settings.etcd3()))) {
            if (!(etcd.cluster().members(TIMEOUT)
                    instanceof EtcdResult.Done<Members>(Members read))) {
                return false;
            }
            List<String> urls =
                    read.members().stream()
                            .filter(it -> !it.learner())
                            .flatMap(it -> it.clientUrls().stream())
                            .toList();
            List<String> beside =
                    urls.stream().filter(url -> host(url).equals(host(primary.connUrl()))).toList();
            return beside.size() < urls.size()
                    && beside.stream().anyMatch(url -> isLeader(etcd, url));
        }
    }

    private static boolean isLeader(EtcdConnection etcd, String url) {
        return etcd.cluster().status(url, TIMEOUT)
                        instanceof EtcdResult.Done<EtcdMemberStatus>(var status)
                && status.leaderId() == status.memberId();
    }

    private static String host(String url) {
        HostPort address = HostPort.ofUrl(url, 1);
        return address == null ? url : address.host();
    }
}
