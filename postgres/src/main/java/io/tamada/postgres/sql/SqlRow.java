package io.tamada.postgres.sql;

import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// One row of a result, as text. Columns are numbered from 1.
public final class SqlRow {

    private final List<Optional<String>> columns;

    SqlRow(List<Optional<String>> columns) {
        this.columns = List.copyOf(columns);
    }

    /// Returns a column that cannot be NULL.
    public String text(int column) {
        return columns.get(column - 1).orElseThrow();
    }

    public @Nullable String textOrNull(int column) {
        return columns.get(column - 1).orElse(null);
    }

    public boolean isTrue(int column) {
        return "t".equals(textOrNull(column));
    }

    public long number(int column) {
        return Long.parseLong(text(column));
    }

    /// Returns a time that the query has selected as `extract(epoch FROM ...)::numeric`.
    public Instant time(int column) {
        return Instant.EPOCH.plusNanos(new BigDecimal(text(column)).movePointRight(9).longValue());
    }
}
