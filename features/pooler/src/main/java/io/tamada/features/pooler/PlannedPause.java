package io.tamada.features.pooler;

import io.tamada.core.decision.RuleId;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.order.PoolerPause;
import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import io.tamada.features.api.FeatureThreads;
import io.tamada.features.api.PlannedStopHook.PlannedStop;
import io.tamada.postgres.pooler.LongTransactions;
import io.tamada.postgres.pooler.PooledServer;
import io.tamada.rest.control.JsonBody;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Pauses the poolers of all members before this member's server is stopped, and reports afterwards
/// what their clients have noticed.
final class PlannedPause {

    private static final Logger LOG = LoggerFactory.getLogger(PlannedPause.class);
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(1);

    private static final Duration RETRY_WINDOW = Duration.ofSeconds(2);

    private static final String REFUSED = "The poolers were not paused, because ";
    private static final String NEXT_STEPS =
            " Run tamada switchover or tamada restart with --wait TIME to wait for a moment without"
                    + " such transactions, or with --abort-transactions to proceed and abort them"
                    + " (REST: \"wait\": \"60s\", \"abort_transactions\": true).";

    private final MemberName self;
    private final PoolerPeers peers;
    private final LongTransactions transactions;
    private final TimeSource clock;
    private final FeatureThreads threads;
    private volatile @Nullable PoolerPauseAttempt attempt;
    private volatile @Nullable PoolerPause result;

    PlannedPause(
            MemberName self,
            PoolerPeers peers,
            PooledServer server,
            TimeSource clock,
            FeatureThreads threads) {
        this.self = self;
        this.peers = peers;
        this.transactions = new LongTransactions(server.settings(), server.sessions());
        this.clock = clock;
        this.threads = threads;
    }

    /// Answers as soon as the clients are paused, and returns when they have resumed.
    void run(PlannedStop stop) {
        PoolerPauseAttempt next = new PoolerPauseAttempt(stop, isRetry(stop.occasion()));
        attempt = next;
        next.run();
    }

    /// A request that waits makes an attempt every second, and only its first refusal is logged.
    private boolean isRetry(Monotonic occasion) {
        PoolerPause last = result;
        return last != null
                && last.refusal() != null
                && occasion.isBefore(last.at().plus(RETRY_WINDOW));
    }

    /// Measures the phases of the latest pause, and ends it if its switchover will not take place.
    void observed(Snapshot now) {
        PoolerPauseAttempt last = attempt;
        if (last == null) {
            return;
        }
        if (now.postgres().isDown()) {
            last.ended("stop");
        }
        if (last.leads && now.lease() instanceof LeaderLease.HeldByOther) {
            last.ended("election");
        }
        if (now.decision().rule() == RuleId.SWITCHOVER_STOPS || !now.postgres().isPrimary()) {
            last.awaitingStop.set(null);
        } else if (now.view() != null && now.view().failover() == null) {
            last.resumeEarly();
        }
    }

    boolean isOwn(Member member) {
        return member.name().equals(self);
    }

    /// Waits for the pause that was requested within this time to end, and returns its summary. The
    /// result is empty if there was no such pause.
    String summary(Duration timeout) {
        PoolerPauseAttempt last = attempt;
        return last == null
                        || last.occasion.plus(timeout).plus(RESPONSE_TIMEOUT).isBefore(clock.now())
                ? ""
                : last.summary.join();
    }

    private final class PoolerPauseAttempt {

        private final Monotonic occasion;
        private final List<Member> members;
        private final Duration budget;
        private final boolean leads;
        private final boolean isSwitchover;
        private final boolean abortTransactions;
        private final Consumer<@Nullable String> answerLoop;
        private final boolean repeatsRefusal;
        private final CompletableFuture<String> summary = new CompletableFuture<>();
        private final Map<String, Long> phases = new LinkedHashMap<>();
        private Monotonic phaseBegan;

        /// The members whose poolers are paused for a switchover, until it stops the server.
        private final AtomicReference<@Nullable List<Member>> awaitingStop =
                new AtomicReference<>();

        PoolerPauseAttempt(PlannedStop stop, boolean repeatsRefusal) {
            Snapshot now = stop.snapshot();
            this.occasion = stop.occasion();
            this.members =
                    Objects.requireNonNull(now.view()).members().stream()
                            .filter(Member::isTamada)
                            .toList();
            this.budget = now.config().pooling().pauseBudget();
            this.leads = now.postgres().isPrimary();
            this.isSwitchover = now.decision().rule() == RuleId.SWITCHOVER_PREPARES;
            this.abortTransactions = stop.abortTransactions();
            this.answerLoop = stop.answer();
            this.repeatsRefusal = repeatsRefusal;
            this.phaseBegan = occasion;
        }

