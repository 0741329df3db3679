package io.tamada.command;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.RemoteSource;
import io.tamada.core.failover.PromotionFacts;
import io.tamada.core.failover.PromotionRule;
import io.tamada.core.failover.PromotionVerdict;
import io.tamada.core.member.Member;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Asks [PromotionRule] about a standby cluster whose source has not confirmed the end of its WAL.
public final class StandbyPromotion {

    private StandbyPromotion() {}

    /// Returns the warning about removing `standby_cluster`, or null if the cluster has none.
    public static @Nullable String warning(ClusterView view) {
        RemoteSource source = view.config() == null ? null : view.config().remote();
        return source == null ? null : verdict(source, view.leaderMember()).warning();
    }

    /// The source of a plain standby cluster is any server or archive, so it cannot be asked.
    public static PromotionVerdict verdict(RemoteSource source, @Nullable Member leader) {
        return verdict(
                source.host() == null ? "the source cluster" : "the source " + source,
                "is not compared with this cluster",
                leader);
    }

    /// @param state continues a sentence that begins with the source, such as "is unreachable".
    public static PromotionVerdict verdict(String source, String state, @Nullable Member leader) {
        Timeline timeline = leader == null ? null : leader.timeline();
        Lsn position = leader == null ? null : leader.walLocation();
        return PromotionRule.decide(
                new PromotionFacts.StandbyCluster(
                        source,
                        new PromotionFacts.Source.Unknown(state),
                        new PromotionFacts.WalPoint(
                                Objects.requireNonNullElse(timeline, Timeline.FIRST),
                                Objects.requireNonNullElse(position, Lsn.ZERO))));
    }
}
