package io.tamada.features.backup.repository;

import com.fasterxml.jackson.databind.JsonNode;
import io.tamada.rest.api.ApiJson;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The secrets of a repository. An empty value means that there is none.
///
/// @param passphrase encrypts the repository.
public record RepositorySecrets(String s3Key, String s3Secret, String passphrase) {

    public static final RepositorySecrets NONE = new RepositorySecrets("", "", "");

    public static final String S3_KEY_VARIABLE = "TAMADA_BACKUP_S3_KEY";
    public static final String S3_SECRET_VARIABLE = "TAMADA_BACKUP_S3_SECRET";
    public static final String PASSPHRASE_VARIABLE = "TAMADA_BACKUP_PASSPHRASE";

    /// The names of this feature's entries in the secret store begin with this text.
    public static final String NAME_PREFIX = "backup-";

    /// Returns a new name for an entry in the secret store. New secrets never replace the ones in
    /// use, so a setup that fails leaves the previous repository working.
    public static String newName() {
        return NAME_PREFIX + UUID.randomUUID().toString().substring(0, 8);
    }

    public static RepositorySecrets decode(String json) {
        JsonNode fields = ApiJson.parse(json);
        return new RepositorySecrets(
                fields.path("s3_key").asText(),
                fields.path("s3_secret").asText(),
                fields.path("passphrase").asText());
    }

    public String encode() {
        return ApiJson.text(
                Map.of("s3_key", s3Key, "s3_secret", s3Secret, "passphrase", passphrase));
    }

    /// Returns what is wrong for this repository, without any value, or null if nothing is.
    public @Nullable String problem(Repository repository) {
        if (repository.isS3() && (s3Key.isEmpty() || s3Secret.isEmpty())) {
            return "S3 keys: found nothing, expected %s and %s"
                    .formatted(S3_KEY_VARIABLE, S3_SECRET_VARIABLE);
        }
        return Stream.of(s3Key, s3Secret, passphrase).allMatch(Repository::isOneLine)
                ? null
                : "S3 keys and passphrase: found an unsupported value, expected one line of at most 1000 characters without white space at its ends";
    }

    /// Removes the secrets from the output of a program. An S3 server may quote the key.
    public String redact(String text) {
        String redacted = text;
        for (String secret : List.of(s3Secret, passphrase, s3Key)) {
            redacted = secret.isEmpty() ? redacted : redacted.replace(secret, "<redacted>");
        }
        return redacted;
    }

    Map<String, String> options() {
        Map<String, String> options = new TreeMap<>();
        if (!s3Key.isEmpty()) {
            options.put("repo1-s3-key", s3Key);
            options.put("repo1-s3-key-secret", s3Secret);
        }
        if (!passphrase.isEmpty()) {
            options.put("repo1-cipher-type", "aes-256-cbc");
            options.put("repo1-cipher-pass", passphrase);
        }
        return options;
    }

    @Override
    public String toString() {
        return "RepositorySecrets[redacted]";
    }
}
