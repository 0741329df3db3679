package io.tamada.features.operations.restart;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.cluster.MemberHealth;
import io.tamada.core.decision.RuleId;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.MemberTags;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.StepCheck;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Decides what one step of a rolling restart does next. The decision is a pure function of the
/// stored operation and a survey of the cluster, so any runner can take over at any time.
///
/// A member counts as restarted when its postmaster has another start time than at the beginning of
/// the operation, whatever has caused that. A switchover or a crash therefore saves a restart.
final class RollingRestartRules {

    private static final String START_TIME_NOTE = "start_time.";
    private static final String HEALTHY_NOTE = "healthy.";

    private final DurableOperation operation;
    private final OperationStep step;
    private final ClusterSurvey survey;
    private final ClusterView view;
    private final RollingRestartOptions options;

    RollingRestartRules(DurableOperation operation, OperationStep step, ClusterSurvey survey) {
        this.operation = operation;
        this.step = step;
        this.survey = survey;
        this.view = survey.view();
        this.options = RollingRestartOptions.of(operation.parameters());
    }

    /// The first step records the start time of each postmaster, and which members are healthy.
    StepCheck recordStartTimes() {
        Map<String, String> notes = new HashMap<>();
        for (Member member : plannedMembers()) {
            ServerReport report = survey.report(member);
            if (report == null || !report.isRunning()) {
                return StepCheck.waiting(notRunning(member, report));
            }
            notes.put(START_TIME_NOTE + member.name(), report.startTime());
        }
        for (Member member : view.members()) {
            if (MemberHealth.problem(view, member) == null) {
                notes.put(HEALTHY_NOTE + member.name(), "true");
            }
        }
        return StepCheck.done("The members are ready.").noting(notes);
    }

    /// Decides for a step that switches over from a member or restarts it.
    RestartDecision decide() {
        Member member = view.member(step.target());
        ServerReport report = member == null ? null : survey.report(member);
        boolean isSwitchover = step.action().equals(RollingRestartPlanner.SWITCHOVER);
        if (step.executed() && !isSwitchover && report != null && report.hasFailedToRestart()) {
            return RestartDecision.of(
                    StepCheck.fail(
                            "The state of %1$s is \"%2$s\". Run tamada why %1$s for the reason."
                                    .formatted(step.target(), report.state())));
        }
        Member leader = view.leaderMember();
        ServerReport primary = leader == null ? null : survey.report(leader);
        if (leader == null || primary == null || !serves(primary)) {
            return RestartDecision.waiting("Waiting for a running leader.");
        }
        if (isSwitchover && !leader.equals(member)) {
            String message = leader.name() + " is the leader.";
            return RestartDecision.of(
                    step.executed() ? StepCheck.done(message) : StepCheck.skip(message));
        }
        if (member == null) {
            // If a member vanishes during its own restart, the next one must not be put at risk.
            return step.executed()
                    ? RestartDecision.waiting(
                            "Waiting for the agent of %s, which has stopped."
                                    .formatted(step.target()))
                    : RestartDecision.of(
                            StepCheck.skip(
                                    "%s was not restarted, because its agent is down."
                                            .formatted(step.target())));
        }
        if (report == null || !report.isRunning()) {
            return RestartDecision.waiting(notRunning(member, report));
        }
        if (!operation.notes().containsKey(START_TIME_NOTE + member.name())) {
            return RestartDecision.of(
                    StepCheck.waiting("%s has returned.".formatted(member.name()))
                            .noting(Map.of(START_TIME_NOTE + member.name(), report.startTime())));
        }
        if (isRestarted(member)) {
            return RestartDecision.of(
                    isSwitchover
                            ? StepCheck.skip(
                                    "%s has already been restarted.".formatted(member.name()))
                            : verify(member, report, primary));
        }
        if (options.isRecentEnough(report.version())) {
            return RestartDecision.of(
                    StepCheck.skip(
                            "%s already runs PostgreSQL %s."
                                    .formatted(member.name(), report.versionText())));
        }
        StepCheck obstacle = obstacle(member, leader);
        if (obstacle != null) {
            return RestartDecision.of(obstacle);
        }
        return member.equals(leader)
                ? forLeader(leader, primary)
                : forStandby(member, report, primary);
    }

    /// Withdraws a request of this step that is still waiting for long transactions. A restart that
    /// has begun cannot be undone.
    RestartDecision undo() {
        Member member = view.member(step.target());
        ServerReport report = member == null ? null : survey.report(member);
        if (member != null
                && report != null
                && options.waitDuration().isPositive()
                && step.failures() == 0) {
            FailoverRequest request = view.failover();
            if (request != null
                    && request.isLeader(member.name())
                    && request.scheduledAt() == null
                    && request.isCancellable()) {
                return send(
                        "Withdrawing the switchover.",
                        new MemberCommand(member, "DELETE", "/switchover", Map.of(), Map.of()));
            }
            if (report.rule().equals(RuleId.RESTART_PREPARES.code())
                    && member.scheduledRestart() == null) {
                return send(
                        "Withdrawing the restart.",
                        new MemberCommand(member, "DELETE", "/restart", Map.of(), Map.of()));
            }
        }
        return RestartDecision.of(
                StepCheck.skip("A restart or switchover that has begun is not reversed."));
    }

