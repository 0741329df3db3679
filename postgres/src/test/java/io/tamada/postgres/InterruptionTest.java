package io.tamada.postgres;

import static io.tamada.postgres.LinuxPostgresControlTest.postmaster;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.postgres.StopMode;
import io.tamada.core.wal.Timeline;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.os.PosixKill;
import io.tamada.postgres.files.StateDirectory;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.settings.InstanceSettings.DatabaseRole;
import io.tamada.postgres.settings.InstanceSettings.DatabaseRoles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Clones and rewinds that are refused, killed in the middle, or must make room, on real
/// PostgreSQL.
@Unprivileged
@Tag("slow")
class InterruptionTest {

    private static final int KILLED_REWINDS = 4;
    private static final double LATER_BY_SECONDS = 0.003;
    private static final String NEVER = "never";

    @TempDir Path root;

    @Test
    void aRewindRoleThatMayNotReadFilesIsToldWhatToType() throws Exception {
        try (TestInstance a = new TestInstance(root, "node-a");
                TestInstance b = new TestInstance(root, "node-b")) {
            diverge(a, b);
            b.query(
                    "REVOKE EXECUTE ON FUNCTION pg_read_binary_file(text, bigint, bigint, boolean)"
                            + " FROM rewinder");

            assertThat(a.fail(new PostgresCommand.Rewind(b.name, b.upstream())))
                    .contains("\"rewinder\" (postgresql.authentication.rewind)")
                    .contains(
                            "GRANT EXECUTE ON FUNCTION pg_catalog.pg_read_binary_file(text,"
                                    + " bigint, bigint, boolean) TO \"rewinder\";")
                    .doesNotContain("pg_ls_dir");
            assertThat(a.control.observe().directory()).isInstanceOf(DataDirectory.Ready.class);
        }
    }

    @Test
    void aWrongRewindPasswordIsNamedAtOnceAndChangesNothing() throws Exception {
        try (TestInstance a = new TestInstance(root, "node-a");
                TestInstance b = new TestInstance(root, "node-b")) {
            diverge(a, b);
            DatabaseRoles right = a.settings.roles();
            DatabaseRoles wrong =
                    new DatabaseRoles(
                            right.superuser(),
                            right.replication(),
                            DatabaseRole.of("rewinder", "mistyped"));
            try (TestInstance again = a.successor(TestInstance.roles(wrong))) {
                assertThat(again.fail(new PostgresCommand.Rewind(b.name, b.upstream())))
                        .contains("\"rewinder\" (postgresql.authentication.rewind)")
                        .contains("password authentication failed")
                        .doesNotContain("mistyped");
                assertThat(again.control.observe().directory())
                        .isInstanceOf(DataDirectory.Ready.class);
            }
        }
    }

    /// The agent dies with its tool or before it; neither leaves anything that can be started.
    @Test
    void aRewindKilledAtAnyMomentIsNeverStartedAndIsCompletedByTheNextOrReplaced()
            throws Exception {
        SplittableRandom random = new SplittableRandom(5);
        try (TestInstance a = new TestInstance(root, "node-a");
                TestInstance b = new TestInstance(root, "node-b")) {
            diverge(a, b);
            Path delay = Files.writeString(root.resolve("delay"), NEVER);
            TestInstance victim = a.successor(programs(killedRewind(delay)));
            int interrupted = 0;
            // Each kill comes a little later than the one before, counted from when pg_rewind says
            // that it begins to change files.
            double seconds = 0;
            while (interrupted < KILLED_REWINDS) {
                Files.writeString(delay, String.format(Locale.ROOT, "%.3f", seconds));
                seconds += random.nextDouble(2 * LATER_BY_SECONDS);
                ServerTask end = victim.run(new PostgresCommand.Rewind(b.name, b.upstream()));
                victim = victim.successor(UnaryOperator.identity());
                DataDirectory left = victim.control.observe().directory();
                if (left instanceof DataDirectory.Interrupted) {
                    interrupted++;
                    assertThat(left)
                            .isEqualTo(new DataDirectory.Interrupted("rewind", Timeline.FIRST));
                    assertThat(end).isInstanceOf(ServerTask.Failed.class);
                    assertThat(victim.fail(new PostgresCommand.StartAsPrimary()))
                            .contains("rewind");
                    assertThat(victim.fail(new PostgresCommand.StartAsStandby(b.upstream())))
                            .contains("rewind");
                    assertThat(victim.fail(new PostgresCommand.Clone(b.name, b.upstream())))
                            .contains("not empty");
                } else {
                    assertThat(left).isInstanceOf(DataDirectory.Ready.class);
                    if (end instanceof ServerTask.Succeeded) {
                        break;
                    }
                }
            }
            Files.writeString(delay, NEVER);
            assertThat(interrupted).as("kills that came in the middle").isPositive();
            if (victim.run(new PostgresCommand.Rewind(b.name, b.upstream()))
                    instanceof ServerTask.Failed(var _, var _, String reason, int _)) {
                // Killed while it put the source's WAL over the target's own, which the next one
                // reads: PostgreSQL's manual asks for a new copy then.
                assertThat(reason).contains("could not find previous WAL record");
                assertThat(victim.control.observe().directory())
                        .isInstanceOf(DataDirectory.Interrupted.class);
                victim.succeed(new PostgresCommand.WipeAndClone(b.name, b.upstream()));
            }
            b.begin(new PostgresCommand.CreateSlot("node_a"));
            b.awaitStatus(s -> !s.slots().isEmpty());
            victim.succeed(new PostgresCommand.StartAsStandby(b.upstream()));
            victim.awaitStatus(ServerStatus::streaming);
            assertThat(victim.query("SELECT count(*) FROM t WHERE who = 'lost'")).isEqualTo("0");
            victim.close();
        }
    }

