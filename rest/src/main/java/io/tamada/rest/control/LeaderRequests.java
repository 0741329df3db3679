package io.tamada.rest.control;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.failover.FailsafeRaceRule;
import io.tamada.core.failover.PromotionFacts;
import io.tamada.core.failover.PromotionRule;
import io.tamada.core.failover.PromotionVerdict;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.loop.SnapshotHolder;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.port.ClusterStore.WriteResult;
import io.tamada.core.port.ControlStore;
import io.tamada.core.port.ControlStore.ClusterReadResult;
import io.tamada.core.port.PeerProbe;
import io.tamada.core.switchover.CollationPreference;
import io.tamada.core.switchover.SlotReadiness;
import io.tamada.platform.runtime.IsoTimestamp;
import io.tamada.rest.api.AccessRole;
import io.tamada.rest.api.Account;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// `/switchover` and `/failover`: writes the request, and waits for what comes of it. The deciding
/// is done by the members themselves.
final class LeaderRequests {

    private static final Logger LOG = LoggerFactory.getLogger(LeaderRequests.class);

    private static final String SCHEDULED_AT = "scheduled_at";
    private static final Duration DCS_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration PEER_TIMEOUT = Duration.ofSeconds(2);

    /// The minimum time for which the caller waits for the result of a request, as in Patroni.
    private static final Duration RESULT_TIMEOUT = Duration.ofSeconds(20);

    /// @param waits pauses between two polls of etcd.
    record LeaderRequestPorts(
            ControlStore store,
            PeerProbe peers,
            PlannedStopReport stopReport,
            SnapshotHolder snapshots,
            ResultWaiter waits) {}

    enum LeaderAction {
        SWITCHOVER,
        FAILOVER;

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }

        String title() {
            return this == SWITCHOVER ? "Switchover" : "Failover";
        }

