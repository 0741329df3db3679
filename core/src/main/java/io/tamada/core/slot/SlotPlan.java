package io.tamada.core.slot;

import io.tamada.core.cluster.ClusterStatus;
import io.tamada.core.cluster.RecordedSites;
import io.tamada.core.cluster.SlotSettings;
import io.tamada.core.cluster.SlotSettings.Logical;
import io.tamada.core.cluster.SlotSettings.Matcher;
import io.tamada.core.cluster.SlotSettings.Permanent;
import io.tamada.core.member.Member;
import io.tamada.core.postgres.LeaderSlots;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.ServerStatus.SlotState;
import io.tamada.core.slot.WantedSlots.SlotPurpose;
import io.tamada.core.slot.WantedSlots.WantedSlot;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Lsn;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The plan for the local server's replication slots: which are created, advanced and dropped.
///
/// An active slot, a slot that PostgreSQL synchronizes itself (17 and later), and a slot that
/// `ignore_slots` names are never dropped, unless the slot blocks that synchronization. Temporary
/// slots are not observed at all. The [ArchiveSlot] has rules of its own.
///
/// @param commands the commands, with drops first, so that a server without a free slot can create
///     the wanted ones.
/// @param notices why slots are dropped or not created.
public record SlotPlan(List<PostgresCommand> commands, List<Notice> notices) {

    /// An idle slot that retains less than one default WAL segment is harmless.
    private static final long WAL_SEGMENT_BYTES = 16L << 20;

    /// The first version that supports logical decoding on standbys, as `server_version_num`.
    private static final int DECODING_ON_STANDBYS = 160_000;

    public SlotPlan {
        commands = List.copyOf(commands);
        notices = List.copyOf(notices);
    }

    public enum NoticeReason {
        /// No member and no setting claims it.
        UNKNOWN,
        /// Its member has been absent for `member_slots_ttl`.
        EXPIRED,
        /// It holds back more WAL than the settings allow.
        OVER_BUDGET,
        /// Its WAL was removed, so it is useless until it is recreated.
        LOST,
        /// It has the wrong type, or holds back vacuum needlessly, and is recreated.
        UNFIT,
        /// A permanent logical slot that the last leader had and this one has not.
        LEFT_BEHIND,
        /// A copy of a logical slot that was promoted before it was known to be safe.
        UNSAFE
    }

    public record Notice(NoticeReason reason, String text) {}

    public static SlotPlan of(SlotFacts facts) {
        SortedMap<String, WantedSlot> wanted = WantedSlots.of(facts);
        List<PostgresCommand> drops = new ArrayList<>();
        List<PostgresCommand> creations = new ArrayList<>();
        SortedMap<String, Lsn> advances = new TreeMap<>();
        List<Notice> notices = new ArrayList<>();
        for (SlotState slot : facts.status().slots()) {
            WantedSlot runMode = wanted.get(slot.name());
            if (runMode == null && slot.name().equals(ArchiveSlot.NAME)) {
                Notice drop = slot.active() ? null : ArchiveSlot.whyDropped(slot, facts);
                if (drop != null) {
                    notices.add(drop);
                    drops.add(new PostgresCommand.DropSlot(slot.name()));
                }
                continue;
            }
            boolean isInTheWay = isInTheWay(slot, facts);
            if (!isInTheWay && isLeftAlone(slot, facts.config().slots())) {
                continue;
            }
            Notice drop =
                    isInTheWay
                            ? new Notice(
                                    NoticeReason.UNFIT,
                                    slot.name()
                                            + ", a failover slot left from when this server was the primary")
                            : whyDropped(slot, runMode, facts);
            if (drop != null) {
                notices.add(drop);
                drops.add(new PostgresCommand.DropSlot(slot.name()));
            } else if (runMode != null
                    && runMode.kind() == SlotPurpose.IN_RESERVE
                    && isBehind(slot, runMode.position(), facts.status(), facts.leaderSlots())) {
                advances.put(slot.name(), runMode.position());
            }
        }
        wanted.forEach((name, runMode) -> create(name, runMode, facts, creations, notices));
        List<PostgresCommand> all = new ArrayList<>(drops);
        all.addAll(creations);
        if (!advances.isEmpty()) {
            all.add(new PostgresCommand.AdvanceSlots(advances));
        }
        return new SlotPlan(all, notices);
    }

    /// Returns whether a standby has its own failover slot, which keeps PostgreSQL from
    /// synchronizing the new leader's slot. Without a leader, the slot may still be needed here.
    private static boolean isInTheWay(SlotState slot, SlotFacts facts) {
        return slot.leftOver() && !slot.active() && facts.status().streaming();
    }