    private StepCheck verify(Member member, ServerReport report, ServerReport primary) {
        String restarted =
                "%s has been restarted and runs PostgreSQL %s"
                        .formatted(member.name(), report.versionText());
        String pending =
                report.pendingRestart() ? " It needs another restart for a changed parameter." : "";
        if (member.equals(view.leaderMember())) {
            return StepCheck.done(restarted + " as the leader." + pending);
        }
        if (isExcusedFromStreaming(member, report)) {
            return StepCheck.done(restarted + ". It is not expected to catch up." + pending);
        }
        StepCheck behind = catchUp("position_after.", member, report, primary);
        return behind != null
                ? behind
                : StepCheck.done(restarted + ". It streams and has caught up." + pending);
    }

    /// Returns why no server may be stopped now, or null.
    private @Nullable StepCheck obstacle(Member member, Member leader) {
        if (RollingRestartPlanner.config(view).pause()) {
            return StepCheck.waiting(
                    "Waiting for tamada cluster resume, because the cluster is paused.");
        }
        FailoverRequest request = view.failover();
        if (request != null && (request.scheduledAt() == null || member.equals(leader))) {
            return StepCheck.waiting("Waiting for the switchover %s.".formatted(request));
        }
        for (Member other : view.members()) {
            ServerReport report = survey.report(other);
            if (report != null && report.isAboutToStop()) {
                return StepCheck.waiting(
                        "Waiting for the restart of %s to finish.".formatted(other.name()));
            }
            if (other.equals(member) || other.equals(leader) || !mustBeHealthy(other)) {
                continue;
            }
            if (report == null || !report.isRunning()) {
                return StepCheck.waiting(notRunning(other, report));
            }
            if (!streams(report) && !isExcusedFromStreaming(other, report)) {
                return notStreaming(other);
            }
        }
        return null;
    }

    /// A member outside the plan is ignored only if it was already unhealthy at the first step.
    private boolean mustBeHealthy(Member member) {
        return plannedMembers().contains(member)
                || operation.notes().containsKey(HEALTHY_NOTE + member.name());
    }

    private RestartDecision forStandby(Member member, ServerReport report, ServerReport primary) {
        // A standby starts with a lowered parameter only after it has replayed the primary's
        // change.
        StepCheck behind =
                isExcusedFromStreaming(member, report)
                        ? null
                        : catchUp("position_before.", member, report, primary);
        return behind != null ? RestartDecision.of(behind) : restart(member, MemberRole.REPLICA);
    }

    private RestartDecision forLeader(Member leader, ServerReport primary) {
        if (step.failures() > 0 && options.waitDuration().isPositive()) {
            // Another attempt would wait for the whole time again.
            return RestartDecision.of(StepCheck.fail(step.error()));
        }
        List<Member> candidates =
                step.action().equals(RollingRestartPlanner.RESTART_IN_PLACE)
                        ? List.of()
                        : view.members().stream().filter(this::isCandidate).toList();
        if (candidates.isEmpty()) {
            if (!mayRestartInPlace(leader)) {
                return RestartDecision.waiting(
                        "Waiting for a standby that can take over from %s."
                                .formatted(leader.name()));
            }
            return step.action().equals(RollingRestartPlanner.SWITCHOVER)
                    ? RestartDecision.of(
                            StepCheck.skip(
                                    "No standby can take over, so the leader is restarted in place."))
                    : restart(leader, Objects.requireNonNull(primary.role()));
        }
        return candidates.stream()
                .filter(candidate -> isReady(candidate, primary))
                .min(
                        Comparator.comparing((Member candidate) -> !isRestarted(candidate))
                                .thenComparingInt(candidate -> -candidate.tags().failoverPriority())
                                .thenComparing(candidate ->
                                        !candidate.collations().matches(view.leaderCollations()))
                                .thenComparing(Member::name))
                .map(candidate ->
                        send(
                                "Switching over from %s to %s."
                                        .formatted(leader.name(), candidate.name()),
                                new MemberCommand(
                                        leader,
                                        "POST",
                                        "/switchover",
                                        Map.of(
                                                "leader",
                                                leader.name().value(),
                                                "candidate",
                                                candidate.name().value()),
                                        stopOptions())))
                .orElseGet(() ->
                        RestartDecision.waiting(
                                "Waiting for a standby that is within maximum_lag_on_failover%s."
                                        .formatted(
                                                needsSynchronousCandidate()
                                                        ? " and synchronous"
                                                        : "")));
    }

    /// A restart in place interrupts all clients, so a standby that is merely unreachable or
    /// disconnected must not cause one. It is allowed if the plan has warned about it, or if the
    /// standbys report a lasting reason that the plan could not know.
    private boolean mayRestartInPlace(Member leader) {
        if (step.action().equals(RollingRestartPlanner.RESTART_LEADER)
                || step.action().equals(RollingRestartPlanner.RESTART_IN_PLACE)) {
            return true;
        }
        List<Member> standbys =
                view.members().stream()
                        .filter(member -> !member.equals(leader))
                        .filter(member -> RollingRestartPlanner.mayTakeOver(view, member))
                        .toList();
        return !standbys.isEmpty() && standbys.stream().allMatch(this::reportsIneligibility);
    }

