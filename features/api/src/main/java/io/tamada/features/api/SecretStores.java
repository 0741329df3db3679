package io.tamada.features.api;

import io.tamada.config.AgentSettings;
import io.tamada.config.RotatedSecret;
import io.tamada.config.TamadaSettings;
import io.tamada.dcs.ClusterKeys;
import io.tamada.dcs.grpc.EtcdConnection;
import io.tamada.dcs.kv.EtcdKv;
import io.tamada.dcs.secret.SecretStore;
import io.tamada.dcs.secret.SecretStoreException;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingType;
import io.tamada.rest.api.UnavailableException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Opens the cluster's secret store with the secret of a node.
public final class SecretStores {

    public static final SettingDefinition<String> SECRET_FILE =
            SettingDefinition.node("tamada.secret_file", SettingType.NAME)
                    .describedAs(
                            """
                            Names a file that contains the secret with which the secret store in etcd is encrypted, on one
                            line of at least 16 characters. The file must have the same contents on every node, and the
                            owner of the data directory must be able to read it. It is needed only for `tamada db`, `tamada rotate`, S3 keys and
                            encrypted backups, and only on a node without `tamada.node.secret`, which it overrides.
                            """);

    private static final int MAX_FILE_BYTES = 4096;

    /// A feature that has work to do only in an agent that uses the secret store.
    public interface SecretStoreListener {

        /// Called on the thread of the feature that uses the store, so it must not block.
        void secretStoreIsUsed();
    }

    private SecretStores() {}

    /// Opens the store for an agent, which keeps a copy of the data key in its state directory.
    public static SecretStore ofAgent(FeatureContext context) throws SecretStoreException {
        context.features()
                .all(SecretStoreListener.class)
                .forEach(SecretStoreListener::secretStoreIsUsed);
        try {
            return open(context.settings(), context.cluster().kv(), keyFile(context));
        } catch (UnavailableException failure) {
            throw new SecretStoreException(failure.getMessage());
        }
    }

    /// Whether the node has a secret with which it could open the secret store.
    public static boolean isConfigured(AgentSettings settings) {
        return settings.values().find(SECRET_FILE) != null || settings.tamada().node() != null;
    }

    public static Path keyFile(FeatureContext context) {
        return context.stateDirectory().resolve("secret-store-key");
    }

    /// Opens the store for a command that runs on a node.
    public static SecretStore ofCommand(AgentSettings settings, EtcdConnection etcd)
            throws SecretStoreException {
        return open(settings, etcd.kv(), null);
    }

    private static SecretStore open(AgentSettings settings, EtcdKv kv, @Nullable Path keyFile)
            throws SecretStoreException {
        return new SecretStore(
                kv,
                new ClusterKeys(settings.namespace(), settings.scope()),
                clusterSecret(settings),
                keyFile);
    }

    private static String clusterSecret(AgentSettings settings) throws SecretStoreException {
        String file = settings.values().find(SECRET_FILE);
        if (file != null) {
            return read(file);
        }
        TamadaSettings.Node node = settings.tamada().node();
        if (node == null) {
            throw new SecretStoreException(
                    "%s has no cluster secret with which to encrypt secrets. Write the same random text, such as the output of openssl rand -hex 24, into a file on every node, name that file in tamada.secret_file, and run tamada config reload."
                            .formatted(settings.name()));
        }
        return RotatedSecret.inEffect(settings, node).reveal();
    }

    static String read(String file) throws SecretStoreException {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(Path.of(file))) {
            bytes = in.readNBytes(MAX_FILE_BYTES + 1);
        } catch (IOException | InvalidPathException failure) {
            throw new SecretStoreException(
                    "tamada.secret_file: %s cannot be read: %s".formatted(file, failure));
        }
        // An editor may add a byte order mark on one node, which must not change the secret.
        String secret = new String(bytes, StandardCharsets.UTF_8).replace("\uFEFF", "").strip();
        if (bytes.length > MAX_FILE_BYTES
                || secret.length() < TamadaSettings.Node.MINIMUM_SECRET_LENGTH
                || secret.lines().count() > 1) {
            throw new SecretStoreException(
                    "tamada.secret_file: found other contents in %s, expected one line of %d to %d characters."
                            .formatted(
                                    file,
                                    TamadaSettings.Node.MINIMUM_SECRET_LENGTH,
                                    MAX_FILE_BYTES));
        }
        return secret;
    }
}
