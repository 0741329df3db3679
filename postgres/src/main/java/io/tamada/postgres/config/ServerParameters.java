package io.tamada.postgres.config;

import io.tamada.core.cluster.ClusterConfig.PostgresSection;
import io.tamada.core.postgres.ClientAdmission;
import io.tamada.postgres.config.ServerTuning.TunedParameters;
import io.tamada.postgres.settings.InstanceSettings;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The effective server parameters, with Patroni's precedence: the local configuration overrides
/// the dynamic one, and controlled parameters override both. Controlled parameters must agree in
/// the whole cluster, so they are either fixed or taken from the dynamic configuration.
///
/// @param all the parameters for postgresql.conf.
/// @param controlled the parameters that also go on the command line, where ALTER SYSTEM cannot
///     override them.
/// @param notes messages about ignored or adjusted values.
/// @param tuned the parameters that are sized to the node. Any other value overrides them.
public record ServerParameters(
        SortedMap<String, String> all,
        SortedMap<String, String> controlled,
        List<String> notes,
        TunedParameters tuned) {

    /// A parameter that is the same in the whole cluster.
    ///
    /// @param expected describes the dynamic values that may replace the default.
    /// @param reading normalizes a value to the server's notation; returns null for an invalid
    ///     value.
    private record Controlled(
            String name,
            String standard,
            String expected,
            Function<String, @Nullable String> reading) {

        static Controlled number(String name, String standard, int minimum) {
            return new Controlled(
                    name,
                    standard,
                    "an integer of at least " + minimum,
                    value -> integer(value, minimum));
        }

        static Controlled onOrOff(String name, String standard) {
            return new Controlled(name, standard, "on or off", ServerParameters::switchState);
        }

        Controlled in(int major) {
            return major >= HALVED_LOCKS && name.equals("max_locks_per_transaction")
                    ? new Controlled(name, "128", expected, reading)
                    : this;
        }
    }

    /// Patroni's list, with its defaults and its minima.
    private static final List<Controlled> CONTROLLED =
            List.of(
                    new Controlled(
                            "wal_level",
                            "replica",
                            "replica or logical",
                            ServerParameters::walLevel),
                    new Controlled(
                            "hot_standby",
                            "on",
                            "on, because a standby accepts no connections without it",
                            ServerParameters::onOnly),
                    Controlled.number("max_connections", "100", 25),
                    Controlled.number("max_wal_senders", "10", 3),
                    Controlled.number("max_prepared_transactions", "0", 0),
                    Controlled.number("max_locks_per_transaction", "64", 32),
                    Controlled.onOrOff("track_commit_timestamp", "off"),
                    Controlled.number("max_replication_slots", "10", 4),
                    Controlled.number("max_worker_processes", "8", 2),
                    Controlled.onOrOff("wal_log_hints", "on"));

    /// The agent derives these parameters from other settings, and ignores configured values.
    private static final List<String> MANAGED =
            List.of(
                    "listen_addresses",
                    "port",
                    "cluster_name",
                    "config_file",
                    "data_directory",
                    "primary_conninfo",
                    "primary_slot_name",
                    "recovery_target",
                    "recovery_target_name",
                    "recovery_target_time",
                    "recovery_target_xid",
                    "recovery_target_lsn",
                    "recovery_target_timeline",
                    "recovery_target_action",
                    "recovery_target_inclusive");

    public static final String WAL_KEEP_SIZE = "128MB";

    public static final String ALL_WAL = "1000TB";

    /// From this version on, a unit of `max_locks_per_transaction` holds half as many locks, and
    /// the server's default is twice as high.
    private static final int HALVED_LOCKS = 19;

    public ServerParameters {
        all = Collections.unmodifiableSortedMap(new TreeMap<>(all));
        controlled = Collections.unmodifiableSortedMap(new TreeMap<>(controlled));
        notes = List.copyOf(notes);
    }

    public static ServerParameters of(
            InstanceSettings settings, PostgresSection dynamic, Map<String, Integer> minimums) {
        return of(settings, dynamic, minimums, 0);
    }

    /// @param minimums what a standby's control file demands; empty for a primary.
    /// @param major the server's version; zero where it does not matter.
    static ServerParameters of(
            InstanceSettings settings,
            PostgresSection dynamic,
            Map<String, Integer> minimums,
            int major) {
        List<String> notes = new ArrayList<>();
        SortedMap<String, String> wanted = lowerCase(dynamic.parameters());
        SortedMap<String, String> local = lowerCase(settings.parameters());
        SortedMap<String, String> controlled = new TreeMap<>();
        for (Controlled parameter : CONTROLLED) {
            controlled.put(parameter.name(), value(parameter.in(major), wanted, minimums, notes));
            wanted.remove(parameter.name());
            if (local.remove(parameter.name()) != null) {
                notes.add(
                        parameter.name()
                                + " in the local postgresql.parameters is ignored: it"
                                + " must be the same on all members, so set it in the"
                                + " dynamic configuration (tamada config edit)");
            }
        }
        controlled.put("listen_addresses", settings.listen().addresses());
        controlled.put("port", Integer.toString(settings.listen().port()));
        controlled.put("cluster_name", settings.scope());

        SortedMap<String, String> all = new TreeMap<>();
        all.put("wal_keep_size", WAL_KEEP_SIZE);
        all.putAll(wanted);
        all.putAll(local);
        legacyWalKeepSize(all);
        if (!all.getOrDefault("archive_library", "").isEmpty()) {
            // From PostgreSQL 16 on, the archiver fails if both parameters are set.
            all.remove("archive_command", ManagedArchiveCommand.NONE);
        }
        all.computeIfPresent(
                "archive_command",
                (_, command) -> ManagedArchiveCommand.resolve(command, settings.stateDirectory()));
        for (String managed : MANAGED) {
            if (all.remove(managed) != null) {
                notes.add(managed + " in postgresql.parameters is ignored: the agent sets it");
            }
        }
        all.putAll(controlled);
        for (String file : new String[] {"hba_file", "ident_file"}) {
            String standard = file.equals("hba_file") ? "pg_hba.conf" : "pg_ident.conf";
            String chosen = all.getOrDefault(file, standard);
            all.put(file, settings.configFiles().resolve(chosen).toString());
        }
        return new ServerParameters(all, controlled, notes, TunedParameters.NONE);
    }

    /// Adds the settings of synchronous mode, which override configured values.
    ///
    /// @param paused whether the cluster is paused, so that the agent would not restart a server
    ///     that exits.
    ServerParameters withSynchronous(SynchronousFile file, boolean paused) {
        SortedMap<String, String> changed = new TreeMap<>(all);
        changed.put("synchronous_standby_names", file.standbyNames());
        // After a backend crash, the postmaster would recover by itself and show commits that no
        // standby has. It exits instead, and the agent starts it with connections blocked.
        if (!paused) {
            changed.put("restart_after_crash", "off");
        }
        if (file.admission() == ClientAdmission.SHUT) {
            changed.put(BlockingHba.PARAMETER, BlockingHba.BLOCKED);
        }
        return new ServerParameters(changed, controlled, notes, tuned);
    }

    /// Whether a standby keeps the primary's failover slots in step (PostgreSQL 17 and later).
    boolean keepsFailoverSlots() {
        return "on".equals(switchState(all.getOrDefault("sync_replication_slots", "off")));
    }

    /// Turns on the feedback that logical slots on standbys need, overriding the configured value.
    ServerParameters withFeedback() {
        return withValue("hot_standby_feedback", "on");
    }

    /// Keeps all WAL, for as long as some of it is unarchived.
    ServerParameters withAllWalKept() {
        return withValue("wal_keep_size", ALL_WAL);
    }

    ServerParameters withTuned(TunedParameters sized) {
        return new ServerParameters(all, controlled, notes, sized);
    }

    ServerParameters withValue(String name, String value) {
        SortedMap<String, String> changed = new TreeMap<>(all);
        changed.put(name, value);
        return new ServerParameters(changed, controlled, notes, tuned);
    }

    /// Raises parameters to the minimums of the data directory, overriding configured values.
    ServerParameters with(List<DataRequirements.Requirement> unmet) {
        SortedMap<String, String> changed = new TreeMap<>(all);
        SortedMap<String, String> changedControlled = new TreeMap<>(controlled);
        List<String> told = new ArrayList<>(notes);
        for (DataRequirements.Requirement lacking : unmet) {
            changed.put(lacking.parameter(), lacking.minimum());
            changedControlled.computeIfPresent(lacking.parameter(), (_, _) -> lacking.minimum());
            told.add(
                    ("%s is temporarily set to %s: PostgreSQL does not start with a lower"
                                    + " value while the data directory contains %s")
                            .formatted(lacking.parameter(), lacking.minimum(), lacking.why()));
        }
        return new ServerParameters(changed, changedControlled, told, tuned);
    }

    /// Removes the parameters that the server would refuse.
    ServerParameters without(SortedMap<String, String> refused) {
        SortedMap<String, String> kept = new TreeMap<>(all);
        List<String> told = new ArrayList<>(notes);
        for (Map.Entry<String, String> bad : refused.entrySet()) {
            if (!controlled.containsKey(bad.getKey())) {
                kept.remove(bad.getKey());
                told.add(bad.getKey() + " in postgresql.parameters is ignored: " + bad.getValue());
            }
        }
        return new ServerParameters(kept, controlled, told, tuned);
    }

    private static String value(
            Controlled parameter,
            Map<String, String> wanted,
            Map<String, Integer> minimums,
            List<String> notes) {
        String value = parameter.standard();
        String asked = wanted.get(parameter.name());
        if (asked != null) {
            String read = parameter.reading().apply(asked);
            if (read != null) {
                value = read;
            } else {
                notes.add(
                        parameter.name()
                                + " = '"
                                + asked
                                + "' in the dynamic configuration is not valid; "
                                + value
                                + " is used instead");
            }
        }
        Integer minimum = minimums.get(parameter.name());
        if (minimum != null && minimum > Integer.parseInt(value)) {
            return minimum.toString();
        }
        return value;
    }

    /// `wal_keep_segments` became `wal_keep_size` in version 13; a segment has 16 MB as a rule.
    private static void legacyWalKeepSize(SortedMap<String, String> all) {
        @Nullable String given = all.remove("wal_keep_segments");
        @Nullable String segments = given == null ? null : integer(given, 1);
        if (segments != null) {
            all.put("wal_keep_size", Long.parseLong(segments) * 16 + "MB");
        }
    }

    private static SortedMap<String, String> lowerCase(Map<String, String> parameters) {
        SortedMap<String, String> result = new TreeMap<>();
        for (Map.Entry<String, String> parameter : parameters.entrySet()) {
            result.put(parameter.getKey().toLowerCase(Locale.ROOT), parameter.getValue());
        }
        return result;
    }

    /// Returns the parameters with invalid values, each with a description of what is expected.
    public static SortedMap<String, String> unusable(Map<String, String> dynamic) {
        SortedMap<String, String> found = new TreeMap<>();
        SortedMap<String, String> wanted = lowerCase(dynamic);
        for (Controlled parameter : CONTROLLED) {
            String asked = wanted.get(parameter.name());
            if (asked != null && parameter.reading().apply(asked) == null) {
                found.put(parameter.name(), parameter.expected());
            }
        }
        return found;
    }

    /// Like PostgreSQL and Patroni, a fraction is rounded.
    private static @Nullable String integer(String value, int minimum) {
        try {
            BigDecimal number = new BigDecimal(value.strip());
            boolean fits =
                    number.compareTo(BigDecimal.valueOf(minimum)) >= 0
                            && number.compareTo(BigDecimal.valueOf(Integer.MAX_VALUE)) <= 0;
            return fits ? number.setScale(0, RoundingMode.HALF_EVEN).toPlainString() : null;
        } catch (NumberFormatException noNumber) {
            return null;
        }
    }

    private static @Nullable String walLevel(String value) {
        return switch (value.strip().toLowerCase(Locale.ROOT)) {
            // hot_standby is the name of this level before version 9.6.
            case "replica", "hot_standby" -> "replica";
            case "logical" -> "logical";
            default -> null;
        };
    }

    private static @Nullable String onOnly(String value) {
        return "on".equals(switchState(value)) ? "on" : null;
    }

    /// Normalizes a PostgreSQL boolean to `on` or `off`; returns null for any other value.
    static @Nullable String switchState(String value) {
        return switch (value.strip().toLowerCase(Locale.ROOT)) {
            case "on", "true", "yes", "1", "t", "y" -> "on";
            case "off", "false", "no", "0", "f", "n" -> "off";
            default -> null;
        };
    }

    /// Whether the server's own notation of a controlled parameter means the wanted value.
    public static boolean isSame(String name, String wanted, String current) {
        return switch (name) {
            case "wal_level" -> wanted.equalsIgnoreCase(current);
            case "hot_standby", "wal_log_hints", "track_commit_timestamp" ->
                    current.equals(switchState(wanted));
            case "listen_addresses", "cluster_name" -> wanted.equals(current);
            default -> Integer.parseInt(wanted) == Integer.parseInt(current);
        };
    }
}