    private boolean reportsIneligibility(Member standby) {
        ServerReport report = survey.report(standby);
        return report != null && (report.delayed() || report.lacksFencing());
    }

    private boolean isCandidate(Member member) {
        ServerReport report = survey.report(member);
        return report != null
                && streams(report)
                && !report.delayed()
                && !report.lacksFencing()
                && RollingRestartPlanner.mayTakeOver(view, member);
    }

    private boolean isReady(Member candidate, ServerReport primary) {
        long lag = primary.replayed() - Objects.requireNonNull(survey.report(candidate)).received();
        return lag <= RollingRestartPlanner.config(view).maximumLagOnFailoverBytes()
                && (!needsSynchronousCandidate()
                        || RollingRestartPlanner.isSynchronous(view, candidate));
    }

    private boolean needsSynchronousCandidate() {
        ClusterConfig config = RollingRestartPlanner.config(view);
        return config.synchronous().isOn() && !config.standbyCluster();
    }

    /// The member refuses the request if its role has changed, so that a late request cannot stop a
    /// server that has been promoted in the meantime.
    private RestartDecision restart(Member member, MemberRole role) {
        Map<String, Object> body = new HashMap<>(Map.of("role", role.text()));
        Map<String, Object> extensions = role.isLeading() ? stopOptions() : new HashMap<>();
        if (options.timeout() != null && role.isLeading()) {
            body.put("timeout", options.timeout());
        }
        if (options.skipStartCheck()) {
            extensions.put("skip_start_check", true);
        }
        return send(
                "Restarting %s.".formatted(member.name()),
                new MemberCommand(member, "POST", "/restart", body, extensions));
    }

    private Map<String, Object> stopOptions() {
        Map<String, Object> fields = new HashMap<>();
        if (options.waitDuration().isPositive()) {
            fields.put("wait", options.waitDuration().toMillis() + "ms");
        }
        if (options.abortTransactions()) {
            fields.put("abort_transactions", true);
        }
        return fields;
    }

    private static RestartDecision send(String message, MemberCommand command) {
        return new RestartDecision(StepCheck.execute(message), command);
    }

    /// Returns null once the standby streams and has reached the position that the leader had when
    /// this was first checked. Unlike a limit on the lag, that goal is also reached under heavy
    /// load.
    private @Nullable StepCheck catchUp(
            String notePrefix, Member member, ServerReport report, ServerReport primary) {
        if (!streams(report)) {
            return notStreaming(member);
        }
        String note = notePrefix + member.name();
        String noted = operation.notes().get(note);
        // After a failover, the new leader can be behind the noted position.
        long goal =
                noted == null
                        ? primary.replayed()
                        : Math.min(Long.parseLong(noted), primary.replayed());
        // Patroni does not report an apply delay, and a delayed standby is tagged nofailover.
        long reached = member.tags().neverLeads() ? report.received() : report.replayed();
        return reached >= goal
                ? null
                : StepCheck.waiting("Waiting for %s to catch up.".formatted(member.name()))
                        .noting(Map.of(note, Long.toString(goal)));
    }

    /// A delayed standby starts no WAL receiver until it has replayed the WAL that it has. A
    /// standby that serves neither failovers nor readers is taken for a delayed one if it does not
    /// stream.
    private static boolean isExcusedFromStreaming(Member member, ServerReport report) {
        MemberTags tags = member.tags();
        return report.role() == MemberRole.REPLICA
                && (report.delayed()
                        || tags.noStream()
                        || (!member.isTamada()
                                && tags.neverLeads()
                                && tags.noLoadBalance()
                                && !report.streaming()));
    }

    private boolean isRestarted(Member member) {
        ServerReport report = survey.report(member);
        String before = operation.notes().get(START_TIME_NOTE + member.name());
        return report != null
                && report.isRunning()
                && before != null
                && !before.equals(report.startTime());
    }

    /// The members of the plan whose agents are up.
    List<Member> plannedMembers() {
        List<String> targets = RollingRestartPlanner.targets(operation);
        return view.members().stream()
                .filter(member -> targets.contains(member.name().value()))
                .toList();
    }

    private static boolean serves(ServerReport leader) {
        return leader.isRunning()
                && leader.role() != null
                && leader.role().isLeading()
                && !leader.blocksClients();
    }

    private static boolean streams(ServerReport report) {
        return report.isRunning() && report.role() == MemberRole.REPLICA && report.streaming();
    }

    private static StepCheck notStreaming(Member member) {
        return StepCheck.waiting("Waiting for %s to stream.".formatted(member.name()));
    }

    private static String notRunning(Member member, @Nullable ServerReport report) {
        return report == null
                ? "Waiting for the REST API of %s, which is not responding."
                        .formatted(member.name())
                : "Waiting for PostgreSQL on %s (%s).".formatted(member.name(), report.state());
    }
}
