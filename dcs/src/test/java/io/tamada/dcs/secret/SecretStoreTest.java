package io.tamada.dcs.secret;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.dcs.ClusterKeys;
import io.tamada.dcs.contract.FaultyKv;
import io.tamada.platform.json.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

class SecretStoreTest {

    private static final String OLD = "the old cluster secret";
    private static final String NEW = "the new cluster secret";
    private static final String VALUE = "s3 key: \"é\" 😀\n";
    private static final int ITERATIONS = 10;
    private static final ClusterKeys KEYS = new ClusterKeys("service", "main");

    @TempDir Path root;
    private final SingleKeyEtcd etcd = new SingleKeyEtcd();

    /// Opens the store without a copy of the data key, as a command or a new node does.
    private SecretStore command(String secret) {
        return new SecretStore(etcd, KEYS, secret, null, ITERATIONS);
    }

    private SecretStore agent(String name, String secret) {
        return new SecretStore(etcd, KEYS, secret, root.resolve(name), ITERATIONS);
    }

    private ObjectNode document() throws IOException {
        return (ObjectNode) Json.MAPPER.readTree(etcd.text());
    }

    private void edit(Consumer<ObjectNode> change) throws IOException {
        ObjectNode json = document();
        change.accept(json);
        etcd.store(json.toString());
    }

    /// Stores a value, and lets the agents `db1` and `db2` make their copies of the data key.
    private void populate() throws SecretStoreException {
        command(OLD).put("a", VALUE);
        agent("db1", OLD).refresh(true);
        agent("db2", OLD).refresh(false);
    }

    @Test
    void aChangeOfTheSecretKeepsTheSalt() throws SecretStoreException, IOException {
        populate();
        String salt = document().at("/wrapped_key/salt").asString("");

        agent("db1", NEW).refresh(false);
        agent("db2", NEW).replaceDataKey("temporary");

        assertOpensOnlyWith(NEW, OLD);
        assertThat(document().at("/wrapped_key/salt").asString("")).isEqualTo(salt);
    }

    @Test
    void aNewDataKeyKeepsTheValuesAndMakesCopiesOfThePreviousKeyUseless()
            throws SecretStoreException {
        populate();
        command(OLD).put("temporary", VALUE);

        agent("db1", NEW).replaceDataKey("temporary");

        assertOpensOnlyWith(NEW, OLD);
        assertThat(command(NEW).get("temporary")).isNull();
        assertThatThrownBy(() -> agent("db2", OLD).get("a"))
                .hasMessageContaining("cannot be decrypted");
        assertThat(agent("db2", NEW).get("a")).isEqualTo(VALUE);
    }

    private void assertOpensOnlyWith(String secret, String other) throws SecretStoreException {
        assertThat(command(secret).get("a")).isEqualTo(VALUE);
        assertThatThrownBy(() -> command(other).get("a"))
                .hasMessageContaining("cluster secret differs");
    }

    @Test
    void valuesAreStoredReplacedAndRemoved() throws Exception {
        assertThat(command(OLD).get("a")).isNull();
        command(OLD).removeIf(_ -> true);
        agent("db1", OLD).refresh(true);
        assertThat(etcd.revision()).as("nothing has been written").isZero();

        command(OLD).put("a", "first");
        command(OLD).put("a", VALUE);
        command(OLD).put("b/c", "");
        assertThat(agent("db1", OLD).get("a")).isEqualTo(VALUE);
        assertThat(command(OLD).get("b/c")).isEmpty();

        command(OLD).removeIf("b/c"::equals);
        assertThat(command(OLD).get("b/c")).isNull();
        assertThat(command(OLD).get("a")).isEqualTo(VALUE);
    }

    @Test
    void anExportedSecretOpensOnlyWithTheClusterSecretOfItsTime() throws Exception {
        populate();
        command(OLD).put("b", "other");
        String before = Objects.requireNonNull(command(OLD).export("a"));
        agent("db1", NEW).refresh(true);
        String after = Objects.requireNonNull(command(NEW).export("a"));
        etcd.store("etcd has lost its data");

        assertThat(command(OLD).readExported("a", before)).isEqualTo(VALUE);
        assertThat(command(NEW).readExported("a", before)).isNull();
        assertThat(command(NEW).readExported("a", after)).isEqualTo(VALUE);
        assertThat(command(NEW).readExported("b", after)).isNull();
        assertThat(command(NEW).readExported("a", "damaged")).isNull();
    }

