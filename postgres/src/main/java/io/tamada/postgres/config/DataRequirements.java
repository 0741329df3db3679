package io.tamada.postgres.config;

import io.tamada.core.cluster.ClusterConfig.PostgresSection;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The minimum parameter values that a data directory requires. PostgreSQL does not start with
/// lower values, but a running server keeps the values that it was started with.
public record DataRequirements(List<Requirement> all) {

    private static final String WAL_LEVEL = "wal_level";
    private static final String SLOTS = "max_replication_slots";
    private static final String PREPARED = "max_prepared_transactions";

    /// The server removes a slot with this suffix at startup.
    private static final String UNFINISHED = ".tmp";

    /// The start of a slot's `state` file: four numbers, the slot's name, and its database, which
    /// only a logical slot has.
    private static final int STATE_BYTES = 16 + 64 + 4;

    /// @param why the objects in the data directory that cause the requirement, for messages.
    public record Requirement(String parameter, String minimum, String why) {}

    public static DataRequirements of(Path dataDirectory) throws IOException {
        List<Requirement> all = new ArrayList<>();
        TreeSet<String> slots = new TreeSet<>();
        TreeSet<String> logical = new TreeSet<>();
        for (Path slot : entries(dataDirectory.resolve("pg_replslot"))) {
            String name = String.valueOf(slot.getFileName());
            byte[] state = name.endsWith(UNFINISHED) ? null : start(slot.resolve("state"));
            if (state != null) {
                slots.add(name);
                if (isLogical(state)) {
                    logical.add(name);
                }
            }
        }
        if (!logical.isEmpty()) {
            all.add(
                    new Requirement(
                            WAL_LEVEL,
                            "logical",
                            "the logical replication slot " + String.join(", ", logical)));
        }
        ReplicationOrigins origins = ReplicationOrigins.of(dataDirectory);
        boolean sharesLimit = origins.parameter().equals(SLOTS);
        boolean originsDecide = origins.count() > (sharesLimit ? slots.size() : 0);
        if (originsDecide) {
            all.add(
                    new Requirement(
                            origins.parameter(),
                            Integer.toString(origins.count()),
                            "the progress of %d replication origins".formatted(origins.count())));
        }
        if (!slots.isEmpty() && !(sharesLimit && originsDecide)) {
            all.add(
                    new Requirement(
                            SLOTS,
                            Integer.toString(slots.size()),
                            "the replication slots " + String.join(", ", slots)));
        }
        int prepared = entries(dataDirectory.resolve("pg_twophase")).size();
        if (prepared > 0) {
            all.add(
                    new Requirement(
                            PREPARED,
                            Integer.toString(prepared),
                            prepared
                                    + (prepared == 1
                                            ? " prepared transaction"
                                            : " prepared transactions")));
        }
        return new DataRequirements(List.copyOf(all));
    }

    /// Returns one message for each parameter that this configuration sets too low for the data.
    public static List<String> unmet(InstanceSettings settings, PostgresSection wanted)
            throws IOException {
        return lacking(settings, wanted, ServerParameters.of(settings, wanted, Map.of())).stream()
                .map(need ->
                        ("postgresql.parameters.%s: PostgreSQL would not start with a"
                                        + " value below %s, because the data directory contains %s")
                                .formatted(need.parameter(), need.minimum(), need.why()))
                .toList();
    }

    private static List<Path> entries(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        }
    }

    /// Returns null if the file is missing, because a running server creates and drops slots.
    private static byte @Nullable [] start(Path state) throws IOException {
        try (InputStream in = Files.newInputStream(state)) {
            return in.readNBytes(STATE_BYTES);
        } catch (NoSuchFileException | NotDirectoryException gone) {
            return null;
        }
    }

    private static boolean isLogical(byte[] state) {
        boolean hasDatabase = false;
        for (int i = STATE_BYTES - 4; i < state.length; i++) {
            hasDatabase |= state[i] != 0;
        }
        return hasDatabase;
    }

    /// Returns the requirements of the data directory that this configuration does not meet.
    static List<Requirement> lacking(
            InstanceSettings settings, PostgresSection wanted, ServerParameters parameters)
            throws IOException {
        List<Requirement> all = of(settings.dataDirectory()).all();
        Map<String, String> values = new HashMap<>(parameters.controlled());
        String limit = ReplicationOrigins.OWN_LIMIT;
        if (all.stream().anyMatch(need -> need.parameter().equals(limit))) {
            // Unlike the others, this parameter can also be set in the user's own files.
            Path base =
                    wanted.customConf() == null ? new BaseConfiguration(settings).source() : null;
            Map<String, String> own = new HashMap<>();
            own.put(limit, Integer.toString(ReplicationOrigins.DEFAULT_LIMIT));
            if (base != null) {
                // Before the first start, the base file still has the name postgresql.conf.
                own.putAll(ParameterFiles.read(base));
            }
            own.putAll(UserParameters.read(settings, wanted).values());
            values.put(limit, own.get(limit));
        }
        return all.stream()
                .filter(need -> isLess(need, values.getOrDefault(need.parameter(), "")))
                .toList();
    }

    private static boolean isLess(Requirement need, String value) {
        return need.parameter().equals(WAL_LEVEL)
                ? !value.equals(need.minimum())
                : value.matches("[0-9]{1,9}")
                        && Integer.parseInt(value) < Integer.parseInt(need.minimum());
    }
}