        synchronized void ended(String phase) {
            Monotonic now = clock.now();
            if (phases.putIfAbsent(phase, phaseBegan.until(now).toMillis()) == null) {
                phaseBegan = now;
            }
        }

        void resumeEarly() {
            List<Member> paused = awaitingStop.getAndSet(null);
            if (paused != null) {
                LOG.info("resuming the poolers, because the switchover was refused or canceled");
                var _ = threads.start("resume-poolers", () -> resume(paused));
            }
        }

        private void resume(List<Member> paused) {
            var _ = peers.send(paused, step("resume"), RESPONSE_TIMEOUT);
        }

        void run() {
            try {
                report(send());
            } finally {
                // A caller that waits for the summary must not wait for an attempt that has failed.
                summary.complete("");
            }
        }

        private void report(String told) {
            if (told.startsWith(REFUSED) && repeatsRefusal) {
                LOG.debug("{}", told);
            } else {
                LOG.info("{}", told);
            }
            summary.complete(told.startsWith(REFUSED) ? told + NEXT_STEPS : told);
        }

        private String send() {
            // An unreachable member, or one that is slow on its first command, must not extend the
            // pause.
            Map<Member, JsonNode> reports =
                    peers.send(members, step("check"), RESPONSE_TIMEOUT.multipliedBy(2));
            List<Member> there = List.copyOf(reports.keySet());
            boolean mayRefuse = leads && !abortTransactions;
            List<String> old = mayRefuse ? longTransactions(reports) : List.of();
            if (!old.isEmpty()) {
                return refuse(old);
            }
            ended("preparation");
            awaitingStop.set(isSwitchover ? there : null);
            Map<Member, JsonNode> paused =
                    peers.send(there, step("pause"), budget.plus(RESPONSE_TIMEOUT));
            boolean drained =
                    paused.values().stream()
                            .allMatch(reported -> reported.path("drained").asBoolean(false));
            if (mayRefuse && !drained) {
                awaitingStop.set(null);
                resume(there);
                return refuse(longTransactions(peers.send(there, step("check"), RESPONSE_TIMEOUT)));
            }
            ended("pause");
            // An early request to resume may have overtaken the request to pause.
            awaitingStop.set(isSwitchover ? there : null);
            decide(null);
            Collection<JsonNode> waits =
                    peers.send(
                                    List.copyOf(paused.keySet()),
                                    step("await"),
                                    Pool.OUTAGE.plus(RESPONSE_TIMEOUT))
                            .values();
            String missed =
                    members.stream()
                            .filter(member -> !paused.containsKey(member))
                            .map(member -> member.name().value())
                            .collect(Collectors.joining(", "));
            return summary(waits)
                    + (drained
                            ? ""
                            : " Queries that were still running after the pause budget were"
                                    + " aborted.")
                    + (missed.isEmpty()
                            ? ""
                            : " The poolers of " + missed + " could not be paused.");
        }

        private List<String> longTransactions(Map<Member, JsonNode> reports) {
            return PooledBackends.among(transactions.olderThan(budget), reports.values());
        }

        private synchronized String summary(Collection<JsonNode> waits) {
            if (!waits.stream().allMatch(reported -> reported.has("waited_ms"))) {
                return "Pooled clients are still waiting for a server.";
            }
            ended(
                    !leads
                            ? "moving readers"
                            : phases.containsKey("election") ? "promotion" : "start");
            return "Pooled clients that waited: %d, for up to %d ms. Phases in ms: %s."
                    .formatted(
                            waits.stream()
                                    .mapToLong(reported -> reported.path("clients").asLong(0))
                                    .sum(),
                            waits.stream()
                                    .mapToLong(reported -> reported.path("waited_ms").asLong(0))
                                    .max()
                                    .orElse(0),
                            phases.entrySet().stream()
                                    .map(phase -> phase.getKey() + " " + phase.getValue())
                                    .collect(Collectors.joining(", ")));
        }

        private String refuse(List<String> transactions) {
            String why =
                    "transactions of pooled clients exceed tamada.pooling.pause_budget (%d ms)"
                                    .formatted(budget.toMillis())
                            + (transactions.isEmpty()
                                    ? ""
                                    : ": " + String.join("; ", transactions));
            decide(why);
            return REFUSED + why + ".";
        }

        private void decide(@Nullable String refusal) {
            result = new PoolerPause(occasion, clock.now(), refusal);
            answerLoop.accept(refusal);
        }

        private ObjectNode step(String name) {
            return JsonBody.empty().put("step", name).put("member", self.value());
        }
    }
}
