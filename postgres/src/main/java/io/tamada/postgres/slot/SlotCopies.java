package io.tamada.postgres.slot;

import io.tamada.core.cluster.SlotSettings.Logical;
import io.tamada.core.port.PostgresControl.SubmitResult;
import io.tamada.core.postgres.LeaderSlots;
import io.tamada.core.postgres.LeaderSlots.OnLeader;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.StopMode;
import io.tamada.core.postgres.Upstream;
import io.tamada.core.switchover.WalRecipients;
import io.tamada.core.wal.Lsn;
import io.tamada.postgres.config.LiveConfiguration.ServerRole;
import io.tamada.postgres.config.RewindPrivileges;
import io.tamada.postgres.operation.RunningTask;
import io.tamada.postgres.operation.ServerStart;
import io.tamada.postgres.operation.ServerStop;
import io.tamada.postgres.operation.TaskResult;
import io.tamada.postgres.server.CommandQueue;
import io.tamada.postgres.server.InstanceParts;
import io.tamada.postgres.server.ServerCommands;
import io.tamada.postgres.server.Sessions;
import io.tamada.postgres.server.Sessions.SessionKind;
import io.tamada.postgres.settings.InstanceSettings.DatabaseRole;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Copies logical slots from the leader. Up to PostgreSQL 16, a standby cannot create them, so the
/// leader's state file is put in place while the server is down.
public final class SlotCopies {

    private static final Logger LOG = LoggerFactory.getLogger(SlotCopies.class);

    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(3);

    private static final String LEADS =
            """
            SELECT NOT pg_catalog.pg_is_in_recovery() AS leads, pg_catalog.has_function_privilege(
                       'pg_catalog.pg_read_binary_file(text)', 'EXECUTE') AS readable
            """;

    private static final String SLOTS =
            """
            SELECT slot_name, database, plugin, catalog_xmin::text, restart_lsn::text,
                   coalesce((pg_catalog.to_jsonb(s) ->> 'failover')::bool, false) AS kept_by_server
              FROM pg_catalog.pg_replication_slots s
             WHERE NOT temporary AND NOT pg_catalog.pg_is_in_recovery()
            """;

    private static final String STATES =
            """
            SELECT slot_name, database, plugin,
                   pg_catalog.pg_read_binary_file('pg_replslot/' || slot_name || '/state') AS state
              FROM pg_catalog.pg_replication_slots s
             WHERE NOT pg_catalog.pg_is_in_recovery() AND slot_type = 'logical'
               AND slot_name = ANY (pg_catalog.string_to_array(?, ','))
               AND NOT coalesce((pg_catalog.to_jsonb(s) ->> 'failover')::bool, false)
            """;

    /// The slots that begin before the oldest WAL that is here. The server itself says so only when
    /// somebody reads them.
    private static final String WITHOUT_WAL =
            """
            SELECT s.slot_name
              FROM pg_catalog.pg_replication_slots s,
                   (SELECT setting::bigint AS bytes FROM pg_catalog.pg_settings
                     WHERE name = 'wal_segment_size') segment
             WHERE s.slot_type = 'logical'
               AND s.slot_name = ANY (pg_catalog.string_to_array(?, ','))
               AND NOT EXISTS (
                   SELECT FROM pg_catalog.pg_ls_waldir() w
                    WHERE w.name ~ '^[0-9A-F]{24}$'
                      AND ('x' || pg_catalog.substr(w.name, 9, 8))::bit(32)::bigint
                              * (4294967296 / bytes)
                              + ('x' || pg_catalog.substr(w.name, 17, 8))::bit(32)::bigint
                          <= pg_catalog.floor((s.restart_lsn - '0/0'::pg_lsn) / bytes))
            """;

    private final InstanceParts instance;
    private final AtomicReference<StopMode> stopMode;
    private final Runnable wake;
    private final CommandQueue queries = new CommandQueue("leader-slots");
    private final AtomicReference<LeaderSlots> known = new AtomicReference<>(LeaderSlots.NONE);

    /// Touched by the queue's thread only.
    private String logged = "";

    /// @param stopMode the mode of a stop that is requested while a copy stops the server.
    /// @param wake called when the leader's response has changed.
    public SlotCopies(InstanceParts instance, AtomicReference<StopMode> stopMode, Runnable wake) {
        this.instance = instance;
        this.stopMode = stopMode;
        this.wake = wake;
    }

