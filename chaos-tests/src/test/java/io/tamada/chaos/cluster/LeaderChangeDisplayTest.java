package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/// What the dashboard, the commands and the events say while the leader changes.
@Tag("slow")
class LeaderChangeDisplayTest {

    @RegisterExtension static final Clusters CLUSTERS = new Clusters();

    private static final String NO_LEADER_OR_CANDIDATE =
            ".*(has no leader|no failover candidate|no automatic failover).*";

    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    /// The commands have to start and finish before the lease of the dead leader expires.
    private static final ClusterPlan PLAN =
            ClusterPlan.threeNodes().withEtcdMembers(3).withTimes(25, 2, 5);

    private final Set<String> sentences = new LinkedHashSet<>();

    @Test
    void aSwitchoverAndAFailoverAreShownAsSuch() {
        TestCluster cluster = CLUSTERS.healthy(PLAN);
        TestNode first = cluster.awaitOnePrimaryAndStreaming(3, TIMEOUT);
        TestNode second = cluster.others(first).getFirst();
        TestNode observer = cluster.others(first).getLast();
        awaitOverview(observer, overview -> overview.path("health").asString("").equals("good"));

        sentences.clear();
        var switchover =
                CompletableFuture.supplyAsync(() ->
                        cluster.tamada("switchover", "--candidate", second.name(), "--force"));
        awaitOverview(
                observer,
                overview ->
                        switchover.isDone()
                                && overview.path("health").asString("").equals("good")
                                && overview.path("leader").asString("").equals(second.name()));
        assertThat(sentences)
                .anyMatch(text -> text.startsWith("Switchover in progress"))
                .noneMatch(text -> text.matches(".*(Failover(?! candidates)|Unhealthy).*"))
                .noneMatch(text -> text.matches(NO_LEADER_OR_CANDIDATE));

        Launched follower =
                shell(
                        cluster,
                        observer,
                        "follow",
                        "events --follow",
                        " | grep -m 1 failover_started");
        Launched watch =
                shell(cluster, observer, "watch", "watch", " | grep -m 1 'Failover in progress'");
        sentences.clear();
        second.killHard();
        awaitOverview(
                observer,
                overview ->
                        overview.at("/leader_change/phase").asString("").equals("lease_expiry"));
        Launched list = shell(cluster, observer, "list", "list", "");
        Launched doctor = shell(cluster, observer, "doctor", "doctor", "");
        awaitOverview(
                observer,
                overview ->
                        overview.has("leader")
                                && !overview.path("leader").asString("").equals(second.name())
                                && !overview.has("leader_change"));

        String takeover =
                Stream.of(first, observer)
                        .map(TestNode::name)
                        .sorted()
                        .collect(Collectors.joining(" or ", "", " takes over"));
        assertThat(sentences)
                .noneMatch(text -> text.contains("Switchover"))
                .noneMatch(text -> text.matches(NO_LEADER_OR_CANDIDATE));
        assertThat(String.join("\n", sentences)).contains("Failover in progress", takeover);
        for (Launched command : List.of(follower, watch, list, doctor)) {
            int _ = command.exitWithin(TIMEOUT);
            assertThat(command.output()).contains("in progress", takeover);
        }
        assertThat(doctor.output())
                .doesNotContain(
                        "is not streaming",
                        "has no leader",
                        "reports no member as the leader",
                        "no standby is known to be eligible",
                        "no leader can be elected",
                        "only one endpoint is configured",
                        "inactive, retains");

        cluster.etcd().kill((cluster.etcd().leader() + 1) % 3);
        awaitOverview(
                observer,
                overview ->
                        overview.at("/etcd_state/health").asString("").equals("warning")
                                && overview.at("/etcd_state/sentence")
                                        .asString("")
                                        .contains("2 of 3"));
    }

    private void awaitOverview(TestNode node, Predicate<JsonNode> wanted) {
        Await.until(
                "the expected overview",
                TIMEOUT,
                () -> {
                    JsonNode overview = node.rest("/ui/overview").json();
                    sentences.add(overview.path("sentence").asString(""));
                    return wanted.test(overview);
                },
                sentences::toString);
    }

    /// The shell exits only when `tamada` has, also if the reader of its pipe exits first.
    private static Launched shell(
            TestCluster cluster, TestNode node, String name, String command, String pipe) {
        Launched shell =
                Launched.start(
                        Launched.As.CALLER,
                        cluster.directory(),
                        cluster.directory().resolve(name + ".log"),
                        Map.of(),
                        List.of(
                                "sh",
                                "-c",
                                "\"$0\" " + command + " -c \"$1\"" + pipe,
                                AgentProgram.launcher().toString(),
                                node.configFile().toString()));
        CLUSTERS.closing(shell::kill);
        return shell;
    }
}
