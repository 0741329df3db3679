package io.tamada.features.pooler;

import io.tamada.core.cluster.ClusterView;
import io.tamada.postgres.pooler.TargetWatch;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/// Opens the watches of one pooler. During a takeover it logs in to the candidates in advance,
/// because a login would otherwise often end after the promotion, while clients wait for it.
final class TargetWatches {

    record GovernedWatch(TargetWatch watch, PoolGovernor governor) {}

    private final Function<PoolTarget, GovernedWatch> opener;
    private final Map<PoolTarget, GovernedWatch> prepared = new HashMap<>();

    TargetWatches(Function<PoolTarget, GovernedWatch> opener) {
        this.opener = opener;
    }

    /// The logins are kept during the election that follows a takeover proposal.
    void prepareForTakeover(ClusterView view) {
        if (view.takeover().isProposed()) {
            PoolTarget.takeoverCandidates(view)
                    .forEach(target -> prepared.computeIfAbsent(target, opener));
        } else if (view.leader() != null) {
            closePrepared();
        }
    }

    /// The caller must close the watch.
    GovernedWatch activate(PoolTarget target) {
        GovernedWatch opened =
                Objects.requireNonNullElseGet(prepared.remove(target), () -> opener.apply(target));
        opened.watch().activate();
        return opened;
    }

    void closePrepared() {
        prepared.values().forEach(unused -> unused.watch().close());
        prepared.clear();
    }
}
