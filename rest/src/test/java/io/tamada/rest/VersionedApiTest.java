package io.tamada.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.Problem;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The conventions of the endpoints under `/v1`.
@Timeout(60)
@Tag("slow")
class VersionedApiTest {

    private static final RestServerSettings.BasicAuth LOGIN =
            new RestServerSettings.BasicAuth("admin", "hunter2");
    private static final String AUTHORIZATION = "Authorization: Basic " + LOGIN.encoded();
    private static final String VALID = "{\"database_name\":\"shop\"}";

    private static final ApiFixture WORLD = new ApiFixture().primary();
    private static final SampleController.SampleService SERVICE =
            new SampleController.SampleService();
    private static final RestServer SERVER =
            new RestServer(WORLD::settings, WORLD.api(), WORLD.failsafe(), WORLD.control());
    private static int port;

    @BeforeAll
    static void start() {
        SERVER.provide(SERVICE);
        RestServer.ListenResult started = SERVER.start();
        assertThat(started).isInstanceOf(RestServer.ListenResult.Listening.class);
        port = ((RestServer.ListenResult.Listening) started).port();
    }

    @AfterAll
    static void stop() {
        SERVER.stop();
    }

    @BeforeEach
    void reset() {
        WORLD.login = LOGIN;
        WORLD.allowlist = List.of();
        SERVICE.changes.set(0);
    }

    private static RawClient.RawClientResponse create(String body, String... headers)
            throws IOException {
        return RawClient.command(port, "POST", "/v1/samples", body, headers);
    }

