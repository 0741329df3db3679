package io.tamada.postgres.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterConfig.PostgresPart;
import io.tamada.postgres.InitdbTemplate;
import io.tamada.postgres.TestNode;
import io.tamada.postgres.Unprivileged;
import io.tamada.postgres.settings.PostgresSettings;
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

    private static final PostgresPart NOTHING = PostgresPart.DEFAULTS;

    @TempDir Path root;

    private static PostgresPart parameter(String name, String value) {
        return part(Map.of(name, value), List.of(), List.of(), Map.of(), null);
    }

    private static PostgresPart logins(List<String> hba, List<String> ident) {
        return part(Map.of(), hba, ident, Map.of(), null);
    }

    private static PostgresPart part(
            Map<String, String> parameters,
            List<String> hba,
            List<String> ident,
            Map<String, String> recovery,
            @Nullable String file) {
        return PostgresPart.DEFAULTS
                .with()
                .parameters(new TreeMap<>(parameters))
                .hba(hba)
                .ident(ident)
                .recoveryConf(new TreeMap<>(recovery))
                .customConf(file)
                .build();
    }

    private List<String> mistakes(PostgresSettings settings, PostgresPart wanted) throws Exception {
        return StartTrial.mistakes(settings, root, wanted, new TreeMap<>());
    }

    @Test
    void whatNoServerStartsWithIsFoundBeforeOneTries() throws Exception {
        PostgresSettings settings = TestNode.settings(root, "n", 5432);
        InitdbTemplate.copyInto(settings);
        Files.writeString(settings.dataDirectory().resolve("more.conf"), "work_mem = '5MB'\n");

        assertThat(mistakes(settings, NOTHING)).isEmpty();
        assertThat(
                        mistakes(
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

        Map<PostgresPart, String> wrong =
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
                        "of shared memory, and this machine has",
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
        for (Map.Entry<PostgresPart, String> one : wrong.entrySet()) {
            assertThat(mistakes(settings, one.getKey()))
                    .singleElement()
                    .asString()
                    .contains(one.getValue());
        }
        assertThat(settings.dataDirectory().resolve("postmaster.pid")).doesNotExist();
    }
}
