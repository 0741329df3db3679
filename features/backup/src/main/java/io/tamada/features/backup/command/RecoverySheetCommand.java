package io.tamada.features.backup.command;

import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.NodeOnly;
import io.tamada.config.AgentSettings;
import io.tamada.config.NodePoolerSettings;
import io.tamada.config.Secret;
import io.tamada.dcs.grpc.EtcdConnection;
import io.tamada.dcs.secret.SecretStoreException;
import io.tamada.features.api.SecretStores;
import io.tamada.features.backup.repository.Repository;
import io.tamada.features.backup.repository.RepositorySecrets;
import io.tamada.features.backup.sheet.RecoverySheet;
import io.tamada.node.NodeSecret;
import io.tamada.rest.api.RevealsPassword;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The command `tamada backup recovery-sheet`.
@RevealsPassword
@NodeOnly
@Command(
        name = "recovery-sheet",
        description = "Print what to keep outside the cluster, and the command that rebuilds it.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  tamada backup recovery-sheet",
            "  tamada backup recovery-sheet --show-secrets"
        })
final class RecoverySheetCommand extends BackupSubcommand {

    private static final String UNKNOWN_VERSION = "in its present major version";

    @Option(
            names = "--show-secrets",
            description =
                    "Include the cluster secret, the keys of the repository and the passphrase. Default: print placeholders.")
    private boolean showsSecrets;

    @Override
    void run(ClusterBackups backups, DcsOptions store) throws CommandException {
        Repository repository = backups.repository();
        if (repository == null) {
            throw new CommandException(1, backups.repositoryNumber().notConfigured());
        }
        AgentSettings agent = store.requireAgent();
        RepositorySecrets secrets = RepositorySecrets.NONE;
        if (!repository.credentials().isEmpty()) {
            try (EtcdConnection etcd = DcsOptions.open(backups.settings())) {
                String stored = SecretStores.ofCommand(agent, etcd).get(repository.credentials());
                if (stored == null) {
                    throw new CommandException(
                            1,
                            "The secret store has no keys for the repository. Run %s again."
                                    .formatted(backups.repositoryNumber().command("backup setup")));
                }
                secrets = RepositorySecrets.decode(stored);
            } catch (SecretStoreException failure) {
                throw new CommandException(1, String.valueOf(failure.getMessage()));
            }
        }
        print(sheet(backups, repository, secrets, agent).text(showsSecrets));
        if (backups.additionalRepository() != null) {
            print(
                    "The second repository has a sheet of its own: tamada backup recovery-sheet --second\n");
        }
    }

    /// @param agent null if the command does not run on a node.
    static RecoverySheet sheet(
            ClusterBackups backups,
            Repository repository,
            RepositorySecrets secrets,
            @Nullable AgentSettings agent) {
        String cluster = backups.scope();
        if (agent == null || !agent.scope().equals(cluster)) {
            return new RecoverySheet(
                    backups.repositoryNumber(),
                    cluster,
                    repository,
                    secrets,
                    "...",
                    UNKNOWN_VERSION,
                    List.of(),
                    false);
        }
        List<String> options = new ArrayList<>();
        addPort(options, "--port", agent.postgresql().connectAddress().port(), 5432);
        addPort(options, "--api-port", agent.rest().connectAddress().port(), 8008);
        addPort(
                options,
                "--pooler-port",
                agent.tamada().pooler().port(),
                NodePoolerSettings.DEFAULT_PORT);
        Secret secret = NodeSecret.inEffect(agent, System.getenv());
        return new RecoverySheet(
                backups.repositoryNumber(),
                cluster,
                repository,
                secrets,
                secret == null ? "" : secret.reveal(),
                major(agent.postgresql().dataDirectory()),
                options,
                secret != null && agent.tamada().node() == null);
    }

    private static void addPort(List<String> options, String name, int port, int usual) {
        if (port != usual) {
            options.addAll(List.of(name, Integer.toString(port)));
        }
    }

    private static String major(Path data) {
        try {
            return Files.readString(data.resolve("PG_VERSION")).strip();
        } catch (IOException _) {
            return UNKNOWN_VERSION;
        }
    }
}
