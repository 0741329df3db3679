package io.tamada.features.backup.proof;

import io.tamada.core.member.Member;
import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Lsn;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.backup.recovery.RecoveryChoices;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationParameters;
import io.tamada.features.operations.model.OperationStep;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Chooses the member that restores and checks the backup.
public final class ProofRestoreStep extends ProofWorkStep {

    static final String ACTION = "restore-and-check";

    /// If the preferred members do not take the step within this time, any member does.
    private static final Duration PREFERENCE_TIMEOUT = Duration.ofSeconds(60);

    /// The step has had no runner since the record was last written.
    private record UnclaimedStep(String operation, Instant updatedAt, Monotonic deadline) {}

    private final TimeSource clock;
    private final BiFunction<RecoveryChoices, Map<String, String>, ProofRun> newRun;
    private volatile @Nullable UnclaimedStep unclaimed;

    /// @param newRun creates a run from the choices of the request and from the map for its notes.
    public ProofRestoreStep(
            ClusterAccess cluster,
            ProofSite site,
            TimeSource clock,
            BiFunction<RecoveryChoices, Map<String, String>, ProofRun> newRun) {
        super(cluster, site);
        this.clock = clock;
        this.newRun = newRun;
    }

    @Override
    public boolean canRunHere(DurableOperation operation, OperationStep step) {
        List<String> standbys =
                cluster.lastView().members().stream()
                        .filter(member -> member.identity() != null)
                        .filter(member -> Member.STREAMING.equals(member.replicationState()))
                        .map(member -> member.name().value())
                        .toList();
        boolean hasBegunHere =
                step.executed() && cluster.name().equals(operation.notes().get(MEMBER));
        return hasBegunHere
                || (standbys.isEmpty()
                        ? cluster.isPrimaryLeader()
                        : standbys.contains(cluster.name()))
                || isOverdue(operation);
    }

    private boolean isOverdue(DurableOperation operation) {
        Monotonic now = clock.now();
        UnclaimedStep known = unclaimed;
        if (known == null
                || !known.operation().equals(operation.id())
                || !known.updatedAt().equals(operation.updatedAt())) {
            known =
                    new UnclaimedStep(
                            operation.id(), operation.updatedAt(), now.plus(PREFERENCE_TIMEOUT));
            unclaimed = known;
        }
        return now.isAtOrAfter(known.deadline());
    }

    @Override
    String activity() {
        return "%s is restoring and checking the backup.".formatted(cluster.name());
    }

    @Override
    String work(DurableOperation operation, Map<String, String> notes)
            throws BackupException, InterruptedException {
        String message =
                newRun.apply(
                                OperationParameters.of(operation, ProofOperation.ProofRequest.class)
                                        .choices(),
                                notes)
                        .run(
                                site,
                                Lsn.parse(Objects.requireNonNull(operation.notes().get(MARKER))),
                                Integer.parseInt(
                                        Objects.requireNonNull(operation.notes().get(TIMELINE))));
        notes.put(MESSAGE, message);
        return "The backup has passed all checks.";
    }
}
