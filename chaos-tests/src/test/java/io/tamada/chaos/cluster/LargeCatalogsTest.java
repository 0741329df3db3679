package io.tamada.chaos.cluster;

import static io.tamada.chaos.cluster.ExpensiveJson.joined;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import io.tamada.features.backup.catalog.BackupEntry;
import io.tamada.features.backup.repository.CatalogReader;
import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.features.backup.repository.PgBackRestConfig;
import io.tamada.features.backup.repository.PgBackRestProgram;
import io.tamada.features.backup.repository.Repository;
import io.tamada.features.backup.repository.RepositorySecrets;
import io.tamada.features.backup.repository.StanzaFiles;
import io.tamada.features.logical.AcceptedDifferences;
import io.tamada.features.logical.CopyObstacle;
import io.tamada.features.logical.CopyRelaxation;
import io.tamada.features.logical.CopyTools;
import io.tamada.features.logical.DatabasePair;
import io.tamada.features.logical.DdlBlock;
import io.tamada.features.logical.DefinitionComparison;
import io.tamada.features.logical.RoleCopy;
import io.tamada.features.logical.RowComparison;
import io.tamada.features.logical.RowReplication;
import io.tamada.features.logical.SchemaCopy;
import io.tamada.features.logical.SequenceCopy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Reads many backups and many tables in a process that has only a part of an agent's heap.
@Tag("slow")
@Timeout(value = 40, unit = TimeUnit.MINUTES)
class LargeCatalogsTest {

    private static final int BACKUPS = 5000;
    private static final int TABLES = 100_000;

    private static void runInSmallHeap(Class<?> main, Path directory) throws Exception {
        Process process =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-Xmx24m",
                                "-Xmn2m",
                                "-XX:+UseSerialGC",
                                "-XX:+UseCompactObjectHeaders",
                                "-XX:TieredStopAtLevel=1",
                                "--enable-native-access=ALL-UNNAMED",
                                "-cp",
                                System.getProperty("java.class.path"),
                                main.getName(),
                                directory.toString())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }

    private static String label(int number) {
        return "20240101-%06dF".formatted(number);
    }

    /// Every backup refers to up to 49 earlier ones, as incremental backups do.
    private static String backup(int number) {
        return """
        {"annotation":{"wal-segment-size":"16777216"},"archive":{"start":"%1$s","stop":"%1$s"},
         "backrest":{"format":5,"version":"2.45"},"database":{"id":1,"repo-key":1},"error":false,
         "info":{"delta":8192,"repository":{"delta":400,"size":3000000},"size":23000000},
         "label":"%2$s","lsn":{"start":"0/2000028","stop":"0/2000100"},"prior":null,
         "reference":[%3$s],"timestamp":{"start":1700000000,"stop":1700000005},"type":"incr"}\
        """
                .formatted(
                        "00000001%08X00000002".formatted(number),
                        label(number),
                        joined(number % 50, n -> '"' + label(number - 1 - n) + '"'));
    }

    @Test
    void thousandsOfBackupsAreRead(@TempDir Path directory) throws Exception {
        Files.writeString(
                directory.resolve("info"),
                """
                [{"backup":[%s],"db":[{"id":1,"repo-key":1,"system-id":7,"version":"15"}],
                  "repo":[{"status":{"code":0}}],"status":{"code":0}}]\
                """
                        .formatted(joined(BACKUPS, LargeCatalogsTest::backup)));
        Path program =
                Files.writeString(
                        directory.resolve("pgbackrest"),
                        "#!/bin/sh\ncase $5 in info) cat %s/info;; *) echo {};; esac\n"
                                .formatted(directory));
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));

        runInSmallHeap(ManyBackupsReader.class, directory);
    }

    static final class ManyBackupsReader {
        static void main(String[] arguments) throws Exception {
            Path directory = Path.of(arguments[0]);
            PgBackRest tool =
                    PgBackRest.configure(
                            new PgBackRestProgram(directory.resolve("pgbackrest"), 45),
                            new PgBackRestConfig(
                                    Repository.directory("/backups"),
                                    RepositorySecrets.NONE,
                                    "main",
                                    directory),
                            directory);

            assertThat(new StanzaFiles(tool).systemIds()).containsExactly("7");
            List<BackupEntry> backups = new CatalogReader(tool).read().backups();
            assertThat(backups).hasSize(BACKUPS);
            assertThat(backups.getLast().references()).hasSize(49).contains(label(BACKUPS - 2));
        }
    }

    @Test
    @Thorough
    void aDatabaseWithManyTablesIsCheckedAndPublished(@TempDir Path directory) throws Exception {
        runInSmallHeap(ManyTablesCopier.class, directory);
    }

    static final class ManyTablesCopier {
        static void main(String[] arguments) throws Exception {
            String locks = "-c max_locks_per_transaction=2500";
            // Earlier versions take many minutes to list the tables of the publication.
            Path binaries = TestBinaries.ofVersion(17);
            try (var source = new PlainServer(binaries, locks);
                    var target = new PlainServer(binaries, locks);
                    var pair =
                            new DatabasePair(
                                    source,
                                    target,
                                    "postgres",
                                    AcceptedDifferences.NONE,
                                    Duration.ofMinutes(20));
                    CopyTools tools = target.tools(source)) {
                pair.source()
                        .execute(
                                """
                                DO $$ DECLARE name text; BEGIN
                                    CREATE ROLE app;
                                    EXECUTE format('CREATE SCHEMA %%I AUTHORIZATION app', repeat('s', 63));
                                    SET ROLE app;
                                    FOR n IN 1..%d LOOP
                                        name := format('%%I.%%I', repeat('s', 63), rpad(n::text, 62, 't'));
                                        EXECUTE format('CREATE TABLE %%s (n int CHECK (abs(n) > 0)); ALTER TABLE %%1$s FORCE ROW LEVEL SECURITY; REVOKE TRUNCATE ON %%1$s FROM app', name);
                                        EXECUTE format('CREATE SEQUENCE %%I.%%I', repeat('s', 63), rpad(n::text, 63, 's'));
                                        IF n %% 1000 = 0 THEN
                                            COMMIT;
                                        END IF;
                                    END LOOP;
                                    RESET ROLE;
                                END $$\
                                """
                                        .formatted(TABLES));
                assertThat(
                                CopyObstacle.findAll(
                                        CopyObstacle.ObstacleScope.DATABASE,
                                        pair.source(),
                                        "postgres",
                                        AcceptedDifferences.NONE))
                        .singleElement()
                        .asString()
                        .contains("without a replica identity", " and others");
                DdlBlock.create(pair.source());
                RoleCopy.run(pair, tools, "SELECT");
                assertThat(SchemaCopy.run(pair, tools)).isEmpty();
                assertThat(
                                new DefinitionComparison(pair, "('postgres')")
                                        .ofDatabase(pair, new CopyRelaxation(pair).restoration()))
                        .isEmpty();
                var sequences = new SequenceCopy(pair);
                sequences.copy();
                assertThat(sequences.compare()).isEmpty();
                assertThat(new RowComparison(pair).unpublished()).isEmpty();
                RowReplication.start(pair, source.connection("postgres"));
                // The table of marks is published too.
                assertThat(pair.target().row("SELECT count(*) FROM pg_subscription_rel").number(1))
                        .isEqualTo(TABLES + 1);
            }
        }
    }
}
