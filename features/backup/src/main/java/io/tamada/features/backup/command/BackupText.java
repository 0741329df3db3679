package io.tamada.features.backup.command;

import io.tamada.command.ReadableUnits;
import io.tamada.command.TextTable;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.catalog.RestoreTargets;
import io.tamada.features.backup.report.ArchiverStatus;
import io.tamada.features.backup.report.BackupDocument;
import io.tamada.features.backup.report.BackupOverview;
import io.tamada.features.backup.report.ProofResult;
import io.tamada.platform.settings.RetentionSetting;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Formats backups for people.
final class BackupText {

    private BackupText() {}

    /// @param backups some or all of those in the overview.
    static String list(List<BackupDocument> backups, BackupOverview overview) {
        if (backups.isEmpty()) {
            return "The repository has no backup yet.\n";
        }
        List<List<String>> rows =
                backups.stream()
                        .map(backup ->
                                List.of(
                                        backup.label(),
                                        backup.type(),
                                        RestoreTargets.shown(backup.finishedAt()),
                                        Integer.toString(backup.timeline()),
                                        ReadableUnits.bytes(backup.databaseBytes()),
                                        ReadableUnits.bytes(backup.storedBytes()),
                                        formerVersion(backup.postgresMajor(), overview)
                                                + (backup.keep() ? "(kept) " : "")
                                                + (backup.pageErrors() ? "(page errors) " : "")
                                                + backup.note()))
                        .toList();
        return new TextTable(
                        "",
                        List.of("Label", "Type", "Finished", "TL", "Size", "Stored", "Note"),
                        Set.of("TL", "Size", "Stored"),
                        rows)
                .text();
    }

    static String show(BackupDocument backup) {
        StringBuilder text = new StringBuilder();
        line(text, "Label", backup.label());
        line(text, "Type", backup.type());
        line(
                text,
                "PostgreSQL",
                backup.postgresMajor() == 0 ? "" : Integer.toString(backup.postgresMajor()));
        line(text, "Started", RestoreTargets.shown(backup.startedAt()));
        line(text, "Finished", RestoreTargets.shown(backup.finishedAt()));
        line(text, "Timeline", Integer.toString(backup.timeline()));
        line(text, "WAL", backup.firstSegment() + " to " + backup.lastSegment());
        line(text, "End LSN", backup.stopLsn());
        line(text, "Size", ReadableUnits.bytes(backup.databaseBytes()));
        line(text, "Stored", ReadableUnits.bytes(backup.storedBytes()));
        line(text, "Depends on", String.join(", ", backup.references()));
        line(text, "Retention", backup.keep() ? "kept until it is deleted" : "");
        line(text, "Problem", backup.pageErrors() ? "some pages have invalid checksums" : "");
        line(text, "Note", backup.note());
        return text.toString();
    }

    static String status(RepositoryNumber number, BackupOverview overview, List<String> warnings) {
        if (overview.repository() == null) {
            return (overview.problem() == null
                            ? number.notConfigured()
                            : overview.problem() + "\nThe leader keeps trying.")
                    + "\n";
        }
        StringBuilder text = new StringBuilder();
        line(
                text,
                "Repository",
                overview.repository() + (overview.encrypted() ? " (encrypted)" : ""));
        line(text, "Problem", Objects.requireNonNullElse(overview.problem(), ""));
        if (overview.readAt() != null) {
            contents(text, overview);
        }
        line(text, "Archiving", archiver(overview.archiver()));
        line(text, "Last test", proof(number, overview.proof()));
        line(
                text,
                "Schedule",
                "differential \"%s\", full \"%s\", in %s"
                        .formatted(
                                overview.schedule(), overview.fullSchedule(), overview.timeZone()));
        Instant next = overview.nextBackupAt();
        line(text, "Next backup", next == null ? "" : RestoreTargets.shown(next));
        line(
                text,
                "Retention",
                RetentionSetting.inWords(Duration.ofSeconds(overview.retentionSeconds())));
        warnings.forEach(warning -> line(text, "Warning", warning));
        return text.toString();
    }

    private static void contents(StringBuilder text, BackupOverview overview) {
        for (BackupOverview.RestorablePeriod period : overview.window()) {
            line(
                    text,
                    "Restorable",
                    "from %s to %s %s"
                            .formatted(
                                    RestoreTargets.shown(period.from()),
                                    RestoreTargets.shown(period.to()),
                                    formerVersion(period.postgresMajor(), overview))
                            .strip());
        }
        if (overview.backups().isEmpty()) {
            line(text, "Restorable", "nothing, because no backup has finished yet");
        } else if (!overview.recoverable()) {
            line(text, "Problem", "no backup can be recovered to the end of the archive");
        }
        for (BackupOverview.MissingWal gap : overview.gaps()) {
            line(
                    text,
                    "Gap",
                    "the WAL from %s to %s is missing, after %s"
                            .formatted(
                                    gap.firstSegment(),
                                    gap.lastSegment(),
                                    RestoreTargets.shown(gap.after())));
        }
        // The repository shows a gap only when it has received the WAL after it.
        ArchiverStatus archiver = overview.archiver();
        Instant discardedAt =
                archiver == null || archiver.problem() == null ? null : archiver.discardedAt();
        if (overview.gaps().isEmpty()) {
            line(
                    text,
                    "Gaps",
                    discardedAt == null
                            ? "none"
                            : "unarchived WAL was discarded at "
                                    + RestoreTargets.shown(discardedAt));
        }
        List<BackupDocument> backups = overview.backups();
        line(
                text,
                "Last backup",
                backups.isEmpty()
                        ? "none"
                        : "%s, finished %s (%d in the repository)"
                                .formatted(
                                        backups.getLast().label(),
                                        RestoreTargets.shown(backups.getLast().finishedAt()),
                                        backups.size()));
    }

    /// Returns nothing for the present version, or if a member of an earlier release has reported.
    private static String formerVersion(int major, BackupOverview overview) {
        // Without a backup that reaches the present, the newest one may precede an upgrade.
        boolean isPresent =
                overview.recoverable() && major == overview.backups().getLast().postgresMajor();
        return major == 0 || isPresent ? "" : "(PostgreSQL " + major + ") ";
    }

    private static String archiver(@Nullable ArchiverStatus status) {
        if (status == null) {
            return "unknown, because no primary has reported it";
        }
        String lag =
                status.pendingSegments() == 0
                        ? "no segment is waiting on " + status.member()
                        : "%s of WAL has been waiting on %s for %s"
                                .formatted(
                                        ReadableUnits.bytes(status.pendingBytes()),
                                        status.member(),
                                        ReadableUnits.duration(
                                                Duration.ofSeconds(status.lagSeconds())));
        return status.problem() == null ? lag : "FAILING: %s. %s".formatted(lag, status.problem());
    }

    private static String proof(RepositoryNumber number, @Nullable ProofResult proof) {
        return proof == null
                ? "none has finished yet; %s runs one".formatted(number.command("backup verify"))
                : "%s at %s on %s. %s"
                        .formatted(
                                proof.succeeded() ? "succeeded" : "FAILED",
                                RestoreTargets.shown(proof.finishedAt()),
                                proof.member(),
                                proof.message());
    }

    private static void line(StringBuilder text, String name, String value) {
        if (!value.isEmpty()) {
            text.append("%-13s%s\n".formatted(name + ":", value));
        }
    }
}
