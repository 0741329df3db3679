package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Checks that no command removes or replaces what an unconfirmed upgrade depends on.
@Tag("slow")
@Thorough
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class OperationDependenciesTest {

    private static final Duration OPERATION_TIMEOUT = Duration.ofMinutes(8);
    private static final String UNCONFIRMED = "is not confirmed";

    private static String repository(SetupNodes nodes) throws IOException {
        Path repository = Files.createDirectory(nodes.place.resolve("repository"));
        Launched.giveToPostgres(repository);
        return repository.toString();
    }

    /// The password in the nodes' files does not work after a rotation, so this does not use psql.
    private static void awaitStreaming(SetupNodes nodes, int node) {
        nodes.await("tamada -c db1.yml list | grep ' db%d ' | grep -q streaming".formatted(node));
    }

    @Test
    void theKeeperStaysAndCanStillRollBackAfterAShrinkAReCloneAndARotation() throws IOException {
        var _ = TestBinaries.ofVersion(17);
        try (var nodes = new SetupNodes(TestBinaries.ofVersion(15))) {
            nodes.createCluster(3);
            // Without the upgrade, a shrink would keep the synchronous standby.
            nodes.edit(3, text -> text + "tags: {sync_priority: 5}\n");
            nodes.tamada(1, "reload --member db3 --force");
            assertThat(nodes.operate(1, "upgrade run --to 17", OPERATION_TIMEOUT))
                    .contains("db2 keeps");
            nodes.await("tamada -c db1.yml list | grep db3 | grep -q 'Sync Standby'");

            nodes.assertRefused(1, "shrink --to 0 --yes", 1, UNCONFIRMED);
            nodes.tamada(1, "rotate superuser");
            assertThat(nodes.operate(1, "shrink --replicas 1 --yes", OPERATION_TIMEOUT))
                    .contains("Remove db3 from the cluster");
            nodes.tamada(1, "reinit --member db2 --force --wait");
            awaitStreaming(nodes, 2);
            nodes.tamada(1, "rotate replication");

            assertThat(nodes.tamada(1, "upgrade")).contains("db2 keeps");
            nodes.operate(1, "upgrade rollback --confirm main", OPERATION_TIMEOUT);
            awaitStreaming(nodes, 1);
            assertThat(nodes.data(1).resolve("PG_VERSION")).hasContent("15");
        }
    }

    @Test
    void aLostKeeperCanBeRemovedAfterTheConfirmation() throws IOException {
        var _ = TestBinaries.ofVersion(17);
        try (var nodes = new SetupNodes(TestBinaries.ofVersion(15))) {
            nodes.createCluster(2);
            nodes.operate(1, "upgrade run --to 17", OPERATION_TIMEOUT);
            nodes.destroy(2);

            assertThat(nodes.tamada(1, "upgrade"))
                    .contains("not responding")
                    .doesNotContain("keeps");
            nodes.assertRefused(1, "leave db2", 1, UNCONFIRMED);
            nodes.tamada(1, "upgrade confirm --confirm main");
            assertThat(nodes.tamada(1, "leave db2")).contains("has been removed");
            assertThat(nodes.tamada(1, "upgrade")).doesNotContain("db2");
        }
    }

    /// Debian 12 has no pgBackRest that supports a later version than 15.
    @Test
    void theLastBackupOfTheOldVersionStaysUntilTheConfirmation() throws IOException {
        var _ = TestBinaries.ofVersion(15);
        try (var nodes = new SetupNodes(TestBinaries.ofVersion(14))) {
            nodes.first("--backup-to " + repository(nodes));
            nodes.await("tamada -c db1.yml backup list -f json | grep -q label", OPERATION_TIMEOUT);
            String label =
                    ApiJson.parse(nodes.tamada(1, "backup list -f json"))
                            .findValuesAsString("label")
                            .getFirst();
            nodes.operate(1, "upgrade run --to 15", OPERATION_TIMEOUT);
            nodes.tamada(1, "edit-config --force -s tamada.backup.retention=1s");
            nodes.await("tamada -c db1.yml backup create --full", OPERATION_TIMEOUT);

            nodes.assertRefused(1, "backup delete --force " + label, 1, UNCONFIRMED);
            assertThat(nodes.tamada(1, "backup expire --retention 0 --force"))
                    .contains(label, UNCONFIRMED);
            assertThat(nodes.tamada(1, "backup list")).contains(label);

            nodes.tamada(1, "upgrade confirm --confirm main");
            nodes.tamada(1, "backup expire --retention 0 --force");
            assertThat(nodes.tamada(1, "backup list")).doesNotContain(label);
        }
    }

    @Test
    void aRestoreOfTheNewVersionLeavesTheRollbackPossible() throws IOException {
        var _ = TestBinaries.ofVersion(15);
        try (var nodes = new SetupNodes(TestBinaries.ofVersion(14))) {
            nodes.first("--backup-to " + repository(nodes));
            nodes.run(nodes.psql(1, "CREATE TABLE note AS SELECT 'old' AS word"));
            nodes.operate(1, "upgrade run --to 15", OPERATION_TIMEOUT);
            nodes.await("tamada -c db1.yml backup create --full", OPERATION_TIMEOUT);
            String before =
                    nodes.run(
                                    nodes.psql(
                                            1,
                                            "SELECT pg_sleep(2)",
                                            "UPDATE note SET word = 'new'",
                                            "SELECT now()"))
                            .lastLine();
            nodes.run(nodes.psql(1, "DROP TABLE note"));

            nodes.operate(
                    1,
                    "restore --in-place --confirm main --at '%s'".formatted(before),
                    OPERATION_TIMEOUT);
            assertThat(nodes.run(nodes.psql(1, "TABLE note")).lastLine()).isEqualTo("new");

            nodes.operate(1, "upgrade rollback --confirm main", OPERATION_TIMEOUT);
            assertThat(nodes.run(nodes.psql(1, "TABLE note")).lastLine()).isEqualTo("old");
        }
    }
}
