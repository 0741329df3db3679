package io.tamada.features.backup.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.postgres.config.ParameterFiles;
import io.tamada.postgres.config.ReplicationOrigins;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RecoveryParametersTest {

    private static final Map<String, Integer> LIMITS =
            Map.of(
                    "max_connections",
                    500,
                    "max_worker_processes",
                    8,
                    "max_prepared_transactions",
                    30);

    private static final ReplicationOrigins ORIGINS =
            new ReplicationOrigins("max_replication_slots", 12);

    private static final Map<String, String> ORIGINAL =
            Map.of(
                    "archive_command", "cp %p /archive",
                    "primary_conninfo", "host=db1",
                    "recovery_target_name", "old",
                    "external_pid_file", "/run/db.pid",
                    "shared_preload_libraries", "pg_stat_statements, \"$libdir/pg_cron\"",
                    "huge_pages", "on",
                    "shared_buffers", "64GB",
                    "lc_monetary", "de_DE.utf8");

    private static RecoveryParameters parameters(
            RecoveryPurpose purpose, Map<String, String> overrides) {
        return new RecoveryParameters(purpose, ORIGINAL, Map.of(), Map.of(), overrides);
    }

    @ParameterizedTest
    @EnumSource
    void everyServerIsIsolatedAndFitsItsData(RecoveryPurpose purpose) {
        Map<String, String> values =
                parameters(purpose, Map.of("shared_buffers", "1GB"))
                        .values(LIMITS, ORIGINS, 1L << 30);

        assertThat(values)
                .doesNotContainKeys(
                        "archive_command",
                        "primary_conninfo",
                        "recovery_target_name",
                        "external_pid_file")
                .containsEntry("listen_addresses", "")
                .containsEntry("min_wal_size", "2048MB")
                .containsEntry("max_wal_size", "4096MB")
                .containsEntry("max_prepared_transactions", "30")
                .containsEntry("max_replication_slots", "1012")
                .containsEntry("shared_buffers", "1GB")
                .containsEntry("shared_preload_libraries", "pg_stat_statements,\"$libdir/pg_cron\"")
                .containsEntry(
                        "max_connections", purpose == RecoveryPurpose.READ_ONLY ? "500" : "20")
                .containsEntry(
                        "max_worker_processes", purpose == RecoveryPurpose.READ_ONLY ? "8" : "0");
    }

    @Test
    void givesUpOnlyWhatTheServerComplainsAbout() {
        RecoveryParameters parameters = parameters(RecoveryPurpose.REBUILD, Map.of());
        List<String> changes = new ArrayList<>();
        for (String message :
                List.of(
                        "could not create lock file \"postmaster.pid\": Permission denied",
                        "invalid value for parameter \"lc_monetary\": \"de_DE.utf8\"",
                        "could not access file \"$libdir/pg_cron\": No such file or directory",
                        "could not map anonymous shared memory: Cannot allocate memory",
                        "could not map anonymous shared memory: Cannot allocate memory",
                        "could not map anonymous shared memory: Cannot allocate memory")) {
            var adjustment = parameters.giveUp(List.of("database system is shut down", message));
            changes.add(adjustment == null ? "none" : adjustment.name() + "=" + adjustment.value());
        }

        assertThat(changes)
                .containsExactly(
                        "none",
                        "lc_monetary=null",
                        "shared_preload_libraries=pg_stat_statements",
                        "huge_pages=null",
                        "shared_buffers=null",
                        "none");
    }

    @Test
    void givesUpAnIoMethodThatTheKernelRefuses() {
        Map<String, String> original = Map.of("io_method", "io_uring");
        var parameters =
                new RecoveryParameters(
                        RecoveryPurpose.REBUILD, original, Map.of(), Map.of(), Map.of());

        assertThat(
                        parameters.giveUp(
                                List.of("could not setup io_uring queue: Operation not permitted")))
                .isNotNull();
        assertThat(parameters.values(LIMITS, ORIGINS, 16L << 20)).doesNotContainKey("io_method");
    }

    @Test
    void givesUpBuffersThatExceedTheMemory() {
        RecoveryParameters parameters = parameters(RecoveryPurpose.REBUILD, Map.of());

        assertThat(parameters.fitInto(64 * 1024)).isNull();
        assertThat(parameters.fitInto(64 * 1024 - 1)).isNotNull();
        assertThat(parameters.values(LIMITS, ORIGINS, 16L << 20))
                .containsEntry("shared_buffers", "128MB");
    }

    @Test
    void neverGivesUpWhatTheOperatorHasSet() {
        RecoveryParameters parameters =
                parameters(RecoveryPurpose.REBUILD, Map.of("lc_monetary", "x"));

        assertThat(parameters.giveUp(List.of("invalid value for parameter \"lc_monetary\": \"x\"")))
                .isNull();
    }

    @Test
    void refusesAnOverrideThatWouldEndTheIsolation() {
        assertThat(RecoveryParameters.problem(Map.of("work_mem", "1GB", "cron.database_name", "")))
                .isNull();
        assertThat(
                        List.of(
                                Map.of("archive_command", "x"),
                                Map.of("recovery_target_time", "x"),
                                Map.of("include", "/etc/x"),
                                Map.of("a b", "x"),
                                Map.of("work_mem", "1\nport=1")))
                .allMatch(it -> RecoveryParameters.problem(it) != null);
    }

    @Test
    void readsWhatItWritesAndFollowsIncludes(@TempDir Path directory) throws Exception {
        Files.createDirectory(directory.resolve("conf.d"));
        Files.writeString(
                directory.resolve("conf.d/1.conf"),
                "Work_Mem 4MB # small\n#port = 1\ntimezone=UTC\n");
        Files.writeString(
                directory.resolve("main.conf"),
                "include 'missing.conf'\ninclude_dir = 'conf.d'\n"
                        + RecoveryParameters.text(Map.of("timezone", "it's \\ # 1")));

        assertThat(ParameterFiles.read(directory.resolve("main.conf")))
                .isEqualTo(Map.of("work_mem", "4MB", "timezone", "it's \\ # 1"));
    }
}