    /// pg_rewind writes the control file last but for the flush: after that it finds nothing to do.
    @Test
    void aRewindKilledInItsLastFlushIsEndedByTheNextToTheSameTimeline() throws Exception {
        try (TestInstance a = new TestInstance(root, "node-a");
                TestInstance b = new TestInstance(root, "node-b")) {
            diverge(a, b);
            StateDirectory state = new StateDirectory(a.settings.stateDirectory());
            a.succeed(new PostgresCommand.Rewind(b.name, b.upstream()));
            state.markRewind(Timeline.FIRST, new Timeline(2), false);
            assertThat(Files.readString(state.toolLog("pg_rewind")))
                    .contains("rewinding from last common checkpoint");

            a.succeed(new PostgresCommand.Rewind(b.name, b.upstream()));

            assertThat(Files.readString(state.toolLog("pg_rewind")))
                    .as("no other has replayed WAL here")
                    .doesNotContain("no rewind required");
            b.begin(new PostgresCommand.CreateSlot("node_a"));
            b.awaitStatus(s -> !s.slots().isEmpty());
            a.succeed(new PostgresCommand.StartAsStandby(b.upstream()));
            a.awaitStatus(ServerStatus::streaming);
            assertThat(a.query("SELECT count(*) FROM t WHERE who = 'kept'")).isEqualTo("50000");
        }
    }

    @Test
    void aHalfRewoundDirectoryIsNotWholeBecauseAnotherTimelineHasNothingToRewind()
            throws Exception {
        try (TestInstance a = new TestInstance(root, "node-a");
                TestInstance b = new TestInstance(root, "node-b")) {
            a.bootstrap();
            b.join(a);
            b.succeed(new PostgresCommand.Stop(StopMode.FAST));
            // What a rewind against a leader that is gone has left behind.
            StateDirectory state = new StateDirectory(b.settings.stateDirectory());
            state.markRewind(null, new Timeline(7), false);
            Files.writeString(
                    state.toolLog("pg_rewind"),
                    "pg_rewind: rewinding from last common checkpoint at 0/2000028 on timeline 1\n");

            for (int attempt = 1; attempt <= 2; attempt++) {
                assertThat(b.fail(new PostgresCommand.Rewind(a.name, a.upstream())))
                        .contains("move the data directory away");
                assertThat(b.control.observe().directory())
                        .isEqualTo(new DataDirectory.Interrupted("rewind"));
            }
            b.succeed(new PostgresCommand.WipeAndClone(a.name, a.upstream()));
            b.succeed(new PostgresCommand.StartAsStandby(a.upstream()));
            b.awaitStatus(ServerStatus::streaming);
        }
    }

