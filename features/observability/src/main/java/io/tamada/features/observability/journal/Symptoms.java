package io.tamada.features.observability.journal;

import io.tamada.core.decision.RuleId;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.postgres.Operation;
import io.tamada.core.postgres.RecoveryProgress;
import io.tamada.core.postgres.ServerProcess;
import io.tamada.core.time.Monotonic;
import java.util.EnumMap;
import java.util.Map;

/// Finds the problems that two consecutive snapshots show without a further check.
final class Symptoms {

    private Symptoms() {}

    /// Returns the problems that are present in the later snapshot, each with its details.
    static Map<Cause, String> of(Snapshot before, Snapshot turn) {
        Map<Cause, String> found = new EnumMap<>(Cause.class);
        LocalPostgres postgres = turn.postgres();
        if (postgres.process() instanceof ServerProcess.Down(boolean crashed, _, _)
                && crashed
                && !before.postgres().isDown()
                && !wasFenced(before, turn)) {
            found.put(Cause.POSTMASTER_DIED, "");
        }
        if (postgres.shutSince() != null) {
            found.put(Cause.POSTMASTER_HANGS, "");
        } else if (postgres.loginFailure() != null) {
            found.put(Cause.LOGINS_FAIL, postgres.loginFailure().reason());
        }
        String disk = postgres.storage().whyNoPrimary();
        if (disk != null) {
            found.put(Cause.STORAGE, disk);
        }
        if (postgres.operation() instanceof Operation.Failed failed && failed.attempt() == 1) {
            found.put(
                    Cause.OPERATION_FAILED,
                    SnapshotEvents.word(failed.kind()) + ": " + failed.reason());
        }
        RecoveryProgress.Trouble trouble = postgres.recoveryProgress().trouble();
        if (trouble != null && trouble.kind() == RecoveryProgress.Trouble.Kind.WAL_REMOVED) {
            found.put(Cause.WAL_GONE, trouble.reason());
        }
        if (turn.storeFailure() != null && turn.view() != null) {
            found.put(Cause.ETCD_SILENT, turn.storeFailure());
        }
        if (before.view() != null
                && turn.view() != null
                && turn.view().revision() < before.view().revision()) {
            found.put(
                    Cause.ETCD_WENT_BACK,
                    "it was at revision %d and is at %d"
                            .formatted(before.view().revision(), turn.view().revision()));
        }
        if (turn.decision().rule() == RuleId.SWITCHOVER_HANDS_OVER) {
            found.put(Cause.SWITCHOVER, turn.decision().because());
        }
        return found;
    }

    /// A server that was fenced is the effect of a problem, and not its cause.
    private static boolean wasFenced(Snapshot before, Snapshot turn) {
        return switch (before.lease()) {
            case LeaderLease.Held(Monotonic until) ->
                    turn.at().isAtOrAfter(turn.timing().quitBy(until));
            default -> before.postgres().mayBePrimary() && !before.config().pause();
        };
    }
}
