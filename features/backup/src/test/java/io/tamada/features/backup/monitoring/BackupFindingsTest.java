package io.tamada.features.backup.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.command.ApiResult;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.report.BackupOverview;
import io.tamada.features.backup.report.MemberReadiness;
import io.tamada.postgres.config.ManagedArchiveCommand;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.Problem;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

class BackupFindingsTest {

    private static final Instant NOW = Instant.parse("2027-02-09T12:00:00Z");
    private static final Duration WEEK = Duration.ofDays(7);

    /// The full backup took one hour, so the next backup may be four hours late.
    private static final String HEALTHY =
            """
            {"repository": "/mnt/backup", "current": true, "recoverable": true, "gaps": [],
             "next_backup_at": "2027-02-09T08:00:00Z",
             "backups": [
              {"label": "OLD", "type": "full", "references": [], "page_errors": true,
               "started_at": "2027-01-31T02:00:00Z", "finished_at": "2027-01-31T02:01:00Z"},
              {"label": "F", "type": "full", "references": [],
               "started_at": "2027-02-07T02:00:00Z", "finished_at": "2027-02-07T03:00:00Z"},
              {"label": "D", "type": "diff", "references": ["F"],
               "started_at": "2027-02-09T02:00:00Z", "finished_at": "2027-02-09T02:05:00Z"}],
             "archiver": {"member": "db1", "pending_bytes": 33554432, "lag_seconds": 300,
              "discarded_at": "2027-02-09T01:00:00Z"},
             "proof": {"succeeded": true, "member": "db2", "finished_at": "2027-02-01T12:00:00Z",
              "message": "A file\\nis damaged."}}
            """;

    private final Diagnosis diagnosis = new Diagnosis();
    private final BackupFindings findings =
            new BackupFindings(RepositoryNumber.FIRST, diagnosis, NOW);

    private static BackupOverview overview(String pointer, String value) {
        JsonNode document = ApiJson.parse(HEALTHY);
        int slash = pointer.lastIndexOf('/');
        ((ObjectNode) document.at(pointer.substring(0, slash)))
                .set(pointer.substring(slash + 1), ApiJson.parse(value));
        return ApiJson.MAPPER.convertValue(document, BackupOverview.class);
    }

    private void assertOnlyProblem(String start) {
        assertThat(diagnosis.findings())
                .filteredOn(finding -> finding.grade() != Diagnosis.Grade.OK)
                .singleElement()
                .satisfies(
                        finding -> assertThat(finding.line()).startsWith(start),
                        finding -> assertThat(finding.hint()).isNotEmpty());
    }

