package io.tamada.features.health;

import java.util.Comparator;
import java.util.List;

/// A counter that wraps around, with the age of its oldest unfrozen value.
///
/// @param label the value of the metrics' label `counter`.
/// @param freezeMaxAge the age at which autovacuum must freeze a table.
/// @param vacuumOption the option of `vacuumdb` that selects tables by this age.
record WraparoundCounter(
        String label,
        String title,
        long age,
        String database,
        long freezeMaxAge,
        String vacuumOption) {

    /// PostgreSQL refuses new IDs shortly before this age.
    static final long LIMIT = Integer.MAX_VALUE;

    static final long CRITICAL_AGE = 1_500_000_000;

    private static final long HIGHEST_WARNING_AGE = 1_200_000_000;

    static List<WraparoundCounter> of(ServerSurvey facts) {
        ServerSurvey.DatabaseRow xid =
                facts.databases().stream()
                        .max(Comparator.comparingLong(ServerSurvey.DatabaseRow::xidAge))
                        .orElseThrow();
        ServerSurvey.DatabaseRow multixact =
                facts.databases().stream()
                        .max(Comparator.comparingLong(ServerSurvey.DatabaseRow::multixactAge))
                        .orElseThrow();
        return List.of(
                new WraparoundCounter(
                        "xid",
                        "transaction ID age",
                        xid.xidAge(),
                        xid.name(),
                        facts.xidFreezeMaxAge(),
                        "--min-xid-age"),
                new WraparoundCounter(
                        "multixact",
                        "multixact age",
                        multixact.multixactAge(),
                        multixact.name(),
                        facts.multixactFreezeMaxAge(),
                        "--min-mxid-age"));
    }

    /// An age of `freezeMaxAge` is normal. Twice that age shows that autovacuum does not keep up.
    long warningAge() {
        return Math.min(2 * freezeMaxAge, HIGHEST_WARNING_AGE);
    }

    /// From this age on, a holder of the horizon limits what autovacuum can freeze.
    long horizonWarningAge() {
        return warningAge() / 4;
    }
}
