package io.tamada.features.backup.archive;

import java.util.ArrayList;
import java.util.List;

/// The gaps for which an event has been recorded. A gap that grows remains the same gap.
///
/// @param spans oldest first.
record ReportedGaps(List<GapSpan> spans) {

    static final ReportedGaps NONE = new ReportedGaps(List.of());

    private static final int MAX_SPANS = 100;

    /// The names of segments are compared as text, because they ascend along every history.
    ///
    /// @param first the first segment that is missing.
    /// @param next the segment after the last one that is missing.
    record GapSpan(String first, String next) {

        boolean touches(GapSpan other) {
            return first.compareTo(other.next) <= 0 && other.first.compareTo(next) <= 0;
        }

        GapSpan joinedWith(GapSpan other) {
            return new GapSpan(
                    first.compareTo(other.first) < 0 ? first : other.first,
                    next.compareTo(other.next) > 0 ? next : other.next);
        }
    }

    ReportedGaps {
        spans = List.copyOf(spans);
    }

    boolean includes(GapSpan gap) {
        return spans.stream().anyMatch(gap::touches);
    }

    ReportedGaps with(GapSpan gap) {
        List<GapSpan> all = new ArrayList<>(spans);
        all.removeIf(gap::touches);
        all.add(spans.stream().filter(gap::touches).reduce(gap, GapSpan::joinedWith));
        return new ReportedGaps(all.subList(Math.max(0, all.size() - MAX_SPANS), all.size()));
    }
}
