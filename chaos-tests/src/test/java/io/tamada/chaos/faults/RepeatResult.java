package io.tamada.chaos.faults;

/// One repeat of one row.
///
/// @param seed of what was drawn in it, such as the instant of the fault.
/// @param leader `changed`, `stayed`, or `unknown` where the repeat did not come to its end.
/// @param load what the machine had to do besides, which explains some failures.
record RepeatResult(
        String row,
        String variant,
        int repeat,
        long seed,
        Judgement judgement,
        String leader,
        String load) {

    boolean passed() {
        return judgement.passed();
    }

    String name() {
        return "%s, %s, repeat %d".formatted(row, variant, repeat);
    }

    /// What went wrong, in one line.
    String errors() {
        return (String.join("; ", judgement.errors()) + "; " + load)
                .replaceAll("[\\s|]+", " ")
                .strip();
    }

    /// For whoever watches a run.
    @Override
    public String toString() {
        return passed()
                ? "%s: passed, overlap %d ms, outage %d ms, %d of %d rows lost, leader %s"
                        .formatted(
                                name(),
                                judgement.overlap(),
                                judgement.outage(),
                                judgement.lost(),
                                judgement.acknowledged(),
                                leader)
                : "%s: FAILED (seed %d): %s".formatted(name(), seed, errors());
    }
}
