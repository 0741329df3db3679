package io.tamada.node;

import io.tamada.config.AgentSettings;
import io.tamada.core.cluster.ClusterRecord;
import io.tamada.core.failover.PromotionFacts.RecoveredEtcd;
import io.tamada.core.failover.PromotionRule;
import io.tamada.core.failover.RecoveredEtcdRules;
import org.jspecify.annotations.Nullable;

/// Says what `tamada node recover-etcd` on this node may lose. The command prints the text, and the
/// event repeats it.
public final class RecoveryWarning {

    private RecoveryWarning() {}

    /// @param agent null in a container whose node has not written its configuration yet.
    public static String of(@Nullable AgentSettings agent) {
        ClusterRecord record = agent == null ? null : LastKnownConfig.record(agent);
        if (record != null && record.pinned()) {
            // No other node exists that could have been promoted.
            return "";
        }
        RecoveredEtcd facts =
                agent == null
                        ? new RecoveredEtcd("this node", RecoveredEtcd.LastRole.UNKNOWN)
                        : RecoveredEtcdRules.facts(agent.name(), record);
        return PromotionRule.decide(facts).warning();
    }
}
