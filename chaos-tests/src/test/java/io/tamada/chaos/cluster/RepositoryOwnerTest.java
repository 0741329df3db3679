package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import io.tamada.command.ShellWord;
import io.tamada.platform.os.FreePorts;
import io.tamada.postgres.config.ManagedArchiveCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Lets an original, its copies and its successor compete for one repository. Each node is a
/// cluster of its own, with the same name and the same system identifier.
@Tag("slow")
class RepositoryOwnerTest {

    private static final String REFUSAL = "belongs to another cluster, whose member db";

    private final SetupNodes nodes = new SetupNodes();
    private final int etcd = FreePorts.pair();
    private final Path repository = nodes.place.resolve("repository");

    @AfterEach
    void cleanUp() throws IOException {
        nodes.close();
    }

    private String setup(int node, String options) {
        return "tamada setup --port %d --api-port %d --etcd-port %d %s"
                        .formatted(nodes.postgres, nodes.api, etcd, options)
                + nodes.own(node);
    }

    private void createOriginal() {
        nodes.run("mkdir -m 777 repository");
        assertThat(nodes.run(setup(1, "--ttl 20 --backup-to " + repository)).output())
                .contains("Recovery sheet", "TAMADA_SECRET=...");
        nodes.tamada(1, "edit-config --force -s tamada.backup.proof_interval=0");
        nodes.run(nodes.psql(1, "CREATE TABLE note (n serial, word text)"));
    }

    private void note(int node, String word) {
        nodes.run(nodes.psql(node, "INSERT INTO note (word) VALUES ('%s')".formatted(word)));
        nodes.run(nodes.psql(node, "SELECT pg_switch_wal()"));
    }

    private void archive(int node, String word) {
        note(node, word);
        nodes.await(
                nodes.psql(
                                node,
                                "SELECT count(*) FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready'")
                        + " | grep -x 0");
    }

    private String notes(int node) {
        return nodes.run(nodes.psql(node, "SELECT string_agg(word, ' ' ORDER BY n) FROM note"))
                .lastLine();
    }

    private void start(int node) {
        var _ = nodes.start("tamada agent " + nodes.file(node));
        nodes.await(nodes.psql(node, "SELECT pg_is_in_recovery()") + " | grep -x f");
    }

    /// The node writes WAL, and says why that WAL does not reach the repository.
    private void assertLockedOut(int node) {
        String listing = "find repository -name '0*' | sort";
        String before = nodes.run(listing).output();
        note(node, "stray");
        nodes.await("tamada backup status -c %s | grep '%s'".formatted(nodes.file(node), REFUSAL));
        nodes.await(
                "grep 'does not name this cluster' '%s.tamada/backup/archive-error'"
                        .formatted(nodes.data(node)));
        assertThat(nodes.attempt("tamada doctor -c " + nodes.file(node)).output())
                .contains(REFUSAL);
        assertThat(nodes.tamada(node, "events --cluster")).contains("has stopped archiving WAL");
        assertThat(nodes.run(listing).output()).isEqualTo(before);
    }

    @Test
    @Thorough
    void aCopyIsKeptOutUntilItTakesOverAndTheFormerOwnerIsKeptOutAfterwards() {
        createOriginal();
        archive(1, "first");
        nodes.tamada(1, "edit-config --force -p work_mem=7MB");
        nodes.await("grep 7MB repository/archive/main/*/tamada-cluster.json");

        assertThat(nodes.run(setup(2, "--backup-to none --restore-from " + repository)).output())
                .contains(
                        "configuration is the latest one",
                        "the cluster secret is not that of the original",
                        "CA certificate has CHANGED",
                        "NEW password: postgres, tamada_replicator",
                        "CHANGED from 127.0.0.1:" + nodes.postgres);
        assertThat(nodes.run(nodes.psql(2, "SHOW work_mem")).lastLine()).isEqualTo("7MB");
        nodes.stop(1);
        nodes.assertRefused(2, "backup setup --to " + repository, 1, REFUSAL);
        nodes.tamada(
                2,
                "edit-config --force -s tamada.backup.repository=%s -p %s"
                        .formatted(
                                repository,
                                ShellWord.of(
                                        "archive_command='"
                                                + ManagedArchiveCommand.ARCHIVE
                                                + "'")));
        assertLockedOut(2);
        // In a repository of an earlier release, the copy does not become the owner by being first.
        nodes.run("rm repository/archive/main/*/tamada-owner.json");
        nodes.assertRefused(
                2, "backup setup --to " + repository, 1, "was written by another cluster");

        assertThat(nodes.tamada(2, "backup setup --take-over --to " + repository))
                .contains("takes over");
        nodes.tamada(2, "backup create");
        nodes.stop(2);
        start(1);
        assertLockedOut(1);
        nodes.assertRefused(1, "backup delete --force latest", 1, REFUSAL);
        nodes.assertRefused(
                1, "backup setup --take-over --to " + repository, 1, "cannot take over");
    }

    @Test
    @Thorough
    void aCloneOfTheMachineIsKeptOutAndTheRecoverySheetRebuildsTheOriginal() throws IOException {
        createOriginal();
        // A repository of an earlier release gets its owner, and a new setup needs no takeover.
        nodes.run("rm repository/archive/main/*/tamada-owner.json");
        nodes.await("ls repository/archive/main/*/tamada-owner.json");
        nodes.tamada(1, "backup disable --force");
        nodes.tamada(1, "backup setup --to " + repository);
        String sheet = nodes.tamada(1, "backup recovery-sheet --show-secrets");
        String files = "'%s' '%1$s.tamada'".formatted(nodes.data(1));
        nodes.stop(1);
        nodes.run("tar cPf clone.tar " + files);
        start(1);
        String owner = nodes.run("cat repository/archive/main/*/tamada-owner.json").lastLine();
        nodes.await("grep -vxF '%s' repository/archive/main/*/tamada-owner.json".formatted(owner));
        archive(1, "original");
        assertThat(
                        nodes.attempt(
                                        "grep -rF \"$(tamada rotate show secret -c db1.yml)\" repository")
                                .code())
                .isEqualTo(1);
        nodes.run("kill " + nodes.agentPid(1));
        nodes.stop(1);

        nodes.run("rm -r %s && tar xPf clone.tar".formatted(files));
        start(1);
        assertLockedOut(1);
        nodes.destroy(1);

        String commands =
                sheet.lines()
                        .filter(line -> line.matches(" +(export|tamada setup) .*"))
                        .collect(Collectors.joining(";"));
        assertThat(nodes.run(commands + " --etcd-port " + etcd + nodes.own(1)).output())
                .contains(
                        "takes over",
                        "CA certificate is unchanged",
                        "roles are unchanged",
                        "127.0.0.1:%d is unchanged".formatted(nodes.postgres));
        assertThat(notes(1)).isEqualTo("original");
    }
}
