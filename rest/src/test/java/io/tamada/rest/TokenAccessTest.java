package io.tamada.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.tamada.platform.audit.AuditEntry;
import io.tamada.rest.api.AccessAuthority;
import io.tamada.rest.api.AccessPort;
import io.tamada.rest.api.AccessRole;
import io.tamada.rest.api.Account;
import io.tamada.rest.api.ProblemException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// How the REST API treats tokens, and what it passes to the audit log.
@Tag("slow")
class TokenAccessTest {

    private static final RestServerSettings.BasicAuth LOGIN =
            new RestServerSettings.BasicAuth("shared", "tmd_looksLikeAToken");
    private static final String SAMPLE = "{\"database_name\":\"hunter2\"}";
    private static final ApiFixture WORLD = new ApiFixture().primary();
    private static final RestServer SERVER =
            new RestServer(WORLD::settings, WORLD.api(), WORLD.failsafe(), WORLD.control());
    private static final List<AuditEntry> ENDED = new CopyOnWriteArrayList<>();
    private static volatile boolean readsNeedLogin;
    private static int port;

    /// The token `tmd_ROLE` belongs to ann.
    private static final class RoleTokens implements AccessAuthority {
        @Override
        public Account verify(String token) {
            AccessRole role = AccessRole.parse(token.substring(TOKEN_PREFIX.length()));
            if (role == null) {
                throw new ProblemException(401, "unauthenticated", "The token is unknown.");
            }
            return new Account("ann", role, Account.Verification.TOKEN);
        }

        @Override
        public boolean requiresLoginForReads() {
            return readsNeedLogin;
        }

        @Override
        public String withoutSecrets(String config) {
            return "{\"masked\":true}";
        }

        @Override
        public void record(AuditEntry entry) {
            if (entry.hasEnded()) {
                ENDED.add(entry);
            }
        }

        @Override
        public void withdraw(AuditEntry entry) {}
    }

    @BeforeAll
    static void start() {
        SERVER.provide(new SampleController.SampleService());
        SERVER.provide(new AccessPort(RoleTokens::new, () -> false));
        port = ((RestServer.ListenResult.Listening) SERVER.start()).port();
    }

    @AfterAll
    static void stop() {
        SERVER.stop();
    }

    @BeforeEach
    void reset() {
        WORLD.login = LOGIN;
        WORLD.allowlist = List.of();
        readsNeedLogin = false;
        ENDED.clear();
    }

    private static RawClient.RawClientResponse send(
            String role, String method, String path, String body) throws IOException {
        return RawClient.command(
                port,
                method,
                path,
                body,
                "Authorization: Bearer tmd_" + role,
                "Tamada-Operator: mallory");
    }

    @ParameterizedTest
    @CsvSource({
        "viewer, POST, /reload, 403",
        "operator, POST, /reload, 202",
        "admin, POST, /reload, 202",
        "nobody, POST, /reload, 401",
        "operator, PATCH, /config, 403",
        "operator, POST, /failover, 403",
        "operator, POST, /reinitialize, 403",
        "viewer, POST, /ui/login, 200",
        "viewer, POST, /ui/inspect, 403",
        "admin, POST, /v1/samples/without-role, 500",
        "admin, POST, /failsafe, 401"
    })
    void aTokenHasItsRoleEvenWhereItsAddressWouldBeAdmitted(
            String role, String method, String path, int status) throws IOException {
        assertThat(send(role, method, path, "{}").status()).isEqualTo(status);
        if (!path.equals("/failsafe")) {
            WORLD.login = null;
            assertThat(send(role, method, path, "{}").status()).isEqualTo(status);
        }
    }

    @Test
    void anOperatorCannotReinitializeThroughTheDashboard() throws IOException {
        assertThat(
                        send(
                                        "operator",
                                        "POST",
                                        "/ui/forward",
                                        "{\"member\":\"node-b\",\"path\":\"/reinitialize\"}")
                                .status())
                .isEqualTo(403);
        assertThat(ENDED)
                .extracting(AuditEntry::category, AuditEntry::details)
                .containsExactly(tuple("refused", "member=node-b path=/reinitialize"));
    }

