package io.tamada.features.backup.recovery;

import io.tamada.core.wal.Lsn;
import io.tamada.features.backup.catalog.BackupEntry;
import io.tamada.features.backup.catalog.RestorePlan;
import io.tamada.features.backup.repository.ArchivedWal;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.wal.WalReader;
import io.tamada.features.backup.wal.WalRecord;
import io.tamada.platform.files.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// The tablespaces that a recovery would create. PostgreSQL replays `CREATE TABLESPACE` into the
/// original location, even if that contains the files of another server or of a later time.
final class NewTablespaces {

    static final int RESOURCE_MANAGER = 5;

    private final RecoverySite site;
    private final RestorePlan plan;
    private final Map<String, Path> locations = new HashMap<>();

    private boolean hasCommit;
    private boolean hasEnded;

    private NewTablespaces(RecoverySite site, RestorePlan plan) {
        this.site = site;
        this.plan = plan;
    }

    /// Reads the archive from the record that creates the first tablespace up to the stop.
    static NewTablespaces find(
            RecoverySite site, RestorePlan plan, BackupEntry backup, Lsn first, RecoveryStop stop)
            throws BackupException, InterruptedException {
        var found = new NewTablespaces(site, plan);
        var wal = new ArchivedWal(site.pgBackRest(), plan.catalog().archiveDirectory());
        var reader =
                new WalReader(record -> {
                    found.hasEnded |= isBeyond(record, backup, stop);
                    if (!found.hasEnded && !record.position().isBefore(first)) {
                        found.add(record);
                    }
                });
        long size = plan.catalog().segmentSize();
        for (long number = first.value() / size;
                !found.hasEnded && number * size < plan.end().value();
                number++) {
            boolean _ = wal.read(plan.ancestry().segment(number, size), reader);
        }
        return found;
    }

    private static boolean isBeyond(WalRecord record, BackupEntry backup, RecoveryStop stop) {
        return switch (stop) {
            case RecoveryStop.AfterTime(Instant time) ->
                    record.endsTransaction() && Objects.requireNonNull(record.time()).isAfter(time);
            case RecoveryStop.BeforeRecord(Lsn position) -> !record.position().isBefore(position);
            case RecoveryStop.AfterRecord(Lsn position) -> record.position().isAfter(position);
            case RecoveryStop.EndOfBackup _ -> !record.position().isBefore(backup.stopLsn());
            case RecoveryStop.EndOfArchive _ -> false;
        };
    }

    private void add(WalRecord record) {
        hasCommit |= record.isCommit();
        if (record.resourceManager() == RESOURCE_MANAGER && record.info() == 0) {
            // The record consists of the OID, and of the location as a C string.
            ByteBuffer main = record.body().main();
            String oid = Integer.toUnsignedString(main.getInt());
            String location = StandardCharsets.UTF_8.decode(main).toString().replace("\0", "");
            if (!location.isEmpty()) {
                locations.put(oid, Path.of(location));
            }
        }
    }

    /// Whether a recovery that stops before the first tablespace has the same transactions.
    boolean followLastCommit() {
        return hasEnded && !hasCommit;
    }

    /// Checks that the replay would overwrite nothing, and returns the locations that it will fill.
    List<Path> requireUnused() throws BackupException, IOException {
        List<Path> unused = new ArrayList<>();
        for (var tablespace : locations.entrySet()) {
            // A tablespace that was created during the backup has been restored with it.
            if (Files.exists(site.data().resolve("pg_tblspc").resolve(tablespace.getKey()))) {
                continue;
            }
            for (Path directory : directories(tablespace.getValue(), plan)) {
                if (!DurableFiles.isEmptyOrAbsent(directory)) {
                    throw new BackupException(
                            "A tablespace was created after the backup, and its directory %s is not empty on this machine. The recovery would overwrite those files. If no server uses them, move the directory away."
                                    .formatted(directory));
                }
            }
            unused.add(tablespace.getValue());
        }
        return unused;
    }

    /// Returns the directories that servers of the recovered version have in a location.
    static List<Path> directories(Path location, RestorePlan plan) throws IOException {
        List<Path> found = new ArrayList<>();
        if (Files.isDirectory(location)) {
            try (DirectoryStream<Path> all =
                    Files.newDirectoryStream(
                            location, "PG_%d_*".formatted(plan.catalog().postgresMajor()))) {
                all.forEach(found::add);
            }
        }
        return found;
    }
}
