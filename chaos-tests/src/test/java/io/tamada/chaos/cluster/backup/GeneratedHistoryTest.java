package io.tamada.chaos.cluster.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.ClusterPlan;
import io.tamada.chaos.cluster.Clusters;
import io.tamada.chaos.cluster.backup.CommitHistory.Target;
import io.tamada.chaos.cluster.backup.HistoryRun.HistoryEvent;
import io.tamada.chaos.cluster.backup.HistoryRun.RepositoryCopy;
import io.tamada.chaos.cluster.backup.RestoreForms.RestoreResult;
import io.tamada.platform.os.FreePorts;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Generates the history of a cluster from a seed. A restore to a time in the recovery window must
/// return exactly the rows that the cluster had then, and any other time must be refused.
@Tag("slow")
@SuppressWarnings("NullAway.Init") // The test sets the fields first.
class GeneratedHistoryTest {

    @RegisterExtension static final Clusters CLUSTERS = new Clusters();

    private static final int RESTORES = Integer.getInteger("tamada.history.restores", 2);
    private static final int REFUSED = 2;

    /// With two restores, this seed has backups from a standby, a failover while WAL is queued, and
    /// an in-place restore.
    private static final String DEFAULT_SEED = "1";

    private final List<String> wrong = new ArrayList<>();
    private SplittableRandom random;
    private HistoryRun run;
    private RestoreForms forms;
    private int restores;
    private int refusals;

    static LongStream seeds() {
        String[] range = System.getProperty("tamada.history.seeds", DEFAULT_SEED).split("-", -1);
        return LongStream.rangeClosed(
                Long.parseLong(range[0]), Long.parseLong(range[range.length - 1]));
    }

    /// Every history has an in-place restore.
    private static List<HistoryEvent> events(SplittableRandom random) {
        HistoryEvent[] kinds = HistoryEvent.values();
        List<HistoryEvent> events = new ArrayList<>();
        for (int i = 0; i < RESTORES / 2; i++) {
            events.add(kinds[random.nextInt(kinds.length)]);
        }
        events.add(random.nextInt(events.size() + 1), HistoryEvent.RESTORE_IN_PLACE);
        return events;
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void everyRestoreReturnsTheRowsOfItsTime(long seed) throws SQLException, IOException {
        long startNanos = System.nanoTime();
        random = new SplittableRandom(seed);
        List<HistoryEvent> events = events(random);
        ClusterPlan plan = BackedUpCluster.plan(2).withDcs("synchronous_mode", "true");
        boolean usesStandby = seed % 3 != 0;
        BackedUpCluster backups =
                usesStandby
                        ? BackedUpCluster.startWithStandbyPort(CLUSTERS, plan, FreePorts.next())
                        : BackedUpCluster.start(CLUSTERS, plan);
        run = new HistoryRun(backups, random.split());
        assertThat(backups.awaitOverview("a listing", _ -> true).at("/backups/0").has("standby"))
                .isEqualTo(usesStandby);
        forms = new RestoreForms(backups, HistoryRun.ROWS);

        for (HistoryEvent event : events) {
            System.out.printf("seed %d: %s at %s%n", seed, event, Instant.now());
            run.apply(event);
            if (restores < RESTORES / 2 - 1 && random.nextBoolean()) {
                checkAnySource();
            }
        }
        Instant afterEvents = HistoryRun.now();
        // Modification times are read in whole seconds, and those of the copy must be later.
        Await.until(
                "the next second",
                BackedUpCluster.TIMEOUT,
                () -> Instant.now().getEpochSecond() > afterEvents.getEpochSecond(),
                afterEvents::toString);
        run.apply(HistoryEvent.COPY);
        RepositoryCopy copy = run.copies().getLast();
        // This target follows an in-place restore, and precedes the copy's modification times.
        checkRestore(copy, List.of(new Period(afterEvents, afterEvents)));
        checkRefusal(copy, copy.window());
        while (restores < RESTORES) {
            checkAnySource();
        }

        System.out.printf(
                "seed %d: %d restores, %d refusals, %d wrong results, %d s, %s%n",
                seed,
                restores,
                refusals,
                wrong.size(),
                Duration.ofNanos(System.nanoTime() - startNanos).toSeconds(),
                events);
        assertThat(wrong).as("the wrong results of seed %d", seed).isEmpty();
    }

    private void checkAnySource() throws SQLException, IOException {
        List<RepositoryCopy> copies = run.copies();
        RepositoryCopy copy =
                copies.isEmpty() || random.nextBoolean()
                        ? null
                        : copies.get(random.nextInt(copies.size()));
        List<Period> window = copy == null ? run.awaitWindow() : copy.window();
        checkRestore(copy, window);
        if (restores % 2 == 0) {
            checkRefusal(copy, window);
        }
    }

    /// @param copy null for the cluster's own repository.
    private void checkRestore(@Nullable RepositoryCopy copy, List<Period> window)
            throws IOException {
        Target target = run.history().choose(window, random);
        RestoreResult result = restore(copy, target.time());
        restores++;
        if (!target.rows().equals(result.rows())) {
            report("expected " + target, copy, window, result);
        }
    }

    private void checkRefusal(@Nullable RepositoryCopy copy, List<Period> window)
            throws IOException {
        List<Period> outside = new ArrayList<>(Period.beforeAndBetween(window));
        Instant future = HistoryRun.now().plus(BackedUpCluster.TIMEOUT);
        outside.add(new Period(future, future.plus(Duration.ofDays(1))));
        // A running cluster archives its latest WAL on demand, so only a copy has an end.
        if (copy != null) {
            outside.add(new Period(window.getLast().to().plusMillis(1), HistoryRun.now()));
        }
        Instant time = outside.get((int) (random.nextDouble() * outside.size())).choose(random);
        RestoreResult result = restore(copy, time);
        refusals++;
        if (result.code() != REFUSED || !result.output().matches("(?s).*(window|future).*")) {
            report("expected a refusal of " + time, copy, window, result);
        }
    }

    private RestoreResult restore(@Nullable RepositoryCopy copy, Instant time) throws IOException {
        return copy == null ? forms.toDirectory(time) : forms.onNewMachine(copy.directory(), time);
    }

    /// Prints the result at once, because a later event may abort the test.
    private void report(
            String expected,
            @Nullable RepositoryCopy copy,
            List<Period> window,
            RestoreResult found) {
        wrong.add(
                "%s from %s within %s, found the rows %s and exit code %d:%n%s"
                        .formatted(
                                expected,
                                copy == null ? "the repository" : copy.directory().getFileName(),
                                window,
                                found.rows(),
                                found.code(),
                                found.output()));
        System.out.println("WRONG: " + wrong.getLast());
    }
}
