package io.tamada.features.insights;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The newest entries of a log that match a filter.
///
/// @param more whether older matching entries were left out.
/// @param note why entries may be missing.
/// @param entries the entries, oldest first.
record LogExcerpt(
        String member,
        LogSource source,
        boolean more,
        @Nullable String note,
        List<LogExcerptEntry> entries) {

    /// The program that has written a log.
    enum LogSource {
        @JsonProperty("postgresql")
        POSTGRESQL,
        @JsonProperty("agent")
        AGENT
    }

    /// The severity of an entry. PostgreSQL's `LOG` and `NOTICE` are `info`, and `FATAL` and
    /// `PANIC` are `error`.
    enum LogSeverity {
        @JsonProperty("debug")
        DEBUG,
        @JsonProperty("info")
        INFO,
        @JsonProperty("warning")
        WARNING,
        @JsonProperty("error")
        ERROR;

        /// @param word a severity of PostgreSQL, or a level of the agent's log.
        static LogSeverity of(String word) {
            return switch (word) {
                case "DEBUG" -> DEBUG;
                case "WARNING" -> WARNING;
                case "ERROR", "FATAL", "PANIC", "CRITICAL" -> ERROR;
                default -> INFO;
            };
        }
    }

    /// One message with its details.
    ///
    /// @param text the lines of the entry, with masked passwords, shortened to 4,000 characters.
    record LogExcerptEntry(LogSeverity level, String text) {}
}
