package io.tamada.core.cluster;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.tamada.core.member.CollationVersions;
import io.tamada.core.member.FoldedName;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.MemberState;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.core.wal.TimelineHistory;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Everything below the cluster's prefix at one revision of the store, read linearizably.
///
/// @param revision the store's revision of this reading.
/// @param witnesses the running agents that have no server. They are not members.
/// @param config the dynamic configuration, or null when the key is absent.
/// @param historyRevision modification revision of the `history` key, zero when absent: a lock
///     taken with it cannot be taken past a promotion that happened in between.
/// @param syncRevision modification revision of the `sync` key, zero when absent: nobody writes
///     it on the ground of an older reading.
/// @param failsafe whom the last leader named for failsafe mode.
/// @param claimedTimeline the newest timeline that a leader has set out to begin, whatever came of
///     it; null when none has.
/// @param claimRevision the revision of the last claim or acquisition of the leader lock.
/// @param rebuilding the member that replaces its data at the moment, or null.
/// @param departures the members that have left the cluster permanently.
/// @param restore the restrictions of an in-place restore.
/// @param versionChange the latest major upgrade or its rollback; null if there was none.
@RecordBuilder
public record ClusterView(
        long revision,
        Initialization initialization,
        @Nullable LeaderKey leader,
        List<Member> members,
        List<Member> witnesses,
        @Nullable ClusterConfig config,
        TimelineHistory history,
        long historyRevision,
        ClusterStatus status,
        @Nullable SyncState sync,
        long syncRevision,
        @Nullable FailoverRequest failover,
        FailsafeMembers failsafe,
        @Nullable Timeline claimedTimeline,
        long claimRevision,
        @Nullable MemberName rebuilding,
        Departures departures,
        RestoreBarrier restore,
        @Nullable VersionChange versionChange,
        TakeoverState takeover)
        implements ClusterViewBuilder.With {

    public static final ClusterView EMPTY =
            new ClusterView(
                    0,
                    new Initialization.Absent(),
                    null,
                    List.of(),
                    List.of(),
                    null,
                    TimelineHistory.EMPTY,
                    0,
                    ClusterStatus.EMPTY,
                    null,
                    0,
                    null,
                    FailsafeMembers.NONE,
                    null,
                    0,
                    null,
                    Departures.NONE,
                    RestoreBarrier.NONE,
                    null,
                    TakeoverState.NONE);

    public ClusterView {
        members = List.copyOf(members);
        witnesses = List.copyOf(witnesses);
    }

    /// Returns whether the leader key exists and has no lease.
    public boolean hasPinnedLock() {
        return leader != null && leader.isPinned();
    }

    /// Returns the members and the witnesses.
    public List<Member> agents() {
        return Stream.concat(members.stream(), witnesses.stream()).toList();
    }

    public boolean hasAgent(MemberName name) {
        return agent(name.value()) != null;
    }

    /// Returns the member or the witness with this name, or null.
    public @Nullable Member agent(String name) {
        return agents().stream()
                .filter(agent -> agent.name().value().equals(name))
                .findFirst()
                .orElse(null);
    }

    public @Nullable Member member(MemberName name) {
        return member(name.value());
    }

    /// @param name any text, which need not be one that a member can have.
    public @Nullable Member member(String name) {
        for (Member member : members) {
            if (member.name().value().equals(name)) {
                return member;
            }
        }
        return null;
    }

    /// Whether this member has left the cluster permanently, and no member has taken its name.
    ///
    /// @param name of a member, or of its slot.
    public boolean hasLeft(String name) {
        if (!departures.includes(name)) {
            return false;
        }
        String slot = FoldedName.of(name);
        return members.stream()
                .noneMatch(member -> FoldedName.of(member.name().value()).equals(slot));
    }

    /// Whether an in-place restore has passed its point of no return, but its primary has not
    /// started yet. Only the member that has restored the backup can become the leader then.
    public boolean awaitsRestoredPrimary() {
        return restore.excludes(history.current());
    }

    /// How far the leader is known to be.
    public Lsn leaderPosition() {
        Member leader = leaderMember();
        return leader == null || leader.walLocation() == null
                ? status.optime()
                : Lsn.max(leader.walLocation(), status.optime());
    }

    /// The collation versions of the leader, or of the last leader if none is running.
    public CollationVersions leaderCollations() {
        Member member = leaderMember();
        return member != null && member.collations().isKnown()
                ? member.collations()
                : status.collations();
    }

    /// Returns the site of the leader or, without one, of the last leader; null if it has none.
    public @Nullable String leaderSite() {
        Member member = leaderMember();
        return member == null ? status.sites().current() : member.site();
    }

    /// Returns null if the member is absent or has no site.
    public @Nullable String siteOf(MemberName name) {
        Member member = member(name);
        return member == null ? null : member.site();
    }

    /// The leader's own record, or null when there is no leader or it has not published itself.
    public @Nullable Member leaderMember() {
        return leader == null ? null : member(leader.name());
    }

    /// Returns the leader if its server is running as a primary; otherwise null.
    public @Nullable Member runningPrimary() {
        Member member = leaderMember();
        return member != null
                        && member.state() == MemberState.RUNNING
                        && member.role() == MemberRole.PRIMARY
                ? member
                : null;
    }

    /// Returns the names of the members whose servers have not stopped.
    public List<String> runningServers() {
        Set<MemberState> down =
                EnumSet.of(MemberState.STOPPED, MemberState.CRASHED, MemberState.START_FAILED);
        return memberNames(member -> !down.contains(member.state()));
    }

    public List<String> memberNames(Predicate<Member> condition) {
        return members.stream().filter(condition).map(it -> it.name().value()).toList();
    }

    /// Whether all the others that have published themselves are Tamadas.
    public ClusterConfig.MemberKinds memberKinds(MemberName self) {
        for (Member member : members) {
            if (!member.isTamada() && !member.name().equals(self)) {
                return ClusterConfig.MemberKinds.WITH_PATRONI;
            }
        }
        return ClusterConfig.MemberKinds.TAMADA_ONLY;
    }
}
