package io.tamada.cli.doctor;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.failover.LeaderChange;
import io.tamada.core.failover.LeaderChangeDetector;
import io.tamada.features.api.Diagnosis;
import java.util.List;

/// Reports a failover or switchover in progress, in place of the findings that it causes.
final class LeaderChangeCheck {

    private static final String ADVICE =
            "wait and run tamada doctor again; do not start a manual failover";

    private LeaderChangeCheck() {}

    static void report(LeaderChange change, Diagnosis diagnosis) {
        String finding = change.kind().label() + " in progress: " + change.detail();
        if (change.isOutage()) {
            diagnosis.fail("leader", finding, ADVICE);
        } else {
            diagnosis.warn("leader", finding, ADVICE);
        }
    }

    /// The leader's API does not answer, but etcd shows no sign of a failure yet.
    static void reportUnreachableLeader(ClusterView view, String leader, Diagnosis diagnosis) {
        List<String> candidates =
                new LeaderChangeDetector(view, LeaderChange.Evidence.none(0)).candidates();
        if (!candidates.isEmpty() && (view.config() == null || !view.config().pause())) {
            diagnosis.warn(
                    "leader",
                    "%s does not answer; if it has failed, a failover follows and %s takes over"
                            .formatted(leader, LeaderChangeDetector.oneOf(candidates)),
                    ADVICE);
        }
    }
}
