package io.tamada.chaos.containers;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.cluster.Await;
import io.tamada.cli.locationapi.ResponseFault;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.testcontainers.containers.Container.ExecResult;
import tools.jackson.databind.JsonNode;

/// What a platform does to containers, done to three and more nodes while a client writes in
/// synchronous mode: nothing acknowledged may be lost, and there may never be a second cluster.
@EnabledIfSystemProperty(named = "tamada.containers", matches = "true")
class NodeContainersTest {

    private static final Duration FROM_NOTHING = Duration.ofMinutes(3);
    private static final Duration FOLLOWED = Duration.ofMinutes(3);

    /// Within ten minutes of its start a node removes nobody who has not left by its own word.
    private static final Duration GIVEN_UP = Duration.ofMinutes(15);

    /// Longer than two rounds in which nodes ask for locations.
    private static final Duration LIE_LASTS = Duration.ofSeconds(35);

    private Fleet fleet;
    private SteadyWriter writer;

    @BeforeEach
    void threeNodesAndAWriter() throws IOException {
        fleet = new Fleet().with("REMOVE_SILENT_AFTER", "2m");
        for (int node = 1; node <= 3; node++) {
            fleet.start(node);
        }
        writer = SteadyWriter.begin(fleet::addresses, FROM_NOTHING);
        fleet.awaitHealthy(3, 3, FROM_NOTHING);
        writer.forgetGaps();
    }

    @AfterEach
    void end() throws Exception {
        try {
            List<Long> lost = writer.end();
            System.out.printf(
                    "%d writes, longest gap %d ms, lost %s%n",
                    writer.writes(), writer.longestGap().toMillis(), lost);
            assertThat(lost).as("acknowledged writes that are gone").isEmpty();
            assertThat(writer.systems()).as("clusters written to").hasSize(1);
        } finally {
            fleet.close();
        }
    }

    @Test
    void threeBecomeFiveAndThreeAgain() {
        fleet.start(4);
        fleet.start(5);
        Duration grown = fleet.awaitHealthy(5, 5, FOLLOWED);

        ExecResult left = fleet.node(5).run("tamada", "leave");
        assertThat(left.getExitCode()).as(left.getStdout() + left.getStderr()).isZero();
        fleet.remove(5);
        ExecResult second = fleet.node(4).run("tamada", "leave");
        assertThat(second.getExitCode()).as(second.getStdout() + second.getStderr()).isZero();
        fleet.remove(4);
        Duration shrunk = fleet.awaitHealthy(3, 3, FOLLOWED);
        System.out.printf("to five in %s, then to three in %s%n", grown, shrunk);
        assertThat(writer.longestGap()).isLessThan(Duration.ofSeconds(10));
    }

    @Test
    void noLieOfTheLocationApiChangesAnything() {
        JsonNode before = fleet.cluster().path("membership").path("nodes");
        for (ResponseFault lie : ResponseFault.values()) {
            if (lie != ResponseFault.NONE) {
                fleet.setFault(lie);
                Await.pause(LIE_LASTS);
                assertThat(fleet.voters()).as("voters while the list is " + lie).isEqualTo(3);
            }
        }
        fleet.setFault(ResponseFault.NONE);
        assertThat(fleet.cluster().path("membership").path("nodes")).isEqualTo(before);
        fleet.awaitHealthy(3, 3, FOLLOWED);
        assertThat(writer.longestGap()).isLessThan(Duration.ofSeconds(1));
    }

    @Test
    void allKilledAtOnceAndStartedElsewhereAreTheSameCluster() {
        List<String> before = fleet.addresses();
        for (int node = 1; node <= 3; node++) {
            fleet.node(node).kill();
        }
        for (int node = 3; node >= 1; node--) {
            fleet.node(node).startAgain();
        }
        Duration back = writer.awaitWrite(FOLLOWED, fleet::tails);
        System.out.printf("%s became %s, writable after %s%n", before, fleet.addresses(), back);
        fleet.awaitHealthy(3, 3, FOLLOWED);
    }

    @Test
    void anAgentKilledInsideItsContainerIsReplacedUnderARunningServer() {
        NodeContainer leader = fleet.node(fleet.leader());
        String postmaster = "head -1 /var/lib/postgresql/data/postmaster.pid";
        String before = leader.run("sh", "-c", postmaster).getStdout();
        ExecResult killed =
                leader.run(
                        "sh",
                        "-c",
                        "for p in /proc/[0-9]*; do if [ \"$(cat $p/comm)\" = java ]; then"
                                + " kill -KILL ${p#/proc/}; fi; done 2>/dev/null");
        assertThat(killed.getStderr()).isEmpty();
        Await.until(
                "another agent",
                FOLLOWED,
                () -> leader.query("/primary").status() == 200,
                () -> leader.tail(20));
        fleet.awaitHealthy(3, 3, FOLLOWED);

        assertThat(leader.run("sh", "-c", postmaster).getStdout()).isEqualTo(before);
        assertThat(leader.isRunning()).isTrue();
        assertThat(writer.longestGap()).isLessThan(Duration.ofSeconds(2));
    }

