package io.tamada.features.backup.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.wal.Lsn;
import io.tamada.postgres.sql.SqlSession;
import java.io.ByteArrayInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compares the reader with `pg_waldump` on the WAL of a real server.
@Tag("slow")
class WalReaderTest {

    private static final Pattern RECORD =
            Pattern.compile("len \\(rec/tot\\): *\\d+/ *(\\d+), tx: *(\\d+), lsn: (\\S+),");
    private static final Pattern BLOCK =
            Pattern.compile("blkref #\\d+: rel (\\S+)( fork \\w+)? blk (\\d+)");

    @TempDir private static Path directory;
    private static WalServer server;
    private static long first;
    private static long end;

    @BeforeAll
    static void writeWal() throws Exception {
        server = new WalServer(directory);
        first = server.switchSegment();
        try (SqlSession session = server.connect("postgres")) {
            for (String sql :
                    List.of(
                            "CREATE TABLE t (n int PRIMARY KEY, s text)",
                            "INSERT INTO t SELECT g, repeat('x', g % 900) FROM generate_series(1, 3000) g",
                            "CHECKPOINT",
                            "SET wal_compression = on",
                            "UPDATE t SET n = -n WHERE n % 7 = 0",
                            // This record spans several segments, and is longer than the buffer.
                            "SELECT pg_logical_emit_message(true, 'long', repeat('x', 5000000))",
                            "DELETE FROM t WHERE n % 3 = 0",
                            "VACUUM t",
                            "DROP TABLE t")) {
                session.execute(sql);
            }
        }
        end = server.switchSegment();
    }

    @AfterAll
    static void stop() throws Exception {
        server.stop();
    }

    @Test
    void findsTheSameRecordsAndBlocksAsPgWaldump() throws Exception {
        List<String> expected = dump();
        assertThat(expected).hasSizeGreaterThan(7000);
        assertThat(read(first)).isEqualTo(expected);
    }

    @Test
    void skipsTheRecordThatHasBegunBeforeTheFirstSegment() throws Exception {
        List<String> all = dump();
        for (long number = first + 1; number < end; number++) {
            Lsn start = WalServer.segment(number).start();
            assertThat(read(number))
                    .isEqualTo(
                            all.stream()
                                    .filter(it -> Lsn.parse(it.split(" ", 2)[0]).isAfter(start))
                                    .toList());
        }
    }

    @Test
    void reportsAChangedByteAndAShortFile() throws Exception {
        byte[] bytes = Files.readAllBytes(server.file(first));
        assertThat(isValid(bytes)).isTrue();
        assertThat(isValid(Arrays.copyOf(bytes, 500_000))).isFalse();
        // The first record follows the long page header, and has its transaction ID here.
        bytes[44] ^= 1;
        assertThat(isValid(bytes)).isFalse();
    }

    private static boolean isValid(byte[] bytes) throws Exception {
        return new WalReader(_ -> {})
                .read(WalServer.segment(first), new ByteArrayInputStream(bytes));
    }

    private static List<String> read(long from) throws Exception {
        List<String> records = new ArrayList<>();
        server.read(
                from,
                end,
                record -> {
                    var text = new StringBuilder();
                    text.append(
                            record.position()
                                    + " "
                                    + record.bytes().getInt(0)
                                    + " "
                                    + record.xid());
                    for (WalRecord.BlockReference it : record.body().blocks()) {
                        text.append(
                                " " + it.tablespace() + "/" + it.database() + "/" + it.fileNode());
                        text.append((it.fork() == 0 ? " " : " map ") + it.number());
                    }
                    records.add(text.toString());
                });
        return records;
    }

    private static List<String> dump() throws Exception {
        List<String> records = new ArrayList<>();
        String dump =
                server.run(
                        "pg_waldump",
                        "--path=data/pg_wal",
                        "--start=" + WalServer.segment(first).start(),
                        "--end=" + WalServer.segment(end).start());
        for (String line : dump.lines().toList()) {
            Matcher record = RECORD.matcher(line);
            if (record.find()) {
                var text = new StringBuilder();
                text.append(
                        Lsn.parse(record.group(3)) + " " + record.group(1) + " " + record.group(2));
                for (Matcher block = BLOCK.matcher(line); block.find(); ) {
                    text.append(" " + block.group(1) + (block.group(2) == null ? " " : " map "));
                    text.append(block.group(3));
                }
                records.add(text.toString());
            }
        }
        return records;
    }
}
