package io.tamada.features.backup.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.repository.Repository;
import org.junit.jupiter.api.Test;

class RepositorySettingsTest {

    private static final ClusterConfig BOTH =
            ClusterConfig.DEFAULTS.withJson(
                    """
                    {"tamada": {"backup": {"repository": "s3://near/pg", "s3_endpoint": "near.example.org",
                     "credentials": "backup-1", "retention": "30d", "schedule": "off", "time_zone": "Asia/Tokyo",
                     "second": {"repository": "s3://far/pg", "retention": "2d"}}}}
                    """);

    @Test
    void theSecondRepositoryInheritsNothingThatBelongsToTheFirst() {
        BackupSettings second =
                BackupSettings.of(RepositorySettings.project(RepositoryNumber.SECOND, BOTH));
        assertThat(second.repository()).isEqualTo(Repository.of("s3://far/pg", _ -> null));
        assertThat(second.retention()).hasDays(2);
        assertThat(second.schedule()).isEqualTo("0 4 * * *");
        assertThat(second.timeZone()).hasToString("Asia/Tokyo");
        assertThat(RepositorySettings.project(RepositoryNumber.FIRST, BOTH)).isEqualTo(BOTH);
    }

    @Test
    void aClusterWithOneRepositoryHasNoSecond() {
        var one =
                ClusterConfig.DEFAULTS.withJson(
                        "{\"tamada\":{\"backup\":{\"repository\":\"/a\"}}}");
        assertThat(
                        BackupSettings.of(RepositorySettings.project(RepositoryNumber.SECOND, one))
                                .repository())
                .isNull();
    }

    @Test
    void anUnconfirmedRetentionPeriodNamesTheSettingOfItsRepository() {
        ClusterConfig config = BOTH.withJson(BOTH.json().replace("2d", "7s"));
        assertThat(RepositorySettings.retentionProblem(RepositoryNumber.FIRST, config)).isNull();
        assertThat(
                        RepositorySettings.retentionProblem(
                                RepositoryNumber.SECOND,
                                RepositorySettings.project(RepositoryNumber.SECOND, config)))
                .startsWith("tamada.backup.second.retention is")
                .endsWith("-s tamada.backup.second.retention_confirmed=7seconds");
    }
}
