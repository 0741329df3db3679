package io.tamada.features.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.command.RemoteStore.StoreRange;
import io.tamada.core.time.Monotonic;
import io.tamada.dcs.ClusterKeys;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv;
import io.tamada.dcs.kv.KeyRange;
import io.tamada.features.access.AccessTokenStore.StoredTokens;
import io.tamada.features.api.MemoryEtcd;
import io.tamada.rest.api.AccessRole;
import io.tamada.rest.api.Account;
import io.tamada.rest.api.ProblemException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Creates, verifies and revokes tokens.
class AccessTokensTest {

    private static final ClusterKeys KEYS = new ClusterKeys("service", "main");

    private final MemoryEtcd etcd = new MemoryEtcd();
    private final AccessTokenStore store = new AccessTokenStore(etcd, KEYS, Duration.ofSeconds(1));
    private Monotonic now = new Monotonic(0);
    private Instant date = Instant.now();
    private boolean isReachable = true;
    private Duration latency = Duration.ZERO;
    private final TokenVerifier verifier = new TokenVerifier(this::list, () -> now, () -> date);

    private StoredTokens list() throws IOException {
        if (!isReachable) {
            throw new IOException("no endpoint answers");
        }
        now = now.plus(latency);
        return store.read();
    }

    private String create(String name, @Nullable String expires) throws IOException {
        return Objects.requireNonNull(
                store.create(new TokenRequest(name, "Operator", expires), "root").token());
    }

    private int status(String token) {
        try {
            assertThat(verifier.verify(token))
                    .isEqualTo(new Account("ann", AccessRole.OPERATOR, Account.Verification.TOKEN));
            return 200;
        } catch (ProblemException refusal) {
            return refusal.problem().status();
        }
    }

    @Test
    void onlyTheHashIsStoredAndItIsNoCredential() throws IOException {
        String token = create("Ann", null);
        assertThat(status(token)).isEqualTo(200);
        assertThat(
                        etcd.range(new KeyRange.Prefix(Bytes.utf8("/")), Duration.ZERO)
                                .orThrow()
                                .toString())
                .contains("sha256")
                .doesNotContain(token.substring(4));
        assertThat(status(AccessTokenStore.hash(token))).isEqualTo(401);
        assertThatThrownBy(() -> create("ANN", null))
                .hasMessageContaining("already a token named ann");
        assertThatThrownBy(() -> store.revoke("bob")).hasMessageContaining("no token named bob");
    }

    @Test
    void theAgeOfTheListIsCountedFromItsRequest() throws IOException {
        String token = create("ann", null);
        latency = TokenVerifier.MAX_AGE;
        assertThat(status(token)).isEqualTo(200);
        store.revoke("ANN");
        now = now.plus(Duration.ofMillis(1));
        assertThat(status(token)).isEqualTo(401);
    }

    @Test
    void aRevokedTokenIsNamedAlthoughItsNameIsUsedAgain() throws IOException {
        String revoked = create("ann", null);
        store.revoke("ann");
        assertThat(store.list()).isEmpty();

        assertThat(status(create("ann", null))).isEqualTo(200);
        assertThat(status(revoked)).isEqualTo(401);
        assertThatThrownBy(() -> verifier.verify(revoked))
                .hasMessageStartingWith("The token ann was revoked at 20");
    }

    @ParameterizedTest
    @CsvSource({
        "90d, 2030-04-01T00:00:00Z",
        "2w, 2030-01-15T00:00:00Z",
        "1y, 2031-01-01T00:00:00Z",
        "1 year 2 weeks 1d, 2031-01-16T00:00:00Z",
        "1h30m, 2030-01-01T01:30:00Z",
        "2030-12-31, 2030-12-31T00:00:00Z",
        "2030-12-31 18:00+01:00, 2030-12-31T17:00:00Z"
    })
    void theExpiryIsAPeriodOrATime(String expires, String expected) {
        var request = new TokenRequest("ann", "viewer", expires);

        assertThat(request.toDocument("root", Instant.parse("2030-01-01T00:00:00Z")).expiresAt())
                .isEqualTo(expected);
    }

    @Test
    void aMemberWithoutEtcdAcceptsNoToken() throws IOException {
        String token = create("ann", null);
        assertThat(status(token)).isEqualTo(200);
        isReachable = false;
        now = now.plus(TokenVerifier.MAX_AGE.plusMillis(1));
        assertThat(status(token)).isEqualTo(503);
        isReachable = true;
        now = now.plus(Duration.ofSeconds(1));
        assertThat(status(token)).isEqualTo(200);
    }

    @Test
    void unknownTokensCauseFewReadsAndANewOneIsFound() throws IOException {
        for (int i = 0; i < 1000; i++) {
            now = now.plus(Duration.ofMillis(1));
            assertThat(status("tmd_" + i)).isEqualTo(401);
        }
        assertThat(etcd.requests()).isEqualTo(4);
        String token = create("ann", "90d");
        now = now.plus(TokenVerifier.MISS_INTERVAL);
        assertThat(status(token)).isEqualTo(200);
        date = date.plus(Duration.ofDays(91));
        assertThat(status(token)).isEqualTo(401);
    }

