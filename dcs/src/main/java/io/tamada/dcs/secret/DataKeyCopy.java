package io.tamada.dcs.secret;

import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/// A node's copy of the data key of the [SecretStore].
///
/// @param key the data key in Base64.
/// @param secretCheck a fingerprint of the cluster secret that the node had when it made the copy.
/// @param wrappingCheck a fingerprint of the wrapped key that this secret was known to unwrap.
record DataKeyCopy(String key, String secretCheck, String wrappingCheck) {

    static DataKeyCopy of(byte[] dataKey, String clusterSecret, JsonNode wrappedKey) {
        return new DataKeyCopy(
                Base64.getEncoder().encodeToString(dataKey),
                SecretCipher.fingerprint(dataKey, clusterSecret),
                SecretCipher.fingerprint(dataKey, wrappedKey.toString()));
    }

    /// Returns null if the file is missing or damaged. The caller then makes a new copy.
    static @Nullable DataKeyCopy read(Path file) {
        try {
            JsonNode json = Json.MAPPER.readTree(Files.readAllBytes(file));
            var copy =
                    new DataKeyCopy(
                            json.path("data_key").asString(""),
                            json.path("secret_check").asString(""),
                            json.path("wrapping_check").asString(""));
            return copy.dataKey().length == SecretCipher.KEY_BYTES ? copy : null;
        } catch (IOException | IllegalArgumentException | JacksonException _) {
            return null;
        }
    }

    void write(Path file) throws IOException {
        JsonNode json =
                Json.MAPPER
                        .createObjectNode()
                        .put("data_key", key)
                        .put("secret_check", secretCheck)
                        .put("wrapping_check", wrappingCheck);
        // Several threads of an agent use the secret store, and they would share the temporary
        // file.
        synchronized (DataKeyCopy.class) {
            DurableFiles.replace(file, json + "\n");
        }
    }

    byte[] dataKey() {
        return Base64.getDecoder().decode(key);
    }

    boolean isFor(String clusterSecret) {
        return SecretCipher.fingerprint(dataKey(), clusterSecret).equals(secretCheck);
    }

    boolean isOf(JsonNode wrappedKey) {
        return SecretCipher.fingerprint(dataKey(), wrappedKey.toString()).equals(wrappingCheck);
    }

    @Override
    public String toString() {
        return "DataKeyCopy[redacted]";
    }
}
