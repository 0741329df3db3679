package io.tamada.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.api.SetupExtension.ProvidedData;
import io.tamada.platform.json.Json;
import io.tamada.postgres.config.ManagedArchiveCommand;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.JsonNode;

class RestoredConfigTest {

    private static final String ORIGINAL =
            """
            {"ttl": 30, "loop_wait": 10, "retry_timeout": 10,
             "synchronous_mode": true, "synchronous_mode_strict": true,
             "tamada": {"tls_names": ["db.test"],
               "backup": {"retention": "30d"}},
             "postgresql": {"pg_hba": ["host app app 10.0.0.0/8 md5"],
               "parameters": {"work_mem": "7MB", "random_page_cost": 1.1, "archive_command": "cp"}}}
            """;

    @TempDir Path root;

    /// Returns `bootstrap.dcs` as the agent reads it.
    private JsonNode dynamic(@Nullable String json, String hbaFile, String... arguments)
            throws Exception {
        SetupOptions options = new SetupOptions();
        new CommandLine(options).setCaseInsensitiveEnumValuesAllowed(true).parseArgs(arguments);
        NodePlan plan = new SetupPrompts(options, Map.of(), null).plan(null, false);
        Map<String, Object> config =
                json == null
                        ? null
                        : Json.MAPPER.readValue(json, new TypeReference<Map<String, Object>>() {});
        var data =
                new ProvidedData(
                        config,
                        root,
                        hbaFile,
                        Map.of("archive_command", ManagedArchiveCommand.NONE));
        Map<String, Object> file =
                RestoredConfig.appliedTo(NodeConfig.of(plan, root, root), plan, data);
        return Json.MAPPER.valueToTree(
                NodeDraft.of(plan, file, Map.of(), root).settings().bootstrap().dynamic());
    }

    @Test
    void theSettingsOfTheOriginalFollowTheRulesThatTheMembersNeed() throws Exception {
        JsonNode config = dynamic(ORIGINAL, "local all all trust");

        assertThat(config.toString())
                .contains("\"ttl\":30", "7MB", "1.1", "db.test", "30d", "synchronous_mode_strict")
                .containsSubsequence("hostssl replication tamada_replicator", "host app app")
                .doesNotContain("trust", "all all all");
        assertThat(config.at("/postgresql/parameters/archive_command").asString(""))
                .isEqualTo(ManagedArchiveCommand.NONE);
    }

    @Test
    void theRulesOfARoleAlsoFollowThoseThatTheMembersNeed() throws Exception {
        JsonNode config = dynamic(ORIGINAL.replace("pg_hba", "pg_hba_primary"), "");

        assertThat(config.at("/postgresql/pg_hba_primary").toString())
                .containsSubsequence("hostssl replication tamada_replicator", "host app app");
    }

    @Test
    void optionsOverrideTheOriginal() throws Exception {
        JsonNode config = dynamic(ORIGINAL, "", "--ttl=8", "--synchronous=off", "--pooling");

        assertThat(config.toString())
                .contains("\"ttl\":8", "\"loop_wait\":2", "\"enabled\":true", "db.test")
                .doesNotContain("synchronous_mode");
        assertThat(config.at("/postgresql/parameters/archive_command").asString(""))
                .isEqualTo(ManagedArchiveCommand.NONE);
    }

    @Test
    void withoutAConfigurationTheClusterGetsInitialSettingsAndKeepsItsClientRules()
            throws Exception {
        JsonNode config = dynamic(null, "# comment\nhost a a ::1/128 md5");

        assertThat(config.toString())
                .contains("\"ttl\":5", "host a a ::1/128 md5")
                .doesNotContain("all all all");
    }
}
