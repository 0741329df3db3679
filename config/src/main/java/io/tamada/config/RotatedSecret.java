package io.tamada.config;

import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.json.Json;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// The cluster secret that `tamada rotate secret` has set. It overrides that of the configuration
/// file or the environment, which the agent cannot change. Each node keeps it in its state
/// directory, because it needs the secret to reach etcd.
///
/// @param generation increases with every phase.
/// @param current the secret from which the node's certificate is derived.
/// @param other the next or the previous secret, whose CA is trusted during a rotation.
/// @param replaces the digests of the configured secrets that this one overrides. Another secret
///     that the operator configures is not among them, and takes effect.
public record RotatedSecret(
        long generation,
        SecretPhase phase,
        Secret current,
        @Nullable Secret other,
        Set<String> replaces) {

    public enum SecretPhase {
        /// The nodes trust both CAs, and present certificates of the previous one.
        ANNOUNCED,
        /// The nodes trust both CAs, and present certificates of the new one.
        SWITCHED,
        /// The nodes trust only the new CA.
        RETIRED,
        /// The rotation was canceled, and the nodes trust only the previous CA.
        WITHDRAWN;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public static String digest(Secret secret) {
        return secret.derived("replaced secret").reveal();
    }

    /// Returns the secrets whose CAs are trusted, beginning with the current one.
    public List<Secret> trusted() {
        return other == null ? List.of(current) : List.of(current, other);
    }

    /// Returns the cluster secret that a node with the section `tamada.node` uses now.
    public static Secret inEffect(AgentSettings settings, TamadaSettings.Node node) {
        return inEffect(settings.postgresql().dataDirectory(), node.secret());
    }

    public static Secret inEffect(Path dataDirectory, Secret configured) {
        RotatedSecret rotated = read(dataDirectory, configured);
        return rotated == null ? configured : rotated.current();
    }

    private static Path file(Path dataDirectory) {
        return InstanceSettings.stateDirectoryOf(dataDirectory).resolve("cluster-secret.json");
    }

    /// Returns null if the file is missing, unreadable or damaged, or if it does not override the
    /// configured secret.
    public static @Nullable RotatedSecret read(Path dataDirectory, Secret configured) {
        Path file = file(dataDirectory);
        if (!Files.isReadable(file)) {
            return null;
        }
        try {
            JsonNode json = Json.MAPPER.readTree(Files.readAllBytes(file));
            var rotated =
                    new RotatedSecret(
                            json.path("generation").asLong(0),
                            SecretPhase.valueOf(
                                    json.path("phase").asString("").toUpperCase(Locale.ROOT)),
                            new Secret(json.path("current").asString("")),
                            json.hasNonNull("other")
                                    ? new Secret(json.path("other").asString(""))
                                    : null,
                            json.path("replaces")
                                    .valueStream()
                                    .map(item -> item.asString(""))
                                    .collect(Collectors.toSet()));
            boolean isValid =
                    rotated.trusted().stream()
                            .allMatch(it ->
                                    it.reveal().length()
                                            >= TamadaSettings.Node.MINIMUM_SECRET_LENGTH);
            return isValid && rotated.replaces().contains(digest(configured)) ? rotated : null;
        } catch (IOException | IllegalArgumentException | JacksonException _) {
            return null;
        }
    }

    public void write(Path dataDirectory) throws IOException {
        ObjectNode json =
                Json.MAPPER
                        .createObjectNode()
                        .put("generation", generation)
                        .put("phase", phase.label())
                        .put("current", current.reveal());
        if (other != null) {
            json.put("other", other.reveal());
        }
        ArrayNode digests = json.putArray("replaces");
        new TreeSet<>(replaces).forEach(digests::add);
        var _ = DurableFiles.replace(file(dataDirectory), json + "\n");
    }
}
