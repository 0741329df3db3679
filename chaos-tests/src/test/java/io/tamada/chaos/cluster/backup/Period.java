package io.tamada.chaos.cluster.backup;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// A range of time that includes both of its ends.
record Period(Instant from, Instant to) {

    /// Returns the recovery window in a response of `/v1/backups`.
    static List<Period> window(JsonNode overview) {
        return overview.path("window")
                .valueStream()
                .map(it ->
                        new Period(
                                Instant.parse(it.path("from").asString("")),
                                Instant.parse(it.path("to").asString(""))))
                .toList();
    }

    /// Returns the minute before a window, and the holes in it.
    static List<Period> beforeAndBetween(List<Period> window) {
        List<Period> outside = new ArrayList<>();
        Instant end = window.getFirst().from().minusSeconds(60);
        for (Period period : window) {
            var hole = new Period(end.plusMillis(1), period.from().minusMillis(1));
            if (!hole.from().isAfter(hole.to())) {
                outside.add(hole);
            }
            end = period.to();
        }
        return outside;
    }

    boolean contains(Instant time) {
        return !time.isBefore(from) && !time.isAfter(to);
    }

    @Nullable Period intersection(Period other) {
        Instant start = from.isAfter(other.from) ? from : other.from;
        Instant end = to.isBefore(other.to) ? to : other.to;
        return start.isAfter(end) ? null : new Period(start, end);
    }

    /// Returns a random time with the precision of PostgreSQL. Mistakes are most likely at the
    /// ends, so each end is chosen in a quarter of the cases.
    Instant choose(RandomGenerator random) {
        double fraction = Math.clamp(random.nextDouble(-0.5, 1.5), 0, 1);
        return from.plus(
                (long) (ChronoUnit.MICROS.between(from, to) * fraction), ChronoUnit.MICROS);
    }
}
