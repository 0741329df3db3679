package io.tamada.chaos.simulation;

import io.tamada.chaos.simulation.Violation.Kind;
import java.util.List;

/// A mistake planted on purpose, to see that the checkers find it. None in earnest.
enum Mutation {
    NONE,
    /// The deadline counts from when the answer came.
    DEADLINE_FROM_THE_ANSWER,
    /// Any keepalive answer counts as proof.
    KEEPALIVE_BELIEVED,
    /// Nobody enforces the deadline when the loop is late: neither thread nor guard.
    NO_DEADMAN,
    /// The guard answers and does nothing.
    GUARD_OFF,
    /// Consent to a leader without a store is given, and not kept.
    CONSENT_FORGOTTEN,
    /// Standbys leave the `sync` key long after commits have ceased to wait for them.
    SYNC_SHRUNK_BEFORE_PUBLISHED,
    /// Whoever has read the new names is believed to wait for them.
    CHECKPOINTER_BELIEVED_TO_LISTEN,
    /// A member promotes itself without asking.
    PROMOTED_WITHOUT_LEASE,
    /// Whoever is far behind may be promoted all the same.
    LAG_UNCHECKED,
    /// Readings need no quorum: a deposed leader answers them from its memory.
    STALE_READ_ACCEPTED,
    /// A promotion does not tell the store which timeline it begins.
    TIMELINE_UNCLAIMED,
    /// Who has lost the leader key is not known to run still.
    RECORDS_UNSEEN,
    /// What the last leader said of its position is forgotten with the key.
    STATUS_FORGOTTEN,
    /// An agent goes on without the tags that keep its member from leading.
    TAGS_UNREAD,
    /// A server that is stopped in order does not wait for its standbys to have everything.
    STANDBYS_NOT_AWAITED,
    /// A standby follows before it knows whether it is on the leader's line, and what it has of
    /// another line counts as confirmed.
    OLD_TIMELINE_COUNTS,
    /// A server that stands still is taken for dead, and its key is released.
    STOPPED_SERVER_TAKEN_FOR_DEAD,
    /// A leader that has released its key believes that it has it still.
    RELEASED_KEY_BELIEVED_IN,
    /// The key of a dead agent is released without the guard's proof that no server is left.
    RELEASED_WITHOUT_THE_GUARD,
    /// A release that comes late deletes the key that the next agent has taken back.
    KEY_OF_THE_NEXT_AGENT_RELEASED,
    /// A candidate does not fetch the WAL that it lacks.
    WAL_NOT_FETCHED,
    /// The first primary after a restart accepts writes without waiting for a standby.
    STANDBYS_NOT_AWAITED_AFTER_RESTART,
    /// Five nodes wait for one standby, although the number is to follow the membership.
    AUTOMATIC_COUNT_IGNORED,
    /// The `sync` key counts for nothing once the cluster has been demoted.
    SYNC_FORGOTTEN_IN_DEMOTION,
    /// A request for a failover stays valid after another promotion.
    FAILOVER_REQUEST_REUSED,
    /// `recover-etcd` skips no timeline numbers.
    TIMELINES_NOT_SKIPPED_IN_RECOVERY,
    /// A failover that the operator was told is lossless is not verified by the candidate.
    LOSSLESS_FAILOVER_UNVERIFIED,
    /// A standby in the leader's site may confirm commits alone.
    LOCAL_COMMITS_SUFFICE,

    /// A site is forgotten as soon as the keys of its members have expired.
    FAILED_SITE_FORGOTTEN,

    /// Every standby is believed to be in another site than the leader.
    NEIGHBOR_TAKEN_FOR_REMOTE,

    /// A standby in a better site disregards the WAL position of those in worse sites.
    SITE_BEFORE_POSITION,

    /// The site that a switchover names has no effect.
    REQUESTED_SITE_UNREAD,

    /// The setting `tamada.sites.preferred` has no effect.
    PREFERRED_SITES_UNREAD,

    /// The site of the last leader is forgotten with its key.
    LAST_SITE_FORGOTTEN,

