package io.tamada.core.decision;

import io.tamada.core.cluster.SyncState;
import io.tamada.core.member.MemberName;
import io.tamada.core.postgres.ClientAdmission;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.StandbyNames;
import io.tamada.core.quorum.SyncCandidates;
import io.tamada.core.quorum.SyncTransition.Propagation;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Lsn;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The state of synchronous replication that a leader carries from one cycle to the next.
///
/// When `synchronous_standby_names` changes from empty to non-empty, commits do not start to wait
/// as soon as the sessions reload the configuration. They depend on a flag in shared memory, which
/// only the checkpointer sets when it reloads the configuration. The checkpointer does not reload
/// during an immediate checkpoint, such as the one after a promotion, or while it syncs files (see
/// `SyncRepWaitForLSN` and `CheckpointWriteDelay` in PostgreSQL). Until it does, commits return at
/// once, whatever the setting says.
///
/// @param command standby names that were sent to the server but cannot be effective in all of its
///     processes yet.
/// @param observed the standby names that were observed to be effective on the server.
/// @param listening the start time of the postmaster whose checkpointer is known to have set the
///     flag; null if there is none, or if commits have stopped waiting since.
/// @param missingSince since when each standby in the `sync` key has not been streaming, by
///     lower-case name.
public record SynchronousMemory(
        @Nullable SentNames command,
        @Nullable ObservedNames observed,
        @Nullable String listening,
        SortedMap<String, Monotonic> missingSince) {

    /// The time that the server's processes get to apply a changed setting. They receive a signal
    /// and react at once, unless they are waiting for a CPU. Patroni allows 0.1 seconds.
    static final Duration SETTLING = Duration.ofMillis(250);

    private static final Duration RESEND_INTERVAL = Duration.ofSeconds(2);

    public record SentNames(StandbyNames names, ClientAdmission admission, Monotonic at) {}

    /// An observation of the effective standby names.
    ///
    /// @param serverRun the start time of the postmaster, which distinguishes one run of the server
    ///     from another.
    /// @param written the WAL position when the last server process had applied the names, or the
    ///     current position if that has not happened yet.
    /// @param isEverywhere whether all processes have had time to apply the names.
    public record ObservedNames(
            StandbyNames names,
            String serverRun,
            Monotonic since,
            Lsn written,
            boolean isEverywhere) {}

    public static final SynchronousMemory FRESH =
            new SynchronousMemory(null, null, null, Collections.emptySortedMap());

    public SynchronousMemory {
        missingSince = Collections.unmodifiableSortedMap(new TreeMap<>(missingSince));
    }

    /// Returns this memory updated with a plan. If the plan may have sent standby names to the
    /// server, the earlier observation of the names is no longer valid.
    public SynchronousMemory planned(List<Action> plan, Monotonic at) {
        SynchronousMemory memory = this;
        for (Action action : plan) {
            if (action
                    instanceof
                    Action.Instance(
                            PostgresCommand.SetSynchronousStandbys(var names, var admission))) {
                memory =
                        new SynchronousMemory(
                                new SentNames(names, admission, at),
                                null,
                                names.waitForNobody() ? null : memory.listening,
                                missingSince);
            }
        }
        return memory;
    }

    /// Returns this memory updated with the observed state of the server and the DCS.
    public SynchronousMemory seen(
            MemberName self, @Nullable SyncState published, @Nullable ServerStatus status) {
        if (status == null || status.inRecovery()) {
            return new SynchronousMemory(
                    command, null, status == null ? listening : null, Collections.emptySortedMap());
        }
        SortedMap<String, Monotonic> missing = new TreeMap<>();
        if (published != null && published.isLeader(self)) {
            for (String standby : published.standbys()) {
                if (SyncCandidates.flushed(status, standby) == null) {
                    String name = standby.toLowerCase(Locale.ROOT);
                    missing.put(name, missingSince.getOrDefault(name, status.askedAt()));
                }
            }
        }
        StandbyNames names = StandbyNames.parse(status.synchronous().standbyNames());
        // Names that the server has not applied yet, for example because its disk is full or slow,
        // may take effect at any moment.
        boolean early =
                command != null
                        && (mayPrecede(status, command)
                                || !names.equals(StandbyNames.parse(command.names().text())));
        if (early) {
            return new SynchronousMemory(command, null, listening, missing);
        }
        if (!names.waitForNobody() && !status.postmasterStart().equals(listening)) {
            // The WAL position is taken from the first status query after the checkpointer is known
            // to have set the flag.
            return new SynchronousMemory(
                    null,
                    null,
                    status.synchronous().checkpointerListens() ? status.postmasterStart() : null,
                    missing);
        }
        ObservedNames before =
                observed != null
                                && observed.names().equals(names)
                                && observed.serverRun().equals(status.postmasterStart())
                        ? observed
                        : null;
        if (before != null && before.isEverywhere()) {
            return new SynchronousMemory(
                    null, before, names.waitForNobody() ? null : listening, missing);
        }
        Monotonic since = before == null ? status.askedAt() : before.since();
        // Until all processes have applied the names, some commits are acknowledged under the
        // former names. A standby must have those commits too.
        ObservedNames now =
                new ObservedNames(
                        names,
                        status.postmasterStart(),
                        since,
                        status.position(),
                        !status.askedAt().isBefore(since.plus(SETTLING)));
        return new SynchronousMemory(null, now, names.waitForNobody() ? null : listening, missing);
    }

    private static boolean mayPrecede(ServerStatus status, SentNames sent) {
        return status.synchronous().isChanging()
                || status.askedAt().isBefore(sent.at().plus(SETTLING));
    }

    /// Returns whether the server may have admitted clients since it reported this status.
    boolean mayHaveAdmittedClients(ServerStatus status) {
        return command != null
                && command.admission() == ClientAdmission.OPEN
                && mayPrecede(status, command);
    }

    /// Returns the standby names under which commits are acknowledged now, or are about to be.
    StandbyNames effective(ServerStatus status) {
        return command == null
                ? StandbyNames.parse(status.synchronous().standbyNames())
                : command.names();
    }

    /// Returns the names that were sent so long ago that the server should have applied them, or
    /// null if there are none.
    @Nullable StandbyNames unheard(Monotonic now) {
        return command != null && now.isAtOrAfter(command.at().plus(RESEND_INTERVAL))
                ? command.names()
                : null;
    }

    /// Returns whether new names are expected to be in effect everywhere within a moment.
    boolean isSettling(Monotonic now) {
        if (command != null) {
            return unheard(now) == null;
        }
        return observed == null ? listening != null : !observed.isEverywhere();
    }

    Propagation reach() {
        return observed != null && observed.isEverywhere()
                ? Propagation.EVERYWHERE
                : Propagation.SOME_PROCESSES;
    }

    /// Returns the lower-case names of the standbys that have flushed all WAL that existed when the
    /// standby names took effect.
    Set<String> caughtUp(ServerStatus status) {
        Set<String> caughtUp = new TreeSet<>();
        if (observed == null) {
            return caughtUp;
        }
        for (ServerStatus.ReplicationConnection connection : status.replication()) {
            String name = connection.applicationName();
            Lsn flushed = SyncCandidates.flushed(status, name);
            // A priority of zero means that the standby's WAL sender has not applied the new names
            // yet.
            if (flushed != null
                    && !flushed.isBefore(observed.written())
                    && (connection.syncPriority() > 0 || observed.names().waitForNobody())) {
                caughtUp.add(name.toLowerCase(Locale.ROOT));
            }
        }
        return caughtUp;
    }

    /// Returns the standbys in the `sync` key that are disconnected but still have time to
    /// reconnect before they are removed.
    Set<String> awaited(Monotonic now, Duration timeout) {
        Set<String> awaited = new TreeSet<>();
        missingSince.forEach((name, since) -> {
            if (now.isBefore(since.plus(timeout))) {
                awaited.add(name);
            }
        });
        return awaited;
    }
}
