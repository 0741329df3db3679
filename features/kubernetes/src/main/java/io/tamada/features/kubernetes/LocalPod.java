package io.tamada.features.kubernetes;

import io.tamada.command.EtcdMembershipReader;
import io.tamada.config.AgentSettings;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.membership.EtcdMembership;
import io.tamada.core.time.Monotonic;
import io.tamada.dcs.grpc.EtcdConnection;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.MemberResponse;
import io.tamada.node.NodeServices;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// This pod, and what it knows of the other pods.
record LocalPod(FeatureContext context, NodeServices node) {
    static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(1);

    MemberName self() {
        return context.settings().name();
    }

    boolean isPooled() {
        return context.settings().values().get(KubernetesProvider.POOLED);
    }

    Monotonic now() {
        return context.clock().now();
    }

    /// Returns null if etcd is unreachable.
    @Nullable EtcdMembership membership() {
        EtcdConnection etcd = context.etcd();
        return etcd == null
                ? null
                : EtcdMembershipReader.read(
                        etcd,
                        context.settings().namespace(),
                        context.settings().scope(),
                        /* probes= */ true);
    }

    /// Returns the status of the other pods that respond.
    Map<MemberName, PodStatus> otherPods(ClusterView view) {
        List<Member> others =
                view.members().stream().filter(it -> !it.name().equals(self())).toList();
        Map<MemberName, PodStatus> pods = new HashMap<>();
        for (MemberResponse response :
                context.cluster().members().get(others, PodStatus.PATH, STATUS_TIMEOUT)) {
            PodStatus status = response.as(PodStatus.class);
            if (status != null) {
                pods.put(response.member().name(), status);
            }
        }
        return pods;
    }

    /// Sends a change to this member's own REST API, which validates and records it.
    void send(String method, String path, String body) {
        context.cluster()
                .members()
                .change(localApi(context.settings()), method, path, body, "Kubernetes");
    }

    /// Returns this member at the loopback address. The pod's DNS name may not exist yet, and after
    /// a forced deletion it belongs to the replacement.
    static Member localApi(AgentSettings settings) {
        return Member.at(
                settings.name(),
                "%s://127.0.0.1:%d/patroni"
                        .formatted(
                                settings.rest().tls() == null ? "http" : "https",
                                settings.rest().listen().port()));
    }
}
