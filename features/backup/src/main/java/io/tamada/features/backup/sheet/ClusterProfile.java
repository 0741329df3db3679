package io.tamada.features.backup.sheet;

import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.features.backup.repository.StanzaFiles;
import io.tamada.postgres.sql.SqlSession;
import io.tamada.rest.api.ApiJson;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/// The latest settings of a cluster, and how its clients reach it. The leader keeps this file in
/// the repository. It has nothing that the backups or the cluster's certificates do not reveal.
///
/// @param config the dynamic configuration, as JSON.
/// @param caKeys the public keys of the cluster's CA; empty if Tamada issues no certificates.
/// @param verifiers the values of `pg_authid.rolpassword` for the agent's roles.
/// @param addresses the host and the port of each member's server.
public record ClusterProfile(
        int postgresMajor,
        String config,
        List<String> caKeys,
        Map<String, String> verifiers,
        List<String> addresses) {

    public static final String FILE = "tamada-cluster.json";

    public ClusterProfile {
        Objects.requireNonNull(config);
        caKeys = List.copyOf(caKeys);
        verifiers = Map.copyOf(verifiers);
        addresses = List.copyOf(addresses);
    }

    /// Returns null if the repository has no profile for this version of PostgreSQL. That of
    /// another version could have parameters with which the server does not start.
    public static @Nullable ClusterProfile read(PgBackRest pgBackRest, int postgresMajor)
            throws BackupException, InterruptedException {
        String json = new StanzaFiles(pgBackRest).read(FILE, postgresMajor);
        try {
            return json == null ? null : ApiJson.MAPPER.readValue(json, ClusterProfile.class);
        } catch (JacksonException _) {
            throw new BackupException("The file %s is damaged.".formatted(FILE));
        }
    }

    /// Returns the public keys of the certificates. The certificates of one CA differ from node
    /// to node, but their key is the same.
    public static List<String> keysOf(String pem) {
        try {
            return CertificateFactory.getInstance("X.509")
                    .generateCertificates(
                            new ByteArrayInputStream(pem.getBytes(StandardCharsets.UTF_8)))
                    .stream()
                    .map(it -> Base64.getEncoder().encodeToString(it.getPublicKey().getEncoded()))
                    .toList();
        } catch (CertificateException _) {
            return List.of();
        }
    }

    /// Whether the original is known to have had a CA with none of these keys.
    public boolean changesCa(List<String> newCaKeys) {
        return !caKeys.isEmpty() && newCaKeys.stream().noneMatch(caKeys::contains);
    }

    /// Returns one sentence each about the CA, the passwords and the address of a rebuilt node.
    ///
    /// @param passwords the new passwords of the agent's roles, by role.
    public List<String> changesForClients(
            List<String> newCaKeys, Map<String, String> passwords, String address) {
        List<String> lines = new ArrayList<>();
        if (caKeys.isEmpty()) {
            lines.add(
                    "The CA certificate of the original is not known. Clients that verify the server may need the new one.");
        } else if (!changesCa(newCaKeys)) {
            lines.add("The CA certificate is unchanged.");
        } else {
            lines.add(
                    "The CA certificate has CHANGED, because the cluster that last wrote to the repository had another cluster secret. Clients with sslmode=verify-full or verify-ca cannot connect until they have the new one.");
        }
        List<String> changed = new ArrayList<>();
        new TreeMap<>(passwords)
                .forEach((role, password) -> {
                    if (!SqlSession.isScramVerifierOf(verifiers.getOrDefault(role, ""), password)) {
                        changed.add(role);
                    }
                });
        lines.add(
                (changed.isEmpty()
                                ? "The passwords of the agent's roles are unchanged."
                                : "These roles have a NEW password: %s."
                                        .formatted(String.join(", ", changed)))
                        + " The other roles have the passwords that they had at the target.");
        lines.add(
                addresses.contains(address)
                        ? "The address %s is unchanged.".formatted(address)
                        : "The address has CHANGED from %s to %s. Update the connection strings, DNS names and proxies."
                                .formatted(String.join(", ", addresses), address));
        return lines;
    }
}