    @Test
    void etcdRevealsNeitherValuesNorKeys() throws Exception {
        agent("db1", OLD).put("a", "hush-hush-hush");
        agent("db1", OLD).put("b", "hush-hush-hush");
        String dataKey = Objects.requireNonNull(DataKeyCopy.read(root.resolve("db1"))).key();

        assertThat(etcd.text()).doesNotContain("hush", OLD, dataKey);
        List<String> values =
                document().path("values").valueStream().map(JsonNode::asString).toList();
        assertThat(values)
                .doesNotHaveDuplicates()
                .map(text -> new String(Base64.getDecoder().decode(text), StandardCharsets.UTF_8))
                .noneMatch(text -> text.contains("hush"));
        assertThat(Files.readString(root.resolve("db1"))).doesNotContain("hush", OLD);
        assertThat(Files.getPosixFilePermissions(root.resolve("db1")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    /// Python's `hashlib` and `cryptography` have produced this document, following the manual.
    @Test
    void theDocumentedFormatCanBeRead() throws Exception {
        etcd.store(
                """
                {
                 "version": 1,
                 "key_check": "z3mqu4Za0mJwdOxnkJIpMCjkoM3hvqGm8o68aQ==",
                 "wrapped_key": {
                  "salt": "EV2v/m54aU3eBwhVlPf0Og==",
                  "iterations": 1000,
                  "key": "2F+ao3EkUdiod0wcG8ROsbSCftSaQqQ1PmEm3PFUYktM9C3FozQgQVPViNFLFubmUSis0DQM7/gCMdn/"
                 },
                 "values": {
                  "a": "THIVJwcvgMESS6YtgYwDP6b/Np4ZkNRZtKWUQoCjcZbRAKRWbiCbrA=="
                 }
                }
                """);

        assertThat(command(OLD).get("a")).isEqualTo("stored value");
    }

    @Test
    void aWrongSecretNeitherReadsNorChangesTheStore() throws Exception {
        populate();
        String before = etcd.text();

        assertThatThrownBy(() -> agent("new", NEW).get("a"))
                .hasMessageContaining("Give every node the same secret")
                .hasMessageNotContaining(NEW);
        assertThatThrownBy(() -> command(NEW).put("b", "x")).hasMessageContaining("differs");
        assertThatThrownBy(() -> agent("new", NEW).refresh(true)).hasMessageContaining("differs");
        assertThat(etcd.text()).isEqualTo(before);
    }

    @Test
    void anEmptiedStoreGetsANewDataKeyUnderAnySecret() throws Exception {
        populate();
        DataKeyCopy before = DataKeyCopy.read(root.resolve("db1"));

        command(NEW).removeIf(_ -> true);
        command(NEW).put("a", VALUE);

        assertThatThrownBy(() -> agent("db1", OLD).get("a")).hasMessageContaining("differs");
        assertThat(agent("db1", NEW).get("a")).isEqualTo(VALUE);
        assertThat(Objects.requireNonNull(DataKeyCopy.read(root.resolve("db1"))).key())
                .isNotEqualTo(Objects.requireNonNull(before).key());
    }

    @Test
    void aValueThatWasChangedTruncatedOrMovedIsRejected() throws Exception {
        populate();
        byte[] sealed = Base64.getDecoder().decode(document().at("/values/a").asString(""));
        for (int index = 0; index < sealed.length; index++) {
            byte[] changed = sealed.clone();
            changed[index] ^= 1;
            assertDamaged("a", Base64.getEncoder().encodeToString(changed));
            assertDamaged("a", Base64.getEncoder().encodeToString(Arrays.copyOf(sealed, index)));
        }
        assertDamaged("a", "not Base64");
        assertDamaged("b", Base64.getEncoder().encodeToString(sealed));
    }

    private void assertDamaged(String name, String text) throws IOException {
        edit(json -> json.withObjectProperty("values").put(name, text));
        assertThatThrownBy(() -> agent("db1", OLD).get(name))
                .hasMessage(
                        "The secret %s in the etcd key /service/main.tamada-secrets is damaged.",
                        name);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{", "[]", "null", "{}", "{\"values\": 1}"})
    void aDocumentThatIsNotAStoreIsNeverOverwritten(String text) {
        etcd.store(text);

        assertThatThrownBy(() -> command(OLD).put("a", VALUE))
                .hasMessageContaining("is not a valid secret store");
        assertThat(etcd.text()).isEqualTo(text);
    }

    @Test
    void aDamagedKeyCheckIsReported() throws Exception {
        populate();
        edit(json -> json.put("key_check", "AAAA"));

        assertThatThrownBy(() -> agent("db1", OLD).get("a"))
                .hasMessageContaining("is not a valid secret store");
    }

    @ParameterizedTest
    @CsvSource({"key, AAAA", "salt, ''", "salt, AAAA", "iterations, 1", "iterations, 2000000000"})
    void theLeaderRepairsADamagedWrappedKey(String field, String value) throws Exception {
        populate();
        edit(json -> json.withObjectProperty("wrapped_key").put(field, value));
        assertThatThrownBy(() -> command(OLD).get("a")).hasMessageContaining("is damaged");

        agent("db1", OLD).refresh(true);

        assertOpensOnlyWith(OLD, NEW);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "[]", "{\"data_key\": \"?\"}", "{\"data_key\": \"AAAA\"}"})
    void aDamagedCopyOfTheDataKeyIsReplaced(String text) throws Exception {
        populate();
        Files.writeString(root.resolve("db1"), text);

        agent("db1", OLD).refresh(false);

        assertThat(root.resolve("db1")).hasSameTextualContentAs(root.resolve("db2"));
    }

    @Test
    void twoWritersThatCreateTheStoreKeepBothValues() throws Exception {
        concurrently(() -> command(OLD).put("b", "other"));

        agent("db1", OLD).put("a", VALUE);

        assertThat(command(OLD).get("a")).isEqualTo(VALUE);
        assertThat(agent("db1", OLD).get("b")).isEqualTo("other");
    }

    @Test
    void aRemovalKeepsAConcurrentAddition() throws Exception {
        populate();
        concurrently(() -> command(OLD).put("b", "other"));

        command(OLD).removeIf("a"::equals);

        assertThat(command(OLD).get("a")).isNull();
        assertThat(command(OLD).get("b")).isEqualTo("other");
    }

    @Test
    void anEndlessConflictAndALostResponseAreReported() throws Exception {
        populate();
        var faulty = new FaultyKv(etcd);
        faulty.nextTxn(FaultyKv.Fault.LOSE_ANSWER);
        assertThatThrownBy(() -> new SecretStore(faulty, KEYS, OLD, null).put("b", "x"))
                .hasMessageContaining("cannot be accessed");

        etcd.beforeEachWrite(() -> etcd.store(etcd.text()));
        assertThatThrownBy(() -> command(OLD).put("c", "x")).hasMessageContaining("Try again");
    }

    private interface StoreUse {
        void run() throws SecretStoreException;
    }

    private void concurrently(StoreUse other) {
        etcd.beforeEachWrite(() -> {
            etcd.beforeEachWrite(() -> {});
            try {
                other.run();
            } catch (SecretStoreException failure) {
                throw new AssertionError(failure);
            }
        });
    }

    @Test
    void unknownFieldsSurviveEveryChange() throws Exception {
        populate();
        edit(json -> json.putObject("later").put("field", 1));

        command(OLD).put("b", "x");
        command(OLD).removeIf("b"::equals);
        agent("db1", NEW).refresh(false);

        assertThat(document().at("/later/field").asInt(0)).isEqualTo(1);
    }

    @Test
    void aStoreOfALaterVersionIsLeftUnchanged() throws Exception {
        populate();
        edit(json -> json.put("version", 2));
        long revision = etcd.revision();
        SecretStore store = agent("db1", NEW);

        for (StoreUse use :
                List.<StoreUse>of(
                        () -> store.get("a"),
                        () -> store.put("b", "x"),
                        () -> store.removeIf(_ -> true),
                        () -> store.refresh(true))) {
            assertThatThrownBy(use::run).hasMessageContaining("later release");
        }
        assertThat(etcd.revision()).isEqualTo(revision);
    }

    @Test
    void aValueThatExceedsTheLimitChangesNothing() throws Exception {
        command(OLD).put("a", "x".repeat(190_000));
        String before = etcd.text();

        assertThatThrownBy(() -> command(OLD).put("b", "x".repeat(10_000)))
                .hasMessage("The secret store would exceed its limit of 256 kB.");
        assertThat(etcd.text()).isEqualTo(before);
    }

    @Test
    void aRotationAndItsRollbackOnlyRewrapTheDataKey() throws Exception {
        populate();
        JsonNode values = document().path("values");
        long revision = etcd.revision();

        agent("db1", NEW).refresh(false);
        agent("db2", NEW).refresh(true);
        assertThat(etcd.revision()).as("one agent has rewrapped").isEqualTo(revision + 1);
        assertOpensOnlyWith(NEW, OLD);
        assertThat(agent("joined", NEW).get("a")).isEqualTo(VALUE);

        // The node that has joined never had the old secret, and can still roll the store back.
        assertThat(agent("joined", OLD).get("a")).isEqualTo(VALUE);
        agent("db1", OLD).refresh(true);
        assertOpensOnlyWith(OLD, NEW);
        assertThat(document().path("values")).isEqualTo(values);
    }

    @Test
    void agentsThatRewrapAtTheSameTimeBothSucceed() throws Exception {
        populate();
        concurrently(() -> agent("db2", NEW).refresh(false));

        assertThat(agent("db1", NEW).get("a")).isEqualTo(VALUE);

        assertOpensOnlyWith(NEW, OLD);
    }

    @Test
    void theSecretOfTheLeaderPrevailsWhileTheSecretsDiffer() throws Exception {
        populate();
        agent("db2", NEW).refresh(false);
        assertThat(agent("db1", OLD).get("a")).isEqualTo(VALUE);

        agent("db1", OLD).refresh(true);
        long revision = etcd.revision();
        agent("db2", NEW).refresh(false);
        agent("db1", OLD).refresh(true);
        assertThat(etcd.revision()).as("the members do not take turns").isEqualTo(revision);
        assertThat(agent("db2", NEW).get("a")).isEqualTo(VALUE);
        assertOpensOnlyWith(OLD, NEW);

        agent("db2", NEW).refresh(true);
        assertOpensOnlyWith(NEW, OLD);
    }
}
