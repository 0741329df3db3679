package io.tamada.core.switchover;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.SlotSettings;
import io.tamada.core.member.Member;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.slot.SlotCopyMemory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// Whether the permanent logical slots would survive a switchover. Each member publishes the slots
/// that it could serve as the primary, and the leader compares these lists with its own.
public final class SlotReadiness {

    /// How long a switchover waits for the copies. A new copy needs a restart of the standby, one
    /// `hot_standby_feedback` message, and two HA loop cycles.
    public static final Duration TIMEOUT = Duration.ofSeconds(30);

    private SlotReadiness() {}

    /// The permanent logical slots that the local server has and would keep at a promotion. A
    /// slot has no confirmed position while its creation waits for a transaction. It has no
    /// consumer then, and cannot be copied, so it is omitted.
    ///
    /// @return null if the cluster has no permanent logical slots.
    public static @Nullable List<String> usable(
            ClusterConfig config, LocalPostgres postgres, SlotCopyMemory copies) {
        List<String> configured = new ArrayList<>();
        config.slots()
                .permanent()
                .forEach((name, slot) -> {
                    if (slot.logical() != null && slot.kind() != SlotSettings.ClusterKind.STANDBY) {
                        configured.add(name);
                    }
                });
        if (configured.isEmpty() || !config.postgres().useSlots() || config.standbyCluster()) {
            return null;
        }
        ServerStatus status = postgres.status();
        List<String> usable = new ArrayList<>();
        for (String name : configured) {
            ServerStatus.SlotState slot = status == null ? null : status.slot(name);
            if (slot != null
                    && !slot.physical()
                    && slot.confirmedFlush() != null
                    && !slot.lost()
                    && !slot.leftOver()
                    && !copies.unverified().containsKey(name)
                    && !(postgres.isStandby() && postgres.leaderSlots().broken().contains(name))) {
                usable.add(name);
            }
        }
        return usable;
    }

    /// Names the copies that are not ready; null if there are none. Patroni and older agents
    /// publish no list and are not checked.
    ///
    /// @param candidates the members that could win the election. A member that does not stream
    ///     cannot win against one that does.
    public static @Nullable String whyNotReady(Member leader, List<Member> candidates) {
        List<String> required = leader.usableSlots();
        if (required == null) {
            return null;
        }
        boolean anyStreams = candidates.stream().anyMatch(Member::isStreaming);
        StringJoiner reasons = new StringJoiner("; ");
        for (Member candidate : candidates) {
            List<String> usable = candidate.usableSlots();
            if (usable == null || (anyStreams && !candidate.isStreaming())) {
                continue;
            }
            List<String> missing =
                    required.stream().filter(name -> !usable.contains(name)).toList();
            if (!missing.isEmpty()) {
                reasons.add(
                        "%s has no usable copy of the permanent logical %s %s"
                                .formatted(
                                        candidate.name(),
                                        missing.size() == 1 ? "slot" : "slots",
                                        String.join(", ", missing)));
            }
        }
        return reasons.length() == 0 ? null : reasons.toString();
    }
}