    @Test
    void aKilledBaseBackupIsNeverStartedAndOneWhoseAgentDiedIsEndedByTheNext() throws Exception {
        try (TestInstance a = new TestInstance(root, "node-a")) {
            a.bootstrap();
            TestInstance slow =
                    new TestInstance(
                            root, "node-b", TestInstance.basebackup("--no-sync", "--max-rate=1M"));
            begin(slow, a);
            for (long pid : tools(slow)) {
                PosixKill.SignalResult _ = PosixKill.signal(pid, PosixKill.SIGKILL);
            }
            assertThat(slow.ended()).isInstanceOf(ServerTask.Failed.class);
            assertThat(slow.fail(new PostgresCommand.StartAsStandby(a.upstream())))
                    .contains("clone");

            begin(slow, a);
            List<Long> orphans = tools(slow);
            assertThat(orphans).isNotEmpty();
            try (TestInstance next = slow.successor(TestInstance.basebackup("--no-sync"))) {
                assertThat(next.control.observe().directory())
                        .isEqualTo(new DataDirectory.Interrupted("clone"));
                assertThat(next.fail(new PostgresCommand.StartAsStandby(a.upstream())))
                        .contains("clone");
                next.join(a);
                assertThat(tools(next)).doesNotContainAnyElementsOf(orphans);
            }
        }
    }

    /// pg_basebackup leaves the tablespaces of a copy that has failed, and refuses what is not
    /// empty.
    @Test
    void theTablespacesOfAKilledBaseBackupAreInNobodysWayAndAStrangersAreLeftAlone()
            throws Exception {
        Path here = Files.createDirectory(root.resolve("space-a"));
        Path there = root.resolve("space=b");
        String mapping = "--tablespace-mapping=" + here + "=" + root.resolve("space\\=b");
        try (TestInstance a = new TestInstance(root, "node-a")) {
            a.bootstrap();
            a.query("CREATE TABLESPACE space LOCATION '" + here + "'");
            a.query(
                    "CREATE TABLE t TABLESPACE space AS"
                            + " SELECT repeat('x', 1000) FROM generate_series(1, 20000)");
            TestInstance slow =
                    new TestInstance(
                            root,
                            "node-b",
                            TestInstance.basebackup("--no-sync", "--max-rate=1M", mapping));
            slow.begin(new PostgresCommand.Clone(a.name, a.upstream()));
            Path log = new StateDirectory(slow.settings.stateDirectory()).toolLog("pg_basebackup");
            slow.await(p -> contains(log, " kB ("));
            for (long pid : tools(slow)) {
                PosixKill.SignalResult _ = PosixKill.signal(pid, PosixKill.SIGKILL);
            }
            assertThat(slow.ended()).isInstanceOf(ServerTask.Failed.class);
            assertThat(there).isNotEmptyDirectory();

            try (TestInstance next =
                    slow.successor(TestInstance.basebackup("--no-sync", mapping))) {
                next.join(a);
                assertThat(next.query("SELECT count(*) FROM t")).isEqualTo("20000");
            }
            Path strangers = Files.createDirectory(root.resolve("space-c")).resolve("precious");
            Files.writeString(strangers, "");
            String taken = "--tablespace-mapping=" + here + "=" + root.resolve("space-c");
            try (TestInstance c =
                    new TestInstance(root, "node-c", TestInstance.basebackup(taken))) {
                for (int attempt = 1; attempt <= 2; attempt++) {
                    assertThat(c.fail(new PostgresCommand.Clone(a.name, a.upstream())))
                            .contains("space-c", "not empty");
                }
            }
            assertThat(strangers).exists();
        }
    }

