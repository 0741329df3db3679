package io.tamada.features.backup.create;

import static io.tamada.features.backup.catalog.CatalogSketch.minute;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.dcs.kv.Bytes;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.CatalogSketch;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.settings.BackupSettings;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ScheduleRulesTest {

    /// The backup ends on a Monday, at 00:02 UTC.
    private final CatalogSketch sketch = new CatalogSketch().wal(1, 1, 5).backup("A", 1, 2);

    private static BackupSettings settings(String json) {
        return BackupSettings.of(
                ClusterConfigCodec.decode(
                        Bytes.utf8("{\"tamada\": {\"backup\": " + json + "}}"), _ -> {}));
    }

    private String due(String json, String now) {
        var due = ScheduleRules.due(settings(json), sketch.build(), 1, null, Instant.parse(now));
        return due == null ? "none" : due.full() ? "full" : "diff";
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    {}                                      | 2027-01-04T01:59:59Z | none
                    {}                                      | 2027-01-04T02:00:00Z | diff
                    {}                                      | 2027-01-09T23:00:00Z | diff
                    {}                                      | 2027-01-10T02:00:00Z | full
                    {}                                      | 2027-03-03T11:00:00Z | full
                    {"time_zone": "europe/berlin"}          | 2027-01-04T01:00:00Z | diff
                    {"schedule": "off"}                     | 2027-01-09T23:00:00Z | none
                    {"schedule": false}                     | 2027-01-09T23:00:00Z | none
                    {"full_schedule": "off"}                | 2027-03-03T11:00:00Z | diff
                    {"schedule": "*/15  *  * * *"}          | 2027-01-04T00:15:00Z | diff
                    {"full_schedule": "0 1 * * TUE"}        | 2027-01-05T01:00:00Z | full
                    {"full_schedule": "0 1 * * 2"}          | 2027-01-05T00:59:00Z | diff
                    {"full_schedule": "0 1 * * 2"}          | 2027-01-05T01:00:00Z | full
                    {"full_schedule": "0 1 * * 7"}          | 2027-01-10T01:00:00Z | full
                    {"full_schedule": "0 1 * * 0-2"}        | 2027-01-04T01:00:00Z | full
                    {"full_schedule": "0 1 20 * 2"}         | 2027-01-05T01:00:00Z | full
                    {"full_schedule": "0 1 5 * *"}          | 2027-01-05T01:00:00Z | full
                    """)
    void followsTheScheduleAndMakesUpWhatWasMissed(String json, String now, String expected) {
        assertThat(due(json, now)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "daily",
                "61 * * * *",
                "0 0 2 * * *",
                "0 2 * * 5-1",
                "0 2 31 2 *",
                "*/0 * * * *"
            })
    void anInvalidScheduleIsReportedAndTheDefaultApplies(String schedule) {
        List<String> warnings = new ArrayList<>();
        String json = "{\"tamada\": {\"backup\": {\"schedule\": \"" + schedule + "\"}}}";

        ClusterConfig config = ClusterConfigCodec.decode(Bytes.utf8(json), warnings::add);

        assertThat(BackupSettings.of(config).schedule()).isEqualTo("0 2 * * *");
        assertThat(warnings)
                .singleElement()
                .asString()
                .contains("tamada.backup.schedule", "crontab");
    }

    @Test
    void aGapOrAnEmptyRepositoryCallsForABackupWhateverTheSchedule() {
        String off = "{\"schedule\": \"off\", \"full_schedule\": \"off\"}";
        sketch.wal(1, 7, 8);

        assertThat(due(off, "2027-01-04T00:09:00Z")).isEqualTo("diff");
        assertThat(
                        ScheduleRules.due(
                                settings(off), new CatalogSketch().build(), 1, null, minute(0)))
                .isEqualTo(new ScheduleRules.DueBackup(true, "the repository has no backup"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    {}                                          | 0  | false
                    {}                                          | 3  | true
                    {}                                          | 11 | false
                    {"schedule": "off"}                         | 3  | true
                    {"schedule": "off", "full_schedule": "off"} | 3  | false
                    """)
    void aTablespaceThatIsNewerThanEveryBackupCallsForOne(String json, int change, boolean isDue) {
        var due = ScheduleRules.due(settings(json), sketch.build(), 1, minute(change), minute(10));

        assertThat(due != null && !due.full()).isEqualTo(isDue);
    }

    @Test
    void theOnlyBackupThatReachesThePresentCannotBeDeleted() {
        Catalog catalog = sketch.wal(1, 7, 12).backup("B", 1, 8).backup("B_1", 1, 10).build();

        assertThat(DeleteOperation.refusal(RepositoryNumber.FIRST, catalog, 1, "A")).isNull();
        assertThat(DeleteOperation.refusal(RepositoryNumber.FIRST, catalog, 1, "B_1")).isNull();
        assertThat(DeleteOperation.refusal(RepositoryNumber.FIRST, catalog, 1, "B"))
                .contains("could not be restored");
    }
}
