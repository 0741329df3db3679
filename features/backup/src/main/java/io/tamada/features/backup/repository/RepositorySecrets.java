package io.tamada.features.backup.repository;

import io.tamada.rest.api.ApiJson;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// The secrets of a repository. An empty value means that there is none.
///
/// @param passphrase encrypts the repository.
/// @param azureKey the key of the storage account, or a shared access signature.
/// @param identity the [IdentityVariables] of this node, which the secret store does not hold.
public record RepositorySecrets(
        String s3Key,
        String s3Secret,
        String passphrase,
        String azureKey,
        Map<String, String> identity) {

    public static final RepositorySecrets NONE = new RepositorySecrets("", "", "");

    /// The variable of a secret is this prefix, followed by its name in upper case.
    public static final String VARIABLE_PREFIX = "TAMADA_BACKUP_";

    public static final String S3_KEY_VARIABLE = "TAMADA_BACKUP_S3_KEY";
    public static final String S3_SECRET_VARIABLE = "TAMADA_BACKUP_S3_SECRET";
    public static final String AZURE_KEY_VARIABLE = "TAMADA_BACKUP_AZURE_KEY";
    public static final String PASSPHRASE_VARIABLE = "TAMADA_BACKUP_PASSPHRASE";

    /// The names of this feature's entries in the secret store begin with this text.
    public static final String NAME_PREFIX = "backup-";

    public RepositorySecrets {
        identity = Map.copyOf(identity);
    }

    public RepositorySecrets(String s3Key, String s3Secret, String passphrase) {
        this(s3Key, s3Secret, passphrase, "", Map.of());
    }

    /// Reads the passphrase and the keys that this repository uses.
    ///
    /// @param values returns the value for a name such as `s3_key`; null or empty if there is none.
    public static RepositorySecrets of(
            Repository repository, Function<String, ? extends @Nullable String> values) {
        List<String> keys = keyNames(repository);
        return read(name ->
                keys.contains(name) || name.equals("passphrase")
                        ? Objects.requireNonNullElse(values.apply(name), "")
                        : "");
    }

    /// Returns the names of the keys without which this repository cannot be used.
    public static List<String> keyNames(Repository repository) {
        if (repository.isDirectory() || repository.usesIdentity()) {
            return List.of();
        }
        return repository.type() == StorageType.S3
                ? List.of("s3_key", "s3_secret")
                : List.of("azure_key");
    }

    /// Reads all secrets, by the same names as [#of].
    public static RepositorySecrets read(UnaryOperator<String> values) {
        return new RepositorySecrets(
                values.apply("s3_key"),
                values.apply("s3_secret"),
                values.apply("passphrase"),
                values.apply("azure_key"),
                Map.of());
    }

    public RepositorySecrets withIdentity(Map<String, String> variables) {
        return new RepositorySecrets(s3Key, s3Secret, passphrase, azureKey, variables);
    }

    /// Returns every secret under its variable, including the empty ones.
    public Map<String, String> variables() {
        Map<String, String> variables = new LinkedHashMap<>();
        variables.put(S3_KEY_VARIABLE, s3Key);
        variables.put(S3_SECRET_VARIABLE, s3Secret);
        variables.put(AZURE_KEY_VARIABLE, azureKey);
        variables.put(PASSPHRASE_VARIABLE, passphrase);
        return variables;
    }

    /// Returns a new name for an entry in the secret store. New secrets never replace the ones in
    /// use, so a setup that fails leaves the previous repository working.
    public static String newName() {
        return NAME_PREFIX + UUID.randomUUID().toString().substring(0, 8);
    }

    public static RepositorySecrets decode(String json) {
        JsonNode fields = ApiJson.parse(json);
        return read(name -> fields.path(name).asString(""));
    }

    public String encode() {
        return ApiJson.text(
                Map.of(
                        "s3_key",
                        s3Key,
                        "s3_secret",
                        s3Secret,
                        "azure_key",
                        azureKey,
                        "passphrase",
                        passphrase));
    }

    /// Returns what is wrong for this repository, without any value, or null if nothing is.
    public @Nullable String problem(Repository repository) {
        List<String> keys = keyNames(repository);
        if (keys.contains("s3_key") && (s3Key.isEmpty() || s3Secret.isEmpty())) {
            return "S3 keys: found nothing, expected %s and %s"
                    .formatted(S3_KEY_VARIABLE, S3_SECRET_VARIABLE);
        }
        boolean isShared = repository.keyType().equals(Repository.SHARED_KEY);
        if (keys.contains("azure_key")
                && !azureKey.matches(
                        isShared ? "[A-Za-z0-9+/]+={0,2}" : "(?!https?:)(.*[?&])?sig=.+")) {
            return "%s: found %s, expected %s"
                    .formatted(
                            AZURE_KEY_VARIABLE,
                            azureKey.isEmpty() ? "nothing" : "another kind of value",
                            isShared
                                    ? "the account key in Base64; a shared access signature requires the Azure key type sas"
                                    : "the token of a shared access signature, such as sv=...&sig=..., without its URL");
        }
        return variables().values().stream().allMatch(Repository::isOneLine)
                ? null
                : "keys and passphrase: found an unsupported value, expected one line of at most 1000 characters without white space at its ends";
    }

    /// Removes the secrets from the output of a program. A server may quote the key.
    public String redact(String text) {
        String redacted = text;
        for (String secret : List.of(azureKey, s3Secret, passphrase, s3Key)) {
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
        if (!azureKey.isEmpty()) {
            options.put("repo1-azure-key", azureKey);
        }
        identity.forEach((name, value) -> options.put(IdentityVariables.COMMENT + name, value));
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
