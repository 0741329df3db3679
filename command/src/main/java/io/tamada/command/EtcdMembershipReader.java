package io.tamada.command;

import io.tamada.config.DcsSettings;
import io.tamada.core.membership.EtcdMember;
import io.tamada.core.membership.EtcdMembership;
import io.tamada.core.membership.NodeRecord;
import io.tamada.core.port.EtcdCluster;
import io.tamada.core.port.EtcdCluster.EtcdMemberStatus;
import io.tamada.core.port.EtcdCluster.EtcdResult;
import io.tamada.core.port.EtcdCluster.Members;
import io.tamada.dcs.EtcdNodeRecords;
import io.tamada.dcs.grpc.EtcdConnection;
import io.tamada.platform.runtime.SystemClock;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Reads the members of etcd and the records of the nodes that run them.
public final class EtcdMembershipReader {

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(2);

    private EtcdMembershipReader() {}

    /// Returns null if etcd is unreachable, or if the user may not list its members.
    public static @Nullable EtcdMembership read(DcsSettings settings) {
        try (StoreConnection store = StoreConnection.open(settings)) {
            EtcdConnection etcd = store.etcd();
            EtcdMembership membership = etcd == null ? null : read(etcd, settings);
            AgentInvocation invocation = AgentInvocation.current();
            // The records may only have been too large for the agent.
            if (membership == null && invocation != null) {
                invocation.abandon();
            }
            return membership;
        } catch (DcsOptions.CommandException _) {
            return null;
        }
    }

    public static @Nullable EtcdMembership read(EtcdConnection etcd, DcsSettings settings) {
        return read(etcd, settings.namespace(), settings.scope(), /* probes= */ true);
    }

    /// @param probes whether to find out which members answer, which takes seconds if one does
    ///     not. Otherwise all of them are reported as answering.
    public static @Nullable EtcdMembership read(
            EtcdConnection etcd, String namespace, @Nullable String scope, boolean probes) {
        if (!(etcd.cluster().members(READ_TIMEOUT)
                instanceof EtcdResult.Done<Members>(Members read))) {
            return null;
        }
        boolean managed = read.members().stream().anyMatch(EtcdMember::isOfNode);
        Set<Long> answering = new HashSet<>();
        for (EtcdMember member : read.members()) {
            // An external etcd may advertise addresses that cannot be reached from here.
            if (!managed || !probes || answers(etcd.cluster(), member)) {
                answering.add(member.id());
            }
        }

        if (!managed || scope == null) {
            return new EtcdMembership(read.members(), answering, List.of());
        }
        List<NodeRecord> nodes = nodes(etcd, namespace, scope);
        return nodes == null ? null : new EtcdMembership(read.members(), answering, nodes);
    }

    /// Returns null if etcd is unreachable.
    public static @Nullable List<NodeRecord> nodes(
            EtcdConnection etcd, String namespace, String scope) {
        var records = new EtcdNodeRecords(etcd.kv(), new SystemClock(), namespace, scope);
        return switch (records.read(READ_TIMEOUT)) {
            case EtcdResult.Done<List<NodeRecord>>(List<NodeRecord> nodes) -> nodes;
            // The user of an external etcd may be restricted to the cluster's own namespace.
            case EtcdResult.Refused<List<NodeRecord>> _ -> List.of();
            case EtcdResult.Unknown<List<NodeRecord>> _ -> null;
        };
    }

    /// A replacement at the same address answers with another member id.
    private static boolean answers(EtcdCluster cluster, EtcdMember member) {
        return !member.clientUrls().isEmpty()
                && cluster.status(member.clientUrls().getFirst(), STATUS_TIMEOUT)
                        instanceof EtcdResult.Done<EtcdMemberStatus>(EtcdMemberStatus status)
                && status.memberId() == member.id();
    }
}
