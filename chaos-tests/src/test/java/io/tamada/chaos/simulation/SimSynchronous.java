package io.tamada.chaos.simulation;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.postgres.ClientAdmission;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.StandbyNames;
import io.tamada.core.wal.Lsn;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;

/// Whom the commits of one instance wait for, by what PostgreSQL would do.
///
/// A commit is in the WAL and flushed before it waits, and nobody sees it. When the server ends,
/// those that waited are visible to whoever connects to it next: what clients have seen counts as
/// acknowledged. A reload reaches the processes one by one; for a moment some act by the old
/// names. That commits wait at all, the checkpointer alone makes known, and not before the
/// checkpoint ends at which it is.
final class SimSynchronous {

    private static final long RELOAD_NANOS = 60_000_000;

    /// Behind a program that checks parameters, or a disk that is busy.
    private static final int SLOW_ONE_IN = 40;

    private static final long SLOW_NANOS = 5_000_000_000L;

    private static final long STRAGGLING_NANOS = 100_000_000;

    private record Waiting(long endLsn, Runnable acknowledged) {}

    private final SimInstance instance;
    private final SimWorld world;
    private final SplittableRandom random;

    private StandbyNames written = StandbyNames.NONE;
    private ClientAdmission writtenAdmission = ClientAdmission.OPEN;
    private StandbyNames effective = StandbyNames.NONE;
    private ClientAdmission admission = ClientAdmission.OPEN;
    private StandbyNames former = StandbyNames.NONE;
    private long formerUntilNanos;
    private boolean waitingUnheard;
    private long watchedUntilNanos;
    private long changingUntilNanos = -1;
    private StandbyNames alone = StandbyNames.NONE;
    private List<Waiting> waiting = new ArrayList<>();
    private long leastWaitingLsn = Long.MAX_VALUE;
    private final List<Waiting> recovered = new ArrayList<>();

    SimSynchronous(SimInstance instance, SimWorld world, SplittableRandom random) {
        this.instance = instance;
        this.world = world;
        this.random = random;
    }

    ClientAdmission admission() {
        return admission;
    }

    ServerStatus.SyncStatus status() {
        boolean listens =
                !instance.isCheckpointing()
                        || world.mutation() == Mutation.CHECKPOINTER_BELIEVED_TO_LISTEN;
        return new ServerStatus.SyncStatus(
                effective.text(),
                admission,
                listens,
                world.nowNanos() <= changingUntilNanos,
                true,
                world.nowNanos() < watchedUntilNanos);
    }

    void noteHeartbeat() {
        watchedUntilNanos = world.nowNanos() + Duration.ofSeconds(1).toNanos();
    }

    int priorityOf(SimInstance standby) {
        return isNamed(effective, standby) ? 1 : 0;
    }

    void configure(ClusterConfig config) {
        alone =
                config.synchronous().isOn() && config.synchronous().strict()
                        ? StandbyNames.BLOCKED
                        : StandbyNames.NONE;
    }

    /// Writes the file and, on a server that runs, reloads.
    void set(StandbyNames names, ClientAdmission wanted) {
        // A real server can apply a pending change at any moment.
        boolean mayBeOpen =
                admission == ClientAdmission.OPEN
                        || (writtenAdmission == ClientAdmission.OPEN
                                && world.nowNanos() <= changingUntilNanos);
        if (wanted == ClientAdmission.SHUT && mayBeOpen && instance.acceptsWrites()) {
            world.violation(Violation.Kind.CLIENTS_BLOCKED_AGAIN, instance.toString());
        }
        written = names;
        writtenAdmission = wanted;
        long life = instance.run();
        boolean slow = random.nextInt(SLOW_ONE_IN) == 0;
        long delay = random.nextLong(slow ? SLOW_NANOS : RELOAD_NANOS);
        changingUntilNanos = Math.max(changingUntilNanos, world.nowNanos() + delay);
        instance.machine().after(delay, () -> reload(life));
    }

    private void reload(long life) {
        if (life != instance.run() || !instance.isAnswering()) {
            return;
        }
        if (!effective.equals(written)) {
            former = effective;
            formerUntilNanos = world.nowNanos() + random.nextLong(STRAGGLING_NANOS);
            waitingUnheard =
                    (waitingUnheard || former.waitForNobody()) && instance.isCheckpointing();
            effective = written;
        }
        boolean opens =
                admission == ClientAdmission.SHUT && writtenAdmission == ClientAdmission.OPEN;
        admission = writtenAdmission;
        release();
        if (opens) {
            admit();
            instance.connectionsUnblocked();
        }
    }

