package io.tamada.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.tamada.config.DcsSettings;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.Problem;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ApiClientTest {

    record BackupSample(String backupName, Instant startedAt) {}

    private static final BackupSample SAMPLE = new BackupSample("a", Instant.EPOCH);

    private final List<String> received = new CopyOnWriteArrayList<>();
    private final Path directory;

    ApiClientTest(@TempDir Path directory) {
        this.directory = directory;
    }

    /// Sends the sample to a member that responds with this status and body.
    private ApiResult<BackupSample> post(int status, String body) throws Exception {
        HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/v1/backups",
                exchange -> {
                    received.add(
                            new String(
                                    exchange.getRequestBody().readAllBytes(),
                                    StandardCharsets.UTF_8));
                    byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
                    exchange.sendResponseHeaders(status, bytes.length);
                    exchange.getResponseBody().write(bytes);
                    exchange.close();
                });
        server.start();
        try {
            Path file =
                    Files.writeString(
                            directory.resolve("ctl.yml"),
                            "scope: a\netcd3: {host: '127.0.0.1:1'}\n");
            var loaded =
                    (DcsSettings.DcsSettingsResult.Loaded) DcsSettings.read(file, null, Map.of());
            Member member =
                    Member.at(
                            new MemberName("a"),
                            "http://127.0.0.1:" + server.getAddress().getPort() + "/patroni");
            return new ApiClient(new MemberApi(loaded.settings()))
                    .send(member, "POST", "/v1/backups", SAMPLE, BackupSample.class);
        } finally {
            server.stop(0);
        }
    }

    @Test
    void recordsAreExchangedAndFieldsOfALaterReleaseAreIgnored() throws Exception {
        String fields = "\"backup_name\":\"a\",\"started_at\":\"1970-01-01T00:00:00Z\"";
        assertThat(post(201, "{" + fields + ",\"later\":1}"))
                .isEqualTo(new ApiResult.Succeeded<>(SAMPLE));
        assertThat(received).containsExactly("{" + fields + "}");
    }

    @Test
    void aProblemDocumentIsReturned() throws Exception {
        Problem problem = Problem.of(409, "backup_running", "A backup is running.");
        assertThat(post(409, new String(ApiJson.bytes(problem), StandardCharsets.UTF_8)))
                .isEqualTo(new ApiResult.Rejected<>(problem));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    404 | {"error":"there is nothing at /v1/backups"}
                    501 | <html>Unsupported method</html>
                    200 | {"state":"running","patroni":{"scope":"a"}}
                    """)
    void patroniAndEarlierReleasesAreReportedAsUnsupported(int status, String body)
            throws Exception {
        assertThat(post(status, body))
                .isInstanceOfSatisfying(
                        ApiResult.Rejected.class,
                        rejected ->
                                assertThat(rejected.problem().code())
                                        .isEqualTo(ApiClient.UNSUPPORTED));
    }
}