        /// "switch", "fail": what is done over.
        String verb() {
            return this == SWITCHOVER ? "switch" : "fail";
        }
    }

    private record RequestedChange(
            LeaderAction action,
            @Nullable String leader,
            @Nullable String candidate,
            @Nullable String scheduledAt,
            FailoverRequest.FailoverOptions options,
            boolean explain) {

        FailoverRequest request() {
            return new FailoverRequest(leader, candidate, null, null, 0, options);
        }
    }

    private final LeaderRequestPorts ports;

    LeaderRequests(LeaderRequestPorts ports) {
        this.ports = ports;
    }

    /// `member` is what older clients call the candidate.
    static final Set<String> FIELDS =
            Set.of(
                    "leader",
                    "candidate",
                    "member",
                    "site",
                    SCHEDULED_AT,
                    RequestOptions.WAIT,
                    RequestOptions.ABORT_TRANSACTIONS,
                    RequestOptions.ALLOW_SLOT_LOSS,
                    RequestOptions.FORMER_PRIMARY_IS_OFF,
                    RequestOptions.LOSSLESS);

    private static @Nullable String whyNotUnderstood(ObjectNode body) {
        JsonNode at = body.path(SCHEDULED_AT);
        return at.isString() && at.stringValue(null).isBlank()
                ? SCHEDULED_AT + " is empty; omit it to act immediately"
                : null;
    }

    /// @param explain whether reasons are appended to Patroni's sentences. Patroni's clients get
    ///     the sentence alone, because some of them compare the whole body.
    /// @param onRisk receives the description of a failover that may lose commits, before it is
    ///     requested.
    CommandResponse post(
            LeaderAction asked,
            ObjectNode body,
            Instant now,
            boolean explain,
            Account account,
            Consumer<String> onRisk) {
        String unclear = whyNotUnderstood(body);
        if (unclear != null) {
            return CommandResponse.ofMessage(400, unclear);
        }
        String invalid = whyOptionsInvalid(asked, body);
        if (invalid != null) {
            return CommandResponse.ofMessage(400, invalid);
        }
        if (JsonBody.booleanValue(body, RequestOptions.ALLOW_SLOT_LOSS)
                && account.role() != AccessRole.ADMIN) {
            return CommandResponse.ofMessage(
                    403, "discarding replication slots requires the role admin");
        }
        String leader = JsonBody.text(body, "leader");
        String candidate = JsonBody.text(body, "candidate");
        if (candidate == null) {
            candidate = JsonBody.text(body, "member");
        }
        String at = JsonBody.text(body, SCHEDULED_AT);
        LOG.info(
                "received {} request with leader={} candidate={} scheduled_at={}",
                asked.label(),
                leader,
                candidate,
                at);
        if (!(ports.store().read(DCS_TIMEOUT)
                instanceof ClusterReadResult.Seen(ClusterView view, _))) {
            return CommandResponse.ofMessage(503, "the cluster state cannot be read from etcd");
        }
        ClusterConfig config = view.config() == null ? ClusterConfig.DEFAULTS : view.config();
        CommandResponse refused = whyRefused(asked, leader, candidate, at, config.pause());
        if (refused != null) {
            return refused;
        }
        String scheduled = null;
        if (at != null) {
            switch (Schedule.parse(at, asked.label(), now)) {
                case Schedule.Refused(CommandResponse response) -> {
                    return response;
                }
                case Schedule.At(OffsetDateTime time) -> scheduled = IsoTimestamp.of(time);
            }
        }
        LeaderAction action = asked;
        if (asked == LeaderAction.FAILOVER && leader != null) {
            LOG.warn(
                    "received failover request with leader specified - performing switchover instead");
            action = LeaderAction.SWITCHOVER;
        }
        FailoverRequest.FailoverOptions options =
                new FailoverRequest.FailoverOptions(
                        RequestOptions.stop(body),
                        JsonBody.booleanValue(body, RequestOptions.ALLOW_SLOT_LOSS),
                        view.leader() == null
                                        && JsonBody.booleanValue(
                                                body, RequestOptions.FORMER_PRIMARY_IS_OFF)
                                ? FailsafeRaceRule.newestTimeline(view)
                                : null,
                        candidate == null ? JsonBody.text(body, "site") : null,
                        leader == null && JsonBody.booleanValue(body, RequestOptions.LOSSLESS));
        RequestedChange wanted =
                new RequestedChange(action, leader, candidate, scheduled, options, explain);
        // Without a leader, a scheduled switchover promotes its candidate whatever its lag is. A
        // role
        // that may not fail over can therefore schedule only what would be possible now.
        if (scheduled == null || account.role() != AccessRole.ADMIN) {
            CandidateCheck.CandidateRefusal refusal =
                    new CandidateCheck(ports.peers(), wanted.request(), view).refusal();
            if (refusal != null) {
                return CommandResponse.ofMessage(412, text(refusal, wanted));
            }
        }
        if (options.formerPrimaryOff() != null) {
            LOG.warn(
                    "The operator confirms that the former primary is off; {} may be promoted even if the failsafe key does not name it",
                    candidate);
        }
        Member named = candidate == null ? null : view.member(candidate);
        if (named != null && leader == null && !options.lossless()) {
            reportRisk(named.name(), view, config, onRisk);
        }
        return write(wanted, view, config);
    }

    private void reportRisk(
            MemberName candidate, ClusterView view, ClusterConfig config, Consumer<String> onRisk) {

        PromotionVerdict verdict =
                PromotionRule.decide(
                        PromotionFacts.ManualFailover.gather(
                                candidate,
                                config,
                                view,
                                members -> ports.peers().query(members, PEER_TIMEOUT)));
        if (!verdict.isSafe()) {
            String text =
                    "A failover to %s was requested. %s".formatted(candidate, verdict.warning());
            LOG.warn("{}", text);
            onRisk.accept(text);
        }
    }

    private static @Nullable String whyOptionsInvalid(LeaderAction asked, ObjectNode body) {
        String invalid = RequestOptions.whyInvalid(body);
        if (invalid != null) {
            return invalid;
        }
        if (asked == LeaderAction.FAILOVER && JsonBody.text(body, "leader") == null) {
            return RequestOptions.stop(body).waitTime().isPositive()
                    ? RequestOptions.WAIT
                            + " applies to a switchover only; a failover does not wait"
                    : null;
        }
        return JsonBody.booleanValue(body, RequestOptions.FORMER_PRIMARY_IS_OFF)
                ? RequestOptions.FORMER_PRIMARY_IS_OFF
                        + " applies only to a failover that names no leader"
                : null;
    }

    static @Nullable CommandResponse whyRefused(
            LeaderAction asked,
            @Nullable String leader,
            @Nullable String candidate,
            @Nullable String at,
            boolean paused) {
        String why = null;
        if (asked == LeaderAction.FAILOVER && candidate == null) {
            why = "Failover could be performed only to a specific candidate";
        } else if (asked == LeaderAction.SWITCHOVER && leader == null) {
            why = "Switchover could be performed only from a specific leader";
        } else if (at != null && asked == LeaderAction.FAILOVER) {
            why = "Failover can't be scheduled";
        } else if (at != null && paused) {
            why = "Can't schedule switchover in the paused state";
        } else if (paused && candidate == null) {
            why = "Switchover is possible only to a specific candidate in a paused state";
        } else if (leader != null && leader.equals(candidate)) {
            why = "Switchover target and source are the same";
        }
        return why == null ? null : CommandResponse.ofMessage(400, why);
    }

    private CommandResponse write(RequestedChange wanted, ClusterView view, ClusterConfig config) {
        long sentNanos = System.nanoTime();
        WriteResult result =
                ports.store()
                        .request(
                                wanted.leader(),
                                wanted.candidate(),
                                wanted.scheduledAt(),
                                wanted.options(),
                                DCS_TIMEOUT);
        if (!(result instanceof WriteResult.Done)) {
            return CommandResponse.ofMessage(503, "failed to write failover key into DCS");
        }
        if (wanted.scheduledAt() != null) {
            return CommandResponse.ofMessage(
                    202,
                    wanted.action().title()
                            + " scheduled"
                            + collationWarning(wanted.candidate(), view));
        }
        CommandResponse response = result(wanted, view, config);
        Member stopped = view.leaderMember();
        return stopped == null || wanted.action() == LeaderAction.FAILOVER
                ? response
                : response.followedBy(
                        ports.stopReport()
                                .describe(
                                        stopped, Duration.ofNanos(System.nanoTime() - sentNanos)));
    }

    /// Polls etcd until another member is the leader or the request has been removed.
    private CommandResponse result(
            RequestedChange wanted, ClusterView before, ClusterConfig config) {
        Duration twoCycles = config.loopWait().multipliedBy(2);
        Duration timeout =
                (twoCycles.compareTo(RESULT_TIMEOUT) > 0 ? twoCycles : RESULT_TIMEOUT)
                        .plus(wanted.options().stop().waitTime());
        Member former = before.leaderMember();
        ResultWaiter.ResultWait deadline =
                ports.waits()
                        .until(
                                former == null || former.usableSlots() == null
                                        ? timeout
                                        : timeout.plus(SlotReadiness.TIMEOUT));
        while (deadline.pause()) {
            if (!(ports.store().read(DCS_TIMEOUT)
                    instanceof ClusterReadResult.Seen(ClusterView view, _))) {
                continue;
            }
            LeaderKey leader = view.leader();
            if (leader != null
                    && (before.leader() == null || !leader.name().equals(before.leader().name()))) {
                String name = leader.name().value();
                return CommandResponse.ofMessage(
                        200,
                        success(wanted, name)
                                + siteWarning(wanted, leader, view)
                                + collationWarning(name, before));
            }
            if (view.failover() == null && leader != null) {
                return CommandResponse.ofMessage(
                        503, wanted.action().title() + " failed" + whyFailed(wanted, view));
            }
        }
        return CommandResponse.ofMessage(
                503, wanted.action().title() + " status unknown" + whyPending(wanted));
    }

    private static String siteWarning(RequestedChange wanted, LeaderKey leader, ClusterView view) {
        return wanted.candidate() != null || wanted.request().allows(leader.name(), view)
                ? ""
                : "\nWarning: "
                        + CommandResponse.plain(
                                "%s is not in the site %s."
                                        .formatted(leader.name(), wanted.options().site()));
    }

    private static String collationWarning(@Nullable String candidate, ClusterView before) {
        String warning = candidate == null ? null : CollationPreference.warning(candidate, before);
        if (warning == null) {
            return "";
        }
        LOG.warn("{}", warning);
        return "\nWarning: " + CommandResponse.plain(warning);
    }

    /// The leader has removed the request. The checks are repeated to find its reason.
    private String whyFailed(RequestedChange wanted, ClusterView view) {
        CandidateCheck check = new CandidateCheck(ports.peers(), wanted.request(), view);
        String slots = check.slotRefusal();
        if (slots != null) {
            return "\n" + slots;
        }
        CandidateCheck.CandidateRefusal refusal = wanted.explain() ? check.refusal() : null;
        if (refusal != null) {
            return "\n" + text(refusal, wanted);
        }
        Duration wait = wanted.options().stop().waitTime();
        if (wait.isPositive()) {
            return "\nThe request was cancelled, or its wait of %d s has expired."
                    .formatted(wait.toSeconds());
        }
        return wanted.explain() && view.leader() != null
                ? "\n%s is still the leader. It has refused the request, or the request was cancelled. The leader's log has the reason."
                        .formatted(view.leader().name())
                : "";
    }

    /// Only the candidate itself knows why it has not taken the free leader lock.
    private String whyPending(RequestedChange wanted) {
        if (!wanted.explain()) {
            return "";
        }
        Snapshot now = ports.snapshots().latest();
        Member self = now == null ? null : now.self();
        return now != null
                        && self != null
                        && now.whyNot() != null
                        && wanted.request().isCandidate(self.name())
                ? "\n"
                        + CommandResponse.plain(
                                "The request is still pending. %s has not taken over: %s."
                                        .formatted(self.name(), now.whyNot()))
                : "\nThe request is still pending. `tamada why` shows what the members are waiting for.";
    }

    private static String text(CandidateCheck.CandidateRefusal refusal, RequestedChange wanted) {
        return !refusal.reasons().isEmpty() && (wanted.explain() || refusal.hasOverride())
                ? refusal.message() + "\n" + refusal.reasons()
                : refusal.message();
    }

    private static String success(RequestedChange wanted, String leader) {
        String verb = wanted.action().verb();
        return wanted.candidate() == null || wanted.candidate().equals(leader)
                ? "Successfully %sed over to \"%s\"".formatted(verb, leader)
                : "%s%sed over to \"%s\" instead of \"%s\""
                        .formatted(
                                verb.substring(0, 1).toUpperCase(Locale.ROOT),
                                verb.substring(1),
                                leader,
                                wanted.candidate());
    }

    /// Cancels a switchover that is scheduled or waiting.
    CommandResponse delete() {
        if (!(ports.store().read(DCS_TIMEOUT)
                instanceof ClusterReadResult.Seen(ClusterView view, _))) {
            return CommandResponse.ofMessage(503, "the cluster state cannot be read from etcd");
        }
        FailoverRequest request = view.failover();
        if (request == null || !request.isCancellable()) {
            return CommandResponse.ofMessage(404, "no switchover is scheduled");
        }
        return switch (ports.store().clearRequest(request.revision(), DCS_TIMEOUT)) {
            case WriteResult.Done() ->
                    CommandResponse.ofMessage(200, "scheduled switchover deleted");
            case WriteResult.Refused(String reason) -> CommandResponse.ofMessage(409, reason);
            case WriteResult.Unknown(String reason) -> CommandResponse.ofMessage(503, reason);
        };
    }
}
