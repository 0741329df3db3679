package io.tamada.config;

import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.json.Json;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// The passwords that `tamada rotate` has set. They override those of the configuration file, which
/// the agent may not write. Each member keeps them in its state directory, because it needs them
/// before etcd is reachable.
public record RotatedPasswords(Map<RotatedAccount, RotatedPassword> byAccount) {

    public static final RotatedPasswords NONE = new RotatedPasswords(Map.of());

    /// @param generation increases with every change of this account's entry.
    /// @param other the next or the previous password during a rotation. The REST API also accepts
    ///     it, and the agent tries it if its own server refuses the superuser.
    /// @param replaces the digests of the passwords that this one overrides. A new password that
    ///     the operator writes into the configuration file is not among them, and takes effect.
    public record RotatedPassword(
            long generation, Secret password, @Nullable Secret other, Set<String> replaces) {

        public boolean overrides(@Nullable Secret configured) {
            return configured != null && replaces.contains(digest(configured));
        }

        public static String digest(Secret password) {
            return password.derived("replaced password").reveal();
        }
    }

    public RotatedPasswords {
        byAccount = Map.copyOf(byAccount);
    }

    public @Nullable RotatedPassword of(RotatedAccount account) {
        return byAccount.get(account);
    }

    public @Nullable Secret other(RotatedAccount account) {
        RotatedPassword rotated = of(account);
        return rotated == null ? null : rotated.other();
    }

    /// Returns the settings with the passwords that apply to them.
    AgentSettings applyTo(AgentSettings configured) {
        AgentSettings settings = configured;
        Map<RotatedAccount, RotatedPassword> applied = new EnumMap<>(RotatedAccount.class);
        for (Map.Entry<RotatedAccount, RotatedPassword> entry : byAccount.entrySet()) {
            if (entry.getValue().overrides(entry.getKey().password(configured))) {
                settings = entry.getKey().withPassword(settings, entry.getValue().password());
                applied.put(entry.getKey(), entry.getValue());
            }
        }
        return settings.withRotated(new RotatedPasswords(applied));
    }

    private static Path file(Path dataDirectory) {
        return InstanceSettings.stateDirectoryOf(dataDirectory).resolve("passwords.json");
    }

    /// Returns no passwords if this user cannot read the file, or if it is damaged. An agent then
    /// gets them from the secret store again.
    public static RotatedPasswords read(Path dataDirectory) {
        Path file = file(dataDirectory);
        Map<RotatedAccount, RotatedPassword> all = new EnumMap<>(RotatedAccount.class);
        try {
            if (!Files.isReadable(file)) {
                return NONE;
            }
            JsonNode json = Json.MAPPER.readTree(Files.readAllBytes(file));
            for (RotatedAccount account : RotatedAccount.values()) {
                JsonNode entry = json.path(account.label());
                if (entry.path("password").isString()) {
                    all.put(
                            account,
                            new RotatedPassword(
                                    entry.path("generation").asLong(0),
                                    new Secret(entry.path("password").asString("")),
                                    entry.hasNonNull("other")
                                            ? new Secret(entry.path("other").asString(""))
                                            : null,
                                    entry.path("replaces")
                                            .valueStream()
                                            .map(item -> item.asString(""))
                                            .collect(Collectors.toSet())));
                }
            }
        } catch (IOException | JacksonException _) {
            return NONE;
        }
        return new RotatedPasswords(all);
    }

    public void write(Path dataDirectory) throws IOException {
        ObjectNode json = Json.MAPPER.createObjectNode();
        new TreeMap<>(byAccount)
                .forEach((account, rotated) -> {
                    ObjectNode entry =
                            json.putObject(account.label())
                                    .put("generation", rotated.generation())
                                    .put("password", rotated.password().reveal());
                    if (rotated.other() != null) {
                        entry.put("other", rotated.other().reveal());
                    }
                    ArrayNode replaces = entry.putArray("replaces");
                    new TreeSet<>(rotated.replaces()).forEach(replaces::add);
                });
        var _ = DurableFiles.replace(file(dataDirectory), json + "\n");
    }
}
