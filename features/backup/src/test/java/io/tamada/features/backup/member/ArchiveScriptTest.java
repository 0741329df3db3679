package io.tamada.features.backup.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.backup.owner.OwnerRecord;
import io.tamada.features.backup.owner.OwnerTokens;
import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.features.backup.repository.PgBackRestConfig;
import io.tamada.features.backup.repository.PgBackRestProgram;
import io.tamada.features.backup.repository.Repository;
import io.tamada.features.backup.repository.RepositorySecrets;
import io.tamada.features.backup.repository.StanzaFiles;
import io.tamada.platform.process.CleanEnvironment;
import io.tamada.postgres.config.ManagedArchiveCommand;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the script against a real repository of pgBackRest.
@Tag("slow")
class ArchiveScriptTest {

    private static final String PLACEHOLDER = "# This timeline was begun elsewhere.\n";
    private static final String REAL = "1\t0/3000000\tno recovery target specified\n";
    private static final String SEGMENT = "000000010000000000000001";

    private static final OwnerTokens TOKENS = OwnerTokens.NONE.issue("here", "a", true);

    @TempDir static Path directory;

    private static Path data;
    private static Path repository;
    private static Path script;
    private static PgBackRest pgBackRest;

    @BeforeAll
    static void createRepository() throws Exception {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
        data = directory.resolve("data");
        repository = Files.createDirectory(directory.resolve("repository"));
        List<String> initdb = new ArrayList<>();
        if (CleanEnvironment.effectiveUser() == 0) {
            initdb.addAll(List.of("setpriv", "--reuid=postgres"));
        }
        try (Stream<Path> versions = Files.list(Path.of("/usr/lib/postgresql"))) {
            Path newest = versions.max(Comparator.naturalOrder()).orElseThrow();
            initdb.addAll(List.of(newest + "/bin/initdb", "--no-sync", "data"));
        }
        assertThat(run(new ProcessBuilder(initdb).directory(directory.toFile()))).isZero();
        Path work = directory.resolve("it's 100% $work");
        pgBackRest =
                PgBackRest.configure(
                        PgBackRestProgram.find(),
                        new PgBackRestConfig(
                                Repository.directory(repository.toString()),
                                RepositorySecrets.NONE,
                                "main",
                                data),
                        work);
        var _ = pgBackRest.run(PgBackRest.SHORT_TIMEOUT, "stanza-create", "--no-online");
        script = work.resolve("pgbackrest-archive");
        ArchiveScript.write(script, pgBackRest, 4);
        Files.writeString(work.resolve(TokenStore.FILE), ApiJson.text(TOKENS));
        nameOwner(TOKENS.at("here").getLast());
    }

    private static void nameOwner(String token) throws Exception {
        new StanzaFiles(pgBackRest)
                .write(
                        OwnerRecord.FILE,
                        new OwnerRecord("a", token, "here", "db1", "today", "", 0));
    }

    @Test
    void nothingIsArchivedWhileTheRepositoryHasAnotherOwnerOrNone() throws Exception {
        String name = "00000004.history";
        // After an earlier failure, the script does not wait for the agent.
        Files.writeString(pgBackRest.workDirectory().resolve("archive-error"), "");
        try {
            nameOwner("000000000001-other");
            assertThat(archive(name, REAL)).isEqualTo(1);
            assertThat(ArchiveScript.lastError(pgBackRest)).contains("does not name this cluster");
            Files.delete(files(OwnerRecord.FILE).getFirst());
            assertThat(archive(name, REAL)).isEqualTo(1);
            assertThat(archived(name)).isEmpty();
        } finally {
            nameOwner(TOKENS.at("here").getLast());
        }
        assertThat(archive(name, REAL)).isZero();
    }

