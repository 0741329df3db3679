package io.tamada.core.failover;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.cluster.MemberHealth;
import io.tamada.core.failover.LeaderChange.Evidence;
import io.tamada.core.failover.LeaderChange.LeaderChangeKind;
import io.tamada.core.failover.LeaderChange.LeaderChangePhase;
import io.tamada.core.failover.LeaderChange.Predecessor;
import io.tamada.core.lease.LeaseState;
import io.tamada.core.lease.LeaseTiming;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.MemberState;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Recognizes a failover or switchover in progress. The dashboard, the commands and the events all
/// use this class, so that they describe the cluster in the same way.
public final class LeaderChangeDetector {

    /// A member that does not stream this long after an election has a problem of its own.
    public static final Duration RECONNECT_TIMEOUT = Duration.ofSeconds(30);

    /// A member that has declined the free leader lock for this long is not expected to take over.
    /// etcd does not show why, for example that it lacks WAL or the responses of other standbys.
    public static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(10);

    private static final Set<MemberState> TRANSITIONAL =
            EnumSet.of(
                    MemberState.RUNNING,
                    MemberState.STOPPING,
                    MemberState.STOPPED,
                    MemberState.STARTING,
                    MemberState.RESTARTING);

    private final ClusterView view;
    private final ClusterConfig config;
    private final Evidence evidence;

    public LeaderChangeDetector(ClusterView view, Evidence evidence) {
        this.view = view;
        this.config = Objects.requireNonNullElse(view.config(), ClusterConfig.DEFAULTS);
        this.evidence = evidence;
    }

    /// Returns null if the leadership is stable, or if no member can take over.
    public @Nullable LeaderChange detect() {
        if (!(view.initialization() instanceof Initialization.Done)) {
            return null;
        }
        LeaderKey key = view.leader();
        if (key == null) {
            return election();
        }
        String leader = key.name().value();
        if (hasFailed(key)) {
            return leaseExpiry(key);
        }
        FailoverRequest request = dueRequest();
        boolean asked =
                request != null
                        && !request.isCandidate(key.name())
                        && (request.leader() == null
                                ? request.candidate() != null
                                : request.isLeader(key.name()));
        return asked || (evidence.leaderShutsDown() && !config.pause())
                ? stepDown(leader, asked)
                : afterElection(leader);
    }

    /// The members that can take over. Streaming is not required: no standby streams from a leader
    /// that has failed, and the election does not ask for it.
    public List<String> candidates() {
        return standbys()
                .filter(member -> whyIneligible(member) == null)
                .map(member -> member.name().value())
                .sorted()
                .toList();
    }

    /// Why each standby cannot take over, as one text.
    public String obstacles() {
        String reasons =
                standbys()
                        .filter(member -> whyIneligible(member) != null)
                        .map(member -> member.name() + ": " + whyIneligible(member))
                        .sorted()
                        .collect(Collectors.joining("; "));
        return standbys().findAny().isEmpty() ? "no other member is running" : reasons;
    }

    /// Whether etcd gives a reason to check if the leader's agent still answers.
    public boolean suspectsLeader() {
        LeaderKey key = view.leader();
        return key != null && (isOverdue(key, timing(key).loopWait()) || noStandbyStreams());
    }

    /// Whether there are running standbys that should stream, and none of them does.
    public boolean noStandbyStreams() {
        List<Member> running =
                standbys()
                        .filter(member ->
                                member.state() == MemberState.RUNNING && !member.tags().noStream())
                        .toList();
        return !running.isEmpty() && running.stream().noneMatch(Member::reportsStreaming);
    }

    /// Joins names as in "db1, db2 or db3".
    public static String oneOf(List<String> names) {
        return names.size() < 2
                ? String.join("", names)
                : String.join(", ", names.subList(0, names.size() - 1)) + " or " + names.getLast();
    }

    /// An unreachable API alone proves nothing, because the fault may be the observer's. A leader
    /// that has missed its renewal deadline demotes itself, unless failsafe mode lets it continue.
    private boolean hasFailed(LeaderKey key) {
        if (evidence.unreachable().contains(key.name().value())) {
            return suspectsLeader();
        }
        LeaseTiming timing = timing(key);
        return isOverdue(key, timing.loopWait().plus(timing.retryTimeout()))
                && !config.failsafeMode();
    }

    private LeaseTiming timing(LeaderKey key) {
        Member leader = view.leaderMember();
        return config.timing(
                leader != null && leader.isTamada()
                        ? view.memberKinds(key.name())
                        : ClusterConfig.MemberKinds.WITH_PATRONI);
    }

    private @Nullable LeaseState lease(LeaderKey key) {
        LeaseState lease = evidence.lease();
        return lease != null && lease.leaseId() == key.leaseId() ? lease : null;
    }

    private boolean isOverdue(LeaderKey key, Duration limit) {
        LeaseState lease = lease(key);
        return lease != null && lease.sinceRenewal().compareTo(limit) >= 0;
    }

    private @Nullable LeaderChange leaseExpiry(LeaderKey key) {
        List<String> next = candidates();
        if (next.isEmpty() || config.pause()) {
            return null;
        }
        LeaseState lease = lease(key);
        return new LeaderChange(
                LeaderChangeKind.FAILOVER,
                LeaderChangePhase.LEASE_EXPIRY,
                next,
                inTransition(""),
                "the leader %s is not responding. Unless it recovers, its lease expires within %d s, and then %s takes over"
                        .formatted(
                                key.name(),
                                lease == null
                                        ? timing(key).ttl().toSeconds()
                                        : lease.remaining().toSeconds() + 1,
                                oneOf(next)));
    }