    @Test
    void anOperatorCannotTurnASwitchoverIntoAFailover() throws IOException {
        String scheduled =
                "{\"leader\":\"nobody\",\"candidate\":\"node-b\",\"scheduled_at\":\"2999-01-01T00:00:00+00:00\"}";
        assertThat(send("operator", "POST", "/switchover", scheduled).status()).isEqualTo(412);
        assertThat(
                        send(
                                        "operator",
                                        "POST",
                                        "/switchover",
                                        "{\"leader\":\"node-a\",\"allow_slot_loss\":true}")
                                .status())
                .isEqualTo(403);
        assertThat(send("admin", "POST", "/switchover", scheduled).status()).isEqualTo(202);
    }

    @Test
    void theConfigurationIsMaskedBelowAdmin() throws IOException {
        readsNeedLogin = true;
        assertThat(send("operator", "GET", "/config", "").body()).contains("masked");
        assertThat(send("admin", "GET", "/config", "").body()).isEqualTo(WORLD.config().json());
    }

    @Test
    void theAllowlistAppliesToTokens() throws IOException {
        WORLD.allowlist = List.of("192.0.2.0/24");
        assertThat(send("admin", "POST", "/reload", "").status()).isEqualTo(403);
    }

    @Test
    void basicAuthenticationCarriesATokenOrThePassword() throws IOException {
        for (var login : List.of(LOGIN, new RestServerSettings.BasicAuth("any", "tmd_operator"))) {
            assertThat(
                            RawClient.command(
                                            port,
                                            "POST",
                                            "/reload",
                                            "",
                                            "Authorization: Basic " + login.encoded())
                                    .status())
                    .isEqualTo(202);
        }
        assertThat(ENDED)
                .extracting(it -> it.actor() + ", " + it.verifiedBy())
                .containsExactly("shared, shared password", "ann, token");
    }

    @Test
    void theBearerTokenOfAReverseProxyIsIgnored() throws IOException {
        WORLD.login = null;
        assertThat(
                        RawClient.command(
                                        port,
                                        "POST",
                                        "/reload",
                                        "",
                                        "Authorization: Bearer eyJhbGci")
                                .status())
                .isEqualTo(202);
    }

    @Test
    void theNameOfATokenOverridesTheHeaderAndValuesStayOutOfTheLog() throws IOException {
        assertThat(send("operator", "POST", "/v1/samples", SAMPLE).body())
                .contains("\"created_by\":\"ann (127.0.0.1)\"");
        AuditEntry entry = ENDED.getFirst();
        assertThat(
                        List.of(
                                entry.category(),
                                entry.actor(),
                                entry.claimedName(),
                                entry.source(),
                                entry.action(),
                                entry.details(),
                                entry.result()))
                .containsExactly(
                        "change",
                        "ann",
                        "mallory",
                        "127.0.0.1",
                        "POST /v1/samples",
                        "database_name",
                        "succeeded");
    }

    @Test
    void refusalsHaveTheirOwnCategories() throws IOException {
        var _ = send("viewer", "POST", "/v1/samples", SAMPLE);
        var _ = send("operator", "POST", "/v1/samples", "{");
        var _ = send("nobody", "POST", "/v1/samples", SAMPLE);
        var _ = send("viewer", "GET", "/cluster", "");
        assertThat(ENDED)
                .extracting(it -> it.category() + ", " + it.actor() + ", " + it.result())
                .containsExactly(
                        "refused, ann, refused: 403 Forbidden",
                        "refused, ann, refused: 400 Bad Request",
                        "unauthenticated, anonymous, refused: 401 Unauthorized");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/cluster", "/config", "/metrics", "/history", "/v1/samples/named/a"})
    void readsCanRequireALogin(String path) throws IOException {
        assertThat(send("nobody", "GET", path, "").status()).isEqualTo(200);
        readsNeedLogin = true;
        assertThat(RawClient.once(port, "GET", path).status()).isEqualTo(401);
        assertThat(RawClient.once(port, "HEAD", path).status()).isEqualTo(401);
        assertThat(ENDED).isEmpty();
        assertThat(send("nobody", "GET", path, "").status()).isEqualTo(401);
        assertThat(send("viewer", "GET", path, "").status()).isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/primary", "/health", "/liveness", "/patroni", "/ui"})
    void failoverAndTheLoginPageNeverRequireALogin(String path) throws IOException {
        readsNeedLogin = true;
        assertThat(RawClient.once(port, "GET", path).status()).isEqualTo(200);
    }
}
