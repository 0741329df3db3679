package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.chaos.Thorough;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// What a cluster says of itself, on a live one.
@Tag("slow")
class WhyTest {

    private static final Duration BACK = Duration.ofSeconds(60);

    @RegisterExtension static final Clusters CLUSTERS = new Clusters();

    @Test
    @Thorough
    void survivorsTellWhatHasHappenedAndADeadNodeTellsItFromItsDisk() {
        TestCluster cluster = CLUSTERS.healthy(ClusterPlan.threeNodes());
        TestNode dead = cluster.awaitOnePrimaryAndStreaming(3, BACK);
        assertThat(cluster.tamada("events", dead.name(), "-f", "tsv"))
                .contains("\tagent\t", "\tL610\tthis member is the leader")
                .containsPattern("\toperation\t\t(initdb|clone) succeeded");

        dead.killHard();
        TestNode leader = cluster.awaitOnePrimaryAndStreaming(2, BACK);

        assertThat(cluster.tamada("events", leader.name(), "-f", "tsv"))
                .contains(
                        "\t" + leader.name() + "\tleader\t",
                        leader.name() + " is the leader",
                        "\toperation\t\tpromote succeeded");
        assertThat(
                        cluster.tamada(
                                "events",
                                "-c",
                                dead.configFile().toString(),
                                "--file",
                                "-f",
                                "tsv"))
                .contains("\t" + dead.name() + "\tdecision\tL610\tthis member is the leader");
        assertThat(leader.rest("/events?limit=1").body()).startsWith("[{\"seq\":");

        String term =
                Await.value(
                        "the new leader's record",
                        BACK,
                        () -> {
                            String terms = cluster.etcd().value(cluster.key("tamada/leaders"));
                            return terms.contains("\"leader\":\"" + leader.name() + "\"")
                                    ? new Await.Seen.Yes<>(terms)
                                    : new Await.Seen.NotYet<>(terms);
                        });
        assertThat(term).contains("\"leader\":\"" + dead.name() + "\"");
        assertThat(cluster.tamada("why", "-c", leader.configFile().toString()))
                .contains(
                        leader.name() + " is the leader of " + cluster.scope() + " (since 20",
                        "It acquired the leader lock by rule E710: no leader, and this member is eligible",
                        "Its current decision is L610: this member is the leader\n",
                        "The previous leader was " + dead.name() + " (from 20",
                        "It did not record why its term ended",
                        "  " + dead.name() + ": it ",
                        ": eligible\n");
        assertThat(cluster.tamada("events", dead.name(), "-f", "tsv"))
                .contains("\t" + dead.name() + "\tetcd\t", "became the leader: ");
        assertThat(cluster.patronictl("list")).contains(leader.name()).doesNotContain("leaders");
        dead.start();
        cluster.awaitOnePrimaryAndStreaming(3, BACK);
    }

    @Test
    void aLeaderThatHandsOverLeavesItsReason() {
        TestCluster cluster = CLUSTERS.healthy(ClusterPlan.threeNodes());
        TestNode former = cluster.awaitOnePrimaryAndStreaming(3, BACK);
        TestNode next = cluster.others(former).getFirst();
        cluster.tamada("switchover", "--candidate", next.name(), "--force");
        cluster.awaitOnePrimaryAndStreaming(3, BACK);

        Await.until(
                "the reason that " + former + " left",
                BACK,
                () -> cluster.etcd().value(cluster.key("tamada/leaders")).contains("\"ended\""),
                () -> cluster.etcd().value(cluster.key("tamada/leaders")));
        assertThat(cluster.tamada("why"))
                .contains(
                        next.name() + " is the leader of ",
                        "The previous leader was " + former.name() + " (from 20")
                .containsPattern("Its term ended at 20.* by rule [A-Z][0-9]+: ");
        assertThat(cluster.tamada("why", former.name()))
                .contains(
                        former.name() + " is not the leader",
                        "Its last term as the leader began at 20");
        assertThat(next.rest("/why").json().path("leads").asBoolean(false)).isTrue();
    }

    @Test
    @Thorough
    void theDoctorFindsNothingOnAHealthyClusterAndNamesWhatIsBroken() throws Exception {
        // The member key of the killed agent must still exist when the command reads it.
        TestCluster cluster = CLUSTERS.healthy(ClusterPlan.threeNodes().withTimes(20, 1, 5));
        TestNode primary = cluster.awaitOnePrimaryAndStreaming(3, BACK);
        TestNode standby = cluster.others(primary).getFirst();

        // It ends with another exit code than 0 when a line fails.
        assertThat(cluster.tamada("doctor"))
                .contains(
                        "OK    configuration: valid",
                        "OK    etcd 127.0.0.1:",
                        "OK    leader: " + primary.name() + ", and all reachable members agree",
                        "OK    " + standby.name() + ": is streaming",
                        "(superuser): has the required privileges",
                        "(replication): has the required privileges")
                .doesNotContain("FAIL");

        String gone = "127.0.0.1:1";
        Path file = cluster.directory().resolve("doctor.yml");
        Files.writeString(
                file,
                "scope: %s%netcd3:%n  hosts: '%s,%s'%n"
                        .formatted(
                                cluster.scope(), String.join(",", cluster.etcd().hosts()), gone));
        standby.killAgent();
        assertThatThrownBy(() -> cluster.tamada("doctor", "-c", file.toString()))
                .hasMessageContaining("ended with 1")
                .hasMessageContaining("FAIL  etcd " + gone + ": does not answer")
                .hasMessageContaining("FAIL  " + standby.name() + ": its REST API does not answer")
                .hasMessageNotContaining("configuration");
        standby.start();
        cluster.awaitOnePrimaryAndStreaming(3, BACK);
    }
}
