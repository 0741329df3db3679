package io.tamada.features.clusters.lifecycle;

import io.tamada.core.failover.PromotionFacts;
import io.tamada.core.failover.PromotionFacts.WalPoint;
import io.tamada.core.failover.PromotionRule;
import io.tamada.core.failover.PromotionVerdict;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.features.clusters.inventory.ClusterInfo;
import io.tamada.features.operations.model.StepCheck;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// How far a follower is behind its source, and whether it may be promoted yet.
///
/// @param written the end of the source's WAL; null if the source has no reachable primary.
/// @param own what the leader of the follower has received.
/// @param streaming whether that leader is receiving WAL from the source.
public record FollowerLag(
        String source, @Nullable WalPoint written, WalPoint own, boolean streaming) {

    /// The notes with the end of the source's WAL when the wait began.
    private static final String TIMELINE = "source_timeline";

    private static final String POSITION = "source_position";

    /// The note with the number of checks in a row at which the follower was not streaming.
    private static final String STALLED = "stalled";

    /// A follower that has just been restarted streams again within this many checks.
    private static final int MAX_STALLED_CHECKS = 60;

    /// @param source null if that cluster no longer exists.
    public static FollowerLag of(String name, @Nullable ClusterInfo source, ClusterInfo follower) {
        Timeline timeline = new Timeline(Objects.requireNonNullElse(follower.timeline(), 1));
        Long written = source == null ? null : source.walPosition();
        Integer theirs = source == null || !waitsForWal(follower) ? null : source.timeline();
        ClusterInfo.ClusterMemberInfo leader = follower.leader();
        return new FollowerLag(
                name,
                written == null
                        ? null
                        : new WalPoint(
                                theirs == null ? timeline : new Timeline(theirs), new Lsn(written)),
                new WalPoint(
                        timeline, new Lsn(Objects.requireNonNullElse(follower.walPosition(), 0L))),
                leader != null && leader.isStreaming() && waitsForWal(follower));
    }

    /// The agents of an earlier release promote a follower at once, and report no timeline.
    public static boolean waitsForWal(ClusterInfo follower) {
        return follower.timeline() != null;
    }

    /// A promotion first replays all WAL that the server has received.
    FollowerLag withReceived(Lsn received) {
        return new FollowerLag(
                source,
                written,
                new WalPoint(own.timeline(), Lsn.max(own.position(), received)),
                streaming);
    }

    /// Returns the verdict for the moment at which the wait ends. A streaming follower catches up.
    public PromotionVerdict expectedVerdict() {
        return verdict(written, streaming && written != null ? written : own);
    }

    /// Returns the verdict for a promotion now.
    ///
    /// @param notes those that [#check] has returned so far.
    public PromotionVerdict verdict(Map<String, String> notes) {
        return verdict(target(notes), own);
    }

    private PromotionVerdict verdict(@Nullable WalPoint target, WalPoint reached) {
        return PromotionRule.decide(
                new PromotionFacts.StandbyCluster(
                        "the cluster " + source,
                        target == null
                                ? new PromotionFacts.Source.Unknown("has no reachable primary")
                                : new PromotionFacts.Source.Writable(target),
                        reached));
    }

    public static boolean losesCommits(PromotionVerdict verdict) {
        return verdict.risks().stream()
                .anyMatch(it -> it.kind() == PromotionVerdict.RiskKind.MISSING_COMMITS);
    }

    /// A source keeps writing, so the follower must reach a fixed position. A failover of the
    /// source may have abandoned that position.
    private @Nullable WalPoint target(Map<String, String> notes) {
        String position = notes.get(POSITION);
        String timeline = notes.get(TIMELINE);
        if (position == null || timeline == null) {
            return written;
        }
        var noted = new WalPoint(new Timeline(Integer.parseInt(timeline)), Lsn.parse(position));
        return written == null || written.timeline().equals(noted.timeline()) ? noted : written;
    }

    /// Asks for the promotion when the follower has what the source had written before the first
    /// check.
    ///
    /// @param acceptsLoss whether the operator was warned that commits may be lost. The follower is
    ///     then also promoted if it cannot catch up.
    public StepCheck check(Map<String, String> notes, boolean acceptsLoss) {
        WalPoint target = target(notes);
        int stalled = streaming ? 0 : Integer.parseInt(notes.getOrDefault(STALLED, "0")) + 1;
        boolean isHopeless = written == null || stalled > MAX_STALLED_CHECKS;
        StepCheck check;
        if (!losesCommits(verdict(target, own)) || (acceptsLoss && isHopeless)) {
            check = StepCheck.execute("Ending the replication from the source.");
        } else if (isHopeless) {
            check =
                    StepCheck.waiting(
                            "The follower lacks commits, and receives no WAL from %s. To promote it without them, cancel this operation, and run tamada cluster unfollow again."
                                    .formatted(source));
        } else {
            check =
                    StepCheck.waiting(
                            "Waiting for the follower to catch up with %s.".formatted(source));
        }
        return target == null
                ? check
                : check.noting(
                        Map.of(
                                TIMELINE, target.timeline().toString(),
                                POSITION, target.position().toString(),
                                STALLED, Integer.toString(Math.min(stalled, MAX_STALLED_CHECKS))));
    }
}