    private static boolean contains(Path file, String text) {
        try {
            String content = DurableFiles.readOrNull(file);
            return content != null && content.contains(text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void aBackupThatWasRestoredOverABrokenOffCopyIsLeftAlone() throws Exception {
        try (TestInstance a = new TestInstance(root, "node-a");
                TestInstance b = new TestInstance(root, "node-b")) {
            a.bootstrap();
            b.join(a);
            b.succeed(new PostgresCommand.Stop(StopMode.FAST));
            StateDirectory state = new StateDirectory(b.settings.stateDirectory());
            state.mark(StateDirectory.Mark.CLONE);

            assertThat(b.fail(new PostgresCommand.WipeAndClone(a.name, a.upstream())))
                    .contains(
                            "nothing was changed",
                            "rm " + state.markFile(StateDirectory.Mark.CLONE));
            state.unmark(StateDirectory.Mark.CLONE);
            b.succeed(new PostgresCommand.StartAsStandby(a.upstream()));
        }
    }

    /// As a volume is mounted, or prepared by a script.
    @Test
    void aCopyGoesIntoADirectoryThatIsThereAndOverADiskForWalThatIsGone() throws Exception {
        try (TestInstance a = new TestInstance(root, "node-a");
                TestInstance b = new TestInstance(root, "node-b")) {
            a.bootstrap();
            Path data = Files.createDirectory(b.settings.dataDirectory());
            Files.createDirectory(data.resolve("lost+found"));
            Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwxr-xr-x"));
            b.join(a);
            b.succeed(new PostgresCommand.Stop(StopMode.FAST));

            Path wal = data.resolve("pg_wal");
            Files.move(wal, root.resolve("disk-that-goes"));
            Files.createSymbolicLink(wal, root.resolve("disk-that-is-gone"));
            b.succeed(new PostgresCommand.WipeAndClone(a.name, a.upstream()));
            b.succeed(new PostgresCommand.StartAsStandby(a.upstream()));
            b.awaitStatus(ServerStatus::streaming);
        }
    }

    @Test
    void aCopyKeepsTheDiskForWal() throws Exception {
        try (TestInstance a = new TestInstance(root, "node-a");
                TestInstance b = new TestInstance(root, "node-b")) {
            a.bootstrap();
            b.join(a);
            b.succeed(new PostgresCommand.Stop(StopMode.FAST));
            Path wal = b.settings.dataDirectory().resolve("pg_wal");
            Path disk = root.resolve("wal-disk");
            Files.move(wal, disk);
            Files.createSymbolicLink(wal, disk);
            b.succeed(new PostgresCommand.WipeAndClone(a.name, a.upstream()));
            assertThat(wal).isSymbolicLink();
            assertThat(wal.toRealPath()).isEqualTo(disk.toRealPath());
            b.succeed(new PostgresCommand.StartAsStandby(a.upstream()));
        }
    }

    @Test
    void whatACopyReplacesIsKeptUntilTheCopyStreams() throws Exception {
        try (TestInstance a = new TestInstance(root, "node-a");
                TestInstance b = new TestInstance(root, "node-b")) {
            a.bootstrap();
            b.join(a);
            b.succeed(new PostgresCommand.Stop(StopMode.FAST));
            Files.writeString(b.settings.dataDirectory().resolve("left-behind"), "");

            b.succeed(new PostgresCommand.WipeAndClone(a.name, a.upstream()));
            assertThat(asides("node-b"))
                    .singleElement()
                    .satisfies(old -> assertThat(old.resolve("left-behind")).exists());
            Path kept = asides("node-b").getFirst();

            // The copy that has never streamed goes; what had streamed stays.
            b.succeed(new PostgresCommand.WipeAndClone(a.name, a.upstream()));
            assertThat(asides("node-b")).containsExactly(kept);

            b.succeed(new PostgresCommand.StartAsStandby(a.upstream()));
            b.awaitStatus(ServerStatus::streaming);
            b.await(p -> !Files.exists(kept));
        }
    }

    @Test
    void whatWasMovedAsideGoesWhenTheCopyFindsNoRoomBesideItAfterAll() throws Exception {
        Path bin =
                programsWith(
                        "pg_basebackup",
                        """
                        #!/bin/sh
                        echo 'pg_basebackup: error: could not write to file "base/1/1259": \
                        No space left on device' >&2
                        exit 1
                        """);
        try (TestInstance a = new TestInstance(root, "node-a");
                TestInstance b = new TestInstance(root, "node-b")) {
            a.bootstrap();
            b.join(a);
            b.succeed(new PostgresCommand.Stop(StopMode.FAST));
            TestInstance full = b.successor(programs(bin));
            assertThat(full.fail(new PostgresCommand.WipeAndClone(a.name, a.upstream())))
                    .contains("No space left");
            assertThat(asides("node-b")).as("while nobody tries again").hasSize(1);

            try (TestInstance next = full.successor(programs(TestInstance.BIN))) {
                next.join(a);
                assertThat(asides("node-b")).isEmpty();
            }
        }
    }

    /// pg_basebackup passes on what the source says.
    @Test
    void whatWasMovedAsideStaysWhenItIsTheSourcesDiskThatIsFull() throws Exception {
        Path bin =
                programsWith(
                        "pg_basebackup",
                        """
                        #!/bin/sh
                        echo 'pg_basebackup: error: backup failed: ERROR:  could not write to file \
                        "base/pgsql_tmp/1": No space left on device' >&2
                        exit 1
                        """);
        try (TestInstance a = new TestInstance(root, "node-a");
                TestInstance b = new TestInstance(root, "node-b")) {
            a.bootstrap();
            b.join(a);
            b.succeed(new PostgresCommand.Stop(StopMode.FAST));
            try (TestInstance next = b.successor(programs(bin))) {
                for (int attempt = 1; attempt <= 2; attempt++) {
                    assertThat(next.fail(new PostgresCommand.WipeAndClone(a.name, a.upstream())))
                            .contains("No space left");
                    assertThat(asides("node-b")).hasSize(1);
                }
            }
        }
    }

    @Test
    void nothingIsRemovedForASourceThatIsGoneOrAnotherClusters() throws Exception {
        try (TestInstance a = new TestInstance(root, "node-a");
                TestInstance b = new TestInstance(root, "node-b")) {
            a.succeed(new PostgresCommand.Initdb());
            a.succeed(new PostgresCommand.StartAsPrimary());
            a.succeed(new PostgresCommand.Provision());
            b.bootstrap();
            b.succeed(new PostgresCommand.Stop(StopMode.FAST));

            assertThat(b.fail(new PostgresCommand.WipeAndClone(a.name, a.upstream())))
                    .contains("another cluster");
            a.succeed(new PostgresCommand.Stop(StopMode.FAST));
            assertThat(b.fail(new PostgresCommand.WipeAndClone(a.name, a.upstream())))
                    .contains("refused");
            b.succeed(new PostgresCommand.StartAsPrimary());
        }
    }

    /// `a` has a row that nobody shares and is down; `b` leads on timeline 2.
    private static void diverge(TestInstance a, TestInstance b) throws Exception {
        a.bootstrap();
        a.query("CREATE TABLE t (who text)");
        b.join(a);
        b.succeed(new PostgresCommand.Stop(StopMode.FAST));
        a.query("INSERT INTO t SELECT 'lost' FROM generate_series(1, 50000)");
        PosixKill.signal(postmaster(a), PosixKill.SIGKILL);
        a.await(LocalPostgres::isDown);
        b.succeed(new PostgresCommand.StartAsStandby(null));
        b.succeed(new PostgresCommand.Promote(new Timeline(2)));
        b.query("INSERT INTO t SELECT 'kept' FROM generate_series(1, 50000)");
    }

    private static void begin(TestInstance target, TestInstance source) throws Exception {
        target.begin(new PostgresCommand.Clone(source.name, source.upstream()));
        // What an interrupted copy has left may be there still when the next one begins.
        target.await(p ->
                isCopying(target) && Files.exists(target.settings.dataDirectory().resolve("base")));
    }

    private static boolean isCopying(TestInstance node) {
        try {
            return !tools(node).isEmpty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path killedRewind(Path delay) throws IOException {
        return programsWith(
                "pg_rewind",
                """
                #!/bin/sh
                delay=$(cat %1$s)
                words=%1$s.$$
                mkfifo "$words"
                %2$s "$@" 2> "$words" &
                while IFS= read -r line; do
                    echo "$line" >&2
                    case $delay:$line in
                    never:*) ;;
                    *"rewinding from last common checkpoint"*) sleep "$delay"; kill -KILL $! ;;
                    esac
                done < "$words"
                rm "$words"
                wait $!
                """
                        .formatted(delay, TestInstance.BIN.resolve("pg_rewind")));
    }

    /// PostgreSQL's programs, with another one in their midst.
    private Path programsWith(String name, String script) throws IOException {
        Path bin = Files.createDirectory(root.resolve("bin"));
        try (DirectoryStream<Path> programs = Files.newDirectoryStream(TestInstance.BIN)) {
            for (Path program : programs) {
                if (!program.endsWith(name)) {
                    Files.createSymbolicLink(bin.resolve(program.getFileName()), program);
                }
            }
        }
        Path ours = Files.writeString(bin.resolve(name), script);
        Files.setPosixFilePermissions(ours, PosixFilePermissions.fromString("rwx------"));
        return bin;
    }

    private static UnaryOperator<InstanceSettings> programs(Path bin) {
        return s -> s.withBinaries(InstanceSettings.PostgresBinaries.in(bin));
    }

    private List<Path> asides(String node) throws IOException {
        List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> siblings = Files.newDirectoryStream(root, node + ".old-*")) {
            siblings.forEach(found::add);
        }
        return found;
    }

    private static List<Long> tools(TestInstance node) throws IOException {
        List<Long> pids = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(Path.of("/proc"), "[0-9]*")) {
            for (Path entry : entries) {
                if (arguments(entry).contains("--pgdata=" + node.settings.dataDirectory())) {
                    pids.add(Long.parseLong(entry.getFileName().toString()));
                }
            }
        }
        return pids;
    }

    /// Nothing for a process that has gone meanwhile.
    private static String arguments(Path process) {
        try {
            return Files.readString(process.resolve("cmdline"), StandardCharsets.ISO_8859_1);
        } catch (IOException gone) {
            return "";
        }
    }
}
