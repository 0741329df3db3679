package io.tamada.features.backup.newnode;

import io.tamada.command.ClusterAccount;
import io.tamada.config.AgentSettings;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.features.backup.sheet.ClusterProfile;
import io.tamada.platform.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// What the repository says about the latest state of the cluster that is restored.
///
/// @param profile null if the repository has none that can be used.
record OriginalCluster(@Nullable ClusterProfile profile) {

    /// A file that cannot be read must not waste a restore, so it causes only a warning.
    static OriginalCluster read(PgBackRest repository, int postgresMajor, Consumer<String> warnings)
            throws InterruptedException {
        try {
            return new OriginalCluster(ClusterProfile.read(repository, postgresMajor));
        } catch (BackupException failure) {
            warnings.accept("the latest dynamic configuration cannot be read: " + failure.reason());
            return new OriginalCluster(null);
        }
    }

    /// Whether the cluster secret from which this CA is derived is not that of the original.
    boolean hadAnotherSecret(String ca) {
        return profile != null && profile.changesCa(ClusterProfile.keysOf(ca));
    }

    /// Returns the parameters of PostgreSQL in the latest dynamic configuration.
    Map<String, String> parameters() {
        return OriginalConfig.of(profile == null ? null : profile.config(), "").parameters();
    }

    /// Returns the latest dynamic configuration or else that of the backup, and says which it is.
    ///
    /// @param saved the file that keeps the configuration of the original.
    OriginalConfig latestConfig(OriginalConfig ofBackup, Path saved, Consumer<String> messages)
            throws IOException {
        if (profile != null) {
            var _ = DurableFiles.replace(saved, profile.config());
            messages.accept("The dynamic configuration is the latest one of the original.");
            return OriginalConfig.of(profile.config(), ofBackup.hbaFile());
        }
        if (ofBackup.original() != null) {
            messages.accept(
                    "The dynamic configuration is that of the backup, because the repository has no later one. Repeat any later change.");
        }
        return ofBackup;
    }

    /// Returns the paragraph that tells the operator what to change on the clients.
    List<String> changesForClients(AgentSettings settings, String ca) {
        Map<String, String> passwords = new HashMap<>();
        for (var account : List.of(ClusterAccount.SUPERUSER, ClusterAccount.REPLICATION)) {
            passwords.put(
                    account.user(settings),
                    Objects.requireNonNull(account.password(settings)).reveal());
        }
        String address = settings.postgresql().connectAddress().toString();
        List<String> changes =
                profile == null
                        ? List.of(
                                "The repository does not say how clients reached the original. The address is now %s."
                                        .formatted(address),
                                "Unless TAMADA_SECRET was the original's cluster secret, the CA certificate and the passwords of the agent's roles have changed.")
                        : profile.changesForClients(ClusterProfile.keysOf(ca), passwords, address);
        List<String> lines = new ArrayList<>(List.of("", "For the clients of the original:"));
        changes.forEach(change -> lines.add("  " + change));
        return lines;
    }
}