    private static boolean isLeftAlone(SlotState slot, SlotSettings settings) {
        if (slot.active() || slot.keptByServer()) {
            return true;
        }
        for (Matcher matcher : settings.ignored()) {
            if (matcher.fits(slot.name(), slot.physical(), slot.database(), slot.plugin())) {
                return true;
            }
        }
        return false;
    }

    private static @Nullable Notice whyDropped(
            SlotState slot, @Nullable WantedSlot runMode, SlotFacts facts) {
        if (runMode == null) {
            return whyUnwanted(slot, facts);
        }
        Logical logical = runMode.logical();
        boolean sameKind =
                logical == null
                        ? slot.physical()
                        : !slot.physical()
                                && logical.database().equals(slot.database())
                                && logical.plugin().equals(slot.plugin());
        if (!sameKind) {
            return new Notice(
                    NoticeReason.UNFIT, slot.name() + " has a different type than configured");
        }
        if (facts.leads() && facts.memory().copies().unverified().containsKey(slot.name())) {
            return new Notice(
                    NoticeReason.UNSAFE,
                    slot.name() + " was copied too shortly before this server was promoted");
        }
        if (slot.lost() && (slot.physical() || !facts.leads())) {
            return new Notice(NoticeReason.LOST, slot.name());
        }
        if (slot.physical() && runMode.kind() == SlotPurpose.IN_RESERVE && slot.holdsVacuum()) {
            return new Notice(
                    NoticeReason.UNFIT,
                    slot.name() + " holds back vacuum and is not used on this server");
        }
        if (slot.physical()
                && runMode.kind() == SlotPurpose.IN_RESERVE
                && slot.restartLsn() == null) {
            return new Notice(NoticeReason.UNFIT, slot.name() + " reserves no WAL");
        }
        return overBudget(slot, facts);
    }

    private static @Nullable Notice whyUnwanted(SlotState slot, SlotFacts facts) {
        if (facts.memory().expired().contains(slot.name())) {
            String left = facts.view().hasLeft(slot.name()) ? ", whose member has left" : "";
            return new Notice(NoticeReason.EXPIRED, slot.name() + left);
        }
        Monotonic idle = facts.memory().idleSince().get(slot.name());
        Monotonic role = facts.memory().sameRoleSince();
        // Before PostgreSQL 16, a logical slot cannot be created on a standby. Such a slot is left
        // from when the server was a primary, and does not advance.
        boolean leftOver =
                !slot.physical()
                        && facts.status().serverVersion() < DECODING_ON_STANDBYS
                        && !facts.leads()
                        && facts.view().config() != null
                        && idle != null
                        && role != null
                        && role.isAtOrAfter(idle);
        if (leftOver) {
            return new Notice(
                    NoticeReason.UNKNOWN,
                    slot.name() + ", left from when this server was the primary");
        }
        boolean strange =
                idle != null
                        && role != null
                        && facts.now().isAtOrAfter(idle.plus(facts.timeout()))
                        && facts.now().isAtOrAfter(role.plus(facts.timeout()));
        return strange ? new Notice(NoticeReason.UNKNOWN, slot.name()) : overBudget(slot, facts);
    }

    private static @Nullable Notice overBudget(SlotState slot, SlotFacts facts) {
        Lsn restart = slot.restartLsn();
        if (restart == null || streams(slot.name(), facts)) {
            return null;
        }
        SlotSettings.WalBudget budget = facts.config().slots().budget();
        long retained = facts.status().position().bytesSince(restart);
        if (budget.isExceededBy(retained, facts.walHeadroomBytes())) {
            return new Notice(
                    NoticeReason.OVER_BUDGET,
                    "%s retains %d MB".formatted(slot.name(), retained >> 20));
        }
        Monotonic idle = facts.memory().idleSince().get(slot.name());
        Duration time = budget.time();
        boolean tooLong =
                !time.isZero()
                        && idle != null
                        && retained > WAL_SEGMENT_BYTES
                        && facts.now().isAtOrAfter(idle.plus(time));
        return tooLong
                ? new Notice(
                        NoticeReason.OVER_BUDGET,
                        "%s has been idle for %d s".formatted(slot.name(), time.toSeconds()))
                : null;
    }