    /// A restarted agent does not know that its standby has pledged.
    PLEDGE_FORGOTTEN,
    /// A standby ends its pledge without closing the proposal in etcd.
    PLEDGE_WITHDRAWN_WITHOUT_A_WRITE,
    /// A standby pledges while its WAL receiver is still running.
    PLEDGED_BEFORE_THE_RECEIVER_IS_GONE,
    ONE_PLEDGE_TOO_FEW,
    /// A candidate counts the pledges of standbys that are ahead of it.
    CANDIDATE_NOT_THE_MOST_ADVANCED,
    /// The takeover applies although the proposal was vetoed or withdrawn.
    PROPOSAL_NOT_COMPARED,
    SYNC_NOT_COMPARED,
    CONFIG_NOT_COMPARED,
    /// The takeover leaves the former leader and its standbys in the `sync` key.
    SYNC_NOT_REPLACED,
    /// The primary stops waiting for a standby that can still take over.
    NAMES_LOOSENED_BEFORE_THE_WRITE,
    /// A standby returns to its former upstream when its pledge ends.
    DEPOSED_PRIMARY_FOLLOWED,
    /// The takeover replaces the leader key, so the new term has the create revision of the old
    /// one.
    LEADER_KEY_REPLACED,
    /// A leader takes a valid lease for proof that it still has the leader lock.
    LEADER_KEY_RENEWED_BLINDLY;

    boolean needsSites() {
        return this == SITE_BEFORE_POSITION || symptoms().contains(Kind.COMMIT_IN_ONE_SITE);
    }

    boolean needsOperator() {
        return compareTo(WAL_NOT_FETCHED) >= 0 && compareTo(LOSSLESS_FAILOVER_UNVERIFIED) <= 0;
    }

    boolean needsFastFailover() {
        return compareTo(PLEDGE_FORGOTTEN) >= 0;
    }

    /// What has to go wrong for the mistake to show; empty when the usual swarm finds it.
    List<FaultKind> faults() {
        return switch (this) {
            case RECORDS_UNSEEN ->
                    List.of(
                            FaultKind.LEADER_KEY_DELETED,
                            FaultKind.CUT_FROM_PEERS,
                            FaultKind.AGENT_PAUSE,
                            FaultKind.WATCH_LOST);
            case STATUS_FORGOTTEN ->
                    List.of(
                            FaultKind.STATUS_KEY_DELETED,
                            FaultKind.NODE_CRASH,
                            FaultKind.DISK_FULL,
                            FaultKind.CUT_FROM_ALL);
            case CHECKPOINTER_BELIEVED_TO_LISTEN ->
                    List.of(
                            FaultKind.NODE_CRASH,
                            FaultKind.NODE_PAUSE,
                            FaultKind.ANOTHER_LEADER_ASKED,
                            FaultKind.SYNC_SETTINGS_CHANGED);
            case STOPPED_SERVER_TAKEN_FOR_DEAD -> List.of(FaultKind.SERVER_STOPPED);
            case RELEASED_KEY_BELIEVED_IN -> List.of(FaultKind.SERVER_CRASH);
            case RELEASED_WITHOUT_THE_GUARD, KEY_OF_THE_NEXT_AGENT_RELEASED ->
                    List.of(FaultKind.AGENT_CRASH);
            case STANDBYS_NOT_AWAITED ->
                    List.of(FaultKind.ANOTHER_LEADER_ASKED, FaultKind.SWITCHOVER_SCHEDULED);
            case OLD_TIMELINE_COUNTS ->
                    List.of(
                            FaultKind.CUT_FROM_PEERS,
                            FaultKind.CUT_ONE_WAY,
                            FaultKind.SERVER_CRASH,
                            FaultKind.NODE_CRASH);
            default ->
                    needsFastFailover()
                            ? List.of(
                                    FaultKind.CUT_FROM_PEERS,
                                    FaultKind.CUT_ONE_WAY,
                                    FaultKind.ETCD_SLOW,
                                    FaultKind.WATCH_LOST,
                                    FaultKind.NODE_CRASH)
                            : List.of();
        };
    }

