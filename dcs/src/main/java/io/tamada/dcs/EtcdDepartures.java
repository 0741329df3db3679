package io.tamada.dcs;

import io.tamada.core.member.MemberName;
import io.tamada.core.membership.NodeRecord;
import io.tamada.core.port.EtcdCluster.EtcdResult;
import io.tamada.dcs.codec.NodeRecordCodec;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv;
import io.tamada.dcs.kv.Txn;
import io.tamada.dcs.kv.Txn.Compare;
import io.tamada.dcs.kv.Txn.Op;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Writes the keys below `tamada/departed/` and `tamada/removed/`, which record the members that
/// have left the cluster. Patroni and earlier releases ignore both. The `sync`, `failsafe` and
/// `status` keys are never written here: the leader brings them up to date.
public final class EtcdDepartures {

    /// Longer than any other record of an absent member is shown: a former leader, for one week.
    private static final Duration DEPARTURE_RETENTION = Duration.ofDays(8);

    private final EtcdKv kv;
    private final ClusterKeys keys;
    private final ClusterKeys nodeKeys;

    public EtcdDepartures(EtcdKv kv, String namespace, String scope) {
        this.kv = kv;
        this.keys = new ClusterKeys(namespace, scope);
        this.nodeKeys = new ClusterKeys(EtcdNodeRecords.NAMESPACE, scope);
    }

    /// Records that a member, whose agent has just stopped, leaves the cluster.
    public EtcdResult<Boolean> announce(MemberName name, Duration timeout) {
        return depart(name, List.of(), List.of(), timeout);
    }

    /// Removes an absent member, and prevents its machine from rejoining by itself.
    ///
    /// @param nodes its node records; empty for a member without managed etcd.
    /// @return false when the member has registered again in the meantime. Nothing is changed then.
    public EtcdResult<Boolean> remove(MemberName name, List<NodeRecord> nodes, Duration timeout) {
        return depart(
                name,
                List.of(new Compare.CreateRevisionIs(keys.member(name), 0)),
                exclusions(name, nodes),
                timeout);
    }

    /// Removes a member that may be running. Its agent shuts down when it reads the removal.
    public EtcdResult<Boolean> evict(MemberName name, List<NodeRecord> nodes, Duration timeout) {
        return depart(name, List.of(), exclusions(name, nodes), timeout);
    }

    private List<Op> exclusions(MemberName name, List<NodeRecord> nodes) {
        return nodes.isEmpty() ? List.of(ban(name.value(), name)) : retirements(nodes);
    }

    /// Removes nodes whose name now belongs to a replacement. The name stays in the cluster.
    public EtcdResult<Boolean> removeReplaced(List<NodeRecord> nodes, Duration timeout) {
        return send(List.of(), retirements(nodes), timeout);
    }

    /// Records that a member with this name belongs to the cluster again.
    ///
    /// @param machine its node id, or its name if it has none.
    public EtcdResult<Boolean> readmit(MemberName name, String machine, Duration timeout) {
        return send(
                List.of(),
                List.of(
                        new Op.Delete(keys.departed(name.value())),
                        new Op.Delete(keys.removed(machine))),
                timeout);
    }

    /// A record that says `leaves` makes the node that manages the membership remove the etcd
    /// member. Every release does that, so this also works during a rolling upgrade.
    private List<Op> retirements(List<NodeRecord> nodes) {
        List<Op> writes = new ArrayList<>();
        for (NodeRecord node : nodes) {
            writes.add(ban(node.id().value(), node.name()));
            writes.add(
                    new Op.Put(
                            nodeKeys.node(node.id()), NodeRecordCodec.encode(node.leaving()), 0));
        }
        return writes;
    }

    Op ban(String machine, MemberName name) {
        return new Op.Put(keys.removed(machine), Bytes.utf8(name.value()), 0);
    }

    /// Runs a transaction that also records the departure of a member.
    EtcdResult<Boolean> depart(
            MemberName name, List<Compare> guards, List<Op> writes, Duration timeout) {
        return EtcdNodeRecords.result(
                kv.leaseGrant(DEPARTURE_RETENTION.toSeconds(), timeout.dividedBy(2)),
                lease -> {
                    List<Op> all = new ArrayList<>(writes);
                    all.add(
                            new Op.Put(
                                    keys.departed(name.value()),
                                    Bytes.utf8(name.value()),
                                    lease.leaseId()));
                    return send(guards, all, timeout.dividedBy(2));
                });
    }

    EtcdResult<Boolean> send(List<Compare> guards, List<Op> writes, Duration timeout) {
        return EtcdNodeRecords.result(
                kv.txn(new Txn(guards, writes, List.of()), timeout),
                answer -> new EtcdResult.Done<>(answer.succeeded()));
    }
}
