package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Passwords are changed as an operator does it: in the database, in the files, by a reload. No
/// agent and no server is started anew for it.
@Thorough
class NewPasswordTest {

    private static final Duration SOON = Duration.ofSeconds(30);

    @RegisterExtension static final Clusters CLUSTERS = new Clusters();

    @Test
    void standbysStreamWithAPasswordThatWasChangedWhileTheyRan() throws Exception {
        TestCluster cluster = CLUSTERS.planned(ClusterPlan.threeNodes()).start();
        TestNode primary = cluster.awaitOnePrimaryAndStreaming(3, TestCluster.BOOTSTRAP);
        TestNode standby = cluster.others(primary).getFirst();
        Sql.execute(primary.postgresPort(), "ALTER ROLE replicator PASSWORD 'a new one'");
        for (TestNode node : cluster.nodes()) {
            node.editConfig(text -> text.replace(Sql.REPLICATION_PASSWORD, "a new one"));
            TestSignal.HUP.to(node.agent().pid());
        }
        Await.until(
                "the reload of " + standby,
                SOON,
                () -> standby.agent().output().contains("postgresql.authentication.replication"),
                () -> standby.agent().output());

        String streams =
                "SELECT pid FROM pg_stat_replication WHERE state = 'streaming' AND application_name = '%s'"
                        .formatted(standby.name());
        List<String> before = Sql.column(primary.postgresPort(), streams);
        TestSignal.TERM.to(Processes.withTitle(standby.dataDirectory(), "walreceiver"));
        Await.until(
                standby + " to stream again",
                SOON,
                () -> {
                    String now = Sql.peek(primary.postgresPort(), streams);
                    return now.matches("[0-9]+") && !before.contains(now);
                },
                () -> standby.agent().output());

        primary.killHard();
        TestNode next = cluster.awaitPrimaryOtherThan(primary, SOON);
        primary.start();
        assertThat(cluster.awaitOnePrimaryAndStreaming(3, SOON)).isSameAs(next);
    }
}
