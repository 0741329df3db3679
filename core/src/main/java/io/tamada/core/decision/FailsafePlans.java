package io.tamada.core.decision;

import io.tamada.core.failsafe.FailsafeRequest;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.slot.ArchiveSlot;
import io.tamada.core.slot.SlotPlan;
import io.tamada.core.time.DurationFraction;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Lsn;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Builds the plan steps of failsafe mode, which keeps a leader running while the DCS is
/// unreachable.
final class FailsafePlans {

    private FailsafePlans() {}

    /// Returns whether failsafe acknowledgements from the other members can keep this primary
    /// running.
    static boolean isPossible(Observation seen) {
        return seen.config().failsafeMode()
                && !seen.knowledge().voters().isEmpty()
                && seen.postgres().mayBePrimary();
    }

    /// Returns the next round of failsafe requests. Returns null if failsafe mode does not apply,
    /// or if the last confirmed renewal or round is still recent.
    static @Nullable Action round(Observation seen) {
        Monotonic since = seen.knowledge().leaderSince();
        boolean due =
                since == null
                        || Plans.passed(seen, since, DurationFraction.half(Plans.loopWait(seen)));
        return due && isPossible(seen) ? request(seen) : null;
    }

    /// Returns the round to run if the DCS has answered the read, but then leaves the plan's
    /// request for the leader lock unconfirmed. Returns null unless the plan keeps a primary
    /// running, because the acknowledgements would delay its successor.
    static Action.@Nullable AskFailsafe fallback(Observation seen, Decision decision) {
        boolean keepsPrimary =
                switch (Situation.of(seen)) {
                    case Situation.Leading _, Situation.Leaderless _ ->
                            decision.plan().stream().noneMatch(FailsafePlans::stopsServer);
                    default -> false;
                };
        return keepsPrimary && isPossible(seen) ? request(seen) : null;
    }

    private static boolean stopsServer(Action action) {
        return action instanceof Action.Instance(PostgresCommand.Stop _);
    }

    private static Action.AskFailsafe request(Observation seen) {
        SortedMap<String, String> others = new TreeMap<>(seen.knowledge().voters());
        others.remove(seen.self().name().value());
        return new Action.AskFailsafe(
                new FailsafeRequest(
                        seen.self().name(),
                        seen.self().connUrl(),
                        seen.self().apiUrl(),
                        slots(seen.postgres().status())),
                others);
    }

    private static SortedMap<String, Lsn> slots(@Nullable ServerStatus status) {
        SortedMap<String, Lsn> slots = new TreeMap<>();
        if (status != null) {
            for (ServerStatus.SlotState slot : status.slots()) {
                Lsn position = slot.position();
                if (position != null && !slot.name().equals(ArchiveSlot.NAME)) {
                    slots.put(slot.name(), position);
                }
            }
        }
        return slots;
    }

    /// Returns the steps that keep advancing slots while the DCS is unreachable. A standby uses the
    /// positions that its leader sends with each failsafe request. The leader uses the positions in
    /// the responses to advance the slots that it keeps for members that stream from another
    /// server.
    static List<Action> slotsMoved(Observation seen) {
        ServerStatus status = seen.postgres().status();
        if (status == null || seen.knowledge().slots().isEmpty()) {
            return List.of();
        }
        SortedMap<String, Lsn> advances =
                SlotPlan.advances(status, seen.knowledge().slots(), seen.postgres().leaderSlots());
        return advances.isEmpty()
                ? List.of()
                : List.of(Plans.instance(new PostgresCommand.AdvanceSlots(advances)));
    }

    /// Returns the leader's update of the `failsafe` key, or null if the key is up to date.
    static @Nullable Action keyToWrite(Observation seen) {
        var view = seen.view();
        if (view == null) {
            return null;
        }
        SortedMap<String, String> wanted = new TreeMap<>();
        if (seen.config().failsafeMode()) {
            for (var member : view.members()) {
                if (!member.apiUrl().isEmpty()) {
                    wanted.put(member.name().value(), member.apiUrl());
                }
            }
            wanted.put(seen.self().name().value(), seen.self().apiUrl());
        }
        return wanted.equals(view.failsafe().urls()) ? null : new Action.WriteFailsafe(wanted);
    }
}
