package io.tamada.chaos.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.operations.ModelOperations;
import io.tamada.features.operations.PairCase;
import io.tamada.features.operations.model.OperationState;
import io.tamada.features.operations.model.ResourceClaims;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Generates the schedules of a pair, runs them, and counts them.
///
/// The second operation is requested at each step of the first. If it is admitted there, the two
/// run in each [Interleaving]. A pair is explored up to its first broken promise.
final class PairExplorer {

    /// How two admitted operations continue.
    private enum Interleaving {
        /// They move in turn.
        ALTERNATING,
        /// The present step of the first takes longer than all of the second.
        OVERTAKING,
        /// They move in turn, and the leader is lost after one move of each.
        FAILOVER
    }

    /// @param wasRefusedForConflict whether a refusal has named the first operation.
    /// @param violation the first broken promise, with its schedule; null if there is none.
    record PairResult(boolean wasRefusedForConflict, @Nullable String violation) {}

    private final Path directory;
    private int pairs;
    private int impossiblePairs;
    private int schedules;
    private int conflicts;
    private int otherRefusals;
    private int failovers;
    private boolean isRefusedForFirst;

    /// @param directory receives the files of the agents.
    PairExplorer(Path directory) {
        this.directory = directory;
    }

    PairResult explore(OperationPair pair) {
        return explore(pair, claims -> claims);
    }

    /// Explores the pair with a planted mistake: the second operation declares no claims.
    PairResult exploreWithoutAdmission(OperationPair pair) {
        return explore(pair, _ -> ResourceClaims.NONE);
    }

    private PairResult explore(OperationPair pair, UnaryOperator<ResourceClaims> claims) {
        pairs++;
        isRefusedForFirst = false;

        String schedule = "preparation";
        try {
            // A refusal changes nothing, so one run serves for consecutive refusals.
            PairRun run = begin(pair);
            impossiblePairs += run == null ? 1 : 0;
            boolean wasRefused = false;
            for (int step = 0; run != null; step++) {
                schedule = "step " + (step + 1);
                if (!run.reach(step)) {
                    if (wasRefused) {
                        run.finish();
                    }
                    break;
                }
                wasRefused = !request(run, claims);
                for (Interleaving interleaving :
                        wasRefused ? List.<Interleaving>of() : List.of(Interleaving.values())) {

                    schedule = "step %d, %s".formatted(step + 1, interleaving);
                    complete(
                            interleaving == Interleaving.ALTERNATING
                                    ? run
                                    : repeat(pair, step, claims),
                            interleaving);
                }
                run = wasRefused ? run : run.hasStepAfter(step) ? begin(pair) : null;
            }
            return new PairResult(isRefusedForFirst, null);
        } catch (AssertionError | Exception failure) {
            return new PairResult(isRefusedForFirst, describe(pair + ", " + schedule, failure));
        }
    }

    private @Nullable PairRun begin(OperationPair pair) {
        var run = new PairRun(pair, directory);
        return run.startFirst() ? run : null;
    }

    private PairRun repeat(OperationPair pair, int step, UnaryOperator<ResourceClaims> claims) {
        PairRun run = Objects.requireNonNull(begin(pair));
        assertThat(run.reach(step) && request(run, claims))
                .as("the model behaves in the same way every time")
                .isTrue();
        return run;
    }

    private boolean request(PairRun run, UnaryOperator<ResourceClaims> claims) {
        schedules++;
        ModelOperations.Submission result = run.startSecond(claims);
        conflicts += result instanceof ModelOperations.Submission.Conflict ? 1 : 0;
        isRefusedForFirst |=
                result instanceof ModelOperations.Submission.Conflict(String message)
                        && run.namesFirst(message);
        otherRefusals += result instanceof ModelOperations.Submission.NotPossible ? 1 : 0;
        return result instanceof ModelOperations.Submission.Started;
    }

    private void complete(PairRun run, Interleaving interleaving) throws Exception {
        switch (interleaving) {
            case ALTERNATING -> {}
            case OVERTAKING -> run.letSecondOvertake();
            case FAILOVER -> {
                boolean _ = run.move();
                failovers += run.failOver() ? 1 : 0;
            }
        }
        run.finish();
    }

    /// Runs one operation alone, with a failover after each of its moves. Returns the first broken
    /// promise, or null.
    @Nullable String failOverEverywhere(PairCase operation) {
        for (int moves = 0; ; moves++) {
            try {
                PairRun run =
                        Objects.requireNonNull(begin(new OperationPair(operation, operation)));
                for (int i = 0; i < moves; i++) {
                    if (!run.move()) {
                        run.finish();
                        assertThat(run.first().state())
                                .as(run.first().result())
                                .isEqualTo(OperationState.SUCCEEDED);
                        return null;
                    }
                }
                schedules++;
                failovers += run.failOver() ? 1 : 0;
                run.finish();
            } catch (AssertionError | Exception failure) {
                return describe("%s, failover after %d moves".formatted(operation, moves), failure);
            }
        }
    }

    private static String describe(String schedule, Throwable failure) {
        String place =
                Stream.of(failure.getStackTrace())
                        .filter(it -> it.getClassName().startsWith("io.tamada."))
                        .findFirst()
                        .map(it -> it.getFileName() + ":" + it.getLineNumber())
                        .orElse("");
        String message =
                failure instanceof AssertionError
                        ? String.valueOf(failure.getMessage())
                        : failure.toString();
        return "%s: %s (%s)".formatted(schedule, message.strip().replaceAll("\\s+", " "), place);
    }

    String statistics() {
        return "%d kinds in %d cases, %d pairs (%d in which the first is not possible), %d schedules, %d refusals for a conflict, %d other refusals, %d failovers"
                .formatted(
                        OperationCatalog.CASES.stream()
                                .map(OperationCatalog::kindOf)
                                .distinct()
                                .count(),
                        OperationCatalog.CASES.size(),
                        pairs,
                        impossiblePairs,
                        schedules,
                        conflicts,
                        otherRefusals,
                        failovers);
    }
}
