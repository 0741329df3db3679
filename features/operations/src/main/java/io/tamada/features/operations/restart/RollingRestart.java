package io.tamada.features.operations.restart;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepAction.ExecutionResult;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.features.operations.model.StepState;
import io.tamada.features.operations.restart.ClusterAccess.MemberResponse;
import io.tamada.rest.api.AccessRole;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.control.JsonBody;
import io.tamada.rest.control.TrialStartCheck;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Restarts the servers of a cluster one at a time. This class collects the facts for
/// [RollingRestartRules], and sends the requests that an operator would send by hand.
public final class RollingRestart implements OperationKind {

    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration START_CHECK_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration MEMBERSHIP_CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final StepCheck NO_ETCD = StepCheck.waiting("Waiting for etcd.");

    private final ClusterAccess cluster;
    private final Map<String, StepAction> actions;

    public RollingRestart(ClusterAccess cluster) {
        this.cluster = cluster;
        StepAction memberAction = new MemberAction(RollingRestartRules::decide);
        this.actions =
                Map.of(
                        RollingRestartPlanner.CHECK, this::checkMembers,
                        RollingRestartPlanner.SWITCHOVER, memberAction,
                        RollingRestartPlanner.RESTART, memberAction,
                        RollingRestartPlanner.RESTART_LEADER, memberAction,
                        RollingRestartPlanner.RESTART_IN_PLACE, memberAction);
    }

    @Override
    public String name() {
        return RollingRestartPlanner.KIND;
    }

    @Override
    public AccessRole role(JsonNode parameters) {
        return AccessRole.OPERATOR;
    }

    @Override
    public PlanResult plan(JsonNode parameters, ClusterView view) {
        return RollingRestartPlanner.plan(parameters, view);
    }

    @Override
    public Map<String, StepAction> actions() {
        return actions;
    }

    @Override
    public String summary(DurableOperation operation) {
        List<String> restarted = new ArrayList<>();
        StringBuilder skipped = new StringBuilder();
        for (OperationStep step : operation.steps()) {
            if (step.target().isEmpty() || step.action().equals(RollingRestartPlanner.SWITCHOVER)) {
                continue;
            }
            if (step.state() == StepState.DONE) {
                restarted.add(step.target());
            } else {
                skipped.append(' ').append(step.message());
            }
        }
        return (restarted.isEmpty()
                        ? "No member was restarted."
                        : "Restarted " + String.join(", ", restarted) + ".")
                + skipped;
    }

    private StepCheck checkMembers(DurableOperation operation, OperationStep step) {
        ClusterSurvey survey = survey();
        if (survey == null) {
            return NO_ETCD;
        }
        RollingRestartRules rules = new RollingRestartRules(operation, step, survey);
        StepCheck check = rules.recordStartTimes();
        List<String> problems =
                check.finding() == StepCheck.StepFinding.DONE
                        ? startProblems(operation, rules.plannedMembers())
                        : List.of();
        return problems.isEmpty() ? check : StepCheck.fail(String.join(" ", problems));
    }

    /// Runs the trial start on these members. A member without that check has no problem.
    private List<String> startProblems(DurableOperation operation, List<Member> members) {
        if (RollingRestartOptions.of(operation.parameters()).skipStartCheck()) {
            return List.of();
        }
        List<Member> asked = members.stream().filter(Member::isTamada).toList();
        List<MemberResponse> responses =
                cluster.send(
                        asked,
                        "POST",
                        TrialStartCheck.PATH,
                        "{}",
                        actor(operation),
                        START_CHECK_TIMEOUT);
        List<String> problems = new ArrayList<>();
        for (int i = 0; i < asked.size(); i++) {
            TrialStartCheck.TrialStartResult result =
                    TrialStartCheck.TrialStartResult.parse(responses.get(i).body());
            if (result != null && result.fails()) {
                problems.add(
                        "PostgreSQL on %s would not start again: %s. Fix the problem, or use --skip-start-check."
                                .formatted(asked.get(i).name(), result.summary()));
            }
        }
        return problems;
    }