    /// How it shows, at least in one of the runs.
    List<Kind> symptoms() {
        return switch (this) {
            case NONE -> List.of();
            case DEADLINE_FROM_THE_ANSWER, KEEPALIVE_BELIEVED ->
                    List.of(Kind.DEADLINE_BEYOND_LEASE);
            case SYNC_SHRUNK_BEFORE_PUBLISHED, CHECKPOINTER_BELIEVED_TO_LISTEN ->
                    List.of(Kind.TRANSACTION_LOST);
            case OLD_TIMELINE_COUNTS -> List.of(Kind.CONFIRMED_WITHOUT_HAVING_IT);
            case CONSENT_FORGOTTEN, NO_DEADMAN, GUARD_OFF ->
                    List.of(Kind.WRITER_WITHOUT_LEASE, Kind.TWO_WRITERS);
            case PROMOTED_WITHOUT_LEASE -> List.of(Kind.PRIMARY_WITHOUT_LEASE);
            case LAG_UNCHECKED -> List.of(Kind.PROMOTED_TOO_FAR_BEHIND);
            case STALE_READ_ACCEPTED ->
                    List.of(Kind.DEADLINE_BEYOND_LEASE, Kind.WRITER_WITHOUT_LEASE);
            case TIMELINE_UNCLAIMED, TIMELINES_NOT_SKIPPED_IN_RECOVERY ->
                    List.of(Kind.TIMELINE_TWICE);
            case RECORDS_UNSEEN -> List.of(Kind.WRITER_WITHOUT_LEASE, Kind.TWO_WRITERS);
            case STATUS_FORGOTTEN -> List.of(Kind.PROMOTED_TOO_FAR_BEHIND);
            case STOPPED_SERVER_TAKEN_FOR_DEAD ->
                    List.of(Kind.WRITER_WITHOUT_LEASE, Kind.TWO_WRITERS);
            case RELEASED_KEY_BELIEVED_IN,
                    RELEASED_WITHOUT_THE_GUARD,
                    KEY_OF_THE_NEXT_AGENT_RELEASED ->
                    List.of(Kind.PRIMARY_WITHOUT_LEASE, Kind.WRITER_WITHOUT_LEASE);
            case PLEDGE_FORGOTTEN,
                    PLEDGE_WITHDRAWN_WITHOUT_A_WRITE,
                    PLEDGED_BEFORE_THE_RECEIVER_IS_GONE ->
                    List.of(Kind.PLEDGE_BROKEN, Kind.TAKEOVER_WITHOUT_PLEDGES);
            case ONE_PLEDGE_TOO_FEW,
                    CANDIDATE_NOT_THE_MOST_ADVANCED,
                    PROPOSAL_NOT_COMPARED,
                    SYNC_NOT_COMPARED,
                    CONFIG_NOT_COMPARED ->
                    List.of(Kind.TAKEOVER_WITHOUT_PLEDGES);
            case NAMES_LOOSENED_BEFORE_THE_WRITE, SITE_BEFORE_POSITION ->
                    List.of(Kind.TRANSACTION_LOST);
            case REQUESTED_SITE_UNREAD, PREFERRED_SITES_UNREAD, LAST_SITE_FORGOTTEN ->
                    List.of(Kind.LEADER_IN_WORSE_SITE);
            case LEADER_KEY_REPLACED -> List.of(Kind.TERM_REUSED);
            case DEPOSED_PRIMARY_FOLLOWED -> List.of(Kind.DEPOSED_PRIMARY_COMMITS);
            case SYNC_NOT_REPLACED -> List.of(Kind.DEPOSED_PRIMARY_ELIGIBLE);
            case LEADER_KEY_RENEWED_BLINDLY ->
                    List.of(
                            Kind.WRITER_WITHOUT_LEASE,
                            Kind.TWO_WRITERS,
                            Kind.PRIMARY_WITHOUT_LEASE);
            case LOCAL_COMMITS_SUFFICE, FAILED_SITE_FORGOTTEN, NEIGHBOR_TAKEN_FOR_REMOTE ->
                    List.of(Kind.COMMIT_IN_ONE_SITE);
            case WAL_NOT_FETCHED, STANDBYS_NOT_AWAITED_AFTER_RESTART, AUTOMATIC_COUNT_IGNORED ->
                    List.of(Kind.FAILURE_NOT_TOLERATED);
            case SYNC_FORGOTTEN_IN_DEMOTION,
                    FAILOVER_REQUEST_REUSED,
                    LOSSLESS_FAILOVER_UNVERIFIED ->
                    List.of(Kind.TRANSACTION_LOST);
            case TAGS_UNREAD -> List.of(Kind.NOFAILOVER_LEADS);
            case STANDBYS_NOT_AWAITED -> List.of(Kind.SWITCHOVER_LOSES);
        };
    }
}
