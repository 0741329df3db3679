package io.tamada.features.insights;

import io.tamada.features.insights.LogExcerpt.LogExcerptEntry;
import io.tamada.features.insights.LogExcerpt.LogSeverity;
/// Receives the entries of a log in order, and keeps the newest ones that match a filter.
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.ProblemException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

final class LogSearch {

    private static final int MAX_CONTAINS_LENGTH = 200;
    private static final int MAX_ENTRY_LENGTH = 4000;

    /// A member that relays the response accepts 256 kB.
    private static final int MAX_BYTES = 200_000;

    private final LogSeverity minimum;
    private final String wanted;
    private final int limit;
    private final ArrayDeque<LogExcerptEntry> found = new ArrayDeque<>();
    private boolean more;

    /// @param contains text that an entry must contain, in either case.
    LogSearch(LogSeverity minimum, String contains, int limit) {
        if (contains.length() > MAX_CONTAINS_LENGTH) {
            throw ProblemException.invalidRequest(
                    "contains: found %d characters, expected at most %d"
                            .formatted(contains.length(), MAX_CONTAINS_LENGTH));
        }
        this.minimum = minimum;
        this.wanted = contains.toLowerCase(Locale.ROOT);
        this.limit = limit;
    }

    /// The text must also match after masking, so that a search cannot reveal a password.
    void offer(LogSeverity level, String text) {
        if (level.compareTo(minimum) < 0 || !matches(text)) {
            return;
        }
        String masked = PasswordMask.apply(text, MAX_ENTRY_LENGTH);
        if (matches(masked)) {
            found.add(new LogExcerptEntry(level, masked));
        }
        if (found.size() > limit) {
            found.removeFirst();
            more = true;
        }
    }

    private boolean matches(String text) {
        return wanted.isEmpty() || text.toLowerCase(Locale.ROOT).contains(wanted);
    }

    LogExcerpt result(String member, LogExcerpt.LogSource source, @Nullable String note) {
        long bytes = found.stream().mapToLong(entry -> ApiJson.bytes(entry).length).sum();
        while (bytes > MAX_BYTES) {
            bytes -= ApiJson.bytes(found.removeFirst()).length;
            more = true;
        }
        return new LogExcerpt(member, source, more, note, List.copyOf(found));
    }
}