    @Test
    void backupsAtEveryLimitAreHealthy() {
        findings.overview(overview("/current", "true"), WEEK);

        assertThat(diagnosis.text())
                .isEqualTo(
                        """
                        OK    backup repository: /mnt/backup is readable
                        OK    backups: the last backup finished 9 h ago
                        OK    WAL archive: db1 is archiving WAL
                        OK    test restore: the test restore on db2 succeeded 8 days ago
                        """);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    /repository|null|WARN  backups: the check was not possible
                    /problem|"Permission denied."|FAIL  backup repository: Permission denied; check
                    /current|false|WARN  backup repository: /mnt/backup is slow or not responding
                    /next_backup_at|"2027-02-09T07:59:59Z"|WARN  backups: a backup is overdue by 4 h
                    /backups/2/page_errors|true|FAIL  backups: the backup D has found pages with invalid
                    /backups/1/page_errors|true|FAIL  backups: the backup F has found pages with invalid
                    /recoverable|false|FAIL  WAL archive: no backup can be recovered
                    /gaps|[{"first_segment": "A", "last_segment": "B", "after": "2027-02-08T00:00:00Z"}]|WARN  WAL archive: the segments from A to B are missing (gap 1 of 1)
                    /archiver|null|WARN  WAL archive: the check was not possible: no primary
                    /archiver/lag_seconds|301|WARN  WAL archive: 32.0 MB of WAL has been waiting on db1 for 5 min
                    /archiver/problem|"The disk is full."|FAIL  WAL archive: archiving is failing
                    /archiver/discarded_at|"2027-02-09T02:00:01Z"|FAIL  WAL archive: unarchived WAL was discarded 9 h ago
                    /proof|null|WARN  test restore: no backup has been tested
                    /proof/succeeded|false|FAIL  test restore: the test restore on db2 failed 8 days ago: A file is damaged; remove
                    /proof/finished_at|"2027-02-01T11:59:59Z"|WARN  test restore: a test restore is overdue by 24 h
                    """)
    void eachProblemHasOneLineWithAHint(String pointer, String value, String line) {
        findings.overview(overview(pointer, value), WEEK);

        assertOnlyProblem(line);
    }

    @Test
    void anEmptyRepositoryIsAFailure() {
        findings.overview(overview("/backups", "[]"), WEEK);

        assertThat(diagnosis.text()).contains("FAIL  backups: the repository has no backup");
    }

    @Test
    void aProofIsDueAfterTheFirstBackupUnlessProofsAreDisabled() {
        assertThat(BackupFindings.proofDueAt(WEEK, null, NOW)).isEqualTo(NOW);
        assertThat(BackupFindings.proofDueAt(WEEK, null, null)).isNull();
        assertThat(
                        BackupFindings.proofDueAt(
                                Duration.ZERO, overview("/current", "true").proof(), NOW))
                .isNull();
    }

    @ParameterizedTest
    @CsvSource({
        "on, '', , WARN  backups: the cluster has no backup repository; run tamada backup setup",
        "on, true, none, WARN  backups: the cluster has no backup repository",
        "off, wal-g wal-push %p, custom, WARN  backups: the cluster has no backup repository",
        "on, wal-g wal-push %p, , OK    backups: another tool archives the WAL",
        "on, true, custom, OK    backups: another tool archives the WAL",
        "on, managed, tamada, FAIL  backups: archive_command is the one that Tamada manages"
    })
    void aClusterWithoutARepositoryGetsOneLine(
            String mode, String command, @Nullable String reported, String line) {
        findings.withoutRepository(
                Map.of(
                        "archive_mode",
                        mode,
                        "archive_command",
                        command.replace("managed", ManagedArchiveCommand.ARCHIVE)),
                reported == null
                        ? null
                        : new MemberReadiness("db1", null, mode, reported, null, null));

        assertThat(diagnosis.text()).startsWith(line).hasLineCount(1);
    }

    @ParameterizedTest
    @CsvSource({
        "pgBackRest is not installed., '', '', , pgBackRest is not installed;",
        ", on, tamada, archive_library, archive_library overrides",
        ", off, tamada, , archive_mode is off",
        ", on, custom, , archive_command is not the one",
        ", on, none, , archive_command is not the one"
    })
    void aMemberThatCannotArchiveFailsOnlyAsTheLeader(
            @Nullable String problem,
            String mode,
            String command,
            @Nullable String override,
            String text) {
        var response =
                new ApiResult.Succeeded<>(
                        new MemberReadiness("db", problem, mode, command, override, null));

        findings.member("db1", true, response);
        findings.member("db2", false, response);

        assertThat(diagnosis.text())
                .contains(
                        "FAIL  db1 backups: it does not archive WAL to the repository: " + text,
                        "WARN  db2 backups: it would not archive WAL to the repository as the primary: "
                                + text);
    }

    @ParameterizedTest
    @CsvSource({
        "200, unsupported, it runs Patroni or a release of Tamada without backups",
        "404, not_found, it runs Patroni or a release of Tamada without backups",
        "503, unavailable, the check was not possible: Starting;"
    })
    void aMemberWithoutTheEndpointIsNamed(int status, String code, String text) {
        findings.member(
                "db1",
                true,
                new ApiResult.Succeeded<>(
                        new MemberReadiness("db1", null, "on", "tamada", null, null)));
        findings.member(
                "db2", false, new ApiResult.Rejected<>(Problem.of(status, code, "Starting.")));

        assertOnlyProblem("WARN  db2 backups: ");
        assertThat(diagnosis.text()).contains(text);
    }
}
