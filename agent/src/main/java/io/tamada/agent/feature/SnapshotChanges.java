package io.tamada.agent.feature;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.Member;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Tells the cycles of a steady cluster from those that every feature has to observe.
final class SnapshotChanges {

    /// A change may take effect in one feature only after another one has reacted to it.
    static final Duration SETTLING_TIME = Duration.ofSeconds(10);

    private List<@Nullable Object> previous = List.of();
    private @Nullable Monotonic settledAt;

    /// Returns whether nothing has changed for a while. It must be called for every snapshot.
    ///
    /// @param surroundings what features depend on besides the snapshot.
    boolean isSteady(Snapshot snapshot, Object surroundings) {
        List<@Nullable Object> current = facts(snapshot);
        current.add(surroundings);
        if (settledAt == null || !current.equals(previous)) {
            previous = current;
            settledAt = snapshot.at().plus(SETTLING_TIME);
        }
        return snapshot.at().isAtOrAfter(settledAt);
    }

    private static List<@Nullable Object> facts(Snapshot snapshot) {
        List<@Nullable Object> facts = new ArrayList<>();
        Collections.addAll(
                facts,
                snapshot.config(),
                snapshot.decision().rule(),
                snapshot.lease().getClass(),
                snapshot.storeFailure(),
                snapshot.postgres().process().getClass(),
                snapshot.postgres().task());
        ServerStatus status = snapshot.postgres().status();
        if (status != null) {
            Collections.addAll(
                    facts, status.postmasterStart(), status.inRecovery(), status.timeline());
        }
        ClusterView view = snapshot.view();
        if (view != null) {
            Collections.addAll(
                    facts,
                    view.config(),
                    view.leader() == null ? null : view.leader().name(),
                    view.departures(),
                    view.restore(),
                    view.versionChange());
            for (Member member : view.members()) {
                Collections.addAll(
                        facts,
                        member.name(),
                        member.role(),
                        member.state(),
                        member.connUrl(),
                        member.apiUrl(),
                        member.proxyUrl());
            }
        }
        return facts;
    }
}
