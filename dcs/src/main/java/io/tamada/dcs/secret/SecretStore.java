package io.tamada.dcs.secret;

import io.tamada.dcs.ClusterKeys;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv;
import io.tamada.dcs.kv.KeyRange;
import io.tamada.dcs.kv.KvResult;
import io.tamada.dcs.kv.Txn;
import io.tamada.platform.json.BoundedJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/// Stores named secrets in one etcd key. The values are encrypted with a random data key, and the
/// data key is encrypted (wrapped) with a key that is derived from the cluster secret.
///
/// An agent keeps a copy of the data key in its state directory. When its cluster secret has been
/// changed, it uses that copy to wrap the data key with the new secret. No value is encrypted
/// again. While the secrets of the members differ, that of the leader prevails. See
/// docs/concepts/secret-store.md for the format.
public final class SecretStore {

    private static final Logger LOG = LoggerFactory.getLogger(SecretStore.class);

    private static final int VERSION = 1;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final int MAX_ATTEMPTS = 5;
    private static final int MAX_DOCUMENT_BYTES = 256 * 1024;
    private static final int SALT_BYTES = 16;

    /// Key derivation is deliberately slow, because a reader of etcd can guess secrets offline.
    private static final int ITERATIONS = 600_000;

    private static final String WRAPPED_KEY = "wrapped_key";
    private static final String VALUES = "values";
    private static final String KEY_CHECK = "key_check";
    private static final ObjectMapper MAPPER = BoundedJson.mapper().build();

    /// @param revision 0 if the key does not exist.
    private record StoredDocument(ObjectNode json, long revision) {}

    private final EtcdKv kv;
    private final Bytes key;
    private final String clusterSecret;
    private final @Nullable Path keyFile;
    private final int iterations;

    /// The copy of a command, which has no file.
    private @Nullable DataKeyCopy remembered;

    /// @param keyFile the local copy of the data key; null for a command, which keeps none.
    public SecretStore(EtcdKv kv, ClusterKeys keys, String clusterSecret, @Nullable Path keyFile) {
        this(kv, keys, clusterSecret, keyFile, ITERATIONS);
    }

    SecretStore(
            EtcdKv kv,
            ClusterKeys keys,
            String clusterSecret,
            @Nullable Path keyFile,
            int iterations) {
        this.kv = kv;
        this.key = keys.secrets;
        this.clusterSecret = clusterSecret;
        this.keyFile = keyFile;
        this.iterations = iterations;
    }

