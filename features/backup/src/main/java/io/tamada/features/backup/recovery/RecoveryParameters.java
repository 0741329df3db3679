package io.tamada.features.backup.recovery;

import io.tamada.postgres.config.ParameterFiles;
import io.tamada.postgres.config.ReplicationOrigins;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Derives the parameters of a recovering server. In ascending order of precedence, they are
/// defaults, the original's settings, the needs of the data, the operator's overrides, and the
/// settings that isolate the server.
public final class RecoveryParameters {

    /// The port only names the Unix socket.
    public static final int PORT = 5432;

    private static final String LIBRARIES = "shared_preload_libraries";
    private static final String PREPARED = "max_prepared_transactions";

    /// The original's settings that reading its data may depend on.
    private static final Set<String> INHERITED =
            Set.of(LIBRARIES, "dynamic_library_path", "extension_control_path", "timezone");

    /// These parameters keep the server from reaching or disturbing the original, its archive and
    /// its files, or keep the log readable. Neither the original nor the operator can set them.
    private static final Pattern RESERVED =
            Pattern.compile(
                    "archive_\\w+|restore_command|recovery_(target\\w*|end_command|min_apply_delay)|primary_\\w+|synchron(ous|ized)_standby_\\w+"
                            + "|listen_addresses|port|unix_socket_\\w+|ssl(_\\w+)?|bonjour|data_directory|(config|hba|ident|external_pid)_file|stats_temp_directory"
                            + "|log_\\w+|logging_collector|lc_messages|hot_standby|autovacuum|max_logical_replication_workers|promote_trigger_file|include\\w*");

    private static final Pattern NAME =
            Pattern.compile("[a-z_][a-z0-9_]{0,62}(\\.[a-z_][a-z0-9_]{0,62}){0,3}");
    private static final int MAX_OVERRIDES = 100;
    private static final int MAX_VALUE_LENGTH = 1000;

    /// If shared memory or semaphores cannot be allocated, these are given up in this order.
    private static final List<String> MEMORY =
            List.of(
                    "huge_pages",
                    "huge_page_size",
                    "shared_buffers",
                    "wal_buffers",
                    "min_dynamic_shared_memory",
                    "max_locks_per_transaction",
                    "max_pred_locks_per_transaction",
                    "max_connections",
                    PREPARED);

    private static final Pattern SIZE =
            Pattern.compile("\\s*(\\d+(?:\\.\\d+)?)\\s*([kMGT]?B|)\\s*");
    private static final Pattern LACKS_MEMORY =
            Pattern.compile("shared memory|semaphores|huge pages|out of memory");

    /// A setting of the original that the server runs without, or with another value.
    ///
    /// @param value null if PostgreSQL's default applies.
    record Adjustment(String name, @Nullable String value, String reason) {

        String text() {
            return (value == null
                            ? "The setting %s is dropped, because this machine cannot provide it: %3$s."
                            : "The setting %s is reduced to '%s', because this machine cannot provide the rest: %s.")
                    .formatted(name, value, reason);
        }
    }

    private final RecoveryPurpose purpose;
    private final SortedMap<String, String> inherited = new TreeMap<>();
    private final Map<String, String> overrides;

    /// @param backup the settings in the backup's configuration files.
    /// @param member the settings of the member on this machine. Its libraries are loaded too,
    ///     because they may have written WAL since the backup.
    /// @param wanted settings that the caller knows to be more recent than the backup's.
    RecoveryParameters(
            RecoveryPurpose purpose,
            Map<String, String> backup,
            Map<String, String> member,
            Map<String, String> wanted,
            Map<String, String> overrides) {
        this.purpose = purpose;
        this.overrides = Map.copyOf(overrides);
        inherited.putAll(backup);
        inherited.putAll(member);
        if (purpose != RecoveryPurpose.REBUILD) {
            inherited.keySet().retainAll(INHERITED);
        }
        List<String> libraries =
                libraries(
                        member.getOrDefault(LIBRARIES, "")
                                + ","
                                + backup.getOrDefault(LIBRARIES, ""));
        inherited.put(LIBRARIES, String.join(",", libraries));
        inherited.putAll(wanted);
        inherited
                .keySet()
                .removeIf(name -> RESERVED.matcher(name).matches() || overrides.containsKey(name));
    }

    /// Returns what is wrong with the values of `--set`, in the form "found X, expected Y", or
    /// null.
    public static @Nullable String problem(Map<String, String> overrides) {
        if (overrides.size() > MAX_OVERRIDES) {
            return "found %d settings, expected at most %d"
                    .formatted(overrides.size(), MAX_OVERRIDES);
        }
        for (Map.Entry<String, String> setting : overrides.entrySet()) {
            String name = setting.getKey();
            String value = setting.getValue();
            if (!NAME.matcher(name).matches()) {
                return "found an invalid name, expected the name of a parameter of PostgreSQL in lower case";
            } else if (RESERVED.matcher(name).matches()) {
                return "found %s, expected a parameter that the recovery does not set itself"
                        .formatted(name);
            } else if (value == null
                    || value.length() > MAX_VALUE_LENGTH
                    || value.chars().anyMatch(Character::isISOControl)) {
                return "found an unsupported value of %s, expected one line of at most %d characters"
                        .formatted(name, MAX_VALUE_LENGTH);
            }
        }
        return null;
    }

    private static List<String> libraries(String list) {
        return Pattern.compile(",")
                .splitAsStream(list)
                .map(String::strip)
                .filter(it -> !it.isEmpty())
                .distinct()
                .toList();
    }

