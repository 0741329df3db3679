package io.tamada.features.topology.plan;

import java.util.List;

/// Names the stages of a topology for people.
public final class StageNames {

    private static final List<String> NAMES =
            List.of("a single server", "connection pooling", "read replicas", "high availability");

    private StageNames() {}

    public static String of(int stage) {
        return NAMES.get(Math.clamp(stage, 0, NAMES.size() - 1));
    }

    /// Returns a text such as `stage 2 (read replicas)`.
    public static String withNumber(int stage) {
        return "stage %d (%s)".formatted(stage, of(stage));
    }
}
