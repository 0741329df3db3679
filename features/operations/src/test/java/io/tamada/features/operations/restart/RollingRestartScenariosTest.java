package io.tamada.features.operations.restart;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.cluster.StopOptions;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.cluster.SynchronousMode;
import io.tamada.core.decision.RuleId;
import io.tamada.core.member.CollationVersions;
import io.tamada.core.member.MemberState;
import io.tamada.core.member.MemberTags;
import io.tamada.core.member.PendingRestart;
import io.tamada.dcs.codec.RequestCodec;
import io.tamada.dcs.codec.SyncCodec;
import io.tamada.features.api.FakeCluster;
import io.tamada.features.operations.ModelRun;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationState;
import io.tamada.features.operations.model.OperationTransitions;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCalls;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.rest.control.JsonBody;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class RollingRestartScenariosTest {

    private RestartModel model = new RestartModel("a", "b", "c");

    private PlanResult plan(String parameters) {
        return RollingRestartPlanner.plan(
                Objects.requireNonNull(JsonBody.parse(parameters)), model.cluster.view());
    }

    private DurableOperation start(String parameters) {
        return model.request(parameters).start("1").operation();
    }

    private DurableOperation runUntil(DurableOperation begun, Predicate<DurableOperation> stop)
            throws InterruptedException {
        return new ModelRun<>(model, model::kind, begun).runUntil(stop);
    }

    private DurableOperation run(DurableOperation operation) throws InterruptedException {
        return runUntil(operation, _ -> false);
    }

    private void assertSucceeds(DurableOperation operation, String... commands)
            throws InterruptedException {
        assertThat(run(operation).state()).isEqualTo(OperationState.SUCCEEDED);
        assertThat(model.commands).containsExactly(commands);
        assertThat(model.cluster.members()).allMatch(server -> server.recovery == 0);
    }

    private static String message(DurableOperation operation) {
        return Objects.requireNonNull(operation.currentStep()).message();
    }

    private void synchronous(SynchronousMode mode, String... standbys) {
        model.cluster.configure(
                "{'synchronous_mode': %s, 'synchronous_mode_strict': true}"
                        .formatted(mode == SynchronousMode.ON ? "true" : "'quorum'"));
        model.cluster.put(
                "sync", SyncCodec.encode(new SyncState("a", List.of(standbys), 0)).text());
    }

    private void pendingMaxConnections(String name, String from, String to) {
        var changes = new TreeMap<>(Map.of("max_connections", new PendingRestart.Change(from, to)));
        model.cluster
                .member(name)
                .describe(member -> member.withRestart(PendingRestart.of(changes)));
    }

    @Test
    void switchesOverToAStandbyWithTheLeadersCollations() throws Exception {
        Map.of("a", "2.36", "b", "2.41", "c", "2.36")
                .forEach((name, libc) ->
                        model.cluster
                                .member(name)
                                .describe(it ->
                                        it.withCollations(new CollationVersions(libc, null))));

        assertSucceeds(start("{}"), "restart b", "restart c", "switchover a c");
    }

    @Test
    void aFailedReadOfEtcdBeforeARequestUsesUpNoAttempt() throws Exception {
        DurableOperation operation = runUntil(start("{}"), it -> it.currentIndex() == 1);
        var unreachable = new FakeCluster();
        unreachable.etcd.isDown = true;
        StepAction restart =
                Objects.requireNonNull(
                        new RollingRestart(unreachable.access("a"))
                                .actions()
                                .get(RollingRestartPlanner.RESTART));

        assertThat(StepCalls.execute(restart, operation).operation()).isEqualTo(operation);
    }

    @Test
    void aSingleNodeIsRestartedInPlace() throws Exception {
        model = new RestartModel("a");
        assertThat(plan("{}").toString()).contains("no standby can take over");
        assertSucceeds(start("{\"timeout\": \"90s\"}"), "restart a");
        assertThat(model.bodies.getFirst()).contains("\"timeout\":\"90s\"");
    }

    @Test
    void twoNodesInStrictModeGetAWarning() throws Exception {
        model = new RestartModel("a", "b");
        synchronous(SynchronousMode.ON, "b");
        assertThat(plan("{}").toString()).contains("commits wait");
        assertSucceeds(start("{}"), "restart b", "switchover a b");
    }

    @Test
    void aCascadingStandbyDoesNotPreventTheWarningInStrictMode() {
        synchronous(SynchronousMode.ON, "b");
        assertThat(plan("{}").toString()).doesNotContain("commits wait");

        var tags = new MemberTags(new TreeMap<>(Map.of("replicatefrom", "b")));
        model.cluster.member("c").describe(member -> member.withTags(tags));

        assertThat(plan("{}").toString()).contains("commits wait");
    }

    @ParameterizedTest
    @EnumSource(names = {"ON", "QUORUM"})
    void theSwitchoverWaitsForASynchronousStandby(SynchronousMode mode) throws Exception {
        synchronous(mode);
        DurableOperation waiting = run(start("{}"));
        assertThat(message(waiting)).contains("synchronous");

        synchronous(mode, "c");

        assertSucceeds(waiting, "restart b", "restart c", "switchover a c");
    }

    @Test
    void standbysThatNeverLeadAreRestartedButNotPromoted() throws Exception {
        model.tag("b", "nofailover");
        model.tag("c", "nofailover");
        assertSucceeds(start("{}"), "restart b", "restart c", "restart a");
    }

    @Test
    void anUnreachableStandbyDoesNotTurnTheSwitchoverIntoARestartInPlace() throws Exception {
        model = new RestartModel("a", "b");
        DurableOperation operation = start("{\"members\": [\"a\"]}");
        model.cluster.member("b").describe(member -> member.withReplicationState(null));
        model.faults("b").unreachable = true;

        DurableOperation waiting = run(operation);

        assertThat(model.commands).isEmpty();
        assertThat(message(waiting)).contains("a standby that can take over from a");
        model.faults("b").unreachable = false;
        assertSucceeds(waiting, "switchover a b");
    }

    @Test
    void theLastRunningServerIsNotRestartedUnlessThePlanHasWarned() throws Exception {
        model = new RestartModel("a", "b");
        DurableOperation operation = runUntil(start("{}"), now -> now.currentIndex() == 2);
        model.cluster.remove("b");

        DurableOperation waiting = run(operation);

        assertThat(model.commands).containsExactly("restart b");
        assertThat(message(waiting)).contains("a standby that can take over from a");
    }

    @Test
    void theLeaderIsRestartedInPlaceIfItsOnlyStandbyIsDelayed() throws Exception {
        model = new RestartModel("a", "b");
        model.faults("b").delayed = true;
        assertSucceeds(start("{}"), "restart b", "restart a");
    }

    @Test
    void aDelayedStandbyIsNeitherAwaitedNorPromoted() throws Exception {
        model.faults("b").delayed = true;
        assertSucceeds(start("{}"), "restart b", "restart c", "switchover a c");
    }

    @Test
    void aDelayedPatroniStandbyIsRecognizedByItsTagsAndGetsNoUnknownField() throws Exception {
        model.faults("b").delayed = true;
        model.tag("b", "nofailover", "noloadbalance");
        model.cluster.member("b").describe(member -> member.withIdentity(null));
        assertSucceeds(
                start("{\"skip_start_check\": true}"), "restart b", "restart c", "switchover a c");
    }

    @Test
    void aStandbyLeaderIsRestartedAfterItsSwitchover() throws Exception {
        model.cluster.configure("{'standby_cluster': {'host': 'remote'}}");
        model.cluster.isInRecovery = true;

        assertSucceeds(start("{}"), "restart b", "restart c", "switchover a b", "restart a");
    }

    @Test
    void aLoweredLimitRestartsTheLeaderFirstAndInPlace() throws Exception {
        Stream.of("a", "b", "c").forEach(name -> pendingMaxConnections(name, "200", "100"));
        assertSucceeds(start("{\"pending\": true}"), "restart a", "restart b", "restart c");
    }

    @Test
    void theOptionsSelectTheMembers() throws Exception {
        assertThat(plan("{\"pending\": true}")).isInstanceOf(PlanResult.NothingToDo.class);
        pendingMaxConnections("c", "100", "200");
        assertSucceeds(start("{\"pending\": true}"), "restart c");
        assertSucceeds(
                start("{\"postgres_version\": \"17.5\", \"members\": [\"a\", \"c\"]}"),
                "restart c",
                "switchover a b");
    }

    @Test
    void aMemberThatBecomesTheLeaderIsNotStoppedWithoutASwitchover() throws Exception {
        DurableOperation operation = runUntil(start("{}"), now -> now.currentIndex() == 2);
        model.cluster.switchOver("c");
        model.cluster.remove("a");

        DurableOperation finished = run(operation);

        assertSucceeds(finished, "restart b", "switchover c b");
        assertThat(new RollingRestart(new FakeCluster().access("a")).summary(finished))
                .isEqualTo("Restarted b, c. a was not restarted, because its agent is down.");
    }

    @Test
    void theStandbysAreRestartedIfTheLeaderIsLost() throws Exception {
        ModelRun<RestartModel> run = model.request("{}").start("1");
        run.runUntil(now -> now.currentIndex() == 2);
        model.cluster.lose(model.cluster.member("a"));

        assertThat(run.finish().state()).isEqualTo(OperationState.SUCCEEDED);
        assertThat(run.operation().result()).contains("Restarted b, c.", "a was not restarted");
    }

    @Test
    void everyMemberIsRestartedIfTheRunnersMachineFailsAndReturns() throws Exception {
        ModelRun<RestartModel> run = model.request("{}").start("1");
        run.runUntil(now -> now.currentIndex() == 1);
        model.cluster.lose(model.cluster.member("a"));
        run.move(2);
        model.cluster.member("a").isUp = true;

        assertThat(run.finish().state()).isEqualTo(OperationState.SUCCEEDED);
        assertThat(model.cluster.members()).allMatch(it -> it.isRunning && it.starts > 0);
    }

    @Test
    void aLeaderThatHasCrashedIsNotRestartedAgain() throws Exception {
        DurableOperation operation = runUntil(start("{}"), now -> now.currentIndex() == 2);
        model.cluster.member("a").starts++;
        assertSucceeds(operation, "restart b", "restart c");
    }

    @Test
    void aPauseRefusesTheStartAndHoldsARunningOperation() throws Exception {
        DurableOperation operation = runUntil(start("{}"), now -> now.currentIndex() == 2);
        model.cluster.configure("{'pause': true}");

        assertThat(plan("{}").toString()).contains("NotPossible", "tamada cluster resume");
        assertThat(message(run(operation))).contains("paused");
        assertThat(model.commands).containsExactly("restart b");
    }

    @Test
    void aRestartThatWasRequestedElsewhereFinishesFirst() throws Exception {
        model.faults("b").rule = RuleId.RESTART_PREPARES.code();

        DurableOperation waiting = run(start("{\"members\": [\"c\"]}"));

        assertThat(model.commands).isEmpty();
        assertThat(message(waiting)).contains("the restart of b");
        model.faults("b").rule = "";
        model.cluster.restart(model.cluster.member("b"));
        model.cluster.member("b").recovery = 20;
        DurableOperation starting = runUntil(waiting, now -> message(now).contains("on b"));
        assertThat(message(starting)).contains("PostgreSQL on b (starting)");
        assertThat(model.commands).isEmpty();
    }

    @Test
    void anUnhealthyMemberMustBeLeftOut() throws Exception {
        model.cluster.member("c").describe(member -> member.withState(MemberState.STOPPED));

        assertThat(plan("{}").toString())
                .contains("NotPossible", "c is not healthy: its server is stopped");
        String others = "{\"members\": [\"a\", \"b\"]}";
        assertThat(((PlanResult.Planned) plan(others)).warnings())
                .singleElement()
                .asString()
                .contains("c is not healthy", "does not wait for it");
        model.faults("c").unreachable = true;
        assertSucceeds(start(others), "restart b", "switchover a b");
    }

    @Test
    void nothingIsRestartedIfAServerWouldNotStartAgain() throws Exception {
        model.faults("a").startProblem = "unknown library";

        assertThat(run(start("{}")).result())
                .contains("PostgreSQL on a would not start again: unknown library");
        assertThat(model.commands).isEmpty();
    }

    @Test
    void aStandbyThatDoesNotComeBackEndsTheOperation() throws Exception {
        model.cluster.member("b").failsToStart = true;

        DurableOperation failed = run(start("{}"));

        assertThat(failed.state()).isEqualTo(OperationState.FAILED);
        assertThat(failed.result()).contains("start failed", "tamada why b");
        assertThat(model.commands).containsExactly("restart b");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{\"members\": [\"a\"]} | 3",
                "{\"members\": [\"a\"], \"wait\": \"1min\"} | 1"
            })
    void aRefusedSwitchoverFailsWithItsReason(String parameters, int attempts) throws Exception {
        model.refusal = "a transaction is too long";

        assertThat(run(start(parameters)).result())
                .contains("returned 503: a transaction is too long");
        assertThat(model.bodies).hasSize(attempts);
    }

    @Test
    void aCancellationWithdrawsAWaitingSwitchover() throws Exception {
        DurableOperation operation =
                runUntil(
                        start("{\"members\": [\"a\"], \"wait\": 60}"),
                        now -> now.currentIndex() == 1);
        DurableOperation requested =
                OperationTransitions.afterCheck(operation, StepCheck.execute("")).operation();
        var waits =
                new FailoverRequest.FailoverOptions(
                        new StopOptions(Duration.ofMinutes(1), false), false, null);
        model.cluster.put("failover", RequestCodec.encode("a", "b", null, waits).text());

        assertThat(run(OperationTransitions.cancel(requested, "bob")).state())
                .isEqualTo(OperationState.CANCELLED);
        assertThat(model.commands).containsExactly("withdraw");
    }

    @Test
    void manyInvalidParametersGiveAShortMessage() {
        var parameters = JsonBody.empty();
        for (int i = 0; i < 5000; i++) {
            parameters.put("p" + i, 1);
        }
        assertThat(plan(parameters.toString()).toString())
                .contains("p0: unknown parameter")
                .hasSizeLessThan(2000);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{\"member\": \"a\"} | member: unknown parameter",
                "{\"members\": []} | one or more member names",
                "{\"members\": [\"z\"]} | found z, expected one of a, b, c",
                "{\"pending\": \"yes\"} | expected true or false",
                "{\"postgres_version\": \"new\"} | expected a version",
                "{\"wait\": \"2h\"} | at most 60 minutes",
                "{\"timeout\": 0} | expected a positive time"
            })
    void invalidParametersAreRefused(String parameters, String message) {
        assertThat(plan(parameters).toString()).contains("InvalidParameters", message);
    }
}