    private @Nullable LeaderChange stepDown(String leader, boolean asked) {
        List<String> next = successors();
        return next.isEmpty()
                ? null
                : new LeaderChange(
                        LeaderChangeKind.SWITCHOVER,
                        LeaderChangePhase.STEP_DOWN,
                        next,
                        inTransition(leader),
                        "%s is %s, and %s takes over"
                                .formatted(
                                        leader,
                                        asked ? "stepping down" : "shutting down",
                                        oneOf(next)));
    }

    private @Nullable LeaderChange election() {
        List<String> next =
                successors().stream().filter(it -> !evidence.declining().contains(it)).toList();
        if (next.isEmpty() || (config.pause() && dueRequest() == null)) {
            return null;
        }
        LeaderChangeKind kind = kind();
        return new LeaderChange(
                kind,
                LeaderChangePhase.ELECTION,
                next,
                inTransition(kind == LeaderChangeKind.SWITCHOVER ? formerLeader() : ""),
                "the leader lock is free, and %s takes over".formatted(oneOf(next)));
    }

    private @Nullable LeaderChange afterElection(String leader) {
        Member member = view.leaderMember();
        Predecessor before = evidence.predecessor();
        if (member == null
                || member.state() != MemberState.RUNNING
                || evidence.unreachable().contains(leader)
                || (before != null && before.name().equals(leader))) {
            return null;
        }
        boolean recent =
                before != null
                        && before.sinceElection() != null
                        && before.sinceElection().compareTo(RECONNECT_TIMEOUT) < 0;
        Set<String> waiting = inTransition(formerLeader());
        if (kind() == LeaderChangeKind.FAILOVER) {
            // The return of the failed leader is not part of the failover.
            waiting.remove(formerLeader());
        }
        if (!member.role().isLeading()) {
            // A primary that refuses the agent's login also publishes the role of a replica.
            boolean promotes =
                    recent
                            || member.role() == MemberRole.PROMOTED
                            || member.replayedLocation() != null;
            return promotes
                    ? new LeaderChange(
                            kind(),
                            LeaderChangePhase.PROMOTION,
                            List.of(),
                            waiting,
                            leader + " is the new leader and is being promoted")
                    : null;
        }
        return recent && !waiting.isEmpty()
                ? new LeaderChange(
                        kind(),
                        LeaderChangePhase.RECONNECTION,
                        List.of(),
                        waiting,
                        "%s is the new leader, and %s %s connecting to it"
                                .formatted(
                                        leader,
                                        String.join(", ", waiting),
                                        waiting.size() == 1 ? "is" : "are"))
                : null;
    }

    private LeaderChangeKind kind() {
        FailoverRequest request = dueRequest();
        Predecessor before = evidence.predecessor();
        // A leader that died during a switchover has lost its member key together with the lock.
        boolean asked =
                request != null
                        && request.leader() != null
                        && view.member(request.leader()) != null;
        return asked || (before != null && before.planned())
                ? LeaderChangeKind.SWITCHOVER
                : LeaderChangeKind.FAILOVER;
    }

    /// Empty if it is not known.
    private String formerLeader() {
        FailoverRequest request = dueRequest();
        Predecessor before = evidence.predecessor();
        if (request != null && request.leader() != null) {
            return request.leader();
        }
        return before == null ? "" : before.name();
    }

    /// The member that an operator has named, if it can take over; otherwise all candidates.
    private List<String> successors() {
        FailoverRequest request = dueRequest();
        Member named =
                request == null || request.candidate() == null
                        ? null
                        : view.member(request.candidate());
        if (request == null || named == null) {
            return candidates();
        }
        // A leader clears a request that it cannot carry out, and a manual failover overrides the
        // rules on lag and synchronous standbys.
        boolean overrides = view.leader() != null || request.leader() == null;
        boolean usable = overrides ? whyUnavailable(named) == null : whyIneligible(named) == null;
        return usable ? List.of(named.name().value()) : candidates();
    }

    /// @param steppingDown the member whose server may also be stopped or starting; empty for none.
    private Set<String> inTransition(String steppingDown) {
        Set<String> names = new TreeSet<>();
        for (Member member : view.members()) {
            String name = member.name().value();
            boolean expected =
                    name.equals(steppingDown)
                            ? TRANSITIONAL.contains(member.state())
                            : member.state() == MemberState.RUNNING;
            if (expected
                    && !evidence.unreachable().contains(name)
                    && MemberHealth.problem(view, member) != null) {
                names.add(name);
            }
        }
        return names;
    }

    private Stream<Member> standbys() {
        return view.members().stream().filter(member -> !member.equals(view.leaderMember()));
    }

    private @Nullable String whyUnavailable(Member member) {
        if (evidence.unreachable().contains(member.name().value())) {
            return "its agent does not answer";
        }
        if (member.state() != MemberState.RUNNING) {
            return "its server is " + member.state().text();
        }
        return member.tags().neverLeads() ? "its tags forbid a promotion" : null;
    }

    /// Why a standby cannot take over; null if nothing disqualifies it.
    public @Nullable String whyIneligible(Member member) {
        String reason = whyUnavailable(member);
        if (reason == null) {
            reason = member.whyNot();
        }
        return reason == null ? SyncRace.whyForbidden(member.name(), config, view) : reason;
    }

    private @Nullable FailoverRequest dueRequest() {
        FailoverRequest request = view.failover();
        if (request == null || request.scheduledAt() == null) {
            return request;
        }
        Long at = request.scheduledEpochMillis();
        return at != null && at <= evidence.nowEpochMillis() ? request : null;
    }
}
