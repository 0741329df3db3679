package io.tamada.features.kubernetes;

import io.tamada.command.EtcdMembershipReader;
import io.tamada.config.AgentSettings;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.membership.EtcdMembership;
import io.tamada.core.time.Monotonic;
import io.tamada.dcs.grpc.EtcdConnection;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.MemberRequests;
import io.tamada.node.NodeServices;
import io.tamada.platform.http.PeerRequest;
import io.tamada.platform.http.WebRequests;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.ProblemException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reads and changes the cluster for the tasks of a pod. Its methods throw a [ProblemException] if
/// etcd or a member is unavailable, or refuses a request.
record PodCluster(FeatureContext context, NodeServices node) {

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

    /// Returns what the HA loop has read last.
    ClusterView view() {
        Snapshot snapshot = context.snapshot();
        return snapshot == null || snapshot.view() == null ? ClusterView.EMPTY : snapshot.view();
    }

    EtcdConnection etcd() {
        EtcdConnection etcd = context.etcd();
        if (etcd == null) {
            throw etcdUnavailable();
        }
        return etcd;
    }

    static ProblemException etcdUnavailable() {
        return ProblemException.unavailable("etcd is not responding.");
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
        List<WebRequests.WebResult> results =
                context.http()
                        .send(
                                others,
                                new PeerRequest("GET", PodStatus.PATH, null, null, null),
                                STATUS_TIMEOUT);
        Map<MemberName, PodStatus> pods = new HashMap<>();
        for (int i = 0; i < others.size(); i++) {
            if (results.get(i) instanceof WebRequests.WebResult.Responded(int status, String text)
                    && status == 200) {
                pods.put(
                        others.get(i).name(),
                        ApiJson.MAPPER.convertValue(ApiJson.parse(text), PodStatus.class));
            }
        }
        return pods;
    }

    /// Sends a change to this member's own REST API, which validates and records it.
    void send(String method, String path, String body) {
        new MemberRequests(context)
                .send(localApi(context.settings()), method, path, body, "Kubernetes");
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
