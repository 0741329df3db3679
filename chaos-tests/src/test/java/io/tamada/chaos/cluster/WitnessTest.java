package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/// Follows a witness from its creation to its removal. `SiteFailureTest` lets machines fail.
@Tag("slow")
@Isolated("HAProxy has fixed ports")
class WitnessTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(4);

    private final SetupNodes nodes = new SetupNodes();

    @AfterEach
    void close() throws IOException {
        nodes.close();
    }

    private void awaitThreeVoters() {
        nodes.await("[ $(tamada -c db1.yml node list | grep -c ' voter ') = 3 ]");
    }

    @Test
    void aWitnessIsAddedUpdatedReplacedAndRemovedLikeAnyNode() throws IOException {
        String join = nodes.first("--synchronous on --site a").lastLine();
        assertThat(nodes.attempt("tamada setup --witness" + nodes.own(3)).code()).isEqualTo(2);
        nodes.run(join + " --site b" + nodes.own(2));
        Launched expansion = nodes.start("tamada -c db1.yml expand ha --witness --yes");
        var _ =
                Await.until(
                        "the join command",
                        TIMEOUT,
                        () -> expansion.output().contains("TAMADA_JOIN_TOKEN"),
                        expansion::output);
        nodes.run(nodes.tamada(1, "expand join-command") + " --site c" + nodes.own(3));
        assertThat(expansion.exitWithin(TIMEOUT)).as(expansion.output()).isZero();
        awaitThreeVoters();

        assertThat(nodes.members()).hasSize(2);
        assertThat(nodes.data(3).resolve("PG_VERSION")).doesNotExist();
        assertThat(
                        nodes.run(nodes.psql(1, "SELECT slot_name FROM pg_replication_slots"))
                                .lastLine())
                .isEqualTo("db2");
        assertThat(nodes.tamada(3, "list")).contains("Witness: db3, in the site c");
        for (int node : List.of(1, 3)) {
            assertThat(nodes.tamada(node, "doctor"))
                    .contains(
                            "site a: if it fails, writes continue after a failover, and no commit is lost");
        }

        String status =
                "curl -sk --noproxy '*' -o /dev/null -w '%%{http_code}' 'https://127.0.0.2:%d/replica?site=%s'";
        assertThat(nodes.run(status.formatted(nodes.api, "b")).output()).isEqualTo("200");
        assertThat(nodes.run(status.formatted(nodes.api, "a")).output()).isEqualTo("503");
        nodes.tamada(1, "config edit --force -s 'tamada.sites.preferred=[a, x]'");
        assertThat(nodes.tamada(1, "doctor")).contains("names sites that no node has: x");

        long agent = nodes.agentPid(3);
        nodes.tamada(3, "node restart-agent");
        assertThat(nodes.agentPid(3)).isNotEqualTo(agent);
        assertThat(nodes.tamada(1, "version --all")).containsPattern("\ndb3: .*\\(Tamada \\d");
        assertThat(nodes.tamada(3, "backup status")).isEqualTo(nodes.tamada(1, "backup status"));
        nodes.operate(1, "rotate secret", TIMEOUT);
        assertThat(nodes.tamada(3, "rotate show secret"))
                .isEqualTo(nodes.tamada(1, "rotate show secret"));

        nodes.destroy(3);
        nodes.await("tamada -c db1.yml node remove db3");
        nodes.run(
                nodes.tamada(1, "node join-command")
                                .lines()
                                .filter(it -> it.contains("TAMADA_SECRET="))
                                .findFirst()
                                .orElseThrow()
                        + " --witness --site c"
                        + nodes.own(4));
        awaitThreeVoters();

        nodes.operate(1, "shrink --yes --grace 0s", TIMEOUT);
        nodes.await("! tamada -c db1.yml node list 2>&1 | grep db4");
        assertThat(nodes.tamada(1, "node list")).contains("db2").doesNotContain("db3");
        assertThat(nodes.tamada(1, "list")).doesNotContain("Witness");
    }
}
