package io.tamada.features.backup.proof;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.core.wal.Lsn;
import io.tamada.features.backup.catalog.CatalogSketch;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.repository.BackupException;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProofRulesTest {

    private static final Instant NOW = Instant.parse("2027-01-31T00:00:00Z");

    /// Times are hours before now. An empty field means that there is none.
    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    # case                  | days | proof | ok    | repo | failover | backup | timeline | due
                    no backup yet           | 7    |       | true  | /a   |          |        | 1        |
                    first backup            | 7    |       | true  | /a   |          | 0      | 1        | FIRST_BACKUP
                    disabled                | 0    |       | true  | /a   |          | 0      | 1        |
                    disabled after failover | 0    | 900   | true  | /a   |          | 0      | 2        |
                    new repository          | 7    | 1     | true  | /old |          | 0      | 1        | FIRST_BACKUP
                    recent proof            | 7    | 167   | true  | /a   |          | 0      | 1        |
                    a week later            | 7    | 168   | true  | /a   |          | 0      | 1        | SCHEDULE
                    unreachable repository  | 7    | 168   | true  | /a   |          |        | 1        | SCHEDULE
                    record from the future  | 7    | -900  | true  | /a   |          | 0      | 1        | SCHEDULE
                    first failover          | 7    | 0     | true  | /a   |          | 5      | 2        | FAILOVER
                    second on the same day  | 7    | 23    | true  | /a   | 23       | 5      | 2        |
                    second a day later      | 7    | 24    | true  | /a   | 24       | 5      | 2        | FAILOVER
                    unknown timeline        | 7    | 1     | true  | /a   |          | 5      | 0        |
                    recent failure          | 7    | 23    | false | /a   |          | 30     | 1        |
                    failure a day ago       | 7    | 24    | false | /a   |          | 30     | 1        | RETRY
                    backup after a failure  | 7    | 1     | false | /a   |          | 0      | 1        | RETRY
                    failure just now        | 7    | 0     | false | /a   |          | -1     | 1        |
                    """)
    void decidesWhetherAProofIsDue(
            String name,
            int days,
            @Nullable Integer proof,
            boolean succeeded,
            String repository,
            @Nullable Integer failoverProof,
            @Nullable Integer backup,
            int timeline,
            ProofRules.@Nullable ProofReason due) {
        Instant endedAt = ago(proof);
        ProofAttempt last =
                endedAt == null
                        ? null
                        : new ProofAttempt(
                                "id", endedAt, succeeded, repository, 1, ago(failoverProof));
        var subject = new ProofRules.ProofSubject("/a", ago(backup), timeline);

        assertThat(ProofRules.due(Duration.ofDays(days), last, subject, NOW))
                .as(name)
                .isEqualTo(due);
    }

    private static @Nullable Instant ago(@Nullable Integer hours) {
        return hours == null ? null : NOW.minus(Duration.ofHours(hours));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    SELECT 1 ; ;            |         | SELECT 1
                    SELECT x::int, 'a: b'   |         | SELECT x::int, 'a: b'
                    shop: SELECT true       | shop    | SELECT true
                    "my: shop":  TABLE t;   | my: shop | TABLE t
                    """)
    void separatesTheDatabaseFromTheQuery(String entry, @Nullable String database, String sql) {
        assertThat(ProofChecks.UserQuery.parse(entry))
                .isEqualTo(new ProofChecks.UserQuery(database, sql));
    }

    @Test
    void choosesTheNewestBackupOrNamesTheMissingSegment() throws BackupException {
        CatalogSketch sketch =
                new CatalogSketch()
                        .wal(1, 1, 5)
                        .backup("A", 1, 2)
                        .backup("B", 1, 4)
                        .failover(1, 2, 6)
                        .wal(2, 7, 9);
        Lsn marker = CatalogSketch.within(9);

        assertThatThrownBy(() -> ProofRun.choose(RepositoryNumber.FIRST, sketch.build(), marker, 2))
                .hasMessageContaining("backup B", "000000020000000000000006 is missing");
        assertThatThrownBy(() -> ProofRun.choose(RepositoryNumber.FIRST, sketch.build(), marker, 3))
                .hasMessageContaining("no backup from which the timeline 3");
        assertThat(
                        ProofRun.choose(
                                        RepositoryNumber.FIRST,
                                        sketch.wal(2, 6, 6).build(),
                                        marker,
                                        2)
                                .plan()
                                .backup()
                                .label())
                .isEqualTo("B");
    }
}