    private static Problem assertProblem(
            RawClient.RawClientResponse response, int status, String code) throws IOException {
        assertThat(response.status()).as(response.body()).isEqualTo(status);
        assertThat(response.head())
                .contains("content-type: application/problem+json\r\n", "x-site: north");
        assertThat(response.body()).doesNotContain("hunter2", "Exception", "java.");
        Problem problem = ApiJson.MAPPER.readValue(response.body(), Problem.class);
        assertThat(problem).isEqualTo(Problem.of(status, code, problem.detail()));
        assertThat(SERVICE.changes).hasValue(0);
        return problem;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Accept: text/html",
                "Content-Type: application/json",
                "Content-Type: application/x-www-form-urlencoded",
                "Content-Type: nonsense"
            })
    void recordsAreReadAndWrittenInSnakeCase(String header) throws IOException {
        RawClient.RawClientResponse response =
                create(VALID, AUTHORIZATION, "Tamada-Operator: ann", header);
        assertThat(response.status()).isEqualTo(201);
        assertThat(response.head()).contains("content-type: application/json");
        assertThat(response.body())
                .isEqualTo(
                        "{\"database_name\":\"shop\",\"created_by\":\"ann (127.0.0.1)\",\"created_at\":\"1970-01-01T00:00:00Z\"}");
    }

    @Test
    void aPublicEndpointBindsDecodedParametersAndOmitsNullFields() throws IOException {
        assertThat(
                        RawClient.once(port, "GET", "/v1/samples/named/a%20b+%25/?second=1&x={|}")
                                .body())
                .isEqualTo("{\"database_name\":\"a b+%\",\"created_at\":\"1970-01-01T00:00:01Z\"}");
    }

    @ParameterizedTest
    @CsvSource({
        "GET, /v1, 404, not_found",
        "GET, /v1//samples, 404, not_found",
        "POST, /v1/nothing, 404, not_found",
        "GET, /v1/samples/named/null, 404, not_found",
        "GET, /v1/samples, 405, method_not_allowed",
        "GET, /v1/samples/named/%zz, 400, malformed_request",
        "GET, /v1/samples/named/a?second=x, 400, invalid_request",
        "GET, /v1/samples/named/locked, 409, sample_locked",
        "GET, /v1/samples/named/bug, 500, internal_error",
        "GET, /v1/samples/named/error, 500, internal_error",
        "GET, /v1/samples/without-rule, 500, internal_error",
        "POST, /v1/samples/public-change, 500, internal_error",
        "POST, /v1/samples/operator-change, 500, internal_error"
    })
    void everyErrorIsAProblemDocument(String method, String path, int status, String code)
            throws IOException {
        assertProblem(RawClient.command(port, method, path, "", AUTHORIZATION), status, code);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    {"database_name":hunter2}                  | malformed_json  | line 1
                    {"database_name":"a"} {}                   | malformed_json  | line 1
                    ''                                         | invalid_request | no body
                    []                                         | invalid_request | JSON object
                    {}                                         | invalid_request | database_name is required
                    {"database_name":""}                       | invalid_request | must not be empty
                    {"database_name":"a","dryrun":true}        | invalid_request | dryrun is unknown
                    {"database_name":"a","max_size":"hunter2"} | invalid_request | max_size has an invalid
                    {"database_name":"a","owners":[{}]}        | invalid_request | role_name is required
                    """)
    void anInvalidBodyIsExplained(String body, String code, String detail) throws IOException {
        assertThat(assertProblem(create(body, AUTHORIZATION), 400, code).detail()).contains(detail);
    }

    @Test
    void anOversizedBodyIsRefusedWithTheLimit() throws IOException {
        try (RawClient wire = new RawClient(port)) {
            wire.send("POST /v1/samples HTTP/1.1\r\nHost: x\r\nContent-Length: 2000000\r\n\r\n");
            assertThat(assertProblem(wire.response("POST"), 413, "request_too_large").detail())
                    .contains("1048576");
        }
    }

    @Test
    void theLimitAlsoAppliesToACompressedBody() throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(body)) {
            gzip.write(new byte[2_000_000]);
        }
        try (RawClient wire = new RawClient(port)) {
            wire.send(
                    "POST /v1/samples HTTP/1.1\r\nHost: x\r\n%s\r\nContent-Encoding: gzip\r\nContent-Length: %d\r\n\r\n%s"
                            .formatted(
                                    AUTHORIZATION,
                                    body.size(),
                                    body.toString(StandardCharsets.ISO_8859_1)));
            assertProblem(wire.response("POST"), 413, "request_too_large");
        }
    }

    @Test
    void aChangeRequiresCredentials() throws IOException {
        RawClient.RawClientResponse anonymous = create(VALID);
        assertProblem(anonymous, 401, "unauthenticated");
        assertThat(anonymous.head()).contains("www-authenticate: basic");
        assertProblem(
                create(VALID, AUTHORIZATION, "Origin: http://other.example"),
                403,
                "origin_not_allowed");
        WORLD.allowlist = List.of("10.0.0.0/8");
        assertProblem(create(VALID, AUTHORIZATION), 403, "address_not_allowed");
        WORLD.allowlist = List.of("127.0.0.1");
        WORLD.login = null;
        assertProblem(create(VALID, AUTHORIZATION), 403, "authentication_not_configured");
    }

    @Test
    void aControllerIsOffTheEventLoopAlsoWhenTheBodyArrivesLate() throws IOException {
        try (RawClient wire = new RawClient(port)) {
            String body = "{\"role_name\":\"a\"}";
            wire.send(
                    "POST /v1/samples/thread HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\n%s\r\nContent-Length: %d\r\n\r\n"
                            .formatted(AUTHORIZATION, body.length()));
            assertThat(wire.response("POST").status()).isEqualTo(100);
            wire.send(body);
            assertThat(wire.response("POST").body()).startsWith("[\"rest-");
        }
    }

    @Test
    void aBlockedEndpointOccupiesLimitedThreadsAndDelaysNoOther() throws Exception {
        List<RawClient> clients = new ArrayList<>();
        try {
            for (int i = 0; i < 100; i++) {
                clients.add(new RawClient(port));
                clients.getLast().send("GET /v1/samples/blocking HTTP/1.1\r\nHost: x\r\n\r\n");
            }
            assertThat(SERVICE.blocked.tryAcquire(32, 20, TimeUnit.SECONDS)).isTrue();
            assertThat(RawClient.once(port, "GET", "/primary").status()).isEqualTo(200);
            assertThat(RawClient.once(port, "GET", "/patroni").status()).isEqualTo(200);
            assertThat(RawClient.command(port, "POST", "/failsafe", "{}", AUTHORIZATION).body())
                    .contains("leader's name");
            assertThat(SERVICE.blocked.availablePermits()).isZero();
            SERVICE.release.countDown();
            for (RawClient client : clients) {
                assertThat(client.response("GET").body()).isEqualTo("[]");
            }
        } finally {
            for (RawClient client : clients) {
                client.close();
            }
        }
    }
}
