package io.tamada.core.quorum;

import io.tamada.core.cluster.ClusterConfig.SyncSettings;
import io.tamada.core.cluster.SiteSettings;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.cluster.SynchronousMode;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.MemberState;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.ServerStatus.ReplicationConnection;
import io.tamada.core.postgres.ServerStatus.SlotState;
import io.tamada.core.postgres.StandbyNames;
import io.tamada.core.quorum.SyncTarget.WhenEmpty;
import io.tamada.core.site.SyncSites;
import io.tamada.core.slot.SlotName;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Which standbys a leader should wait for (Patroni's selection, with a memory: who is waited for
/// already is not given up for a small difference).
public final class SyncCandidates {

    /// A newcomer must be this much better than the bound that lets the present ones stay.
    private static final int HYSTERESIS = 2;

    /// Every size of a WAL segment is a multiple of this one.
    private static final long MIN_SEGMENT_BYTES = 1 << 20;

    private SyncCandidates() {}

    /// The measure of a standby is what a commit waits for.
    public enum Measure {
        FLUSHED,
        REPLAYED;

        /// `remote_apply` waits for the replay.
        public static Measure of(@Nullable String synchronousCommit) {
            return "remote_apply".equalsIgnoreCase(synchronousCommit) ? REPLAYED : FLUSHED;
        }
    }

    private record Candidate(Member member, Lsn reached, boolean present) {}

    /// @param named the standbys that commits already wait for. They need time to catch up before
    ///     they are published, and would never get it if the best one of each moment replaced them.
    private static Comparator<Candidate> bestFirst(SiteSettings sites, List<String> named) {
        return Comparator.comparing((Candidate c) -> c.member().tags().neverLeads())
                .thenComparingInt(c -> sites.rank(c.member().site()))
                .thenComparingInt(c -> -c.member().tags().syncPriority())
                .thenComparing(c -> !c.present())
                .thenComparing(
                        c -> named.stream().noneMatch(c.member().name().value()::equalsIgnoreCase))
                .thenComparing(Candidate::reached, Comparator.reverseOrder())
                .thenComparing(c -> c.member().name());
    }

    /// @param published what the store says now.
    /// @param awaited names in lower case of published standbys that do not stream, but not for
    ///     long yet.
    /// @param silent names in lower case of standbys that are connected, but confirm nothing.
    /// @param measure how far a standby counts to have come.
    /// @param rebuilding the member that is to replace its data by a copy; null when none is.
    /// @param hasLeft whether a member has left the cluster permanently.
    public static SyncTarget choose(
            SyncSettings settings,
            MemberName leader,
            List<Member> members,
            @Nullable SyncState published,
            ServerStatus status,
            Set<String> awaited,
            Set<String> silent,
            Measure measure,
            @Nullable MemberName rebuilding,
            Predicate<String> hasLeft,
            SyncSites sites) {
        SyncState ours = published != null && published.isLeader(leader) ? published : null;
        WhenEmpty whenEmpty = settings.strict() ? WhenEmpty.WAIT : WhenEmpty.COMMIT_ALONE;
        List<Candidate> candidates = new ArrayList<>();
        for (Member member : members) {
            String name = member.name().value();
            Lsn reached = reached(status, name, measure);
            boolean present = ours != null && ours.lists(member.name());
            boolean patient = present && awaited.contains(name.toLowerCase(Locale.ROOT));
            if (reached == null && patient) {
                reached = status.position();
            }
            if (reached != null
                    && !silent.contains(name.toLowerCase(Locale.ROOT))
                    && (present || member.reportsStreaming())
                    && !isShared(status, name, settings.nodeCount())
                    && isEligible(member, leader, members)
                    && isOnTimeline(member, status.timeline())) {
                candidates.add(new Candidate(member, reached, present));
            }
        }
        Lsn reference = reference(candidates, status);
        candidates.removeIf(c -> isTooFarBehind(c, reference, settings));
        candidates.sort(
                bestFirst(
                        sites.settings(),
                        StandbyNames.parse(status.synchronous().standbyNames()).real()));

        int count = Math.min(settings.nodeCount(), candidates.size());
        List<Member> usable = candidates.stream().map(Candidate::member).toList();
        boolean reachesOtherSite = usable.stream().anyMatch(sites::isElsewhere);
        if (settings.strict() && sites.hasOtherSite() && !reachesOtherSite) {
            return ours == null
                    ? SyncTarget.nobody(WhenEmpty.BLOCK)
                    : onlyIfInTwoSites(kept(ours, members, status, rebuilding, hasLeft), sites);
        }
        if (count == 0) {
            return settings.strict() && ours != null
                    ? kept(ours, members, status, rebuilding, hasLeft)
                    : SyncTarget.nobody(whenEmpty);
        }
        List<Member> allowed = reachesOtherSite ? withFewLocal(usable, count - 1, sites) : usable;
        List<Member> chosen =
                settings.mode() == SynchronousMode.QUORUM ? allowed : allowed.subList(0, count);
        return new SyncTarget(
                count, chosen.stream().map(it -> it.name().value()).toList(), whenEmpty);
    }

    /// Keeps so few standbys of the leader's site that they cannot confirm a commit on their own.
    private static List<Member> withFewLocal(List<Member> standbys, int limit, SyncSites sites) {
        List<Member> allowed = new ArrayList<>(standbys);
        standbys.stream().filter(it -> !sites.isElsewhere(it)).skip(limit).forEach(allowed::remove);
        return allowed;
    }

    private static SyncTarget onlyIfInTwoSites(SyncTarget target, SyncSites sites) {
        long local = target.standbys().stream().filter(name -> !sites.isElsewhere(name)).count();
        return local < target.count() ? target : SyncTarget.nobody(WhenEmpty.BLOCK);
    }

    /// What the standby has flushed, by the worst of its connections; null when it does not
    /// stream, or tells of WAL that this server has not sent.
    public static @Nullable Lsn flushed(ServerStatus status, String name) {
        return reached(status, name, Measure.FLUSHED);
    }

    private static @Nullable Lsn reached(ServerStatus status, String name, Measure measure) {
        Lsn worst = null;
        for (ReplicationConnection connection : status.replication()) {
            if (!connection.applicationName().equalsIgnoreCase(name)) {
                continue;
            }
            Lsn reached =
                    switch (measure) {
                        case FLUSHED -> connection.flushed();
                        case REPLAYED -> connection.replayed();
                    };
            if (!connection.isStreaming() || reached == null || isBeyondWhatWasSent(connection)) {
                return null;
            }
            worst = worst == null || reached.isBefore(worst) ? reached : worst;
        }
        return worst;
    }

    /// A standby that has more of a former timeline than its new primary connects to it all the
    /// same, and reports the position that it has there. PostgreSQL compares numbers only, and
    /// would take it for a confirmation of what the new primary has written since.
    ///
    /// A standby that replays a WAL switch reports the end of the segment at once, while the unused
    /// remainder of that segment is still being sent.
    private static boolean isBeyondWhatWasSent(ReplicationConnection connection) {
        Lsn sent = connection.sent();
        Lsn replayed = connection.replayed();
        boolean mayHaveSwitched = replayed != null && replayed.value() % MIN_SEGMENT_BYTES == 0;
        return sent != null
                && (isAfter(connection.flushed(), sent)
                        || (isAfter(replayed, sent) && !mayHaveSwitched));
    }

    private static boolean isAfter(@Nullable Lsn position, Lsn other) {
        return position != null && position.isAfter(other);
    }

    /// What a standby has confirmed may be of a former timeline until it says that it has come to
    /// this one. So may what one was sent by this server while that was a standby itself: it can
    /// reach beyond the point where this timeline began.
    private static boolean isOnTimeline(Member member, Timeline ours) {
        return member.timeline() == null || member.timeline().equals(ours);
    }

    /// Whether two servers stream by this name. PostgreSQL would let the stranger, often the leader
    /// of another site, confirm what this member does not have. And where commits wait for several,
    /// it counts connections: one that a standby has left behind would stand for another standby.
    private static boolean isShared(ServerStatus status, String name, int count) {
        Set<String> addresses = new TreeSet<>();
        int connections = 0;
        int streaming = 0;
        for (ReplicationConnection connection : status.replication()) {
            if (connection.applicationName().equalsIgnoreCase(name)) {
                connections++;
                streaming += connection.isStreaming() ? 1 : 0;
                if (connection.clientAddress() != null) {
                    addresses.add(connection.clientAddress());
                }
            }
        }
        // A standby cannot stream again while its former connection holds its slot.
        SlotState slot = status.slot(SlotName.of(name));
        boolean isStranger = streaming > 1 && slot != null && slot.active();
        return addresses.size() > 1 || isStranger || (count > 1 && connections > 1);
    }

    private static boolean isEligible(Member member, MemberName leader, List<Member> members) {
        if (member.name().equals(leader)
                || member.state() != MemberState.RUNNING
                || member.tags().neverSynchronous()
                || !StandbyNames.isUsable(member.name().value())) {
            return false;
        }
        // PostgreSQL does not tell two names apart that differ in case only.
        for (Member other : members) {
            if (!other.name().equals(member.name())
                    && other.name().value().equalsIgnoreCase(member.name().value())) {
                return false;
            }
        }
        return true;
    }

    /// As in Patroni the best standby sets the measure, and the primary only for a single one.
    private static Lsn reference(List<Candidate> candidates, ServerStatus status) {
        if (candidates.size() == 1) {
            return status.position();
        }
        Lsn best = Lsn.ZERO;
        for (Candidate candidate : candidates) {
            best = Lsn.max(best, candidate.reached());
        }
        return best;
    }

    private static boolean isTooFarBehind(
            Candidate candidate, Lsn reference, SyncSettings settings) {
        long bound = settings.maximumLagOnSyncnodeBytes();
        if (bound <= 0) {
            return false;
        }
        long limit = candidate.present() ? bound : bound / HYSTERESIS;
        return reference.bytesSince(candidate.reached()) > limit;
    }

    /// In strict mode those who are gone stay: commits wait for them, and if they come back first
    /// one of them may lead. Only who must not count any more is left out: by its tag, because it
    /// has left the cluster, or because its data are gone or about to be replaced by a copy, which
    /// need not have what it has acknowledged.
    private static SyncTarget kept(
            SyncState ours,
            List<Member> members,
            ServerStatus status,
            @Nullable MemberName rebuilding,
            Predicate<String> hasLeft) {
        List<String> standbys = new ArrayList<>();
        for (String name : ours.standbys()) {
            boolean banned =
                    members.stream()
                            .anyMatch(m ->
                                    m.name().value().equalsIgnoreCase(name)
                                            && (m.tags().neverSynchronous()
                                                    || m.role() == MemberRole.UNINITIALIZED
                                                    || m.name().equals(rebuilding)));
            if (!banned
                    && !hasLeft.test(name)
                    && !isShared(status, name, ours.standbys().size() - ours.quorum())) {
                standbys.add(name);
            }
        }
        if (standbys.isEmpty()) {
            return SyncTarget.nobody(WhenEmpty.WAIT);
        }
        int count = Math.clamp(ours.standbys().size() - ours.quorum(), 1, standbys.size());
        return new SyncTarget(count, standbys, WhenEmpty.WAIT);
    }
}
