package io.tamada.features.backup.monitoring;

import io.tamada.command.ApiClient;
import io.tamada.command.ApiResult;
import io.tamada.command.ReadableUnits;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.catalog.RestoreTargets;
import io.tamada.features.backup.report.ArchiverStatus;
import io.tamada.features.backup.report.BackupDocument;
import io.tamada.features.backup.report.BackupOverview;
import io.tamada.features.backup.report.MemberReadiness;
import io.tamada.features.backup.report.ProofResult;
import io.tamada.postgres.config.ManagedArchiveCommand;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// The rules by which `tamada doctor` judges the backups. The limits are those of the alerts.
final class BackupFindings {

    /// A backup may be late by this time, plus twice the duration of the last full backup.
    private static final Duration BACKUP_TOLERANCE = Duration.ofHours(2);

    private static final Duration PROOF_TOLERANCE = Duration.ofDays(1);
    private static final Duration MAX_ARCHIVE_LAG = Duration.ofMinutes(5);

    private static final String BACKUPS = "backups";
    private static final String REPOSITORY = "backup repository";
    private static final String ARCHIVE = "WAL archive";
    private static final String PROOF = "test restore";

    private final RepositoryNumber number;
    private final Diagnosis diagnosis;
    private final Instant now;

    BackupFindings(RepositoryNumber number, Diagnosis diagnosis, Instant now) {
        this.number = number;
        this.diagnosis = diagnosis;
        this.now = now;
    }

    /// Whether WAL was discarded that a recovery from the last backup would need.
    static boolean hasDiscardedWal(
            @Nullable ArchiverStatus archiver, @Nullable Instant lastBackupStart) {
        Instant discardedAt = archiver == null ? null : archiver.discardedAt();
        return discardedAt != null
                && (lastBackupStart == null || discardedAt.isAfter(lastBackupStart));
    }

    /// Returns null if no proof is scheduled. The first one is due as soon as a restore is
    /// possible.
    static @Nullable Instant proofDueAt(
            Duration interval, @Nullable ProofResult last, @Nullable Instant windowStart) {
        if (interval.isZero()) {
            return null;
        }
        return last == null ? windowStart : last.finishedAt().plus(interval);
    }

    /// @param parameters the configured parameters of PostgreSQL.
    /// @param leader null if the leader has not reported the parameters of its server.
    void withoutRepository(Map<String, String> parameters, @Nullable MemberReadiness leader) {
        String command = parameters.getOrDefault("archive_command", "");
        String mode = parameters.getOrDefault("archive_mode", "");
        boolean hasOwnArchive =
                !ManagedArchiveCommand.isNone(command)
                        || !parameters.getOrDefault("archive_library", "").isEmpty();
        if (leader != null && leader.problem() == null) {
            mode = leader.archiveMode();
            hasOwnArchive =
                    leader.archiveCommand().equals(MemberReadiness.CUSTOM_COMMAND)
                            || "archive_library".equals(leader.override());
        }
        if (command.equals(ManagedArchiveCommand.ARCHIVE)) {
            diagnosis.fail(
                    BACKUPS,
                    "archive_command is the one that Tamada manages, but the cluster has no backup repository, so WAL can fill the disk",
                    "run tamada backup setup, or stop archiving with tamada config edit -p archive_command=/bin/true");
        } else if (hasOwnArchive && !List.of("off", "false").contains(mode)) {
            diagnosis.ok(
                    BACKUPS,
                    "another tool archives the WAL, and Tamada does not check its backups");
        } else {
            diagnosis.warn(
                    BACKUPS, "the cluster has no backup repository", "run tamada backup setup");
        }
    }

    /// Judges one member of a cluster that has a repository. The problem of a standby is a warning,
    /// because it has no effect until the standby is promoted.
    void member(String name, boolean isLeader, ApiResult<MemberReadiness> response) {
        BiConsumer<String, String> report =
                (text, hint) ->
                        diagnosis.add(
                                new Diagnosis.DoctorFinding(
                                        isLeader ? Diagnosis.Grade.FAIL : Diagnosis.Grade.WARN,
                                        name + " " + BACKUPS,
                                        (isLeader
                                                        ? "it does not archive WAL to the repository: "
                                                        : "it would not archive WAL to the repository as the primary: ")
                                                + text,
                                        hint));
        switch (response) {
            case ApiResult.Succeeded(var member) -> readiness(member, report);
            case ApiResult.Rejected(var problem)
                    when problem.status() == 404 || problem.code().equals(ApiClient.UNSUPPORTED) ->
                    report.accept(
                            "it runs Patroni or a release of Tamada without backups",
                            "upgrade this member");
            case ApiResult.Rejected(var problem) ->
                    unchecked(name + " " + BACKUPS, problem.detail());
            case ApiResult.Unanswered(var reason, _) -> unchecked(name + " " + BACKUPS, reason);
        }
    }

