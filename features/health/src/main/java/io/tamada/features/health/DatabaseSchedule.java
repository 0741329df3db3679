package io.tamada.features.health;

import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides which database is checked next, and keeps the results. A check needs a new server
/// process, so the checks are spread out to stay within a budget of processor time.
///
/// The cost of a check is estimated and not measured, because elapsed time on a busy machine would
/// stop the checks exactly where they matter.
final class DatabaseSchedule {

    /// The processor time that the checks of databases may use in each round.
    private static final Duration BUDGET = Duration.ofMillis(100);

    /// Most of this time goes into filling the catalog caches of the new server process.
    private static final Duration SESSION_COST = Duration.ofMillis(40);

    private static final Duration SEQUENCE_COST = Duration.ofNanos(100_000);

    /// The interval for a database that has writes, a finding or a failed check. It is a little
    /// shorter than the time between rounds, so that such a database is due in each of them.
    private static final Duration ACTIVE_INTERVAL = Duration.ofMinutes(4);

    /// `nextval` can be called without writing a row, so idle databases are checked too.
    private static final Duration IDLE_INTERVAL = Duration.ofHours(24);

    /// @param facts the last successful result; null if there is none.
    /// @param checkedAt the time of the last attempt; null if a check is due at once.
    /// @param writes the database's counter at that attempt.
    /// @param failure why the last attempt has failed; null if it has succeeded.
    record CheckedDatabase(
            ServerSurvey.DatabaseRow row,
            @Nullable DatabaseSurvey facts,
            @Nullable Monotonic checkedAt,
            long writes,
            @Nullable String failure) {

        boolean isUnchecked() {
            return facts == null || failure != null;
        }

        private boolean needsAttention() {
            return failure != null || (facts != null && facts.hasFindings());
        }

        private Duration dueIn(Monotonic now) {
            return checkedAt == null
                    ? IDLE_INTERVAL.negated()
                    : now.until(
                            checkedAt.plus(
                                    needsAttention() || writes != row.writes()
                                            ? ACTIVE_INTERVAL
                                            : IDLE_INTERVAL));
        }
    }

    private Map<Long, CheckedDatabase> databases = new TreeMap<>();
    private Duration credit = Duration.ZERO;

    /// Forgets the databases that are not in the list.
    void update(List<ServerSurvey.DatabaseRow> rows) {
        Map<Long, CheckedDatabase> known = databases;
        databases = new TreeMap<>();
        for (ServerSurvey.DatabaseRow row : rows) {
            CheckedDatabase old = known.get(row.oid());
            if (row.isOpen()) {
                databases.put(
                        row.oid(),
                        old == null
                                ? new CheckedDatabase(row, null, null, 0, null)
                                : new CheckedDatabase(
                                        row,
                                        old.facts(),
                                        old.checkedAt(),
                                        old.writes(),
                                        old.failure()));
            }
        }
    }

    /// Makes every database due. After a restart, the server may have other data or libraries.
    void invalidate() {
        databases.replaceAll((_, old) ->
                new CheckedDatabase(old.row(), old.facts(), null, old.writes(), old.failure()));
    }

    /// Grants the budget of one round. An overdraft is carried over, and a surplus is not.
    void beginRound() {
        credit = credit.isNegative() ? credit.plus(BUDGET) : BUDGET;
    }

    /// Returns the database that is most overdue, or null if none is due or the budget is spent.
    ServerSurvey.@Nullable DatabaseRow nextDue(Monotonic now) {
        return !credit.isPositive()
                ? null
                : candidates()
                        .filter(it -> !it.dueIn(now).isPositive())
                        .min(
                                Comparator.comparing((CheckedDatabase it) -> it.dueIn(now))
                                        .thenComparingLong(it -> -it.row().writes()))
                        .map(CheckedDatabase::row)
                        .orElse(null);
    }

    /// Orders all databases for an operator's request. Those with findings come first, so that the
    /// request shows whether a remedy has worked.
    List<ServerSurvey.DatabaseRow> byUrgency(Monotonic now) {
        return candidates()
                .sorted(
                        Comparator.comparing((CheckedDatabase it) ->
                                        !it.needsAttention() && it.row().collation() == null)
                                .thenComparing(it -> it.dueIn(now)))
                .map(CheckedDatabase::row)
                .toList();
    }

    private Stream<CheckedDatabase> candidates() {
        return databases.values().stream().filter(it -> !it.row().isLocked());
    }

    void succeeded(ServerSurvey.DatabaseRow row, DatabaseSurvey facts, Monotonic now) {
        databases.put(row.oid(), new CheckedDatabase(row, facts, now, row.writes(), null));
    }

    /// Keeps the previous result, so that a lock does not hide a finding.
    void failed(ServerSurvey.DatabaseRow row, String reason, Monotonic now) {
        databases.computeIfPresent(
                row.oid(),
                (_, old) -> new CheckedDatabase(row, old.facts(), now, row.writes(), reason));
    }

    void forget(ServerSurvey.DatabaseRow row) {
        databases.remove(row.oid());
    }

    /// Subtracts the cost of the database's last check from the budget.
    void charge(ServerSurvey.DatabaseRow row) {
        CheckedDatabase database = databases.get(row.oid());
        long sequences =
                database == null || database.facts() == null ? 0 : database.facts().sequences();
        credit =
                credit.minus(SESSION_COST.multipliedBy(1 + sequences / DatabaseSurvey.BATCH))
                        .minus(SEQUENCE_COST.multipliedBy(sequences));
    }

    List<CheckedDatabase> results() {
        return List.copyOf(databases.values());
    }
}