    /// Returns null if the secret store has no secret with this name.
    public synchronized @Nullable String get(String name) throws SecretStoreException {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            StoredDocument stored = read();
            JsonNode value = stored.json().path(VALUES).get(name);
            if (value == null) {
                return null;
            }
            byte[] dataKey = unlock(stored, false);
            if (dataKey != null) {
                byte[] plain =
                        SecretCipher.decrypt(dataKey, VALUES + "/" + name, value.asString(""));
                if (plain == null) {
                    throw new SecretStoreException(
                            "The secret %s in the etcd key %s is damaged."
                                    .formatted(name, key.text()));
                }
                return new String(plain, StandardCharsets.UTF_8);
            }
        }
        throw contended();
    }

    /// Adds or replaces a secret. The first secret creates the secret store.
    public synchronized void put(String name, String value) throws SecretStoreException {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            StoredDocument stored = read();
            // An empty store gets a new data key, so it does not matter whether it can be unlocked.
            boolean isNew = stored.json().path(VALUES).isEmpty();
            byte[] secretKey = isNew ? initialize(stored) : unlock(stored, false);
            if (secretKey == null) {
                continue;
            }
            stored.json()
                    .withObjectProperty(VALUES)
                    .put(name, SecretCipher.encrypt(secretKey, VALUES + "/" + name, utf8(value)));
            if (write(stored)) {
                if (isNew) {
                    remember(stored, secretKey);
                }
                return;
            }
        }
        throw contended();
    }

    /// Returns a copy of one secret that can be kept outside etcd, or null if there is no such
    /// secret. The copy is as well protected as the secret store, and changes when the data key is
    /// wrapped again.
    public synchronized @Nullable String export(String name) throws SecretStoreException {
        ObjectNode stored = read().json();
        JsonNode value = stored.path(VALUES).get(name);
        if (value == null) {
            return null;
        }
        ObjectNode copy = MAPPER.createObjectNode().put("version", VERSION);
        copy.set(WRAPPED_KEY, stored.path(WRAPPED_KEY));
        copy.putObject(VALUES).set(name, value);
        return copy.toString();
    }

    /// Decrypts the result of [#export] without using etcd. Returns null if the copy is damaged, or
    /// was made when the cluster had another secret.
    public @Nullable String readExported(String name, String exported) {
        try {
            if (!(MAPPER.readTree(exported) instanceof ObjectNode copy)) {
                return null;
            }
            byte[] dataKey = unwrap(new StoredDocument(copy, 0));
            byte[] plain =
                    dataKey == null
                            ? null
                            : SecretCipher.decrypt(
                                    dataKey,
                                    VALUES + "/" + name,
                                    copy.path(VALUES).path(name).asString(""));
            return plain == null ? null : new String(plain, StandardCharsets.UTF_8);
        } catch (JacksonException _) {
            return null;
        }
    }

    /// Removes the secrets whose names match. This does not require the data key.
    public synchronized void removeIf(Predicate<String> isUnused) throws SecretStoreException {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            StoredDocument stored = read();
            ObjectNode values = stored.json().withObjectProperty(VALUES);
            List<String> names =
                    values.propertyStream().map(Map.Entry::getKey).filter(isUnused).toList();
            values.remove(names);
            if (names.isEmpty() || write(stored)) {
                return;
            }
        }
        throw contended();
    }

    /// Encrypts all values with a new data key, so that a copy of the previous key is of no use.
    /// Every member must already have the same cluster secret.
    ///
    /// @param removed the name of a secret that is removed in the same write.
    public synchronized void replaceDataKey(String removed) throws SecretStoreException {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            StoredDocument stored = read();
            ObjectNode values = stored.json().withObjectProperty(VALUES);
            if (values.isEmpty()) {
                return;
            }
            byte[] previous = unlock(stored, false);
            if (previous == null) {
                continue;
            }
            values.remove(removed);
            byte[] next = initialize(stored);
            for (String name : values.propertyStream().map(Map.Entry::getKey).toList()) {
                String label = VALUES + "/" + name;
                byte[] plain =
                        SecretCipher.decrypt(previous, label, values.path(name).asString(""));
                // A damaged value stays as it is, and is reported when it is read.
                if (plain != null) {
                    values.put(name, SecretCipher.encrypt(next, label, plain));
                }
            }
            if (write(stored)) {
                remember(stored, next);
                return;
            }
        }
        throw contended();
    }

    /// Renews the local copy of the data key, and wraps the data key again if this node's secret
    /// has changed.
    ///
    /// @param isLeader whether to do so also if another member has used another secret, or if the
    ///     wrapped key is damaged. Only one member does this, so the members do not take turns.
    public synchronized void refresh(boolean isLeader) throws SecretStoreException {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            StoredDocument stored = read();
            if (stored.json().path(VALUES).isEmpty() || unlock(stored, isLeader) != null) {
                return;
            }
        }
        throw contended();
    }

    private byte[] initialize(StoredDocument stored) {
        byte[] created = SecretCipher.randomBytes(SecretCipher.KEY_BYTES);
        stored.json().put("version", VERSION);
        stored.json().put(KEY_CHECK, SecretCipher.encrypt(created, KEY_CHECK, new byte[0]));
        wrap(stored, created);
        return created;
    }

    /// Returns the data key, or null if the document has changed and must be read again.
    ///
    /// @param verifiesWrapping whether to check that this node's secret unwraps the stored key,
    ///     even if the local copy makes that unnecessary.
    private byte @Nullable [] unlock(StoredDocument stored, boolean verifiesWrapping)
            throws SecretStoreException {
        DataKeyCopy copy = keyFile == null ? remembered : DataKeyCopy.read(keyFile);
        if (copy != null && !isKeyOf(stored, copy.dataKey())) {
            copy = null;
        }
        if (copy != null
                && copy.isFor(clusterSecret)
                && (!verifiesWrapping || copy.isOf(stored.json().path(WRAPPED_KEY)))) {
            return copy.dataKey();
        }
        byte[] unwrapped = unwrap(stored);
        if (unwrapped != null && isKeyOf(stored, unwrapped)) {
            remember(stored, unwrapped);
            return unwrapped;
        } else if (copy != null) {
            wrap(stored, copy.dataKey());
            if (write(stored)) {
                LOG.info("The secret store is now encrypted with the secret of this node");
                remember(stored, copy.dataKey());
            }
            return null;
        }
        throw unwrapped != null
                ? damaged()
                : new SecretStoreException(
                        "The secret store cannot be decrypted. This node's cluster secret differs from the one with which the secret store was written, or the etcd key %s is damaged. Give every node the same secret."
                                .formatted(key.text()));
    }

    private void remember(StoredDocument stored, byte[] dataKey) throws SecretStoreException {
        DataKeyCopy copy = DataKeyCopy.of(dataKey, clusterSecret, stored.json().path(WRAPPED_KEY));
        remembered = copy;
        try {
            if (keyFile != null) {
                copy.write(keyFile);
            }
        } catch (IOException failure) {
            throw new SecretStoreException("%s cannot be written: %s".formatted(keyFile, failure));
        }
    }

    private static boolean isKeyOf(StoredDocument stored, byte[] candidate) {
        return SecretCipher.decrypt(
                        candidate, KEY_CHECK, stored.json().path(KEY_CHECK).asString(""))
                != null;
    }

    /// The store keeps its salt. When the secret changes, each member then needs one derivation,
    /// whichever of them wraps the key first.
    private void wrap(StoredDocument stored, byte[] secretKey) {
        byte[] known = base64(stored.json().path(WRAPPED_KEY).path("salt"));
        byte[] salt = known.length == SALT_BYTES ? known : SecretCipher.randomBytes(SALT_BYTES);
        byte[] wrapping = SecretCipher.deriveKey(clusterSecret, salt, iterations);
        stored.json()
                .putObject(WRAPPED_KEY)
                .put("salt", Base64.getEncoder().encodeToString(salt))
                .put("iterations", iterations)
                .put("key", SecretCipher.encrypt(wrapping, WRAPPED_KEY, secretKey));
    }

    private byte @Nullable [] unwrap(StoredDocument stored) {
        JsonNode wrapped = stored.json().path(WRAPPED_KEY);
        byte[] salt = base64(wrapped.path("salt"));
        int rounds = wrapped.path("iterations").asInt(0);
        if (salt.length == 0 || rounds < 1 || rounds > 10 * ITERATIONS) {
            return null;
        }
        return SecretCipher.decrypt(
                SecretCipher.deriveKey(clusterSecret, salt, rounds),
                WRAPPED_KEY,
                wrapped.path("key").asString(""));
    }

    private StoredDocument read() throws SecretStoreException {
        List<EtcdKv.KeyValue> found = answer(kv.range(new KeyRange.Key(key), TIMEOUT)).kvs();
        if (found.isEmpty()) {
            return new StoredDocument(MAPPER.createObjectNode(), 0);
        }
        JsonNode json;
        try {
            json = MAPPER.readTree(found.getFirst().value().text());
        } catch (JacksonException _) {
            throw damaged();
        }
        if (json.path("version").asInt(0) > VERSION) {
            throw new SecretStoreException(
                    "The secret store was written by a later release of Tamada. Upgrade this node.");
        }
        if (!(json instanceof ObjectNode document) || !json.path(VALUES).isObject()) {
            throw damaged();
        }
        return new StoredDocument(document, found.getFirst().modRevision());
    }

    /// Returns false if another writer has changed the key since it was read.
    private boolean write(StoredDocument stored) throws SecretStoreException {
        String text = stored.json().toString();
        if (utf8(text).length > MAX_DOCUMENT_BYTES) {
            throw new SecretStoreException(
                    "The secret store would exceed its limit of %d kB."
                            .formatted(MAX_DOCUMENT_BYTES / 1024));
        }
        Txn put =
                new Txn(
                        List.of(new Txn.Compare.ModRevisionIs(key, stored.revision())),
                        List.of(new Txn.Op.Put(key, Bytes.utf8(text), 0)),
                        List.of());
        return answer(kv.txn(put, TIMEOUT)).succeeded();
    }

    private <T> T answer(KvResult<T> result) throws SecretStoreException {
        return switch (result) {
            case KvResult.Answered<T>(T value) -> value;
            case KvResult.NotApplied<T>(_, String reason) -> throw unavailable(reason);
            case KvResult.Unknown<T>(String reason) -> throw unavailable(reason);
        };
    }

    private SecretStoreException unavailable(String reason) {
        return new SecretStoreException(
                "The etcd key %s cannot be accessed: %s".formatted(key.text(), reason));
    }

    private SecretStoreException damaged() {
        return new SecretStoreException(
                "The etcd key %s is not a valid secret store.".formatted(key.text()));
    }

    private static SecretStoreException contended() {
        return new SecretStoreException(
                "The secret store was changed by another writer at the same time. Try again.");
    }

    private static byte[] base64(JsonNode text) {
        try {
            return Base64.getDecoder().decode(text.asString(""));
        } catch (IllegalArgumentException _) {
            return new byte[0];
        }
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
