package io.tamada.chaos.cluster.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.cluster.AgentProgram;
import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.Clusters;
import io.tamada.chaos.cluster.TestCluster;
import io.tamada.chaos.cluster.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Checks what the metrics and `tamada doctor` say about backups, before and after the repository
/// has disappeared and the leader has changed.
@Tag("slow")
class BackupMonitoringTest {

    @RegisterExtension static final Clusters CLUSTERS = new Clusters();

    /// `SecondRepositoryTest` checks the metrics of the second repository.
    private static final Pattern METRIC = Pattern.compile("tamada_backup_(?!second_)\\w+");

    @Test
    void aNewLeaderReportsTheLastBackupOfARepositoryThatHasDisappeared() throws IOException {
        BackedUpCluster backups =
                BackedUpCluster.start(
                        CLUSTERS,
                        BackedUpCluster.plan(2)
                                .withDcs("tamada", "{backup: {proof_interval: 7d}}"));
        TestCluster cluster = backups.cluster();
        TestNode old = backups.primary();
        TestNode next = cluster.others(old).getFirst();
        assertThat(awaitMetrics(old, "configured 0")).hasSize(1);
        assertThat(backups.run("doctor").output())
                .contains("WARN  backups: the cluster has no backup repository");

        backups.withDirectory().awaitOverview("the first proof", overview -> overview.has("proof"));
        assertThat(backups.run("doctor").output())
                .contains(
                        "OK    backup repository: ",
                        "OK    backups: the last backup",
                        "OK    WAL archive: ",
                        "OK    test restore: ")
                .doesNotContainPattern("(WARN|FAIL) +[^:]*(backup|WAL archive)");
        // The first scrape that finds the repository makes the leader read the proof.
        List<String> healthy =
                awaitMetrics(old, "recoverable 1", "archive_failing 0", "proof_succeeded 1");
        assertThat(healthy.stream().map(line -> "tamada_backup_" + line.replaceFirst(" .*", "")))
                .containsAll(metricsIn("alerts.yml"))
                .containsAll(metricsIn("grafana.json"));
        assertThat(awaitMetrics(next, "configured 1")).hasSize(1);
        String summaryKey = "/service/" + cluster.scope() + ".tamada-backup/summary";
        Await.until(
                "the summary in etcd",
                BackedUpCluster.TIMEOUT,
                () -> cluster.etcd().value(summaryKey).contains("last_backup"),
                () -> "it is absent");

        Files.move(backups.files(), cluster.directory().resolve("unmounted"));
        backups.succeed("switchover", "--force", "--candidate", next.name());

        assertThat(
                        awaitMetrics(
                                next,
                                "repository_readable 0",
                                "recoverable 0",
                                "proof_succeeded 1",
                                "archive_failing 1"))
                .containsAll(healthy.stream().filter(line -> line.startsWith("last_")).toList());
        assertThat(awaitMetrics(old, "configured 1")).hasSize(1);
        BackedUpCluster.CommandOutcome doctor = backups.run("doctor");
        assertThat(doctor.output())
                .contains("FAIL  backup repository: ", "FAIL  WAL archive: archiving is failing");
        assertThat(doctor.code()).isOne();
    }

    private static List<String> metricsIn(String file) throws IOException {
        String text =
                Files.readString(
                        AgentProgram.launcher().resolveSibling("monitoring").resolve(file));
        return METRIC.matcher(text).results().map(MatchResult::group).toList();
    }

    /// Returns the series of backups without their prefix and labels, such as `gaps 0`.
    private static List<String> awaitMetrics(TestNode node, String... wanted) {
        return Await.value(
                List.of(wanted) + " on " + node.name(),
                BackedUpCluster.TIMEOUT,
                () -> {
                    List<String> series =
                            node.rest("/metrics")
                                    .body()
                                    .lines()
                                    .filter(line -> line.startsWith("tamada_backup_"))
                                    .map(line ->
                                            line.replaceAll("^tamada_backup_|\\{.*}|\\.0$", ""))
                                    .toList();
                    return series.containsAll(List.of(wanted))
                            ? new Await.Seen.Yes<>(series)
                            : new Await.Seen.NotYet<>(series.toString());
                });
    }
}