    /// Whether the slot's member streams at this moment, from here or elsewhere.
    private static boolean streams(String slot, SlotFacts facts) {
        for (Member member : facts.view().members()) {
            if (SlotName.of(member.name()).equals(slot) && member.replicationState() != null) {
                return member.isStreaming();
            }
        }
        return false;
    }

    private static boolean isBehind(
            SlotState slot, @Nullable Lsn wanted, ServerStatus status, LeaderSlots leaderSlots) {
        Lsn reached = slot.position();
        return wanted != null
                && reached != null
                && wanted.isAfter(reached)
                && (slot.physical() || canMove(slot, status, leaderSlots));
    }

    /// A logical slot can only follow what the server has replayed.
    private static boolean canMove(SlotState slot, ServerStatus status, LeaderSlots leaderSlots) {
        Lsn replayed = status.replayed();
        Lsn confirmed = slot.confirmedFlush();
        return status.decodes()
                && replayed != null
                && confirmed != null
                && replayed.isAfter(confirmed)
                && !leaderSlots.broken().contains(slot.name());
    }

    /// Returns the inactive slots that should be advanced while etcd is unreachable.
    ///
    /// @param told the target positions by slot name.
    public static SortedMap<String, Lsn> advances(
            ServerStatus status, SortedMap<String, Lsn> told, LeaderSlots leaderSlots) {
        SortedMap<String, Lsn> advances = new TreeMap<>();
        for (SlotState slot : status.slots()) {
            Lsn position = told.get(slot.name());
            if (!slot.active()
                    && !slot.keptByServer()
                    && isBehind(slot, position, status, leaderSlots)) {
                advances.put(slot.name(), position);
            }
        }
        return advances;
    }

    private static void create(
            String name,
            WantedSlot runMode,
            SlotFacts facts,
            List<PostgresCommand> creations,
            List<Notice> notices) {
        if (runMode.kind() == SlotPurpose.RETAINED || facts.status().slot(name) != null) {
            return;
        }
        Logical logical = runMode.logical();
        if (logical == null) {
            Member leader = facts.view().leaderMember();
            boolean isMoved =
                    runMode.kind() == SlotPurpose.OF_USER
                            || runMode.position() != null
                            || leader == null
                            || leader.isTamada();
            if (isMoved) {
                // A Patroni leader may never publish a position, and the slot would then retain all
                // WAL.
                creations.add(new PostgresCommand.CreateSlot(name));
            }
        } else if (!facts.leads() || (runMode.position() == null && !facts.status().decodes())) {
            // A standby gets a copy, and a server whose wal_level is too low has to wait for a
            // restart.
            return;
        } else if (runMode.position() == null) {
            creations.add(
                    new PostgresCommand.CreateLogicalSlot(
                            name, logical.database(), logical.plugin()));
        } else {
            // A recreated slot would start at the current position, and its consumer would not
            // notice the changes that it has missed.
            notices.add(
                    new Notice(
                            NoticeReason.LEFT_BEHIND,
                            ("%s was at %s and does not exist on this server;"
                                                    + " stop its consumer, create the")
                                            .formatted(name, runMode.position())
                                    + " slot manually or remove it from 'slots' and add it again,"
                                    + " then resynchronize the consumer"));
        }
    }

    /// What the leader publishes of its slots.
    public static ClusterStatus status(SlotFacts facts, Lsn written) {
        SortedMap<String, Lsn> positions = new TreeMap<>();
        SlotSettings settings = facts.config().slots();
        for (Map.Entry<String, WantedSlot> entry : WantedSlots.of(facts).entrySet()) {
            Permanent permanent = settings.permanent().get(entry.getKey());
            if (settings.memberTtl().isZero() && permanent == null) {
                continue;
            }
            Lsn position = published(entry.getKey(), entry.getValue(), facts);
            if (position != null) {
                positions.put(entry.getKey(), position);
            }
        }
        if (!settings.memberTtl().isZero() && facts.config().postgres().useSlots()) {
            positions.put(SlotName.of(facts.self()), written);
        }
        return new ClusterStatus(
                written,
                positions,
                List.copyOf(facts.memory().claimedAt().keySet()),
                facts.status().collations(),
                RecordedSites.NONE);
    }

    /// A logical slot that was left behind keeps its last position, as a sign that there was one.
    private static @Nullable Lsn published(String name, WantedSlot runMode, SlotFacts facts) {
        SlotState slot = facts.status().slot(name);
        if (slot == null) {
            return runMode.logical() == null ? null : runMode.position();
        }
        return slot.physical() ? slot.restartLsn() : slot.confirmedFlush();
    }
}
