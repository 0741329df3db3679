package io.tamada.chaos.cluster.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.Launched;
import io.tamada.chaos.cluster.MachineLab;
import io.tamada.chaos.cluster.SetupNodes;
import io.tamada.chaos.cluster.TestBinaries;
import io.tamada.platform.os.FreePorts;
import java.io.IOException;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/// The second repository across the changes that end a primary for good: a major upgrade, a switch
/// of regions, and the loss of the cluster.
@Tag("slow")
@Thorough
class SecondRepositoryHistoryTest {

    private static final String TAMADA = "tamada -c db1.yml ";

    /// Debian 12 has no pgBackRest that supports a later version than 15.
    @Test
    void theLastCommitsBeforeAnUpgradeAndARollbackAreRestorable() throws IOException {
        var _ = TestBinaries.ofVersion(15);
        try (var nodes = new SetupNodes(TestBinaries.ofVersion(14))) {
            startWithBoth(nodes);
            nodes.run("chmod 0 second");
            String old = commit(nodes, "CREATE TABLE note AS SELECT 'old' AS word");
            nodes.run(TAMADA + "upgrade run --to 15");
            nodes.run("chmod 777 second");
            awaitProof(nodes);
            assertThat(restored(nodes, old)).isEqualTo("old|14");

            String upgraded = commit(nodes, "UPDATE note SET word = 'new'");
            nodes.run(TAMADA + "upgrade rollback --confirm main");
            awaitProof(nodes);
            assertThat(restored(nodes, upgraded)).isEqualTo("new|15");
        }
    }

    @Test
    void aClusterThatIsRebuiltFromTheSecondRepositoryKeepsItsRetention() throws IOException {
        try (var nodes = new SetupNodes();
                var rebuilt = new SetupNodes()) {
            startWithBoth(nodes);
            nodes.run(
                    TAMADA
                            + "config edit --yes -s tamada.backup.retention=2d -s tamada.backup.second.retention=90d");
            nodes.run("ln -s first alias");
            Launched alias =
                    nodes.start(TAMADA + "backup setup --second --to $PWD/alias --take-over --yes");
            assertThat(alias.exitWithin(BackedUpCluster.TIMEOUT)).isOne();
            assertThat(alias.output()).contains("is another name for");
            nodes.run(nodes.psql(1, "CREATE TABLE note AS SELECT 'kept' AS word"));
            nodes.run(TAMADA + "backup verify --second");
            String sheet = nodes.run(TAMADA + "backup recovery-sheet --second").output();
            nodes.stop(1);
            nodes.run("rm -r first");

            rebuilt.run(
                    "tamada setup --restore-from %s --backup-to same --port %d --api-port %d --etcd-port %d"
                                    .formatted(
                                            nodes.place.resolve("second"),
                                            rebuilt.postgres,
                                            rebuilt.api,
                                            FreePorts.pair())
                            + rebuilt.own(1));
            assertThat(rebuilt.run(rebuilt.psql(1, "TABLE note")).lastLine()).isEqualTo("kept");
            assertThat(rebuilt.run(TAMADA + "backup status").output())
                    .contains("Gaps:        none", "Retention:   90 days")
                    .doesNotContain("Second:");
            assertThat(sheet).contains("recovery-sheet --second --show-secrets");
        }
    }

    @Test
    @EnabledIfSystemProperty(named = "user.name", matches = "root")
    void aSwitchOfRegionsLeavesNoGapInARepositoryThatIsBehind() throws IOException {
        try (var lab = new MachineLab(2)) {
            lab.run(1, "mkdir -m 777 first second");
            lab.setUp(1, "");
            lab.tamada(
                    1, "config edit --yes -s tamada.backup.proof_interval=0 -p wal_keep_size=16MB");
            lab.tamada(1, "backup setup --to $PWD/first");
            lab.tamada(1, "backup setup --second --to $PWD/second");
            // The repository never learns of the link.
            lab.run(1, "chmod 0 second");
            String line =
                    lab.tamada(1, "cluster region add west --local-name east")
                            .lines()
                            .toList()
                            .getLast();
            // The new region is cloned after this segment, so none of its servers ever has it.
            lab.run(
                    1,
                    "setpriv --reuid=postgres psql -Xh $PWD/n1 -c 'CREATE TABLE note ()' -c 'SELECT pg_switch_wal()'");
            lab.configure(
                    2,
                    line.replaceFirst(" \\S*tamada setup ", " tamada setup ")
                            .replaceFirst(" --output \\S+", ""));
            lab.startAgent(2);
            lab.await(
                    "the standby region",
                    () -> lab.get(2, "v1/region").contains("\"streaming\":true"));
            assertThat(lab.tamada(2, "cluster region switch --yes")).contains("no commit was lost");
            lab.run(1, "chmod 777 second");

            Supplier<String> status = () -> lab.tamada(2, "backup status --second");
            Await.until(
                    "the second repository to be complete",
                    BackedUpCluster.TIMEOUT,
                    () -> status.get().matches("(?s).*Gaps: +none.*Archiving: +no segment.*"),
                    () -> status.get() + lab.tamada(2, "events"));
            assertThat(lab.tamada(2, "backup verify --second")).contains("has succeeded");
            assertThat(lab.tamada(2, "backup status --second")).contains("Gaps:        none");
            assertThat(lab.tamada(2, "events")).doesNotContain("archive_gap");
        }
    }

    private static void startWithBoth(SetupNodes nodes) {
        nodes.run("mkdir -m 777 first second");
        nodes.first("--backup-to " + nodes.place.resolve("first"));
        nodes.run(TAMADA + "config edit --yes -s tamada.backup.proof_interval=0");
        nodes.run(TAMADA + "backup setup --second --to " + nodes.place.resolve("second"));
    }

    /// Returns a time between this commit and another one, in a segment that is not complete yet.
    private static String commit(SetupNodes nodes, String statement) {
        String time =
                nodes.run(nodes.psql(1, statement, "SELECT pg_sleep(1)", "SELECT now()"))
                        .lastLine();
        nodes.run(nodes.psql(1, "UPDATE note SET word = word"));
        return time;
    }

    private static void awaitProof(SetupNodes nodes) {
        nodes.await(TAMADA + "backup verify --second", BackedUpCluster.TIMEOUT);
    }

    private static String restored(SetupNodes nodes, String target) {
        nodes.run(TAMADA + "restore --second --to-dir rescue --at '%s'".formatted(target));
        try {
            return nodes.run(
                            "psql -XAt -h $PWD/rescue/data -p 5432 -U postgres -c \"SELECT word, current_setting('server_version_num')::int / 10000 FROM note\"")
                    .lastLine();
        } finally {
            nodes.run(TAMADA + "restore --to-dir rescue --remove");
        }
    }
}
