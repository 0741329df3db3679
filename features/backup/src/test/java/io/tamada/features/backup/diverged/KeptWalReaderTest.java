package io.tamada.features.backup.diverged;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.features.backup.changes.CommitSummary;
import io.tamada.features.backup.changes.LiveNames;
import io.tamada.features.backup.changes.PrimaryNames;
import io.tamada.features.backup.wal.WalServer;
import io.tamada.postgres.diverged.KeptWal;
import io.tamada.postgres.sql.SqlSession;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Counts the transactions in the WAL of a real server.
@Tag("slow")
class KeptWalReaderTest {

    @TempDir private static Path directory;
    private static WalServer server;
    private final LiveNames primary =
            new PrimaryNames(name -> server.connect(name == null ? "postgres" : name));
    @TempDir private Path copy;
    private long first;
    private Lsn fork = Lsn.ZERO;

    @BeforeAll
    static void start() throws Exception {
        server = new WalServer(directory);
    }

    @AfterAll
    static void stop() throws Exception {
        server.stop();
    }

    @Test
    void countsWhatHasCommittedAfterTheFork() throws Exception {
        begin(
                "CREATE SCHEMA shop; CREATE TABLE shop.orders (n int PRIMARY KEY, s text)",
                "ALTER TABLE shop.orders ALTER s SET STORAGE EXTERNAL");
        sql("INSERT INTO shop.orders VALUES (0)");
        fork = server.position();
        Instant before = Instant.now().truncatedTo(ChronoUnit.MICROS);
        sql(
                "INSERT INTO shop.orders VALUES (1, repeat('x', 9000)), (2, 'x')",
                "COPY shop.orders (n) FROM PROGRAM 'seq 3 12'",
                "INSERT INTO shop.orders VALUES (12), (13) ON CONFLICT (n) DO UPDATE SET s = 'y'",
                "BEGIN; DELETE FROM shop.orders; ROLLBACK",
                "BEGIN; SAVEPOINT a; DELETE FROM shop.orders WHERE n < 3; SAVEPOINT b;"
                        + " DELETE FROM shop.orders; ROLLBACK TO b; COMMIT",
                "BEGIN; UPDATE shop.orders SET n = -n; PREPARE TRANSACTION 'a'",
                "COMMIT PREPARED 'a'",
                "CREATE TABLE brief AS SELECT 1",
                "CREATE ROLE clerk",
                "ANALYZE shop.orders",
                "SELECT pg_current_xact_id()",
                "DROP TABLE brief");
        KeptWal kept = keep(null);

        WalContents contents = KeptWalReader.read(kept, primary);

        CommitSummary commits = contents.commits();
        assertThat(tables(commits))
                .containsExactly("shop.orders 5 +13 ~12 -3", "public.brief 2 +1 ~0 -0 altered");
        assertThat(commits.firstCommit()).isBetween(before, commits.lastCommit());
        assertThat(commits.lastCommit()).isBefore(Instant.now());
        assertThat(LossText.of("db1", kept, contents))
                .matches(
                        "db1 had 8 committed transactions on timeline 1 after \\S+ that the cluster does not have\\. "
                                + "They committed from \\S+Z to \\S+Z, and changed 2 tables\\. Of these, 1 changed only system catalogs.*"
                                + "The count omits 3 commits that changed no data\\.");
        contents.storeFor(kept);
        assertThat(WalContents.storedFor(kept)).isEqualTo(contents);

        CommitSummary unnamed = KeptWalReader.read(kept, LiveNames.NONE).commits();
        assertThat(unnamed.transactions()).isEqualTo(8);
        assertThat(unnamed.hasAllNames()).isFalse();
    }

    @Test
    void countsATransactionThatHasBegunBeforeTheFork() throws Exception {
        sql("CREATE TABLE straddled (n int)");
        try (SqlSession unseen = server.connect("postgres");
                SqlSession seen = server.connect("postgres")) {
            unseen.execute("BEGIN; INSERT INTO straddled VALUES (1)");
            begin();
            seen.execute("BEGIN; INSERT INTO straddled VALUES (2)");
            fork = server.position();
            unseen.execute("COMMIT");
            seen.execute("COMMIT");
        }

        CommitSummary commits = KeptWalReader.read(keep(null), primary).commits();

        assertThat(commits.transactions()).isEqualTo(2);
        assertThat(commits.withoutTable()).isEqualTo(1);
        assertThat(tables(commits)).containsExactly("public.straddled 1 +1 ~0 -0");
    }

    @Test
    void onlyWalWithoutAnyLossIsHarmless() throws Exception {
        begin("CREATE TABLE pending (n int)");
        sql("CHECKPOINT", "BEGIN; INSERT INTO pending VALUES (1); ROLLBACK");
        assertThat(KeptWalReader.read(keep(null), primary).isHarmless()).isTrue();

        KeptWal cutOff = keep("the disk is almost full");
        WalContents contents = KeptWalReader.read(cutOff, primary);
        assertThat(contents.isHarmless()).isFalse();
        assertThat(LossText.of("db1", cutOff, contents))
                .contains("an unknown number", "was not kept, because the disk is almost full.");

        sql("BEGIN; INSERT INTO pending VALUES (1); PREPARE TRANSACTION 'b'");
        contents = KeptWalReader.read(keep(null), primary);
        sql("ROLLBACK PREPARED 'b'");
        assertThat(contents.commits().prepared()).isEqualTo(1);
        assertThat(contents.isHarmless()).isFalse();
    }

    @Test
    void saysThatTheCountIsAMinimumIfWalIsMissing() throws Exception {
        begin("CREATE TABLE gaps (n int)");
        for (int i = 0; i < 4; i++) {
            sql("INSERT INTO gaps VALUES (1)");
            long _ = server.switchSegment();
        }
        KeptWal kept = keep(null);
        Files.delete(copy.resolve(WalServer.segment(first).toString()));
        Files.delete(copy.resolve(WalServer.segment(first + 2).toString()));

        WalContents contents = KeptWalReader.read(kept, primary);

        assertThat(tables(contents.commits())).containsExactly("public.gaps 1 +1 ~0 -0");
        assertThat(LossText.of("db1", kept, contents))
                .contains("had at least", "had already removed the WAL before", "has a gap");
    }

    /// Runs the statements, and then begins the WAL that is kept.
    private void begin(String... statements) throws Exception {
        sql(statements);
        first = server.switchSegment();
        sql("CHECKPOINT");
        fork = server.position();
    }

    private KeptWal keep(@Nullable String shortfall) throws Exception {
        for (long number = server.switchSegment() - 1; number >= first; number--) {
            Files.write(
                    copy.resolve(WalServer.segment(number).toString()),
                    Files.readAllBytes(server.file(number)));
        }
        return new KeptWal(copy, "7", Timeline.FIRST, fork, true, Instant.EPOCH, 1, shortfall);
    }

    private static void sql(String... statements) throws Exception {
        try (SqlSession session = server.connect("postgres")) {
            for (String statement : statements) {
                session.execute(statement);
            }
        }
    }

    private static List<String> tables(CommitSummary commits) {
        return commits.tables().stream()
                .map(it ->
                        "%s %d +%d ~%d -%d%s"
                                .formatted(
                                        it.table(),
                                        it.transactions(),
                                        it.inserted(),
                                        it.updated(),
                                        it.deleted(),
                                        it.altered() ? " altered" : ""))
                .toList();
    }
}
