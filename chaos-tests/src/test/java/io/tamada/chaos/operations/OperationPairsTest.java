package io.tamada.chaos.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import io.tamada.features.clusters.host.HostModel;
import io.tamada.features.clusters.lifecycle.LocalClusters;
import io.tamada.features.operations.ModelOperations;
import io.tamada.features.operations.PairCase;
import io.tamada.features.regions.change.PromoteOperation;
import io.tamada.features.regions.link.LocalRegion;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Checks that no operation hurts another one. The second operation of a pair is requested at each
/// step of the first, and is either refused, or both keep their promises.
@Tag("slow")
class OperationPairsTest {

    /// These pairs have shown a fault. The first operation comes first.
    private static final List<OperationPair> ONCE_FAULTY =
            List.of(
                    OperationPair.of("import-database shop", "restore-in-place"),
                    OperationPair.of("import-database archive", "upgrade-changeover"),
                    OperationPair.of("create-cluster", "change-topology shrink"),
                    OperationPair.of("change-topology shrink", "create-dedicated-database"),
                    OperationPair.of("follow-cluster", "upgrade-changeover"),
                    OperationPair.of("fork-cluster", "upgrade"),
                    OperationPair.of("second-backup-proof", "upgrade"),
                    OperationPair.of("upgrade", "second-backup"),
                    OperationPair.of("second-backup-setup", "upgrade-rollback"),
                    OperationPair.of("upgrade-rollback", "second-backup-expire"),
                    OperationPair.of("backup-proof", "change-topology shrink"),
                    OperationPair.of(
                            "region-switch to the other region", "import-database archive"),
                    OperationPair.of("region-switch to the other region", "backup-proof"));

    /// These pairs add the remaining cases to the sample.
    private static final List<OperationPair> OTHERS =
            List.of(
                    OperationPair.of("rolling-restart", "import-database shop"),
                    OperationPair.of("backup", "rotate-password replication"),
                    OperationPair.of("backup-delete", "failback"),
                    OperationPair.of("rolling-restart", "failback"),
                    OperationPair.of("backup-expire", "rotate-secret finish"),
                    OperationPair.of("backup-setup", "backup"),
                    OperationPair.of("backup", "second-restore-in-place"),
                    OperationPair.of("second-backup-delete", "rotate-password superuser"),
                    OperationPair.of("upgrade-rollback", "rotate-secret start"),
                    OperationPair.of("upgrade-confirm", "change-topology expand"),
                    OperationPair.of("upgrade-check", "destroy-cluster"),
                    OperationPair.of("drop-dedicated-database", "unfollow-cluster"),
                    OperationPair.of("rollback-changeover", "confirm-changeover"),
                    OperationPair.of("region-switch", "region-promote"));

    /// These would report every node and every change of a role in thousands of runs.
    private static final List<Logger> NOISY_LOGGERS =
            Stream.of(LocalClusters.class, LocalRegion.class)
                    .map(it -> Logger.getLogger(it.getName()))
                    .toList();

    @TempDir(factory = HostModel.MemoryTempDirFactory.class)
    private Path directory;

    @BeforeAll
    static void silenceRoutineMessages() {
        NOISY_LOGGERS.forEach(it -> it.setLevel(Level.SEVERE));
    }

    @AfterAll
    static void restoreLoggers() {
        NOISY_LOGGERS.forEach(it -> it.setLevel(null));
    }

    @Test
    void aSampleOfThePairsKeepsItsPromises() {
        List<OperationPair> sample = Stream.concat(ONCE_FAULTY.stream(), OTHERS.stream()).toList();
        assertThat(sample.stream().flatMap(it -> Stream.of(it.first(), it.second())))
                .as("the cases of the sample")
                .containsAll(OperationCatalog.CASES);

        assertNoViolation(
                sample,
                OperationCatalog.CASES.stream()
                        .filter(it -> !it.name().startsWith("second-"))
                        .toList());
    }

    @Test
    @Thorough
    void allPairsKeepTheirPromises() {
        assertNoViolation(OperationPair.all(), OperationCatalog.CASES);
    }

    /// @param alone these cases also run by themselves, with a failover after each move.
    private void assertNoViolation(List<OperationPair> pairs, List<PairCase> alone) {
        var explorer = new PairExplorer(directory);
        List<@Nullable String> violations = new ArrayList<>();
        for (OperationPair pair : pairs) {
            PairExplorer.PairResult result = explorer.explore(pair);
            violations.add(result.violation());
            if (result.wasRefusedForConflict()
                    && !ReleasedLocks.exclude(pair)
                    && !ReleasedLocks.isRefusedOnPurpose(pair)
                    && !hurts(pair)
                    && !hurts(pair.reversed())) {
                violations.add(
                        pair
                                + " is refused, although the first release allowed it and it does no harm.");
            }
        }
        alone.forEach(it -> violations.add(explorer.failOverEverywhere(it)));
        System.out.println("Pairs of operations: " + explorer.statistics());

        assertThat(violations.stream().filter(Objects::nonNull).collect(Collectors.joining("\n")))
                .isEmpty();
    }

    private boolean hurts(OperationPair pair) {
        return new PairExplorer(directory).exploreWithoutAdmission(pair).violation() != null;
    }

    /// The mistake is planted by letting the second operation declare no claims.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "import-database archive | restore-in-place | has lost the end of the copy",
                "follow-cluster | upgrade-changeover | the source of the follower is out of service",
                "create-cluster | change-topology shrink | the running nodes of a complete cluster",
                "import-database archive | upgrade-changeover | import-database is stuck",
                "second-backup-proof | upgrade | the test restore of an intact backup"
            })
    void aMistakeInAdmissionIsFound(String first, String second, String violation) {
        assertThat(
                        new PairExplorer(directory)
                                .exploreWithoutAdmission(OperationPair.of(first, second))
                                .violation())
                .contains(violation);
    }

    @Test
    void noOperationKeepsARegionFromReplacingALostOne() {
        PairCase promotion = OperationCatalog.named(PromoteOperation.KIND);
        for (PairCase active : OperationCatalog.CASES) {
            var run = new PairRun(new OperationPair(active, promotion), directory);
            // A cluster that has completed a changeover cannot have a second region.
            boolean isLinkable = !active.name().matches("(rollback|confirm)-changeover");
            if (isLinkable && !active.equals(promotion) && run.startFirst()) {
                assertThat(run.startSecond(claims -> claims))
                        .as("during %s", active)
                        .isInstanceOf(ModelOperations.Submission.Started.class);
            }
        }
    }
}