    @ParameterizedTest
    @CsvSource({
        "a b, admin, 1d, name:",
        "../x, admin, 1d, name:",
        "tmd_secret, admin, 1d, name: found a token",
        "ann, root, 1d, role:",
        "ann, admin, 90, expires:",
        "ann, admin, 3m, expires:",
        "ann, admin, 0d, expires:",
        "ann, admin, 1y6m, expires:",
        "ann, admin, 1h30, expires:",
        "ann, admin, 11y, expires:",
        "ann, admin, '', expires:",
        "ann, admin, 2020-01-01, expires:",
        "ann, admin, 01/02/2030, expires:",
        "ann, admin, 9999d, expires:"
    })
    void badRequestsStoreNothing(String name, String role, String expires, String message)
            throws IOException {
        assertThatThrownBy(() -> store.create(new TokenRequest(name, role, expires), "root"))
                .hasMessageStartingWith(message)
                .hasMessageNotContaining("secret");
        assertThat(store.list()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "/service/main/config | {\"postgresql\": {\"parameters\": {\"archive_command\": \"SECRET_KEY=hush cp\"}}}",
                "/service/main/config | {\"postgresql\": {\"own_tool\": {\"command\": \"sshpass -p hush clone\"}}}",
                "/service/main/config | {\"postgresql\": {\"own_tool\": {\"p\": \"hush\"}}}",
                "/service/main/config | {\"postgresql\": {\"callbacks\": {\"on_start\": \"notify hush\"}}}",
                "/service/main/config | {\"postgresql\": {\"parameters\": {\"vault.k\": \"hush\"}}}",
                "/service/main/config | {\"standby_cluster\": {\"restore_command\": \"fetch -k hush %f\"}}",
                "/service/main/config | {\"note\": \"postgres://u:hush@h\"}",
                "/service/main/tamada/config_history | {\"digest\": \"\", \"last\": \"sshpass -p hush\"}",
                "/service/main/tamada/config_history | {\"changes\": [{\"settings\": [[\"a.command\", null, \"\\\"x -p hush\\\"\"]]}]}",
                "/service/main/tamada/config_history | {\"changes\": [{\"settings\": [[\"a\", \"{truncated hush\", null]]}]}",
                "/service/main.tamada-operations/1 | {\"parameters\": {\"settings\": {\"vault.password\": \"hush\"}}}",
                "/service/main.tamada-operations/1 | {\"notes\": {\"previous\": \"hush\"}}"
            })
    void onlyAnAdminSeesAPasswordInAKey(String key, String value) {
        var stored = new EtcdKv.KeyValue(Bytes.utf8(key), Bytes.utf8(value), 1, 1, 0);
        for (AccessRole role : AccessRole.values()) {
            String visible =
                    StoreController.visible(
                            new Account("ann", role, Account.Verification.TOKEN), KEYS, stored);
            assertThat(visible).startsWith("{");
            assertThat(visible.contains("hush")).as(visible).isEqualTo(role == AccessRole.ADMIN);
        }
    }

    @Test
    void aViewerSeesTheSettingsThatItsCommandsNeed() {
        String config =
                "{\"slots\":{\"monkey\":{\"type\":\"physical\"}},\"tamada\":{\"backup\":{\"repository\":\"s3://bucket/shop\",\"schedule\":\"0 2 * * *\"}},\"ttl\":5}";

        assertThat(StoreController.withoutSecrets(config)).isEqualTo(config);
    }

    @ParameterizedTest
    @CsvSource({
        "/service/main/, true, VIEWER",
        "/service/main.tamada-events, false, VIEWER",
        "/service/main.tamada-operations/, true, VIEWER",
        "/service/main.tamada-audit/change/range, false, ADMIN",
        "/service/main.tamada-audit/change/0000000001, true, ADMIN",
        "/service/main.tamada-audit/, true,",
        "/service/main.tamada-backup/, true,",
        "/service/main, true,",
        "/, true,",
        "'', true,",
        "/service/main2/config, false,",
        "/service/main.tamada-events, true,",
        "/service/main.tamada-secrets, false,",
        "/service/main.tamada-join/, true,",
        "/service/main.tamada-access/ann, false,"
    })
    void aTokenReadsOnlyTheKeysOfItsRole(
            String key, boolean isPrefix, @Nullable AccessRole lowest) {
        for (AccessRole role : AccessRole.values()) {
            Runnable read =
                    () ->
                            StoreController.authorize(
                                    new Account("ann", role, Account.Verification.TOKEN),
                                    KEYS,
                                    new StoreRange(key, isPrefix));
            if (lowest != null && role.includes(lowest)) {
                read.run();
            } else {
                assertThatThrownBy(read::run).isInstanceOf(ProblemException.class);
            }
        }
    }
}