    @Test
    void aStandbyFetchesNothingFromARepositoryThatAnotherClusterHasTakenOver() throws Exception {
        String name = "00000005.history";
        Path fetched = directory.resolve("fetched");
        Path restore = directory.resolve(ManagedArchiveCommand.RESTORE_SCRIPT);
        Files.createDirectories(restore.getParent());
        RestoreScript.write(directory, pgBackRest);
        var fetch = new ProcessBuilder(restore.toString(), name, fetched.toString());
        assertThat(archive(name, REAL)).isZero();
        try {
            new StanzaFiles(pgBackRest)
                    .write(
                            OwnerRecord.FILE,
                            new OwnerRecord(
                                    "b", "000000000001-b", "here", "db9", "today", "link/east", 1));
            assertThat(run(fetch)).isEqualTo(1);
            assertThat(fetched).doesNotExist();

            Path followed = pgBackRest.workDirectory().resolve(ArchiveScript.FOLLOWED_REGION);
            Files.writeString(followed, "\"region\":\"link/north\"\n");
            assertThat(run(fetch)).isEqualTo(1);
            Files.writeString(followed, "\"region\":\"link/east\"\n");
            assertThat(run(fetch)).as("the repository of the followed region").isZero();
            Files.writeString(pgBackRest.workDirectory().resolve("archive-error"), "");
            assertThat(archive(name, REAL)).as("as a primary").isEqualTo(1);
            Path signal = Files.createFile(data.resolve("standby.signal"));
            assertThat(archive(name, REAL)).as("as a demoted primary").isZero();
            for (Path file : List.of(signal, followed, fetched)) {
                Files.delete(file);
            }

            // A member that was down does not know the latest token yet.
            nameOwner("000000000009-later");
            assertThat(run(fetch)).isZero();
            assertThat(fetched).hasContent(REAL);
        } finally {
            nameOwner(TOKENS.at("here").getLast());
        }
    }

    @Test
    void aRealHistoryReplacesAPlaceholderAndIsNeverReplacedByOne() throws Exception {
        String name = "00000002.history";
        assertThat(archive(name, PLACEHOLDER)).isZero();
        assertThat(archived(name)).singleElement().isEqualTo(PLACEHOLDER);
        assertThat(archive(name, REAL)).isZero();
        assertThat(archived(name)).singleElement().isEqualTo(REAL);
        assertThat(archive(name, PLACEHOLDER)).isZero();
        assertThat(archived(name)).singleElement().isEqualTo(REAL);
    }

    @Test
    void aRepositoryThatCannotBeReadIsAFailureUntilItIsBack() throws Exception {
        String name = "00000003.history";
        Path elsewhere = Files.move(repository, directory.resolve("unmounted"));
        try {
            assertThat(archive(name, PLACEHOLDER)).isGreaterThan(1);
            assertThat(archive(name, REAL)).isGreaterThan(1);
            assertThat(ArchiveScript.lastError(pgBackRest))
                    .contains("archive.info")
                    .hasLineCount(1);
        } finally {
            Files.move(elsewhere, repository);
        }
        assertThat(archived(name)).isEmpty();
        assertThat(archive(name, REAL)).isZero();
        assertThat(ArchiveScript.lastError(pgBackRest)).isNull();
    }

    @Test
    void onlyAStandbySkipsASegmentThatWasGivenUp() throws Exception {
        Files.createFile(data.resolve("pg_wal/archive_status/" + SEGMENT + ".done"));
        Path signal = Files.createFile(data.resolve("standby.signal"));
        assertThat(archive(SEGMENT)).isZero();
        Files.delete(signal);
        assertThat(files(SEGMENT)).isEmpty();
        assertThat(archive(SEGMENT)).isZero();
        assertThat(files(SEGMENT)).hasSize(1);
    }

