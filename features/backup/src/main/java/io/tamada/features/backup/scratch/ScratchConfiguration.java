package io.tamada.features.backup.scratch;

import io.tamada.command.ShellWord;
import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.platform.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Writes the configuration of a temporary server. It replaces the configuration in the backup,
/// which names the member's port, files, archive and standbys. All of it is in the data directory,
/// so it also applies if the user starts the server again with `pg_ctl`.
final class ScratchConfiguration {

    /// The port only names the Unix socket.
    static final int PORT = 5432;

    /// The member's parameters that the data may depend on.
    static final List<String> INHERITED =
            List.of(
                    "shared_preload_libraries",
                    "dynamic_library_path",
                    "max_prepared_transactions",
                    "timezone");

    private static final int MIN_PREPARED_TRANSACTIONS = 50;

    private static final String FIXED =
            """
            # This is a temporary server. It must not archive WAL or connect to the cluster.
            archive_mode = off
            max_wal_senders = 0
            max_logical_replication_workers = 0
            max_worker_processes = 0
            autovacuum = off
            # Only the owner of the data directory and root can reach the socket.
            listen_addresses = ''
            unix_socket_directories = '.'
            unix_socket_permissions = 0700
            # A hot standby would stop if the primary had raised a limit such as max_connections.
            hot_standby = off
            max_connections = 20
            max_locks_per_transaction = 256
            shared_buffers = 64MB
            huge_pages = off
            dynamic_shared_memory_type = mmap
            max_wal_size = 256MB
            lc_messages = 'C'
            restore_command = 'sh ../pgbackrest/restore-wal %f %p'
            """;

    private ScratchConfiguration() {}

    /// @param inherited the member's values of [#INHERITED], as far as they are known.
    static void write(
            ScratchDirectory directory, PgBackRest pgBackRest, Map<String, String> inherited)
            throws IOException {
        Path data = directory.data();
        Path automatic = data.resolve("postgresql.auto.conf");
        String restored = Objects.requireNonNullElse(DurableFiles.readOrNull(automatic), "");
        DurableFiles.replace(data.resolve("postgresql.conf"), text(restored, inherited));
        DurableFiles.replace(automatic, "");
        DurableFiles.replace(data.resolve("pg_hba.conf"), "local all all trust\n");
        DurableFiles.replace(data.resolve("pg_ident.conf"), "");
        DurableFiles.replace(directory.workDirectory().resolve("restore-wal"), script(pgBackRest));
    }

    /// @param restored the `postgresql.auto.conf` into which pgBackRest has written the target.
    static String text(String restored, Map<String, String> inherited) {
        Map<String, String> values = new TreeMap<>(inherited);
        values.put("port", Integer.toString(PORT));
        values.merge(
                "max_prepared_transactions",
                Integer.toString(MIN_PREPARED_TRANSACTIONS),
                (own, least) -> Integer.parseInt(own) > MIN_PREPARED_TRANSACTIONS ? own : least);
        StringBuilder text = new StringBuilder(FIXED);
        values.forEach(
                (name, value) ->
                        text.append(
                                "%s = '%s'\n"
                                        .formatted(
                                                name,
                                                value.replace("\\", "\\\\").replace("'", "''"))));
        restored.lines()
                .filter(line -> line.startsWith("recovery_target"))
                .forEach(line -> text.append(line).append('\n'));
        return text.toString();
    }

    /// PostgreSQL takes any exit code below 126 for the end of the archive, and promotes. Only the
    /// code 1 of pgBackRest means that the file does not exist.
    private static String script(PgBackRest pgBackRest) {
        return """
        %s --log-level-console=off --log-level-stderr=error archive-get "$1" "$2"
        case $? in
        0) ;;
        1) echo "%s$1" >&2; exit 1 ;;
        *) echo "%s$1" >&2; exit 255 ;;
        esac
        """
                .formatted(
                        pgBackRest.commandPrefix().stream()
                                .map(ShellWord::of)
                                .collect(Collectors.joining(" ")),
                        RecoveryLog.ABSENT,
                        RecoveryLog.UNREADABLE);
    }
}