    /// Gives up `shared_buffers` if it exceeds the machine's memory, and returns null otherwise. A
    /// kernel that overcommits would let the server start, and kill it later.
    @Nullable Adjustment fitInto(long megabytes) {
        Matcher size = SIZE.matcher(inherited.getOrDefault("shared_buffers", ""));
        if (!size.matches()) {
            return null;
        }
        // A number without a unit counts pages of 8 kB.
        double unit =
                size.group(2).isEmpty()
                        ? 8192
                        : Math.pow(
                                1024, List.of("B", "kB", "MB", "GB", "TB").indexOf(size.group(2)));
        return Double.parseDouble(size.group(1)) * unit / (1 << 20) <= megabytes
                ? null
                : new Adjustment(
                        "shared_buffers",
                        null,
                        "%s is more than its %d MB of memory"
                                .formatted(inherited.remove("shared_buffers"), megabytes));
    }

    /// Gives up the setting that has kept the server from starting, and returns null if there is no
    /// such setting.
    ///
    /// @param messages the server's messages, latest first.
    @Nullable Adjustment giveUp(List<String> messages) {
        for (String message : messages) {
            List<String> libraries =
                    new ArrayList<>(libraries(inherited.getOrDefault(LIBRARIES, "")));
            if (libraries.removeIf(
                    library -> mentions(message, library.replaceAll("\"|.*/|\\.so", "")))) {
                inherited.put(LIBRARIES, String.join(",", libraries));
                return new Adjustment(
                        LIBRARIES, libraries.isEmpty() ? null : inherited.get(LIBRARIES), message);
            }
            for (String name :
                    LACKS_MEMORY.matcher(message).find()
                            ? MEMORY
                            : List.copyOf(inherited.keySet())) {
                String value = inherited.get(name);
                boolean isSuspect =
                        LACKS_MEMORY.matcher(message).find()
                                ? value != null && !List.of("try", "off", "0").contains(value)
                                : mentions(message, name)
                                        || (name.equals("io_method")
                                                && mentions(message, "io_uring"));
                if (isSuspect) {
                    inherited.remove(name);
                    return new Adjustment(name, null, message);
                }
            }
        }
        return null;
    }

    private static boolean mentions(String message, String word) {
        return Pattern.compile(
                        "(?<![\\w-])" + Pattern.quote(word) + "(?![\\w-])",
                        Pattern.CASE_INSENSITIVE)
                .matcher(message)
                .find();
    }

    /// @param limits the values of limits such as `max_connections` in the control file.
    SortedMap<String, String> values(
            Map<String, Integer> limits, ReplicationOrigins origins, long segmentSize) {
        boolean isStandby = purpose == RecoveryPurpose.READ_ONLY;
        SortedMap<String, String> values = new TreeMap<>();
        values.put("max_connections", "20");
        values.put("max_locks_per_transaction", "256");
        values.put("shared_buffers", purpose.isTemporary() ? "64MB" : "128MB");
        values.put("huge_pages", "off");
        values.put("wal_log_hints", "on");
        // Turning this off would delete the recorded timestamps.
        values.put("track_commit_timestamp", "on");
        if (purpose.isTemporary()) {
            values.put("dynamic_shared_memory_type", "mmap");
        }
        values.putAll(inherited);
        // Background workers would run the jobs of extensions such as pg_cron in the copy.
        values.put("max_worker_processes", "0");
        values.put("max_wal_senders", "0");
        values.put("min_wal_size", Math.max(80, 2 * (segmentSize >> 20)) + "MB");
        values.put(
                "max_wal_size",
                Math.max(purpose.isTemporary() ? 256 : 1024, 4 * (segmentSize >> 20)) + "MB");
        // Only a hot standby needs every limit to be as high as on the primary.
        limits.forEach((name, limit) -> {
            if (isStandby || name.equals(PREPARED)) {
                raise(values, name, limit);
            }
        });
        raise(values, origins.parameter(), origins.limitForRecovery());
        values.putAll(overrides);
        values.put("hot_standby", isStandby ? "on" : "off");
        values.put("recovery_target_action", isStandby ? "pause" : "promote");
        // Without an archive_command, the WAL stays until an agent archives it.
        values.put("archive_mode", purpose.isTemporary() ? "off" : "on");
        values.put("max_logical_replication_workers", "0");
        values.put("autovacuum", "off");
        // Only the owner of the data directory and root can reach the socket.
        values.put("listen_addresses", "");
        values.put("port", Integer.toString(PORT));
        values.put("unix_socket_directories", ".");
        values.put("unix_socket_permissions", "0700");
        values.put("lc_messages", "C");
        values.put("log_line_prefix", "");
        values.put("log_checkpoints", "off");
        // A statement of the agent can contain a password.
        values.put("log_min_error_statement", "panic");
        return values;
    }

    private static void raise(Map<String, String> values, String name, int minimum) {
        String own = values.getOrDefault(name, "");
        if (!own.matches("\\d{1,9}") || Integer.parseInt(own) < minimum) {
            values.put(name, Integer.toString(minimum));
        }
    }

    static String text(Map<String, String> values) {
        StringBuilder text =
                new StringBuilder(
                        "# This server recovers a backup. It must not archive WAL or connect to the cluster.\n");
        values.forEach((name, value) -> text.append(ParameterFiles.line(name, value)).append('\n'));
        return text.toString();
    }
}