    @Test
    void aBacklogIsArchivedAheadByAQueueThatEndsWithItsServer() throws Exception {
        Path wal = data.resolve("pg_wal");
        Path pidFile = data.resolve("postmaster.pid");
        List<String> names =
                Stream.of("A", "B", "C", "D").map("00000009000000000000000"::concat).toList();
        String history = "00000009.history";
        assertThat(archive(history, REAL)).isZero();
        Files.writeString(pidFile, ProcessHandle.current().pid() + "\n/data\n100\n");
        try {
            for (String name : names) {
                Files.createFile(wal.resolve("archive_status/" + name + ".ready"));
                Files.copy(wal.resolve(SEGMENT), wal.resolve(name));
            }
            // The process that reads this segment hangs.
            Files.delete(wal.resolve(names.get(2)));
            assertThat(run(new ProcessBuilder("mkfifo", wal.resolve(names.get(2)).toString())))
                    .isZero();

            // A placeholder that waits must not be pushed over the real history.
            Files.writeString(wal.resolve(history), PLACEHOLDER);
            Path ready = Files.createFile(wal.resolve("archive_status/" + history + ".ready"));
            assertThat(archive(names.getFirst())).isZero();
            assertThat(queueProcesses()).isZero();
            assertThat(archived(history)).containsExactly(REAL);
            Files.delete(ready);

            assertThat(archive(names.get(1))).isZero();
            assertThat(archive(names.get(3))).isZero();
            assertThat(queueProcesses()).isPositive();

            // The next server does not trust what the queue of the former one has stored.
            Files.delete(files(names.get(3)).getFirst());
            Files.writeString(pidFile, ProcessHandle.current().pid() + "\n/data\n200\n");
            assertThat(archive(names.get(3))).isZero();
            assertThat(files(names.get(3))).hasSize(1);
            assertThat(queueProcesses()).isPositive();

            Files.writeString(pgBackRest.workDirectory().resolve("archive-error"), "");
            nameOwner("000000000001-other");
            assertThat(archive(names.get(3))).isEqualTo(1);
            assertThat(queueProcesses()).as("after a takeover").isZero();
            nameOwner(TOKENS.at("here").getLast());
            assertThat(archive(names.get(1))).isZero();

            assertThat(archive(names.get(1))).isZero();
            assertThat(queueProcesses()).isPositive();
            Files.delete(pidFile);
            assertThat(archive(names.get(1))).isZero();
            assertThat(queueProcesses()).as("before a rewind").isZero();
        } finally {
            nameOwner(TOKENS.at("here").getLast());
            Files.deleteIfExists(pidFile);
            var _ = run(new ProcessBuilder(script.toString(), "--stop-queue"));
        }
    }

    private static long queueProcesses() {
        return ProcessHandle.allProcesses()
                .map(process -> process.info().commandLine().orElse(""))
                .filter(line ->
                        line.contains(directory.toString()) && line.contains("archive-push:"))
                .count();
    }

    private static int archive(String name, String contents) throws Exception {
        Files.writeString(data.resolve("pg_wal").resolve(name), contents);
        return archive(name);
    }

    /// Every run has variables that would send the file elsewhere, or silently drop it.
    private static int archive(String name) throws Exception {
        Files.deleteIfExists(pgBackRest.workDirectory().resolve("owner-checked"));
        var command = new ProcessBuilder(script.toString(), "pg_wal/" + name);
        command.environment().put("PGBACKREST_REPO1_PATH", directory.resolve("other").toString());
        command.environment().put("PGBACKREST_ARCHIVE_PUSH_QUEUE_MAX", "0");
        return run(command.directory(data.toFile()));
    }

    private static int run(ProcessBuilder command) throws Exception {
        Process process = command.redirectErrorStream(true).start();
        process.getInputStream().transferTo(System.out);
        return process.waitFor();
    }

    private static List<String> archived(String name) throws IOException {
        List<String> contents = new ArrayList<>();
        for (Path file : files(name)) {
            contents.add(Files.readString(file));
        }
        return contents;
    }

    private static List<Path> files(String prefix) throws IOException {
        try (Stream<Path> files = Files.walk(repository)) {
            return files.filter(it -> String.valueOf(it.getFileName()).startsWith(prefix)).toList();
        }
    }
}