    private @Nullable ClusterSurvey survey() {
        ClusterView view = cluster.view();
        if (view == null) {
            return null;
        }
        List<MemberResponse> responses =
                cluster.send(view.members(), "GET", "/patroni", null, "", STATUS_TIMEOUT);
        Map<String, ServerReport> reports = new HashMap<>();
        for (int i = 0; i < responses.size(); i++) {
            Member member = view.members().get(i);
            ObjectNode status = JsonBody.parse(responses.get(i).body());
            if (status != null && status.has("state")) {
                reports.put(member.name().value(), ServerReport.of(status, member));
            }
        }
        return new ClusterSurvey(view, reports);
    }

    private ExecutionResult send(
            DurableOperation operation, OperationStep step, MemberCommand command)
            throws InterruptedException {
        boolean isSwitchover =
                command.method().equals("POST") && command.path().equals("/switchover");
        // A restart runs the trial start itself. A switchover would only warn.
        List<String> problems =
                isSwitchover ? startProblems(operation, List.of(command.member())) : List.of();
        if (!problems.isEmpty()) {
            return new ExecutionResult.Unsuccessful(problems.getFirst());
        }
        Map<String, Object> body = new HashMap<>(command.body());
        body.putAll(command.extensions());
        MemberResponse response = await(operation, step, command, body);
        if (response.status() == 400
                && response.body().contains("Unknown filter")
                && !command.extensions().isEmpty()) {
            // Patroni and early releases of Tamada reject the fields for which they have no use.
            response = await(operation, step, command, command.body());
        }
        // The request of a previous runner may still be in progress.
        if (response.status() / 100 == 2
                || response.body().contains("restart already in progress")) {
            return new ExecutionResult.Finished();
        }
        String request =
                "%s %s on %s".formatted(command.method(), command.path(), command.member().name());
        return new ExecutionResult.Unsuccessful(
                response.status() == 0
                        ? "%s got no response: %s".formatted(request, response.body())
                        : "%s returned %d: %s"
                                .formatted(request, response.status(), response.body()));
    }

    /// Waits for the response. A machine that dies does not close its connections, so the wait also
    /// ends when the member's key has expired.
    private MemberResponse await(
            DurableOperation operation,
            OperationStep step,
            MemberCommand command,
            Map<String, Object> body)
            throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        String json = body.isEmpty() ? null : ApiJson.MAPPER.valueToTree(body).toString();
        FutureTask<MemberResponse> request =
                new FutureTask<>(
                        () ->
                                cluster.send(
                                                List.of(command.member()),
                                                command.method(),
                                                command.path(),
                                                json,
                                                actor(operation),
                                                step.timeout())
                                        .getFirst());
        Thread.ofPlatform().name("rolling-restart-request").daemon().start(request);
        try {
            while (true) {
                try {
                    return request.get(MEMBERSHIP_CHECK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
                } catch (TimeoutException _) {
                    ClusterView view = cluster.view();
                    if (view != null && view.member(command.member().name()) == null) {
                        return new MemberResponse(0, "its agent has stopped");
                    }
                }
            }
        } catch (ExecutionException bug) {
            throw new IllegalStateException(bug);
        } finally {
            request.cancel(true);
        }
    }

    private static String actor(DurableOperation operation) {
        return "operation %s by %s".formatted(operation.id(), operation.actor());
    }

    private final class MemberAction implements StepAction {

        private final Function<RollingRestartRules, RestartDecision> rule;

        MemberAction(Function<RollingRestartRules, RestartDecision> rule) {
            this.rule = rule;
        }

        @Override
        public StepCheck check(DurableOperation operation, OperationStep step) {
            return decide(operation, step).check();
        }

        /// Decides again, so that a runner that was frozen does not act on old facts.
        @Override
        public ExecutionResult execute(DurableOperation operation, OperationStep step)
                throws InterruptedException {
            MemberCommand command = decide(operation, step).command();
            return command == null
                    ? new ExecutionResult.Finished()
                    : send(operation, step, command);
        }

        @Override
        public StepAction undo() {
            return new MemberAction(RollingRestartRules::undo);
        }

        private RestartDecision decide(DurableOperation operation, OperationStep step) {
            ClusterSurvey survey = survey();
            return survey == null
                    ? RestartDecision.of(NO_ETCD)
                    : rule.apply(new RollingRestartRules(operation, step, survey));
        }
    }
}
