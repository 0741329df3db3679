package io.tamada.features.backup.recovery;

import io.tamada.features.backup.catalog.BackupEntry;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.features.backup.repository.PgBackRestProgram;
import io.tamada.platform.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Copies the files of a backup into the data directory of a site.
record BackupFiles(RecoverySite site) {

    /// pgBackRest reports a damaged file with many exit codes, so the other causes are listed.
    private static final Pattern NOT_DAMAGE =
            Pattern.compile(
                    "No space left|Disk quota|Read-only file system|has not finished within|with exit code (3[18]|4[079]|101):");

    /// Restores the first of the backups that is intact, and returns it.
    ///
    /// @param notices receives a sentence about each backup that is skipped.
    BackupEntry restore(List<BackupEntry> backups, Consumer<String> notices)
            throws BackupException, IOException, InterruptedException {
        for (int i = 0; ; i++) {
            String label = backups.get(i).label();
            try {
                restore(label);
                return backups.get(i);
            } catch (BackupException failure) {
                String reason =
                        "The files of the backup %s cannot be restored. %s"
                                .formatted(label, failure.reason());
                PgBackRestProgram program = site.pgBackRest().program();
                if (backups.get(i).annotations().containsKey(BackupEntry.BLOCKS)
                        && program.minor() < PgBackRestProgram.BLOCKS_MINOR) {
                    throw new BackupException(
                            "The backup %s is block-level, and pgBackRest %s has not been able to restore it. Install pgBackRest 2.%d or later. %s"
                                    .formatted(
                                            label,
                                            program.version(),
                                            PgBackRestProgram.BLOCKS_MINOR,
                                            failure.reason()));
                }
                if (i + 1 == backups.size()
                        || NOT_DAMAGE.matcher(failure.reason()).find()
                        || Thread.currentThread().isInterrupted()) {
                    throw new BackupException(reason);
                }
                notices.accept(
                        "%s. The earlier backup %s is used instead, and more WAL is replayed."
                                .formatted(
                                        reason.replaceFirst("\\.$", ""),
                                        backups.get(i + 1).label()));
            }
        }
    }

    /// Files that an earlier attempt has left are reused if their checksums match.
    private void restore(String label) throws BackupException, IOException, InterruptedException {
        Path data = site.data();
        allowTablespaces(true);
        Files.deleteIfExists(data.resolve("postmaster.pid"));
        // The argument --pg1-path lets a later attempt find a process that has survived its parent.
        List<String> arguments =
                new ArrayList<>(
                        List.of(
                                "restore",
                                "--set=" + label,
                                "--target-timeline=current",
                                "--process-max=" + site.processes(),
                                "--pg1-path=" + data));
        if (site.tablespaces() != null) {
            arguments.add("--tablespace-map-all=" + site.tablespaces());
        }
        if (!DurableFiles.isEmptyOrAbsent(data)) {
            arguments.add("--delta");
        }
        PgBackRest pgBackRest = site.pgBackRest();
        var _ =
                (site.purpose().hasLowPriority() ? pgBackRest.withLowPriority() : pgBackRest)
                        .run(PgBackRest.LONG_TIMEOUT, arguments);
    }

    /// Removes the links of tablespaces that do not exist, because pgBackRest cannot back up such a
    /// directory. The replay of `DROP TABLESPACE` leaves one behind without write permission.
    void removeLinksExcept(List<String> oids) throws IOException {
        try (Stream<Path> links = Files.list(site.data().resolve("pg_tblspc"))) {
            for (Path link : links.filter(Files::isSymbolicLink).toList()) {
                if (!oids.contains(String.valueOf(link.getFileName()))) {
                    Files.delete(link);
                }
            }
        }
    }

    /// The replay of `CREATE TABLESPACE` would link to the member's own tablespace, and then
    /// overwrite its files. Without write permission, the recovery fails instead.
    void allowTablespaces(boolean isAllowed) throws IOException {
        Path links = site.data().resolve("pg_tblspc");
        if (site.purpose().protectsTablespaces()
                && Files.isDirectory(links, LinkOption.NOFOLLOW_LINKS)) {
            Files.setPosixFilePermissions(
                    links, PosixFilePermissions.fromString(isAllowed ? "rwx------" : "r-x------"));
        }
    }
}
