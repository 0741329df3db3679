package io.tamada.features.observability.journal;

import io.tamada.core.decision.RuleId;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.postgres.RecoveryProgress;
import io.tamada.core.postgres.ServerProcess;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.time.Monotonic;
import java.util.EnumMap;
import java.util.Map;

/// Finds the problems that two consecutive snapshots show without a further check.
final class Symptoms {

    private Symptoms() {}

    /// Returns the problems that are present in the later snapshot, each with its details.
    static Map<IncidentCause, String> of(Snapshot before, Snapshot snapshot) {
        Map<IncidentCause, String> found = new EnumMap<>(IncidentCause.class);
        LocalPostgres postgres = snapshot.postgres();
        if (postgres.process() instanceof ServerProcess.Down(boolean crashed, _, _)
                && crashed
                && !before.postgres().isDown()
                && !wasFenced(before, snapshot)) {
            found.put(IncidentCause.POSTMASTER_DIED, "");
        }
        if (postgres.refusingSince() != null) {
            found.put(IncidentCause.POSTMASTER_HANGS, "");
        } else if (postgres.loginFailure() != null) {
            found.put(IncidentCause.LOGINS_FAIL, postgres.loginFailure().reason());
        }
        String disk = postgres.storage().whyNoPrimary();
        if (disk != null) {
            found.put(IncidentCause.STORAGE, disk);
        }
        if (postgres.task() instanceof ServerTask.Failed failed && failed.attempt() == 1) {
            found.put(
                    IncidentCause.OPERATION_FAILED,
                    SnapshotEvents.label(failed.kind()) + ": " + failed.reason());
        }
        RecoveryProgress.RecoveryProblem problem = postgres.recoveryProgress().problem();
        if (problem != null
                && problem.kind() == RecoveryProgress.RecoveryProblem.ProblemKind.WAL_REMOVED) {
            found.put(IncidentCause.WAL_GONE, problem.reason());
        }
        if (snapshot.storeFailure() != null && snapshot.view() != null) {
            found.put(IncidentCause.ETCD_SILENT, snapshot.storeFailure());
        }
        if (before.view() != null
                && snapshot.view() != null
                && snapshot.view().revision() < before.view().revision()) {
            found.put(
                    IncidentCause.ETCD_WENT_BACK,
                    "its revision went back from %d to %d"
                            .formatted(before.view().revision(), snapshot.view().revision()));
        }
        if (snapshot.decision().rule() == RuleId.SWITCHOVER_HANDS_OVER) {
            found.put(IncidentCause.SWITCHOVER, snapshot.decision().because());
        }
        return found;
    }

    /// A server that was fenced is the effect of a problem, and not its cause.
    private static boolean wasFenced(Snapshot before, Snapshot snapshot) {
        return switch (before.lease()) {
            case LeaderLease.Held(Monotonic until) ->
                    snapshot.at().isAtOrAfter(snapshot.timing().quitBy(until));
            default -> before.postgres().mayBePrimary() && !before.config().pause();
        };
    }
}
