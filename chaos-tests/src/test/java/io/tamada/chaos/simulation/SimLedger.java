package io.tamada.chaos.simulation;

import io.tamada.core.cluster.SynchronousMode;
import io.tamada.core.member.MemberName;
import io.tamada.dcs.kv.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Who wrote what, and what was promised: one writer pinned to every node, past any proxy, with
/// numbered transactions.
final class SimLedger {

    /// @param promised whether synchronous mode was in force, as the store says.
    private record Acknowledged(
            int transaction, boolean excused, boolean promised, Node by, long atNanos) {

        Acknowledged withoutPromise() {
            return new Acknowledged(transaction, excused, false, by, atNanos);
        }
    }

    static final Bytes SYNC = Bytes.utf8(SimWorld.NAMESPACE + "/" + SimWorld.SCOPE + "/sync");

    private static final Bytes LEADER =
            Bytes.utf8(SimWorld.NAMESPACE + "/" + SimWorld.SCOPE + "/leader");
    private static final long NOT_WRITING = -1;

    private final SimWorld world;
    private final Invariants invariants;
    private final List<Acknowledged> acknowledged = new ArrayList<>();
    private final long[] writingRun;

    /// What the record said when somebody deleted it by hand; null when there is one, or was none.
    private @Nullable Bytes deletedSync;

    private int transactions;
    private boolean recorded;
    private boolean open = true;

    SimLedger(SimWorld world, Invariants invariants) {
        this.world = world;
        this.invariants = invariants;
        this.writingRun = new long[world.nodes().size()];
        Arrays.fill(writingRun, NOT_WRITING);
        world.etcd().watch(this::noteSync);
    }

    /// From the first record of a synchronous leader on, and no earlier, a promise is given. It
    /// does not end because somebody deletes the record by hand, unless one comes to lead then who
    /// has never read it: whoever deletes it says that it may be anybody.
    private void noteSync(List<SimEtcd.Change> changes) {
        for (SimEtcd.Change change : changes) {
            Bytes after = change.after();
            if (change.key().equals(SYNC)) {
                boolean byHand = after == null && recorded && world.operator().isDeleting();
                deletedSync = byHand ? change.before() : null;
                recorded = after != null || byHand;
            } else if (change.key().equals(LEADER) && after != null && deletedSync != null) {
                Node leads = world.node(new MemberName(after.text()));
                if (!deletedSync.equals(leads.lastSync())) {
                    acknowledged.replaceAll(Acknowledged::withoutPromise);
                }
            }
        }
    }

    /// The writer of one node: it begins whenever the server takes writes, and goes on as long as
    /// it does.
    void attach(Node node) {
        SimInstance instance = node.instance();
        instance.onChange(() -> {
            if (instance.acceptsWrites() && writingRun[node.index()] != instance.run()) {
                writingRun[node.index()] = instance.run();
                write(node, instance.run());
            }
        });
    }

    private void write(Node node, long life) {
        SimInstance instance = node.instance();
        if (!open || life != instance.run() || !instance.admitsClients()) {
            writingRun[node.index()] = NOT_WRITING;
            return;
        }
        int transaction = transactions++;
        instance.write(
                transaction,
                () -> {
                    boolean excused = invariants.isExcused(node);
                    boolean promised = isPromised();
                    acknowledged.add(
                            new Acknowledged(
                                    transaction, excused, promised, node, world.nowNanos()));
                    if (invariants.isKept(node)) {
                        world.report().acknowledgedInFailsafe++;
                        world.report().promisedInFailsafe += promised ? 1 : 0;
                    }
                    instance.branch().noteAcknowledged(instance.flushedLsn(), excused);
                });
        // On the server's machine: what is due while it is frozen happens when it thaws.
        node.machine().after(world.options().pace().writeEvery(), () -> write(node, life));
    }

    private boolean isPromised() {
        return world.options().cluster().synchronousMode() != SynchronousMode.OFF && recorded;
    }

    /// Ends the promise for the commits that this server lacks, because an operator has been
    /// warned.
    void acceptLoss(SimInstance promoted) {
        boolean[] present = new boolean[transactions];
        promoted.branch().collect(promoted.flushedLsn(), present);
        acknowledged.replaceAll(it -> present[it.transaction] ? it : it.withoutPromise());
    }

    /// Returns how many commits have been acknowledged.
    int count() {
        return acknowledged.size();
    }

    void close() {
        open = false;
    }

    /// Compares the promises with what the surviving line holds.
    void settle(SimInstance primary) {
        boolean[] present = new boolean[transactions];
        primary.branch().collect(primary.flushedLsn(), present);
        RunReport report = world.report();
        int lostPromises = 0;
        String first = "";
        report.acknowledged += acknowledged.size();
        for (Acknowledged promise : acknowledged) {
            if (promise.excused) {
                report.acknowledgedWhileExcused++;
            } else if (!present[promise.transaction]) {
                report.lostToFailover++;
                world.trace()
                        .line(
                                promise.by.name(),
                                "lost transaction",
                                "acknowledged at " + Trace.seconds(promise.atNanos));
                if (promise.promised) {
                    lostPromises++;
                    if (first.isEmpty()) {
                        first = promise.by.name() + " at " + Trace.seconds(promise.atNanos);
                    }
                }
            }
        }
        if (lostPromises > 0) {
            world.violation(
                    Violation.Kind.TRANSACTION_LOST,
                    lostPromises
                            + " transactions that synchronous mode has promised are gone, the first"
                            + " acknowledged by "
                            + first);
        }
        if (report.lostToFailover > 0 && report.faultCount() == 0) {
            world.violation(
                    Violation.Kind.TRANSACTION_LOST,
                    report.lostToFailover + " acknowledged transactions are gone without a fault");
        }
    }
}