    public LeaderSlots known() {
        return known.get();
    }

    /// Marks a copy that lacks required WAL. A later copy, which has advanced further, will not.
    void broken(String slot) {
        LOG.warn(
                "The WAL that the local copy of the slot {} needs is missing; the slot will"
                        + " be copied again",
                slot);
        change(old ->
                new LeaderSlots(
                        old.leader(),
                        old.readable(),
                        old.slots(),
                        with(old.broken(), slot),
                        old.spoiled()));
    }

    public SubmitResult query(Upstream leader) {
        return ServerCommands.submitResult(queries.add("ask", () -> queryNow(leader)));
    }

    private void queryNow(Upstream leader) {
        DatabaseRole role = instance.settings().roles().forRewind();
        try (Connection connection =
                        instance.sessions()
                                .remote(leader, role, SessionKind.ORDINARY, RESPONSE_TIMEOUT);
                Statement statement = connection.createStatement()) {
            boolean readable;
            try (ResultSet row = statement.executeQuery(LEADS)) {
                if (!row.next() || !row.getBoolean("leads")) {
                    return;
                }
                readable = row.getBoolean("readable");
            }
            SortedMap<String, OnLeader> slots = new TreeMap<>();
            try (ResultSet rows = statement.executeQuery(SLOTS)) {
                while (rows.next()) {
                    long value = rows.getLong("catalog_xmin");
                    // wasNull must be called at once, because it refers to the last column read.
                    Long xmin = rows.wasNull() ? null : value;
                    String restart = rows.getString("restart_lsn");
                    slots.put(
                            rows.getString("slot_name"),
                            new OnLeader(
                                    rows.getString("database"),
                                    rows.getString("plugin"),
                                    xmin,
                                    rows.getBoolean("kept_by_server"),
                                    restart == null ? null : Lsn.parse(restart)));
                }
            }
            report(readable ? "" : RewindPrivileges.lacking(connection, role, "rewind"));
            change(old -> new LeaderSlots(leader, readable, slots, old.broken(), old.spoiled()));
        } catch (SQLException failure) {
            report(Sessions.explain(failure, role, "rewind", leader));
        }
    }

    /// Logs each distinct problem once.
    private void report(@org.jspecify.annotations.Nullable String problem) {
        String text = problem == null ? "" : problem;
        if (!text.isEmpty() && !text.equals(logged)) {
            LOG.warn("Logical slots cannot be copied: {}", text);
        }
        logged = text;
    }

    private void change(UnaryOperator<LeaderSlots> by) {
        LeaderSlots before = known.getAndUpdate(by);
        if (!by.apply(before).equals(before)) {
            wake.run();
        }
    }

    /// Runs as an operation of its own.
    public TaskResult copy(RunningTask operation, PostgresCommand.CopySlots command)
            throws IOException, InterruptedException {
        SortedMap<String, byte[]> states = states(operation, command);
        boolean runs = runs();
        if (runs) {
            ServerStatus status = instance.monitor().status();
            if (states.isEmpty() || status == null || !status.inRecovery()) {
                return TaskResult.CANCELLED;
            }
            if (!wouldStartAgain()) {
                return TaskResult.CANCELLED;
            }
            operation.progress("stopping PostgreSQL to copy logical slots");
            stopMode.set(StopMode.FAST);
            TaskResult stopped =
                    new ServerStop(instance, stopMode, () -> WalRecipients.NONE).run(operation);
            if (!(stopped instanceof TaskResult.Done) || operation.isCancelled()) {
                return stopped instanceof TaskResult.Done ? TaskResult.CANCELLED : stopped;
            }
        }
        if (!states.isEmpty() && !runs()) {
            operation.progress("copying logical slots");
            ReplicationSlotFiles files =
                    new ReplicationSlotFiles(instance.settings().dataDirectory());
            for (var state : states.entrySet()) {
                files.put(state.getKey(), state.getValue());
                LOG.info("Copied the slot {} from {}", state.getKey(), command.leader());
            }
            forget(states.keySet());
        }
        TaskResult started =
                new ServerStart(instance, ServerRole.STANDBY, command.upstream()).run(operation);
        if (started instanceof TaskResult.Failed && !states.isEmpty() && !runs()) {
            spoil(states.keySet());
        } else if (started instanceof TaskResult.Done && !states.isEmpty()) {
            findBroken(states.keySet());
        }
        return started;
    }

