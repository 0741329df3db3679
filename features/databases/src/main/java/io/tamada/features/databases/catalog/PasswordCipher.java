package io.tamada.features.databases.catalog;

import static io.tamada.postgres.sql.SqlSession.literal;

import io.tamada.dcs.secret.SecretCipher;
import io.tamada.dcs.secret.SecretStoreException;
import io.tamada.postgres.sql.SqlFailure;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Encrypts the passwords in the catalog with a key from the secret store.
///
/// The catalog keeps a copy of that key, which only the cluster secret opens. A cluster that has
/// lost etcd, or was restored on new machines, recovers the key from this copy.
public final class PasswordCipher {

    private static final String NAME_PREFIX = "databases-";

    private final DatabaseCatalog catalog;
    private final KeyVault vault;
    private final Map<String, byte[]> keys = new HashMap<>();

    public PasswordCipher(DatabaseCatalog catalog, KeyVault vault) {
        this.catalog = catalog;
        this.vault = vault;
    }

    /// Returns the name of the key and the ciphertext, which is valid only for this role.
    public String encrypt(String role, String password) throws SqlFailure, SecretStoreException {
        String name = keys.isEmpty() ? usableKeyName() : Collections.max(keys.keySet());
        byte[] key = Objects.requireNonNull(keys.get(name));
        return name
                + ":"
                + SecretCipher.encrypt(key, role, password.getBytes(StandardCharsets.UTF_8));
    }

    /// Returns null if the key is lost or the text is damaged.
    public @Nullable String decrypt(String role, String encrypted)
            throws SqlFailure, SecretStoreException {
        String[] parts = encrypted.split(":", 2);
        byte[] key = parts.length == 2 ? key(parts[0]) : null;
        byte[] plain = key == null ? null : SecretCipher.decrypt(key, role, parts[1]);
        return plain == null ? null : new String(plain, StandardCharsets.UTF_8);
    }

    /// Brings the keys back into a secret store that has lost them. Renews the copies after the
    /// cluster secret has changed, so that later backups can be opened with the new secret.
    public void refreshCopies() throws SqlFailure, SecretStoreException {
        for (Map.Entry<String, String> copy : copies().entrySet()) {
            String current = key(copy.getKey()) == null ? null : vault.export(copy.getKey());
            if (current != null && !current.equals(copy.getValue())) {
                saveCopy(copy.getKey(), current);
            }
        }
    }

    private String usableKeyName() throws SqlFailure, SecretStoreException {
        for (String name : copies().reversed().keySet()) {
            if (key(name) != null) {
                return name;
            }
        }
        // The newest key sorts last, so a lost key is tried only if no later one exists.
        String name = NAME_PREFIX + Long.toHexString(Instant.now().toEpochMilli());
        byte[] key = SecretCipher.randomBytes(SecretCipher.KEY_BYTES);
        vault.put(name, Base64.getEncoder().encodeToString(key));
        catalog.create();
        saveCopy(name, Objects.requireNonNull(vault.export(name)));
        keys.put(name, key);
        return name;
    }

    private byte @Nullable [] key(String name) throws SqlFailure, SecretStoreException {
        if (!keys.containsKey(name)) {
            String text = vault.get(name);
            if (text == null) {
                String copy = copies().get(name);
                text = copy == null ? null : vault.readExported(name, copy);
                if (text == null) {
                    return null;
                }
                vault.put(name, text);
            }
            keys.put(name, Base64.getDecoder().decode(text));
        }
        return keys.get(name);
    }

    private SortedMap<String, String> copies() throws SqlFailure {
        SortedMap<String, String> copies = new TreeMap<>();
        if (catalog.exists()) {
            catalog.sql()
                    .rows("SELECT name, copy FROM tamada_catalog.keys")
                    .forEach(row -> copies.put(row.text(1), row.text(2)));
        }
        return copies;
    }

    private void saveCopy(String name, String copy) throws SqlFailure {
        catalog.sql()
                .execute(
                        "INSERT INTO tamada_catalog.keys VALUES (%s, %s) ON CONFLICT (name) DO UPDATE SET copy = excluded.copy"
                                .formatted(literal(name), literal(copy)));
    }
}
