package io.tamada.chaos.simulation;

import io.tamada.core.cluster.ClusterStatus;
import io.tamada.dcs.ClusterKeys;
import io.tamada.dcs.codec.StatusCodec;
import io.tamada.dcs.kv.Bytes;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// What each failover cost, and whether whoever was promoted had enough of the WAL to be (I3, I4).
///
/// With asynchronous replication the bound is what `maximum_lag_on_failover` says, counted from
/// the position that the last leader has published; what was written after that nobody can know.
final class Failovers {

    static final Bytes STATUS =
            Bytes.utf8(
                    new ClusterKeys(SimWorld.NAMESPACE, SimWorld.SCOPE).prefix().text() + "status");

    private final SimWorld world;
    private final Bytes syncKey;
    private final Set<String> askedFor = new TreeSet<>();
    private long publishedLsn;

    /// Whether somebody has deleted that by hand, and no leader has published anything since.
    private boolean isDeleted;

    /// Whether a leader has said by whom its commits are awaited.
    private boolean isSynchronous;

    Failovers(SimWorld world) {
        this.world = world;
        String prefix = new ClusterKeys(SimWorld.NAMESPACE, SimWorld.SCOPE).prefix().text();
        this.syncKey = Bytes.utf8(prefix + "sync");
        world.etcd().watch(this::noteRequests);
    }

    private void noteRequests(List<SimEtcd.Change> changes) {
        for (SimEtcd.Change change : changes) {
            if (change.key().equals(STATUS)) {
                isDeleted = change.after() == null && world.operator().isDeleting();
                if (!isDeleted) {
                    publishedLsn = position(change.after());
                }
            }
            if (change.key().equals(syncKey)) {
                isSynchronous =
                        change.after() != null && change.after().text().contains("leader\":\"");
            }
            String wanted = change.after() == null ? "" : change.after().text();
            if (change.key().text().endsWith("/failover")) {
                for (Node node : world.nodes()) {
                    if (wanted.contains("\"" + node.name() + "\"")) {
                        askedFor.add(node.name());
                    }
                }
            }
        }
    }

    /// What a `status` key says of how far its leader was; zero where it says nothing.
    static long position(@Nullable Bytes status) {
        ClusterStatus reported = status == null ? null : StatusCodec.decode(status);
        return reported == null ? 0 : reported.optime().value();
    }

    /// A server has become primary.
    ///
    /// @param leads whether it holds the leader key; who does not was let begin before others led.
    void noteBeginning(Node node, boolean leads) {
        Branch branch = node.instance().branch();
        Branch parent = branch.parent;
        if (parent == null || branch.forkLsn != node.instance().flushedLsn()) {
            // The first of its cluster, or one that goes on where it was.
            world.switchovers().continues(branch);
            return;
        }
        long lost = Math.max(0, parent.acknowledgedLsn() - branch.forkLsn);
        world.report().failover(lost);
        world.switchovers().began(node.instance(), lost);
        if (askedFor.remove(node.name()) || world.operator().asksFor(node.name())) {
            // Whoever is named by the operator leads with what it has, as in Patroni.
            return;
        }
        if (!leads || isSynchronous) {
            // Whoever may lead then has all that was acknowledged, which is looked at elsewhere.
            return;
        }
        long bound = world.settings().maximumLag();
        // Who has read it goes by it still.
        long published = isDeleted ? Math.min(publishedLsn, node.publishedLsn()) : publishedLsn;
        if (published - branch.forkLsn > bound) {
            world.violation(
                    Violation.Kind.PROMOTED_TOO_FAR_BEHIND,
                    node.name()
                            + " is promoted "
                            + (published - branch.forkLsn)
                            + " bytes behind the published position; the bound is "
                            + bound);
        }
    }
}
