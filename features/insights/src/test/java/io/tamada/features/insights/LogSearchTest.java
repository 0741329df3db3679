package io.tamada.features.insights;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.tamada.features.insights.LogExcerpt.LogExcerptEntry;
import io.tamada.features.insights.LogExcerpt.LogSeverity;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogSearchTest {

    private static final String LOG =
            """
            12:00 [1] LOG:  checkpoint starting: ERROR, time
            12:01 [2] ERROR:  role "app" does not exist
            12:01 [2] STATEMENT:  ALTER ROLE app
            \tPASSWORD 'hush'
            cp: cannot create regular file
            12:02 [3] WARNING:  archiving has failed
            """;

    private final Path directory;

    LogSearchTest(@TempDir Path directory) {
        this.directory = directory;
    }

    private LogExcerpt search(
            String file, String log, LogSeverity level, String contains, int limit)
            throws IOException {
        LogSearch search = new LogSearch(level, contains, limit);
        boolean isWhole =
                ServerLogReader.read(
                        Files.writeString(directory.resolve(file), log), search::offer);
        return search.result("a", LogExcerpt.LogSource.POSTGRESQL, isWhole ? null : "truncated");
    }

    @Test
    void anEntryIncludesItsDetailsAndHidesItsPassword() throws IOException {
        assertThat(search("log", LOG, LogSeverity.DEBUG, "", 10).entries())
                .extracting(LogExcerptEntry::level, entry -> entry.text().lines().toList().size())
                .containsExactly(
                        tuple(LogSeverity.INFO, 1),
                        tuple(LogSeverity.ERROR, 3),
                        tuple(LogSeverity.INFO, 1),
                        tuple(LogSeverity.WARNING, 1));
        assertThat(
                        search("log", LOG, LogSeverity.DEBUG, "alter role", 10)
                                .entries()
                                .getFirst()
                                .text())
                .endsWith("PASSWORD '***'");
        assertThat(search("log", LOG, LogSeverity.DEBUG, "hush", 10).entries()).isEmpty();
    }

    @Test
    void theLimitKeepsTheNewestMatches() throws IOException {
        assertThat(search("log", LOG, LogSeverity.WARNING, "", 2).more()).isFalse();
        LogExcerpt newest = search("log", LOG, LogSeverity.WARNING, "", 1);
        assertThat(newest.more()).isTrue();
        assertThat(newest.entries())
                .extracting(LogExcerptEntry::level)
                .containsExactly(LogSeverity.WARNING);
    }

    @Test
    void readsTheFormatsCsvlogAndJsonlog() throws IOException {
        String csv =
                "2026-01-02 03:04:05.678 UTC,\"u\",ERROR,42704,\"ALTER ROLE app\nPASSWORD 'hush'\"\n";
        String json =
                "{\"error_severity\":\"FATAL\",\"statement\":\"ALTER ROLE app PASSWORD 'hush'\"}\n";
        for (LogExcerpt excerpt :
                List.of(
                        search("log.csv", csv, LogSeverity.ERROR, "", 9),
                        search("log.json", json, LogSeverity.ERROR, "", 9))) {
            assertThat(excerpt.entries()).singleElement().asString().contains("PASSWORD '***'");
        }
    }

    @Test
    void anEntryWhoseBeginningWasNotReadIsSkipped() throws IOException {
        String log =
                "LOG:  statement: ALTER ROLE app PASSWORD\n"
                        + "\t'hush'\n".repeat(ServerLogReader.TAIL_BYTES / 8)
                        + "LOG:  last\n";
        LogExcerpt excerpt = search("log", log, LogSeverity.DEBUG, "", 10);
        assertThat(excerpt.entries())
                .extracting(LogExcerptEntry::text)
                .containsExactly("LOG:  last");
        assertThat(excerpt.note()).isNotNull();
    }

    @Test
    void aResponseIsSmallEnoughToBeRelayed() throws IOException {
        LogExcerpt excerpt =
                search(
                        "log",
                        ("LOG:  " + "\"".repeat(9000) + "\n").repeat(100),
                        LogSeverity.DEBUG,
                        "",
                        1000);
        assertThat(ApiJson.bytes(excerpt).length).isBetween(150_000, 250_000);
        assertThat(excerpt.more()).isTrue();
    }
}