    private static void readiness(MemberReadiness member, BiConsumer<String, String> report) {
        if (member.problem() != null) {
            report.accept(clause(member.problem()), "correct this on that node");
        } else if (member.override() != null) {
            report.accept(
                    member.override() + " overrides the archive settings of the cluster",
                    "remove that setting, and run tamada config reload");
        } else if (member.archiveMode().equals("off")) {
            report.accept("archive_mode is off", "run tamada backup setup again");
        } else if (!member.archiveCommand().equals(MemberReadiness.MANAGED_COMMAND)) {
            report.accept(
                    "archive_command is not the one that Tamada manages",
                    "run tamada backup setup again");
        }
    }

    /// @param misplaced why the location is unsafe; null if it is not.
    /// @param unconfirmed why the retention period has no effect; null if it has.
    void settings(@Nullable String misplaced, @Nullable String unconfirmed) {
        if (misplaced != null) {
            diagnosis.warn(
                    number.subject(REPOSITORY),
                    misplaced,
                    "run %s with another location".formatted(number.command("backup setup")));
        }
        if (unconfirmed != null) {
            diagnosis.warn(
                    number.subject("backup retention"),
                    unconfirmed,
                    "correct or confirm the period, or the repository fills up");
        }
    }

    /// @param overview null if no member has reported it.
    void overview(@Nullable BackupOverview overview, Duration proofInterval) {
        if (overview == null || overview.repository() == null) {
            unchecked(number.subject(BACKUPS), "no member has reported the repository");
            return;
        }
        if (overview.problem() != null) {
            diagnosis.fail(
                    number.subject(REPOSITORY),
                    clause(overview.problem()),
                    "check that %s is reachable from every node".formatted(overview.repository()));
        } else if (!overview.current()) {
            diagnosis.warn(
                    number.subject(REPOSITORY),
                    overview.repository()
                            + " is slow or not responding, so its backups were not checked",
                    "run %s, which waits longer".formatted(number.command("backup status")));
        } else {
            diagnosis.ok(number.subject(REPOSITORY), overview.repository() + " is readable");
            backups(overview);
            window(overview);
        }
        archiver(overview);
        proof(overview, proofInterval);
    }

    private void backups(BackupOverview overview) {
        if (overview.backups().isEmpty()) {
            diagnosis.fail(
                    number.subject(BACKUPS),
                    "the repository has no backup",
                    "check with tamada operation list whether one is running, or " + newBackup());
            return;
        }
        BackupDocument last = overview.backups().getLast();
        Duration fullDuration =
                overview.backups().reversed().stream()
                        .filter(backup -> backup.type().equals("full"))
                        .findFirst()
                        .map(backup -> Duration.between(backup.startedAt(), backup.finishedAt()))
                        .orElse(Duration.ZERO);
        Instant due = overview.nextBackupAt();
        if (due != null
                && now.isAfter(due.plus(BACKUP_TOLERANCE).plus(fullDuration.multipliedBy(2)))) {
            diagnosis.warn(
                    number.subject(BACKUPS),
                    "a backup is overdue by %s, and the last one finished %s ago"
                            .formatted(age(due), age(last.finishedAt())),
                    "find the cause with tamada operation list");
        } else {
            diagnosis.ok(
                    number.subject(BACKUPS),
                    "the last backup finished %s ago".formatted(age(last.finishedAt())));
        }
        if (last.fallbackReason() != null) {
            diagnosis.warn(
                    number.subject(BACKUPS),
                    "the last backup was read from the primary instead of a standby: "
                            + clause(last.fallbackReason()),
                    "check that the port tamada.backup.standby_port is free on the standbys and reachable from the leader, and run tamada backup create");
        }
        // A differential backup reads only the files that have changed, so it can miss an error.
        overview.backups().reversed().stream()
                .filter(backup -> backup.equals(last) || last.references().contains(backup.label()))
                .filter(BackupDocument::pageErrors)
                .findFirst()
                .ifPresent(backup ->
                        diagnosis.fail(
                                number.subject(BACKUPS),
                                "the backup %s has found pages with invalid checksums, so the database is damaged"
                                        .formatted(backup.label()),
                                "run pg_amcheck on every member, and after the repair run %s --full"
                                        .formatted(number.command("backup create"))));
    }

