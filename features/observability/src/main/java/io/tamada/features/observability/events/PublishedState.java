package io.tamada.features.observability.events;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Map;

/// The state of the cluster that its events have described so far. The next member that records
/// events continues from this state, so that no change is lost when a member fails.
///
/// @param revision the revision of etcd at which this state was observed.
/// @param leader the latest leader, also while the cluster has none; empty before the first leader.
/// @param epoch the epoch of that leader's key.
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
