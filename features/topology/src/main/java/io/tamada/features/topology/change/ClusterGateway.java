package io.tamada.features.topology.change;

import com.fasterxml.jackson.databind.JsonNode;
import io.tamada.command.EtcdMembershipReader;
import io.tamada.command.MemberApi;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.core.membership.EtcdMembership;
import io.tamada.core.port.ControlStore;
import io.tamada.core.port.EtcdCluster;
import io.tamada.core.port.EtcdCluster.EtcdResult;
import io.tamada.dcs.PatroniControlStore;
import io.tamada.dcs.grpc.EtcdConnection;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.MemberRequests;
import io.tamada.features.operations.OperationsFeature;
import io.tamada.features.topology.plan.ClusterShape;
import io.tamada.features.topology.plan.NodeReport;
import io.tamada.features.topology.plan.SettingsEdit;
import io.tamada.node.NodeServices;
import io.tamada.platform.http.WebRequests;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.ProblemException;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Reads and changes the cluster with the connections and the credentials of this agent. Its
/// methods throw a [ProblemException] if etcd or a member is unavailable, or refuses a request.
public final class ClusterGateway {

    static final Duration ETCD_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(3);

    private final FeatureContext context;
    private final PrimaryQueries primary;

    public ClusterGateway(FeatureContext context) {
        this.context = context;
        this.primary = new PrimaryQueries(context);
    }

    public FeatureContext context() {
        return context;
    }

    public PrimaryQueries primary() {
        return primary;
    }

    public String name() {
        return context.settings().name().value();
    }

    public String scope() {
        return context.settings().scope();
    }

    public OperationsFeature operations() {
        return context.features().get(OperationsFeature.class);
    }

    public boolean isLeader(ClusterView view) {
        return view.leader() != null && view.leader().name().value().equals(name());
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

    public ClusterView view() {
        var store = new PatroniControlStore(etcd().kv(), context.settings().namespace(), scope());
        if (store.read(ETCD_TIMEOUT) instanceof ControlStore.ClusterReadResult.Seen seen) {
            return seen.view();
        }
        throw etcdUnavailable();
    }

    /// @param probesEtcd whether to find out which members of etcd respond.
    public ClusterShape shape(boolean probesEtcd) {
        ClusterView view = view();
        EtcdMembership etcd =
                EtcdMembershipReader.read(
                        etcd(), context.settings().namespace(), scope(), probesEtcd);
        if (etcd == null && context.node() != null) {
            throw etcdUnavailable();
        }
        Map<String, NodeReport> reports = new HashMap<>();
        ask(view.members(), "GET", NodeReport.PATH, null)
                .forEach(
                        (member, json) -> {
                            if (json.has("haproxy_installed")) {
                                reports.put(
                                        member,
                                        ApiJson.MAPPER.convertValue(json, NodeReport.class));
                            }
                        });
        // The user of an external etcd may lack the right to list its members.
        return new ClusterShape(
                view,
                etcd == null ? new EtcdMembership(List.of(), Set.of(), List.of()) : etcd,
                reports);
    }

    /// Returns null if no member of etcd reports its version.
    public @Nullable String etcdVersion(EtcdMembership etcd) {
        NodeServices node = context.node();
        return etcd.members().stream()
                .filter(member -> !member.clientUrls().isEmpty())
                .min(
                        Comparator.comparing(
                                it -> node == null || !it.name().equals(node.id().value())))
                .map(
                        member ->
                                etcd().cluster()
                                        .status(member.clientUrls().getFirst(), QUERY_TIMEOUT))
                .map(
                        it ->
                                it
                                                instanceof
                                                EtcdResult.Done<EtcdCluster.EtcdMemberStatus>(
                                                        var status)
                                        ? status.version()
                                        : null)
                .orElse(null);
    }

    /// Returns the successful responses by the name of the member.
    Map<String, JsonNode> ask(
            List<Member> members, String method, String path, @Nullable String body) {
        List<WebRequests.WebResult> results =
                context.http()
                        .send(
                                members,
                                new MemberRequests(context).request(method, path, body, null),
                                QUERY_TIMEOUT);
        Map<String, JsonNode> responses = new HashMap<>();
        for (int i = 0; i < members.size(); i++) {
            if (results.get(i) instanceof WebRequests.WebResult.Responded(int status, String text)
                    && status == 200) {
                try {
                    responses.put(members.get(i).name().value(), ApiJson.MAPPER.readTree(text));
                } catch (IOException _) {
                    // Something other than an agent has the member's address.
                }
            }
        }
        return responses;
    }

    public void edit(SettingsEdit edit, String actor) {
        send(self(), "PATCH", "/config", edit.mergePatch().toString(), actor);
    }

    public void switchOver(String leader, String candidate, String actor) {
        send(
                self(),
                "POST",
                "/switchover",
                ApiJson.text(Map.of("leader", leader, "candidate", candidate)),
                actor);
    }

    private Member self() {
        return MemberApi.of(context.settings());
    }

    void send(Member member, String method, String path, String body, String actor) {
        new MemberRequests(context).send(member, method, path, body, actor);
    }
}