    private boolean wouldStartAgain() throws InterruptedException {
        try {
            List<String> reasons = instance.configuration().restartCheck().whyNoStart();
            if (!reasons.isEmpty()) {
                report(
                        "copying requires a restart of the standby, which would not start"
                                + " again: "
                                + String.join("; ", reasons));
            }
            return reasons.isEmpty();
        } catch (IOException unknown) {
            LOG.warn("The start check gave no result: {}", unknown.getMessage());
            return true;
        }
    }

    private void findBroken(java.util.Set<String> copied) {
        DatabaseRole superuser = instance.settings().roles().superuser();
        try (Connection connection =
                        instance.sessions()
                                .local(superuser, SessionKind.ORDINARY, RESPONSE_TIMEOUT);
                PreparedStatement statement = connection.prepareStatement(WITHOUT_WAL)) {
            statement.setString(1, String.join(",", copied));
            try (ResultSet rows = statement.executeQuery()) {
                while (rows.next()) {
                    broken(rows.getString("slot_name"));
                }
            }
        } catch (SQLException failure) {
            // The first attempt to advance the slots will then reveal the problem.
            LOG.debug("Cannot check the copied slots: {}", failure.getMessage());
        }
    }

    private boolean runs() {
        return instance.monitor().postmaster() != null
                || instance.monitor().findPostmaster() != null;
    }

    /// Forgets the leader's last response, so that the next one postdates the copy.
    private void forget(java.util.Set<String> copied) {
        known.updateAndGet(old -> {
            SortedSet<String> broken = new TreeSet<>(old.broken());
            broken.removeAll(copied);
            return new LeaderSlots(null, false, new TreeMap<>(), broken, old.spoiled());
        });
    }

    /// Removes the copies after a failed start, because the server may start without them.
    private void spoil(java.util.Set<String> copied) throws IOException {
        ReplicationSlotFiles files = new ReplicationSlotFiles(instance.settings().dataDirectory());
        for (String name : copied) {
            LOG.warn(
                    "Removing the copy of the slot {}, because PostgreSQL did not start with it",
                    name);
            files.remove(name);
        }
        known.updateAndGet(old -> {
            SortedSet<String> spoiled = new TreeSet<>(old.spoiled());
            spoiled.addAll(copied);
            return new LeaderSlots(
                    old.leader(), old.readable(), old.slots(), old.broken(), spoiled);
        });
    }

    private SortedMap<String, byte[]> states(
            RunningTask operation, PostgresCommand.CopySlots command) {
        SortedMap<String, byte[]> states = new TreeMap<>();
        String level = instance.configuration().wantedControlled().get("wal_level");
        if (!"logical".equalsIgnoreCase(level)) {
            // A server with a lower level does not start where there is a logical slot.
            return states;
        }
        operation.progress("reading logical slots of " + command.leader());
        DatabaseRole role = instance.settings().roles().forRewind();
        try (Connection connection =
                        instance.sessions()
                                .remote(
                                        command.leader(),
                                        role,
                                        SessionKind.ORDINARY,
                                        RESPONSE_TIMEOUT);
                PreparedStatement statement = connection.prepareStatement(STATES)) {
            statement.setString(1, String.join(",", command.slots().keySet()));
            try (ResultSet rows = statement.executeQuery()) {
                while (rows.next()) {
                    String name = rows.getString("slot_name");
                    Logical wanted = command.slots().get(name);
                    byte[] state = rows.getBytes("state");
                    boolean fits =
                            wanted != null
                                    && wanted.database().equals(rows.getString("database"))
                                    && wanted.plugin().equals(rows.getString("plugin"));
                    if (fits && state != null && state.length > 0) {
                        states.put(name, state);
                    }
                }
            }
        } catch (SQLException failure) {
            states.clear();
            LOG.warn(
                    "Logical slots cannot be copied: {}",
                    Sessions.explain(failure, role, "rewind", command.leader()));
        }
        return states;
    }

    private static SortedSet<String> with(SortedSet<String> names, String name) {
        SortedSet<String> more = new TreeSet<>(names);
        more.add(name);
        return more;
    }
}