    private void window(BackupOverview overview) {
        if (overview.backups().isEmpty()) {
            return;
        }
        if (!overview.recoverable()) {
            diagnosis.fail(
                    number.subject(ARCHIVE),
                    "no backup can be recovered to the end of the archive",
                    newBackup());
        }
        if (!overview.gaps().isEmpty()) {
            BackupOverview.MissingWal gap = overview.gaps().getLast();
            diagnosis.warn(
                    number.subject(ARCHIVE),
                    "the segments from %s to %s are missing (gap %d of %<d), so the time from %s to the next backup cannot be restored"
                            .formatted(
                                    gap.firstSegment(),
                                    gap.lastSegment(),
                                    overview.gaps().size(),
                                    RestoreTargets.shown(gap.after())),
                    number.command("backup status") + " shows the restorable periods");
        }
    }

    private void archiver(BackupOverview overview) {
        ArchiverStatus archiver = overview.archiver();
        if (archiver == null) {
            unchecked(number.subject(ARCHIVE), "no primary has reported the state of archiving");
            return;
        }
        Duration lag = Duration.ofSeconds(archiver.lagSeconds());
        String pending =
                "%s of WAL has been waiting on %s for %s"
                        .formatted(
                                ReadableUnits.bytes(archiver.pendingBytes()),
                                archiver.member(),
                                ReadableUnits.duration(lag));
        if (archiver.problem() != null) {
            diagnosis.fail(
                    number.subject(ARCHIVE),
                    "archiving is failing, and %s: %s"
                            .formatted(pending, clause(archiver.problem())),
                    "see the %s log on %s"
                            .formatted(
                                    number == RepositoryNumber.FIRST ? "PostgreSQL" : "agent's",
                                    archiver.member()));
        } else if (lag.compareTo(MAX_ARCHIVE_LAG) > 0) {
            diagnosis.warn(
                    number.subject(ARCHIVE),
                    pending,
                    "check the speed of the repository and of the network");
        } else {
            diagnosis.ok(number.subject(ARCHIVE), archiver.member() + " is archiving WAL");
        }
        List<BackupDocument> backups = overview.backups();
        if (hasDiscardedWal(archiver, backups.isEmpty() ? null : backups.getLast().startedAt())) {
            diagnosis.fail(
                    number.subject(ARCHIVE),
                    "unarchived WAL was discarded %s ago to protect the disk, and no later backup is known"
                            .formatted(age(Objects.requireNonNull(archiver.discardedAt()))),
                    newBackup());
        }
    }

    private void proof(BackupOverview overview, Duration proofInterval) {
        ProofResult proof = overview.proof();
        String verify = "run " + number.command("backup verify");
        if (proof == null) {
            if (!overview.backups().isEmpty()) {
                diagnosis.warn(
                        number.subject(PROOF),
                        "no backup has been tested by a restore yet",
                        verify);
            }
            return;
        }
        Instant due = proofDueAt(proofInterval, proof, null);
        if (!proof.succeeded()) {
            diagnosis.fail(
                    number.subject(PROOF),
                    "the test restore on %s failed %s ago: %s"
                            .formatted(
                                    proof.member(),
                                    age(proof.finishedAt()),
                                    clause(proof.message())),
                    "remove the cause, and " + verify);
        } else if (due != null && now.isAfter(due.plus(PROOF_TOLERANCE))) {
            diagnosis.warn(
                    number.subject(PROOF), "a test restore is overdue by " + age(due), verify);
        } else {
            diagnosis.ok(
                    number.subject(PROOF),
                    "the test restore on %s succeeded %s ago"
                            .formatted(proof.member(), age(proof.finishedAt())));
        }
    }

    private String newBackup() {
        return "run %s when archiving works".formatted(number.command("backup create"));
    }

    private void unchecked(String about, String reason) {
        diagnosis.warn(
                about,
                "the check was not possible: " + clause(reason),
                "run tamada doctor again when the members respond");
    }

    /// The clocks of the members can be ahead of the local clock.
    private String age(Instant time) {
        return ReadableUnits.duration(
                time.isAfter(now) ? Duration.ZERO : Duration.between(time, now));
    }

    private static String clause(String message) {
        return message.strip().replaceAll("\\s+", " ").replaceFirst("\\.$", "");
    }
}
