package io.tamada.postgres.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterConfig.PostgresSection;
import io.tamada.postgres.InitdbTemplate;
import io.tamada.postgres.TestInstance;
import io.tamada.postgres.Unprivileged;
import io.tamada.postgres.settings.InstanceSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Settings that a running server passes over, tried on data whose server is down.
@Unprivileged
@Tag("slow")
class StartTrialTest {

    private static final PostgresSection NOTHING = PostgresSection.DEFAULTS;

    @TempDir Path root;

    private static PostgresSection parameter(String name, String value) {
        return part(Map.of(name, value), List.of(), List.of(), Map.of(), null);
    }

    private static PostgresSection logins(List<String> hba, List<String> ident) {
        return part(Map.of(), hba, ident, Map.of(), null);
    }

    private static PostgresSection part(
            Map<String, String> parameters,
            List<String> hba,
            List<String> ident,
            Map<String, String> recovery,
            @Nullable String file) {
        return PostgresSection.DEFAULTS
                .with()
                .parameters(new TreeMap<>(parameters))
                .hba(hba)
                .ident(ident)
                .recoveryConf(new TreeMap<>(recovery))
                .customConf(file)
                .build();
    }

    private List<String> errors(InstanceSettings settings, PostgresSection wanted)
            throws Exception {
        return StartTrial.errors(settings, root, wanted, new TreeMap<>());
    }

    @Test
    void whatNoServerStartsWithIsFoundBeforeOneTries() throws Exception {
        InstanceSettings settings = TestInstance.settings(root, "n", 5432);
        InitdbTemplate.copyInto(settings);
        Files.writeString(settings.dataDirectory().resolve("more.conf"), "work_mem = '5MB'\n");

        assertThat(errors(settings, NOTHING)).isEmpty();
        assertThat(
                        errors(
                                settings,
                                part(
                                        Map.of(
                                                "log_line_prefix", "it's \\n %m\r\n",
                                                "session_preload_libraries", "auto_explain"),
                                        List.of("local all all trust", "hostssl all all all md5\n"),
                                        List.of("map /^(.*)$ \\1"),
                                        Map.of("recovery_min_apply_delay", "5min"),
                                        "more.conf")))
                .isEmpty();

        Map<PostgresSection, String> wrong =
                Map.of(
                        parameter("shared_preload_libraries", "nobody_has_it"),
                        "could not access file \"nobody_has_it\"",
                        parameter("session_preload_libraries", "nobody_has_it"),
                        "session_preload_libraries: could not access file",
                        parameter("ssl", "on"),
                        "could not load server certificate file \"server.crt\"",
                        parameter("superuser_reserved_connections", "100"),
                        "must be less than ",
                        parameter("max_locks_per_transaction", "100000000"),
                        "of shared memory, but this machine has",
                        part(
                                Map.of(),
                                List.of(),
                                List.of(),
                                Map.of("recovery_min_apply_delay", "soon"),
                                null),
                        "invalid value for parameter \"recovery_min_apply_delay\"",
                        part(Map.of(), List.of(), List.of(), Map.of(), "missing.conf"),
                        "missing.conf",
                        logins(List.of("local all all trust", "host all all all md5:"), List.of()),
                        "postgresql.pg_hba: line 2: invalid authentication method \"md5:\"",
                        logins(List.of("# nobody"), List.of()),
                        "contains no entries",
                        logins(List.of(), List.of("map somebody")),
                        "postgresql.pg_ident: ");
        for (Map.Entry<PostgresSection, String> one : wrong.entrySet()) {
            assertThat(errors(settings, one.getKey()))
                    .singleElement()
                    .asString()
                    .contains(one.getValue());
        }
        assertThat(settings.dataDirectory().resolve("postmaster.pid")).doesNotExist();
    }
}
