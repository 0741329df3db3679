package io.tamada.features.backup.repository;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The environment variables from which pgBackRest learns a pod's identity. They name a role and a
/// token file, and are not secrets.
///
/// Only the agent is sure to have them. PostgreSQL may have been started before they were set, and
/// an operator's shell lacks them. The agent therefore writes them into the scripts, and as
/// comments into the configuration file, where commands find them.
public final class IdentityVariables {

    static final String COMMENT = "# ";

    private static final Map<String, List<String>> BY_KEY_TYPE =
            Map.of(
                    "web-id", List.of("AWS_ROLE_ARN", "AWS_WEB_IDENTITY_TOKEN_FILE"),
                    "pod-id",
                            List.of(
                                    "AWS_CONTAINER_CREDENTIALS_FULL_URI",
                                    "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"));

    private IdentityVariables() {}

    /// Returns the variables that were recorded in the options of a configuration file.
    public static SortedMap<String, String> recorded(
            Repository repository, Map<String, String> options) {
        SortedMap<String, String> found = new TreeMap<>();
        for (String name : names(repository)) {
            String value = options.get(COMMENT + name);
            if (value != null) {
                found.put(name, value);
            }
        }
        return found;
    }

    /// Adds the variables that the key type needs and the configuration lacks.
    static PgBackRestConfig complete(PgBackRestConfig config, Map<String, String> environment)
            throws BackupException {
        SortedMap<String, String> identity = new TreeMap<>(config.secrets().identity());
        for (String name : names(config.repository())) {
            String value = identity.getOrDefault(name, environment.getOrDefault(name, ""));
            if (value.isEmpty() || !Repository.isOneLine(value)) {
                throw new BackupException(
                        "The S3 key type %s requires the environment variable %s, with one line of text. Set it for the agent, and for a command that reads the repository without an agent."
                                .formatted(config.repository().keyType(), name));
            }
            identity.put(name, value);
        }
        return new PgBackRestConfig(
                config.repository(),
                config.secrets().withIdentity(identity),
                config.cluster(),
                config.dataDirectory());
    }

    private static List<String> names(Repository repository) {
        return BY_KEY_TYPE.getOrDefault(repository.keyType(), List.of());
    }
}