    @Test
    void aNodeWithAnEmptyDiskTakesTheOldOnesPlace() {
        int lost = fleet.others(fleet.leader()).getFirst();
        String volume = fleet.remove(lost).volume();
        NodeContainer.removeVolume(volume);
        fleet.start(lost);
        Duration back = fleet.awaitVoter(lost, FOLLOWED);
        fleet.awaitHealthy(3, 3, FOLLOWED);
        System.out.printf("a node with a new disk votes after %s%n", back);
    }

    @Test
    void aNodeThatMovesKeepsItsVote() {
        int moved = fleet.others(fleet.leader()).getFirst();
        String id = fleet.node(moved).id();
        NodeContainer old = fleet.remove(moved);
        // Another name as well as another address, as on another machine; the disk goes with it.
        fleet.start(moved + 6, old.volume());
        Duration back = fleet.awaitVoter(moved + 6, FOLLOWED);
        fleet.awaitHealthy(3, 3, FOLLOWED);
        System.out.printf("a node that has moved votes again after %s%n", back);
        assertThat(fleet.node(moved + 6).id()).isEqualTo(id);
    }

    /// Its machine has burnt down: nobody says that it will not come back (rule D2).
    @Test
    void aNodeThatIsSilentForGoodLosesItsVoteToTheNext() {
        fleet.start(4);
        fleet.awaitHealthy(4, 3, FOLLOWED);
        int lost = fleet.others(fleet.leader()).getFirst();
        String id = fleet.node(lost).id();
        NodeContainer.removeVolume(fleet.remove(lost).volume());
        Duration replaced = fleet.awaitVoter(4, GIVEN_UP);
        Duration forgotten =
                Await.until(
                        "nobody to know of it",
                        GIVEN_UP,
                        () -> !fleet.cluster().path("membership").toString().contains(id),
                        () -> fleet.cluster() + fleet.tails());
        System.out.printf("replaced after %s, forgotten %s later%n", replaced, forgotten);
    }

    @Test
    void aMemberThatWasRemovedFromEtcdComesBackAsANewOne() {
        int removed = fleet.others(fleet.leader()).getFirst();
        String id = fleet.node(removed).id();
        fleet.node(removed).kill();
        NodeContainer leader = fleet.node(fleet.leader());
        ExecResult gone =
                leader.run(
                        "sh",
                        "-c",
                        "etcdctl member remove $(etcdctl member list | grep "
                                + id
                                + " | cut -d, -f1)");
        assertThat(gone.getExitCode()).as(gone.getStdout() + gone.getStderr()).isZero();
        fleet.node(removed).startAgain();
        fleet.awaitVoter(removed, FOLLOWED);
        fleet.awaitHealthy(3, 3, FOLLOWED);
        assertThat(fleet.node(removed).id()).isEqualTo(id);
    }

    /// etcd refuses every write then, the one that would make room as well.
    @Test
    void anEtcdThatIsFullGetsRoomAgain() {
        NodeContainer node = fleet.node(1);
        ExecResult filled =
                node.run(
                        "sh",
                        "-c",
                        // Now and then etcd's leadership moves, and a write is dropped.
                        "head -c 1400000 /dev/zero | tr '\\0' x >/tmp/x; i=0;"
                                + " while [ $i -lt 1000 ]; do i=$((i + 1));"
                                + " case $(etcdctl put junk </tmp/x 2>&1) in"
                                + " *'space exceeded'*) echo full; exit 0 ;; esac; done");
        assertThat(filled.getStdout()).as(filled.getStderr()).contains("full");
        Duration relieved =
                Await.until(
                        "etcd to take writes again",
                        FOLLOWED,
                        () -> node.run("etcdctl", "put", "junk", "little").getExitCode() == 0,
                        fleet::tails);
        System.out.printf("a full etcd takes writes again after %s%n", relieved);
        fleet.awaitHealthy(3, 3, FOLLOWED);
    }

    @Test
    void withAMajorityLostOneNodeGoesOnByCommandAndOthersJoinIt() {
        int leader = fleet.leader();
        List<Integer> others = fleet.others(leader);
        others.forEach(node -> fleet.node(node).kill());
        NodeContainer left = fleet.node(leader);
        String returning = fleet.remove(others.getFirst()).volume();
        NodeContainer.removeVolume(fleet.remove(others.getLast()).volume());

        Await.until(
                "the primary to stop without etcd",
                FOLLOWED,
                () -> left.query("/primary").status() != 200,
                () -> left.tail(20));
        ExecResult recovered = left.run("sh", "-c", "yes | tamada node recover-etcd");
        assertThat(recovered.getExitCode())
                .as(recovered.getStdout() + recovered.getStderr() + left.tail(30))
                .isZero();
        Duration back = writer.awaitWrite(FOLLOWED, fleet::tails);
        System.out.printf("writable %s after the command%n", back);

        fleet.start(8);
        fleet.start(9, returning);
        fleet.awaitVoter(8, FOLLOWED);
        fleet.awaitVoter(9, FOLLOWED);
        fleet.awaitHealthy(3, 3, FOLLOWED);
    }
}
