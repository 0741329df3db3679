package io.tamada.features.operations.restart;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.api.MemberClient;
import io.tamada.features.api.MemberResponse;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.features.operations.model.StepDefinition;
import io.tamada.features.operations.model.StepMove;
import io.tamada.features.operations.model.StepState;
import io.tamada.rest.api.AccessRole;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.UnavailableException;
import io.tamada.rest.control.JsonBody;
import io.tamada.rest.control.TrialStartCheck;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Restarts the servers of a cluster one at a time. This class collects the facts for
/// [RollingRestartRules], and sends the requests that an operator would send by hand.
public final class RollingRestart implements OperationKind {

    private static final Duration START_CHECK_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration MEMBERSHIP_CHECK_INTERVAL = Duration.ofSeconds(1);

    private final ClusterAccess cluster;
    private final Map<String, StepAction> actions;

    public RollingRestart(ClusterAccess cluster) {
        this.cluster = cluster;
        StepAction memberAction =
                memberAction(RollingRestartRules::decide)
                        .undoneBy(memberAction(RollingRestartRules::undo));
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

    private StepCheck checkMembers(DurableOperation operation, OperationStep step)
            throws UnavailableException {
        RollingRestartRules rules = new RollingRestartRules(operation, step, survey());
        StepCheck check = rules.recordStartTimes();
        List<String> problems =
                check.finding() == StepCheck.StepFinding.DONE
                        ? startProblems(operation, rules.plannedMembers())
                        : List.of();
        return problems.isEmpty() ? check : StepCheck.fail(String.join(" ", problems));
    }

    /// Runs the trial start on these members. A member without that check has no problem.
    @SuppressWarnings("MixedMutabilityReturnType")
    private List<String> startProblems(DurableOperation operation, List<Member> members) {
        if (RollingRestartOptions.of(operation.parameters()).skipStartCheck()) {
            return List.of();
        }
        List<Member> asked = members.stream().filter(Member::isTamada).toList();
        List<String> problems = new ArrayList<>();
        for (MemberResponse response :
                cluster.members()
                        .send(
                                asked,
                                "POST",
                                TrialStartCheck.PATH,
                                "{}",
                                actor(operation),
                                START_CHECK_TIMEOUT)) {
            var result = TrialStartCheck.TrialStartResult.parse(response.body());
            if (result != null && result.fails()) {
                problems.add(
                        "PostgreSQL on %s would not start again: %s. Fix the problem, or use --skip-start-check."
                                .formatted(response.member().name(), result.summary()));
            }
        }
        return problems;
    }

    private ClusterSurvey survey() throws UnavailableException {
        ClusterView view = cluster.view();
        Map<String, ServerReport> reports = new HashMap<>();
        for (MemberResponse response :
                cluster.members().get(view.members(), "/patroni", MemberClient.QUERY_TIMEOUT)) {
            Member member = response.member();
            ObjectNode status = JsonBody.parse(response.body());
            if (status != null && status.has("state")) {
                reports.put(member.name().value(), ServerReport.of(status, member));
            }
        }
        return new ClusterSurvey(view, reports);
    }

    private void send(DurableOperation operation, OperationStep step, MemberCommand command)
            throws IOException, InterruptedException {
        boolean isSwitchover =
                command.method().equals("POST") && command.path().equals("/switchover");
        // A restart runs the trial start itself. A switchover would only warn.
        List<String> problems =
                isSwitchover ? startProblems(operation, List.of(command.member())) : List.of();
        if (!problems.isEmpty()) {
            throw new IOException(problems.getFirst());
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
            return;
        }
        String request =
                "%s %s on %s".formatted(command.method(), command.path(), command.member().name());
        throw new IOException(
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
                new FutureTask<>(() ->
                        cluster.members()
                                .send(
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
                    if (cluster.wasAbsent(command.member().name().value())) {
                        return new MemberResponse(command.member(), 0, "its agent has stopped");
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

    private StepDefinition memberAction(Function<RollingRestartRules, RestartDecision> rule) {
        return StepDefinition.ofRule(operation -> {
            OperationStep step = Objects.requireNonNull(operation.currentStep());
            RestartDecision decision =
                    rule.apply(new RollingRestartRules(operation, step, survey()));
            return new StepMove(
                    decision.check(),
                    () -> send(operation, step, Objects.requireNonNull(decision.command())));
        });
    }
}
