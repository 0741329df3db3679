package io.tamada.features.backup.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.features.backup.repository.Repository;
import org.junit.jupiter.api.Test;

class RepositoryNumberTest {

    private static final ClusterConfig BOTH =
            ClusterConfig.DEFAULTS.withJson(
                    """
            {"tamada": {"backup": {"repository": "s3://near/pg", "s3_endpoint": "near.example.org",
             "credentials": "backup-1", "retention": "30d", "schedule": "off", "time_zone": "Asia/Tokyo",
             "second": {"repository": "s3://far/pg", "retention": "2d"}}}}
            """);

    @Test
    void theSecondRepositoryInheritsNothingThatBelongsToTheFirst() {
        BackupSettings second = BackupSettings.of(RepositoryNumber.SECOND.project(BOTH));
        assertThat(second.repository()).isEqualTo(Repository.of("s3://far/pg", _ -> null));
        assertThat(second.retention()).hasDays(2);
        assertThat(second.schedule()).isEqualTo("0 4 * * *");
        assertThat(second.timeZone()).hasToString("Asia/Tokyo");
        assertThat(RepositoryNumber.FIRST.project(BOTH)).isEqualTo(BOTH);
    }

    @Test
    void aClusterWithOneRepositoryHasNoSecond() {
        var one =
                ClusterConfig.DEFAULTS.withJson(
                        "{\"tamada\":{\"backup\":{\"repository\":\"/a\"}}}");
        assertThat(BackupSettings.of(RepositoryNumber.SECOND.project(one)).repository()).isNull();
    }

    @Test
    void theTwoRepositoriesMustDiffer() {
        assertThat(RepositoryNumber.SECOND.conflict(BOTH, "s3://near/pg")).contains("already");
        assertThat(RepositoryNumber.FIRST.conflict(BOTH, "s3://far/pg")).contains("already");
        assertThat(RepositoryNumber.FIRST.conflict(BOTH, "s3://near/pg")).isNull();
        assertThat(RepositoryNumber.SECOND.conflict(BOTH, "s3://far/pg")).isNull();
        assertThat(RepositoryNumber.SECOND.conflict(ClusterConfig.DEFAULTS, "/b"))
                .contains("needs a first");
    }

    @Test
    void suggestedCommandsActOnTheSameRepository() {
        String once =
                RepositoryNumber.SECOND.advice(
                        "Run tamada backup create --full, or tamada restore --in-place.");
        assertThat(once)
                .isEqualTo(
                        "Run tamada backup create --second --full, or tamada restore --second --in-place.");
        assertThat(RepositoryNumber.SECOND.advice(once)).isEqualTo(once);
    }
}
