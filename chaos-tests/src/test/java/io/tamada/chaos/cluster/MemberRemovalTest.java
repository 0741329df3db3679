package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// `tamada node remove NAME` in a cluster with an external etcd.
@Tag("slow")
class MemberRemovalTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @RegisterExtension static final Clusters CLUSTERS = new Clusters();

    @Test
    void aLostMemberIsForgottenWithItsSlotAndStaysOutUntilItIsLetIn() throws IOException {
        TestCluster cluster = CLUSTERS.healthy(ClusterPlan.threeNodes());
        TestNode primary = cluster.awaitOnePrimaryAndStreaming(3, TIMEOUT);
        TestNode lost = cluster.others(primary).getLast();
        assertThatThrownBy(() -> cluster.tamada("leave", lost.name()))
                .hasMessageContaining("still answers");

        lost.killHard();
        assertThat(cluster.tamada("leave", lost.name())).contains("has been removed");
        assertThat(cluster.tamada("list")).doesNotContain(lost.name(), "Missing member");
        for (TestNode node : cluster.others(lost)) {
            String slots = "SELECT count(*) FROM pg_replication_slots";
            Await.until(
                    "the slot to be dropped on " + node.name(),
                    TIMEOUT,
                    () -> Sql.peek(node.postgresPort(), slots).equals("1"),
                    () -> Sql.peek(node.postgresPort(), slots));
        }
        assertThat(cluster.tamada("leave", lost.name())).contains("has already left");

        lost.start().exitWithin(TIMEOUT);
        assertThat(lost.agent().output()).contains("was removed from the cluster");
        assertThat(cluster.tamada("list")).doesNotContain(lost.name());

        Files.delete(Path.of(lost.dataDirectory() + ".tamada/node/leave"));
        lost.start();
        cluster.awaitOnePrimaryAndStreaming(3, TIMEOUT);
    }
}
