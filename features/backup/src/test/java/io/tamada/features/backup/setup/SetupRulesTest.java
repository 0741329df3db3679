package io.tamada.features.backup.setup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.report.MemberReadiness;
import io.tamada.features.backup.repository.Repository;
import io.tamada.postgres.config.ManagedArchiveCommand;
import io.tamada.rest.api.ApiJson;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

class SetupRulesTest {

    @Test
    void aCommandOfTheUserIsReplacedOnlyOnRequestAndAnOverrideNever() {
        var custom =
                new MemberReadiness("db1", null, "on", MemberReadiness.CUSTOM_COMMAND, null, null);
        var plain = new MemberReadiness("db2", null, "off", MemberReadiness.NO_COMMAND, null, null);
        var library =
                new MemberReadiness(
                        "db3", null, "on", MemberReadiness.NO_COMMAND, "archive_library", null);

        assertThat(
                        SetupRules.obstacles(
                                List.of(custom, plain), Repository.directory("/mnt"), false))
                .singleElement()
                .asString()
                .contains("in effect on db1.", "--replace-archive-command");
        assertThat(SetupRules.obstacles(List.of(custom, plain), Repository.directory("/mnt"), true))
                .isEmpty();
        assertThat(SetupRules.obstacles(List.of(library), Repository.directory("/mnt"), true))
                .singleElement()
                .asString()
                .startsWith("db3: archive_library overrides");
        assertThat(SetupRules.needRestart(List.of(custom, plain))).containsExactly("db2");
    }

    @Test
    void keepsTheUsersArchiveTimeoutAndRemovesTheSettingsOfAnEarlierBucket() {
        JsonNode present =
                ApiJson.MAPPER.createObjectNode().put(SetupRules.ARCHIVE_TIMEOUT, "5min");

        JsonNode values = SetupRules.allSettings(Repository.directory("/mnt/backup"), present);

        assertThat(values.has(SetupRules.ARCHIVE_TIMEOUT)).isFalse();
        assertThat(values.path("tamada.backup.s3_endpoint").isNull()).isTrue();
        assertThat(values.path(SetupRules.ARCHIVE_COMMAND).asString(""))
                .isEqualTo(ManagedArchiveCommand.ARCHIVE);
    }

    @Test
    void theArchiveCommandNamesTheStateDirectoryAsOneWordOfTheShell() {
        assertThat(
                        ManagedArchiveCommand.resolve(
                                ManagedArchiveCommand.ARCHIVE, Path.of("/it's 100%p")))
                .isEqualTo("'/it'\\''s 100%%p/backup/pgbackrest-archive' %p");
        assertThat(ManagedArchiveCommand.resolve("cp %p \"$PWD.tamada\"", Path.of("/a")))
                .isEqualTo("cp %p \"$PWD.tamada\"");
    }

    @Test
    void theTwoRepositoriesMustDiffer() {
        ClusterConfig both =
                ClusterConfig.DEFAULTS.withJson(
                        """
                        {"tamada": {"backup": {"repository": "s3://pg/main", "s3_endpoint": "near.example.org",
                         "second": {"repository": "/mnt/far"}}}}
                        """);
        Repository near = bucketAt("near.example.org");
        Repository far = bucketAt("far.example.org");
        assertThat(SetupRules.conflict(RepositoryNumber.SECOND, both, near)).contains("already");
        assertThat(SetupRules.conflict(RepositoryNumber.SECOND, both, far)).isNull();
        assertThat(SetupRules.conflict(RepositoryNumber.FIRST, both, near)).isNull();
        assertThat(
                        SetupRules.conflict(
                                RepositoryNumber.FIRST, both, Repository.directory("/mnt/far/")))
                .contains("already");
        assertThat(SetupRules.conflict(RepositoryNumber.SECOND, ClusterConfig.DEFAULTS, far))
                .contains("needs a first");
    }

    private static Repository bucketAt(String endpoint) {
        return new Repository("s3://pg/main", endpoint, Repository.DEFAULT_REGION, "path", "", "");
    }
}
