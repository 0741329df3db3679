package io.tamada.features.clusters.host;

import io.tamada.command.ServiceRequest;
import io.tamada.config.AgentSettings;
import io.tamada.config.RotatedAccount;
import io.tamada.config.RotatedPasswords;
import io.tamada.config.RotatedPasswords.RotatedPassword;
import io.tamada.config.RotatedSecret;
import io.tamada.config.Secret;
import io.tamada.config.TamadaSettings;
import io.tamada.dcs.secret.SecretStore;
import io.tamada.dcs.secret.SecretStoreException;
import io.tamada.features.clusters.inventory.DedicatedCluster;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The secret and the passwords that a cluster uses now. A new cluster that gets them has the same
/// CA, and the two clusters accept each other's logins.
///
/// @param passwords those that are not derived from the secret.
public record SourceIdentity(
        ServiceRequest.SharedIdentity shared,
        Secret secret,
        Map<RotatedAccount, Secret> passwords) {

    public static final String SUPERUSER = "postgres";
    public static final String REPLICATOR = "tamada_replicator";

    /// The superuser of a cluster that was created from an existing server.
    private static final String TAKEOVER_SUPERUSER = "tamada";

    /// @param generation as in [RotatedPassword]. A later rotation takes precedence.
    private record InheritedPasswords(long generation, Map<RotatedAccount, String> passwords) {}

    /// Returns the name of the entry in the host's secret store that holds inherited passwords.
    public static String entryName(String id) {
        return DedicatedCluster.secretName(id) + "-passwords";
    }

    /// Returns why the identity of a node's cluster cannot be passed on, or null.
    public static @Nullable String obstacle(AgentSettings source) {
        TamadaSettings.Node node = Objects.requireNonNull(source.tamada().node());
        RotatedSecret rotated =
                RotatedSecret.read(source.postgresql().dataDirectory(), node.secret());
        if (rotated != null && rotated.other() != null) {
            return "The secret of %s is being rotated. Finish or cancel that rotation first."
                    .formatted(source.scope());
        } else if (!RotatedSecret.inEffect(source, node).reveal().matches(ServiceRequest.SECRET)) {
            return "The secret of %s has characters that a dedicated cluster cannot use. Replace it with tamada rotate secret."
                    .formatted(source.scope());
        }
        String superuser = superuserOf(source);
        return (superuser.equals(SUPERUSER) || superuser.equals(TAKEOVER_SUPERUSER))
                        && REPLICATOR.equals(source.postgresql().replication().username())
                ? null
                : "The roles under postgresql.authentication of %s do not have the names that tamada setup gives them."
                        .formatted(source.scope());
    }

    public static String superuserOf(AgentSettings source) {
        return Objects.requireNonNullElse(source.postgresql().superuser().username(), SUPERUSER);
    }

    /// @param source the settings of the source's node on this machine.
    public static SourceIdentity of(AgentSettings source, AgentSettings host) {
        TamadaSettings.Node node = Objects.requireNonNull(source.tamada().node());
        Secret secret = RotatedSecret.inEffect(source, node);
        Map<RotatedAccount, Secret> passwords = new EnumMap<>(RotatedAccount.class);
        for (RotatedAccount account : RotatedAccount.values()) {
            Secret password = account.password(source);
            if (password != null && !password.equals(account.derivedFrom(secret))) {
                passwords.put(account, password);
            }
        }
        String caName = node.caNameIn(source.scope());
        boolean isOfHost =
                caName.equals(Objects.requireNonNull(host.tamada().node()).caNameIn(host.scope()));
        return new SourceIdentity(
                new ServiceRequest.SharedIdentity(
                        isOfHost ? "" : caName, superuserOf(source).equals(TAKEOVER_SUPERUSER)),
                secret,
                passwords);
    }

    /// Stores the identity for the nodes of a new cluster.
    public void store(SecretStore store, String id) throws SecretStoreException {
        store.put(DedicatedCluster.secretName(id), secret.reveal());
        store.put(
                entryName(id),
                ApiJson.text(new InheritedPasswords(Instant.now().toEpochMilli(), revealed())));
    }

    /// Whether the source still has the identity that was stored for this cluster.
    public boolean isStored(SecretStore store, String id) throws SecretStoreException {
        InheritedPasswords stored = read(store, id);
        return stored != null
                && stored.passwords().equals(revealed())
                && secret.reveal().equals(store.get(DedicatedCluster.secretName(id)));
    }

    private Map<RotatedAccount, String> revealed() {
        return passwords.entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, it -> it.getValue().reveal()));
    }

    private static @Nullable InheritedPasswords read(SecretStore store, String id)
            throws SecretStoreException {
        String text = store.get(entryName(id));
        return text == null ? null : ApiJson.convert(ApiJson.parse(text), InheritedPasswords.class);
    }

    /// Gives a new node the inherited passwords, in the way in which it would keep rotated ones.
    /// They do not pass through the root service, because they may be any text.
    ///
    /// @param secret the secret with which the node will be configured.
    public static void install(SecretStore store, String id, Secret secret, Path data)
            throws IOException, SecretStoreException {
        InheritedPasswords stored = read(store, id);
        if (stored == null || stored.passwords().isEmpty()) {
            return;
        }
        Map<RotatedAccount, RotatedPassword> copies = new EnumMap<>(RotatedAccount.class);
        stored.passwords()
                .forEach((account, text) -> {
                    var password = new Secret(text);
                    Set<String> replaces =
                            Stream.of(account.derivedFrom(secret), password)
                                    .map(RotatedPassword::digest)
                                    .collect(Collectors.toSet());
                    copies.put(
                            account,
                            new RotatedPassword(stored.generation(), password, null, replaces));
                });
        new RotatedPasswords(copies).write(data);
    }
}