    void startedAsStandby() {
        written = alone;
        writtenAdmission = ClientAdmission.OPEN;
        recovered.clear();
        take();
    }

    void blockForPromotion() {
        written = StandbyNames.BLOCKED;
        writtenAdmission = ClientAdmission.SHUT;
        take();
    }

    void startedAsPrimary() {
        take();
        admit();
    }

    private void take() {
        effective = written;
        former = written;
        admission = writtenAdmission;
        waitingUnheard = false;
    }

    /// The checkpointer reads the configuration.
    void checkpointEnded() {
        waitingUnheard = false;
    }

    private void admit() {
        if (admission == ClientAdmission.OPEN && instance.acceptsWrites()) {
            for (Waiting seen : recovered) {
                seen.acknowledged.run();
            }
            recovered.clear();
        }
    }

    void commit(long endLsn, Runnable acknowledged) {
        waiting.add(new Waiting(endLsn, acknowledged));
        leastWaitingLsn = Math.min(leastWaitingLsn, endLsn);
        release();
    }

    /// The server has ended.
    void ended() {
        recovered.addAll(waiting);
        waiting = new ArrayList<>();
        leastWaitingLsn = Long.MAX_VALUE;
    }

    /// A standby has told that it has flushed more.
    void release() {
        if (waiting.isEmpty() || !instance.acceptsWrites()) {
            return;
        }
        long enough = confirmedLsn(Belief.WHAT_STANDBYS_SAY);
        if (enough < leastWaitingLsn) {
            return;
        }
        judge(enough);
        List<Waiting> left = new ArrayList<>();
        List<Waiting> done = new ArrayList<>();
        leastWaitingLsn = Long.MAX_VALUE;
        for (Waiting commit : waiting) {
            if (commit.endLsn <= enough) {
                done.add(commit);
            } else {
                left.add(commit);
                leastWaitingLsn = Math.min(leastWaitingLsn, commit.endLsn);
            }
        }
        waiting = left;
        for (Waiting commit : done) {
            world.sites().judge(instance, commit.endLsn);
            commit.acknowledged.run();
        }
    }

    /// I2: those by whose names commits are acknowledged have them.
    private void judge(long enough) {
        long had = confirmedLsn(Belief.WHAT_THEY_HAVE);
        for (Waiting commit : waiting) {
            if (commit.endLsn <= enough && commit.endLsn > had && !effective.includeAnybody()) {
                world.violation(
                        Violation.Kind.CONFIRMED_WITHOUT_HAVING_IT,
                        "%s waits for %s and acknowledges up to %s, where they have %s"
                                .formatted(
                                        instance.name,
                                        effective.text(),
                                        new Lsn(enough),
                                        had < 0 ? "nothing" : new Lsn(had)));
                return;
            }
        }
    }

    /// PostgreSQL compares positions only; they may be of another timeline.
    private enum Belief {
        WHAT_STANDBYS_SAY,
        WHAT_THEY_HAVE
    }

    private long confirmedLsn(Belief belief) {
        long confirmed = confirmedLsn(effective, belief);
        return world.nowNanos() < formerUntilNanos
                ? Math.max(confirmed, confirmedLsn(former, belief))
                : confirmed;
    }

    /// Up to where as many of the named standbys as there must be have flushed all.
    private long confirmedLsn(StandbyNames names, Belief belief) {
        if (names.waitForNobody() || waitingUnheard) {
            return Long.MAX_VALUE;
        }
        List<Long> flushed = new ArrayList<>();
        for (SimInstance standby : instance.followers()) {
            boolean counts =
                    belief == Belief.WHAT_STANDBYS_SAY || standby.branch() == instance.branch();
            if (counts && isNamed(names, standby)) {
                flushed.add(standby.flushedLsn());
            }
        }
        flushed.sort(Comparator.reverseOrder());
        return flushed.size() < names.count() ? Long.MIN_VALUE : flushed.get(names.count() - 1);
    }

    /// Whether enough of the named standbys are connected, judged by the names that are in effect.
    boolean canConfirmNewCommits() {
        return confirmedLsn(Belief.WHAT_STANDBYS_SAY) != Long.MIN_VALUE;
    }

    /// Whether commits wait for this standby by name.
    boolean waitsFor(SimInstance standby) {
        return isNamed(effective, standby) && !effective.includeAnybody();
    }

    private static boolean isNamed(StandbyNames names, SimInstance standby) {
        return names.includeAnybody() || names.names().contains(standby.applicationName);
    }
}
