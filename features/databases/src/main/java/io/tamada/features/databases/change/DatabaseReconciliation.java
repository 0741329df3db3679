package io.tamada.features.databases.change;

import io.tamada.features.databases.model.DatabaseRequest;
import io.tamada.features.databases.model.ManagedDatabase;
import io.tamada.features.databases.model.PendingDrop;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.rest.api.ProblemException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The background work of one term as the primary: it creates the declared databases, and drops
/// the disabled ones when their time has come.
public final class DatabaseReconciliation {

    /// Nothing depends on this interval, except the recreation of a declared database that
    /// somebody has dropped with SQL.
    public static final Duration IDLE_INTERVAL = Duration.ofMinutes(5);

    private static final Duration RETRY_INTERVAL = Duration.ofMinutes(1);
    private static final Duration BACKUP_POLL_INTERVAL = Duration.ofSeconds(1);

    /// @param problems by the name of the database.
    /// @param next when the next pass is due; null if the cluster does not use the feature.
    public record PassResult(Map<String, String> problems, @Nullable Duration next) {}

    private final Set<DatabaseRequest> applied = new HashSet<>();
    private boolean hasPostponed;

    /// Must precede every drop of this term, including one that an operator requests.
    public void postponeOverdueOnce(ChangeSession session) throws SqlFailure {
        if (!hasPostponed) {
            new DatabaseRemover(session).postponeOverdue();
            hasPostponed = true;
        }
    }

    /// Each database that needs work gets a session of its own, so that one failure does not stop
    /// the others.
    public PassResult run(PrimarySite site, ChangeRunner runner) {
        List<DatabaseRequest> declared = site.settings().declared();
        applied.retainAll(Set.copyOf(declared));
        PendingWork work = runner.change(session -> survey(session, declared));
        Map<String, String> problems = new TreeMap<>();
        List<Duration> waits = new ArrayList<>(List.of(IDLE_INTERVAL));
        for (DatabaseRequest request : work.create()) {
            try {
                var _ = runner.change(session -> new DatabaseCreator(session).create(request));
                applied.add(request);
            } catch (ProblemException failure) {
                problems.put(request.name(), failure.problem().detail());
            }
        }
        for (String name : work.disabled()) {
            try {
                runner.change(session -> advance(session, name))
                        .ifPresent(drop -> note(name, drop, site.now(), problems, waits));
            } catch (ProblemException failure) {
                problems.put(name, failure.problem().detail());
            }
        }
        if (!problems.isEmpty()) {
            waits.add(RETRY_INTERVAL);
        }
        return new PassResult(problems, work.isUsed() ? Collections.min(waits) : null);
    }

    /// Returns the databases of imports that are no longer active, although they have neither
    /// finished nor been undone. An operator has abandoned such an import, or has restored the
    /// cluster to a time at which it was running.
    public static List<String> unfinishedImports(ChangeSession session) throws SqlFailure {
        return session.catalog().all().stream()
                .filter(it -> it.isImporting() && it.drop() == null)
                .map(ManagedDatabase::name)
                .filter(name -> !session.site().hasActiveImport(name))
                .toList();
    }

    /// Runs one change at a time.
    public interface ChangeRunner {

        /// @throws ProblemException if the work fails.
        <T> T change(ChangeSession.SessionWork<T> work);
    }

    private record PendingWork(
            List<DatabaseRequest> create, List<String> disabled, boolean isUsed) {}

    private PendingWork survey(ChangeSession session, List<DatabaseRequest> declared)
            throws SqlFailure {
        postponeOverdueOnce(session);
        Set<String> present = Set.copyOf(session.sql().column("SELECT datname FROM pg_database"));
        // A new primary need not open a session for each database that is complete.
        if (applied.isEmpty() && !declared.isEmpty()) {
            Map<String, String> owners = new HashMap<>();
            session.catalog().all().stream()
                    .filter(it -> it.ready() && it.drop() == null)
                    .forEach(it -> owners.put(it.name(), it.owner()));
            declared.stream()
                    .filter(it -> it.extensionNames().isEmpty() && owners.containsKey(it.name()))
                    .filter(it -> it.owner() == null || it.owner().equals(owners.get(it.name())))
                    .forEach(applied::add);
        }
        Instant now = session.site().now();
        Set<String> enabled =
                Set.copyOf(
                        session.sql()
                                .column("SELECT datname FROM pg_database WHERE datconnlimit <> 0"));
        return new PendingWork(
                declared.stream()
                        .filter(it -> !applied.contains(it) || !present.contains(it.name()))
                        .toList(),
                session.catalog().disabled().stream()
                        .filter(it ->
                                enabled.contains(it.name())
                                        || needsAttention(Objects.requireNonNull(it.drop()), now))
                        .map(ManagedDatabase::name)
                        .toList(),
                session.catalog().exists() || !declared.isEmpty());
    }

    private static boolean needsAttention(PendingDrop drop, Instant now) {
        return drop.needsBackup() || drop.isDue(now.plus(IDLE_INTERVAL));
    }

    /// The record is read again, because an operator may have canceled the drop meanwhile.
    private static Optional<PendingDrop> advance(ChangeSession session, String name)
            throws SqlFailure {
        ManagedDatabase database = session.catalog().find(name);
        return database == null
                        || database.drop() == null
                        || session.site().settings().declares(name)
                ? Optional.empty()
                : Optional.ofNullable(new DatabaseRemover(session).advance(database));
    }

    private static void note(
            String name,
            PendingDrop drop,
            Instant now,
            Map<String, String> problems,
            List<Duration> waits) {
        if (drop.problem() != null) {
            problems.put(name, "The backup that precedes its drop has failed. " + drop.problem());
        } else if (!drop.removesCluster()) {
            Duration untilDue = Duration.between(now, drop.at());
            waits.add(
                    drop.needsBackup() || untilDue.isNegative() ? BACKUP_POLL_INTERVAL : untilDue);
        }
    }
}
