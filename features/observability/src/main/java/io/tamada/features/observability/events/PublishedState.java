package io.tamada.features.observability.events;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Map;

/// The cluster as its events have described it so far. Whoever speaks next goes on from here, so
/// that no change is lost with the member that saw it.
///
/// @param revision of the store, when this was seen.
/// @param leader the last one, also while nobody leads; empty before the first.
/// @param epoch of that leader's key.
/// @param synchronous the standbys that commits wait for.
/// @param config a hash of the dynamic configuration.
@RecordBuilder
public record PublishedState(
        long revision,
        String leader,
        long epoch,
        int timeline,
        boolean leaderless,
        Map<String, RecordedHealth> members,
        List<String> synchronous,
        int config)
        implements PublishedStateBuilder.With {

    static final PublishedState NOTHING =
            new PublishedState(0, "", 0, 0, false, Map.of(), List.of(), 0);

    public enum RecordedHealth {
        GOOD,
        LAGS,
        UNHEALTHY
    }
}
