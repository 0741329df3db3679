package io.tamada.features.topology.plan;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.MemberState;
import io.tamada.core.membership.EtcdMember;
import io.tamada.core.membership.EtcdMembership;
import io.tamada.core.membership.NodeAddress;
import io.tamada.core.membership.NodeId;
import io.tamada.core.membership.NodeRecord;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.dcs.kv.Bytes;
import io.tamada.rest.api.ApiJson;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Builds the shapes of healthy clusters with managed etcd, whose leader is the first node.
final class Shapes {

    static final Instant NOW = Instant.parse("2027-01-31T12:00:00Z");

    static final TopologyPlanner.PlanConditions USUAL =
            new TopologyPlanner.PlanConditions(NOW, null, null, null);

    private Shapes() {}

    /// @param config JSON with single quotes.
    static ClusterShape of(String config, String... names) {
        List<Member> members = new ArrayList<>();
        List<NodeRecord> records = new ArrayList<>();
        List<EtcdMember> etcd = new ArrayList<>();
        Map<String, NodeReport> reports = new HashMap<>();
        for (String name : names) {
            int number = members.size() + 1;
            members.add(
                    Member.at(new MemberName(name), "http://" + name)
                            .withIdentity(name)
                            .withState(MemberState.RUNNING)
                            .withRole(number == 1 ? MemberRole.PRIMARY : MemberRole.REPLICA)
                            .withReplicationState(number == 1 ? null : Member.STREAMING));
            var id = new NodeId("%032x".formatted(number));
            records.add(
                    new NodeRecord(
                            id,
                            new MemberName(name),
                            new NodeAddress(name, 1, 2, 3, 4),
                            true,
                            false,
                            List.of(),
                            0));
            etcd.add(
                    new EtcdMember(
                            number,
                            id.value(),
                            List.of(),
                            List.of(),
                            number == 2 && names.length == 2));
            reports.put(name, new NodeReport(false, true, null, null, false));
        }
        return new ClusterShape(
                ClusterView.EMPTY
                        .withLeader(new LeaderKey(new MemberName(names[0]), 1, 1, 1))
                        .withMembers(members)
                        .withConfig(
                                ClusterConfigCodec.decode(
                                        Bytes.utf8(config.replace('\'', '"')), _ -> {})),
                new EtcdMembership(
                        etcd,
                        etcd.stream().map(EtcdMember::id).collect(Collectors.toSet()),
                        records),
                reports);
    }

    static ClusterShape withView(ClusterShape shape, UnaryOperator<ClusterView> change) {
        return new ClusterShape(change.apply(shape.view()), shape.etcd(), shape.reports());
    }

    /// @param sites one letter for each of the nodes `db1`, `db2` and so on.
    static ClusterShape withSites(ClusterShape shape, String sites) {
        return withView(
                shape,
                view ->
                        view.withMembers(
                                view.members().stream()
                                        .map(it -> {
                                            int number =
                                                    Integer.parseInt(
                                                            it.name().value().substring(2));
                                            return it.withSite(sites.substring(number - 1, number));
                                        })
                                        .toList()));
    }

    static ClusterShape withDown(ClusterShape shape, String node) {
        return withView(
                withReport(shape, node, null),
                view ->
                        view.withMembers(
                                view.members().stream()
                                        .filter(it -> !it.name().value().equals(node))
                                        .toList()));
    }

    static ClusterShape withReport(ClusterShape shape, String node, @Nullable NodeReport report) {
        Map<String, NodeReport> reports = new HashMap<>(shape.reports());
        reports.compute(node, (_, _) -> report);
        return new ClusterShape(shape.view(), shape.etcd(), reports);
    }

    /// @param json with single quotes.
    static TopologyRequest request(String json) {
        return ApiJson.MAPPER.convertValue(
                ApiJson.parse(json.replace('\'', '"')), TopologyRequest.class);
    }

    static TopologyChange plan(ClusterShape shape, String request) throws PlanRefusal {
        return TopologyPlanner.plan(request(request), shape, USUAL);
    }
}
