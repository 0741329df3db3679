package io.tamada.core.decision;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.failover.WalSource;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The rules by which a candidate fetches the WAL that it lacks from other standbys.
///
/// A member that is eligible without that WAL acquires the leader lock first, and fetches for a
/// limited time. A member that needs the WAL to become eligible fetches without the lock, so a
/// fetch that fails permits no promotion.
final class WalFetchRules {

    /// The leader gives up a source after this time without progress.
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(5);

    /// The leader delays its promotion by at most this time.
    private static final Duration FETCH_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private WalFetchRules() {}

    static List<WalSource> sources(Observation seen, ClusterView view, ServerStatus status) {
        return seen.self().tags().noStream()
                ? List.of()
                : WalSource.among(seen.peers(), seen.self().name(), status, seen.config(), view);
    }

    /// Fetches the WAL that keeps this member from being eligible. Returns null if no such WAL is
    /// reachable, or if the member that has it is expected to become the leader itself.
    ///
    /// @param isRequested whether a request names this member, so that the others wait for it.
    /// @param isEligible whether this member could acquire the leader lock with a given status.
    static @Nullable Decision asCandidate(
            Observation seen,
            ClusterView view,
            ServerStatus status,
            boolean isRequested,
            Predicate<ServerStatus> isEligible) {
        Monotonic since = Objects.requireNonNullElse(seen.memory().leaderlessSince(), seen.now());
        boolean defers = !isRequested && !Plans.passed(seen, since, seen.timing().ttl());
        List<WalSource> useful =
                sources(seen, view, status).stream()
                        .filter(it -> isEligible.test(it.fetchedBy(status)))
                        .toList();
        if (useful.isEmpty() || (defers && useful.stream().anyMatch(WalSource::competes))) {
            return null;
        }
        // The sources are tried in turn until one of them sends WAL.
        long turn = since.until(seen.now()).dividedBy(STALL_TIMEOUT);
        WalSource source =
                useful.stream()
                        .filter(it -> streamsFrom(it, status))
                        .findFirst()
                        .orElse(useful.get(Math.floorMod(turn, useful.size())));
        return fetch(seen, RuleId.RACE_FETCHES_WAL, source, status, Plans.SOON);
    }

    /// Delays the promotion of the leader while it receives WAL from the members that were ahead of
    /// it in the election. Returns null if the promotion can begin.
    static @Nullable Decision asLeader(Observation seen, ServerStatus status) {
        CandidateMemory memory = seen.memory().candidate();
        List<WalSource> left =
                memory.sources().stream().filter(it -> it.isAheadOf(status)).toList();
        CandidateMemory.Fetch last = memory.fetch();
        if (left.isEmpty()
                || (last != null && Plans.passed(seen, last.startedAt(), FETCH_TIMEOUT))) {
            return null;
        }
        Monotonic advancedAt =
                last != null
                                && last.position().equals(status.position())
                                && Objects.equals(last.replayed(), status.replayed())
                        ? last.advancedAt()
                        : seen.now();
        if (Plans.passed(seen, advancedAt, STALL_TIMEOUT)) {
            left = left.subList(1, left.size());
            advancedAt = seen.now();
        }
        var progress =
                new CandidateMemory.Fetch(
                        last == null ? seen.now() : last.startedAt(),
                        advancedAt,
                        status.position(),
                        status.replayed());
        Decision decision =
                left.isEmpty()
                        ? new Decision(
                                RuleId.LEADER_FETCHES_WAL,
                                "no member has sent it, so this member continues from "
                                        + status.position(),
                                Plans.alive(seen),
                                Plans.NO_DELAY)
                        : fetch(
                                seen,
                                RuleId.LEADER_FETCHES_WAL,
                                left.getFirst(),
                                status,
                                POLL_INTERVAL);
        return decision.remembering(new MemoryUpdate.Candidate(memory.fetching(left, progress)));
    }

    private static boolean streamsFrom(WalSource source, ServerStatus status) {
        return status.streaming() && source.upstream().equals(status.upstream());
    }

    private static Decision fetch(
            Observation seen, RuleId rule, WalSource source, ServerStatus status, Duration next) {
        List<Action> plan = new ArrayList<>();
        if (seen.takeover().detachment().active()) {
            // The term of the leader to which this member has pledged is over, and WAL that comes
            // from a standby confirms no commit.
            plan.add(new Action.ReattachStandby());
        }
        plan.addAll(
                streamsFrom(source, status)
                        ? Plans.alive(seen)
                        : Plans.alive(
                                seen,
                                Plans.instance(new PostgresCommand.FetchWal(source.upstream()))));
        boolean isRefused = !status.streaming() && source.upstream().equals(status.upstream());
        return new Decision(
                rule,
                source + (isRefused ? ", and this member has no replication connection to it" : ""),
                plan,
                next);
    }
}
