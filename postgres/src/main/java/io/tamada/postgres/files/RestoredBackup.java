package io.tamada.postgres.files;

import io.tamada.core.postgres.DataDirectory.Backup;
import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Detects a manually restored backup that has not been recovered yet, and reads its recovery
/// settings.
public final class RestoredBackup {

    private static final Logger LOG = LoggerFactory.getLogger(RestoredBackup.class);

    static final String LABEL = "backup_label";
    static final String SIGNAL = "recovery.signal";

    /// Up to PostgreSQL 14, a primary has this label in its own data directory during an exclusive
    /// backup.
    private static final String OF_A_PRIMARY = "BACKUP METHOD: pg_start_backup";

    /// Only one of these can be set.
    private static final List<String> TARGETS =
            List.of(
                    "recovery_target",
                    "recovery_target_lsn",
                    "recovery_target_name",
                    "recovery_target_time",
                    "recovery_target_xid");

    private static final List<String> TARGET_OPTIONS =
            List.of(
                    "recovery_target_action",
                    "recovery_target_inclusive",
                    "recovery_target_timeline",
                    "recovery_end_command");

    private static final String RESTORE_COMMAND = "restore_command";

    private final Path data;
    private final ConfiguredSettings configured;
    private List<FileTime> inspectedTimes = List.of();
    private Backup found = Backup.NONE;

    /// @param configured must not be shared with other callers.
    public RestoredBackup(InstanceSettings settings, ConfiguredSettings configured) {
        this.data = settings.dataDirectory();
        this.configured = configured;
    }

    /// Inspects the directory. `postgres -C` runs only if a file has changed.
    ///
    /// @param knownHere whether this agent managed the server that last ran here.
    Backup inspect(boolean knownHere) throws IOException, InterruptedException {
        boolean signal = Files.exists(data.resolve(SIGNAL));
        String label = DurableFiles.readOrNull(data.resolve(LABEL));
        boolean isCopy = label != null && !(knownHere && label.contains(OF_A_PRIMARY));
        if (!signal && !isCopy) {
            return Backup.NONE;
        }
        List<FileTime> files = new ArrayList<>();
        for (Path file :
                List.of(
                        data.resolve(SIGNAL),
                        data.resolve(LABEL),
                        data.resolve("postgresql.auto.conf"),
                        configured.file())) {
            files.add(
                    Files.exists(file) ? Files.getLastModifiedTime(file) : FileTime.fromMillis(0));
        }
        if (!files.equals(inspectedTimes)) {
            found = judge(signal);
            inspectedTimes = files;
        }
        return found;
    }

    /// If recovery.signal was forgotten, PostgreSQL would start the backup without its configured
    /// archive, and the WAL that is only in the archive would be lost.
    private Backup judge(boolean signal) throws InterruptedException {
        try {
            if (!signal && configured.of(RESTORE_COMMAND).isBlank()) {
                return Backup.PLAIN;
            }
            for (String target : TARGETS) {
                if (!configured.of(target).isBlank()) {
                    return Backup.TO_TARGET;
                }
            }
        } catch (IOException unreadable) {
            // The server cannot start with these files either, and reports the error then.
            LOG.warn(
                    "Cannot read the recovery settings of the restored backup: {}",
                    unreadable.getMessage());
        }
        return Backup.FROM_ARCHIVE;
    }

    /// Returns the recovery settings for a primary, without the empty ones.
    ///
    /// @throws IOException if the files cannot be read, with the server's reason.
    public SortedMap<String, String> settings() throws IOException, InterruptedException {
        SortedMap<String, String> recovery = new TreeMap<>();
        List<String> names = new ArrayList<>(TARGETS);
        names.addAll(TARGET_OPTIONS);
        names.add(RESTORE_COMMAND);
        for (String name : names) {
            String value = configured.of(name);
            if (!value.isBlank()) {
                recovery.put(name, value);
            }
        }
        // An apply delay is meant for a standby; a future leader must not wait.
        recovery.put("recovery_min_apply_delay", "0");
        return recovery;
    }
}
