package io.tamada.cli.doctor;

import io.tamada.cli.view.EtcdVotes;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.failover.FailureTolerance;
import io.tamada.features.api.Diagnosis;
import org.jspecify.annotations.Nullable;

/// Reports how many nodes can fail now, and what would raise that number.
final class ToleranceCheck {

    private static final String ABOUT = "tolerance";

    private ToleranceCheck() {}

    /// @param votes null if the members of etcd cannot be listed.
    static void run(Diagnosis diagnosis, ClusterView view, @Nullable EtcdVotes votes) {
        ClusterConfig config = view.config();
        if (config == null || view.leaderMember() == null || view.members().size() < 2) {
            return;
        }
        boolean isManaged = votes != null && votes.ofNodes();
        int ofEtcd = votes != null && isManaged ? votes.toleratedFailures() : Integer.MAX_VALUE;
        int tolerated = Math.min(ofEtcd, FailureTolerance.of(config, view));
        String text =
                switch (tolerated) {
                    case 0 -> "the failure of one node can stop writes until an operator acts";
                    case 1 -> "writes continue after the failure of any one node";
                    default ->
                            "writes continue after the failure of any %d nodes"
                                    .formatted(tolerated);
                };
        text += tolerated == 0 || isManaged ? "" : ", if etcd keeps its majority";
        if (tolerated == 1 && ofEtcd > 1 && needsSecondStandby(config, view)) {
            diagnosis.warn(
                    ABOUT,
                    text + ", but not of any two, because a commit waits for only one standby",
                    "make commits wait for two standbys: tamada config edit -s synchronous_node_count=2");
        } else if (tolerated == 0 && ofEtcd > 0 && config.automaticFailover() && !config.pause()) {
            diagnosis.warn(
                    ABOUT,
                    text,
                    config.synchronous().strict()
                            ? "in strict mode, a new primary needs a standby too; run three data nodes, and see tamada why for their state"
                            : "run tamada why to see why no standby could take over");
        } else {
            // The other checks warn about the votes of etcd and about a pause.
            diagnosis.ok(ABOUT, text);
        }
    }

    private static boolean needsSecondStandby(ClusterConfig config, ClusterView view) {
        int members = view.members().size();
        return config.synchronous().isOn()
                && members >= ClusterConfig.SyncSettings.MEMBERS_FOR_TWO_FAILURES
                && config.synchronous().nodeCountAmong(members) == 1;
    }
}
