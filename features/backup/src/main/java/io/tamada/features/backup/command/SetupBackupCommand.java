package io.tamada.features.backup.command;

import io.tamada.command.ApiClient;
import io.tamada.command.ApiResult;
import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.NodeOnly;
import io.tamada.command.OperatorIdentity;
import io.tamada.command.WatchOptions;
import io.tamada.command.YesOption;
import io.tamada.config.AgentSettings;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.dcs.grpc.EtcdConnection;
import io.tamada.dcs.secret.SecretStoreException;
import io.tamada.features.api.SecretStores;
import io.tamada.features.backup.report.MemberReadiness;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.Repository;
import io.tamada.features.backup.repository.RepositoryPlacement;
import io.tamada.features.backup.repository.RepositorySecrets;
import io.tamada.features.backup.setup.BackupSetupOperation;
import io.tamada.features.backup.setup.BackupSetupRequest;
import io.tamada.features.backup.setup.RepositoryCredentials;
import io.tamada.features.backup.setup.SetupRules;
import io.tamada.features.operations.command.DryRunOption;
import io.tamada.features.operations.command.NoWaitOption;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.platform.runtime.Deadline;
import io.tamada.postgres.config.ManagedArchiveCommand;
import io.tamada.rest.api.ApiJson;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ObjectNode;

/// The command `tamada backup setup`. It stores the secrets and, if necessary, turns on
/// `archive_mode`. The durable operation `backup-setup` does the rest.
@NodeOnly
@Command(
        name = "setup",
        description = {
            "Enable WAL archiving and scheduled backups, and take the first backup.",
            "The S3 keys are read from $TAMADA_BACKUP_S3_KEY and $TAMADA_BACKUP_S3_SECRET, and the Azure key from $TAMADA_BACKUP_AZURE_KEY, or from the terminal. Run the command again to change the keys or the repository."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tamada backup setup --to /mnt/backup",
            "  tamada backup setup --to s3://backups/pg --s3-region eu-west-1 --encrypt",
            "  tamada backup setup --to s3://backups/pg --s3-key-type auto",
            "  tamada backup setup --to azure://account/backups/pg",
            "  tamada backup setup --second --to s3://far-away/pg"
        })
final class SetupBackupCommand extends BackupSubcommand {

    private static final Duration RELOAD_TIMEOUT = Duration.ofSeconds(60);
    private static final double POLL_INTERVAL_SECONDS = 0.3;

    private static final String RESTART_WARNING =
            "archive_mode is off on %s, and turning it on requires a restart.";
    private static final String TAKEOVER_WARNING =
            "This cluster takes over %s. The earlier backups stay usable. If the former owner is running or returns, it can no longer archive WAL, take backups or remove them.";

    @Option(
            names = "--to",
            required = true,
            paramLabel = "REPOSITORY",
            description =
                    "A directory that every node has mounted, s3://BUCKET/PATH or azure://ACCOUNT/CONTAINER/PATH.")
    private String location = "";

    @Mixin private RepositoryOptions options = new RepositoryOptions();

    @Option(
            names = "--encrypt",
            description =
                    "Encrypt the repository with the passphrase from $TAMADA_BACKUP_PASSPHRASE or from the terminal. Default: only if that variable is set.")
    private boolean encrypt;

    @Option(
            names = "--replace-archive-command",
            description = "Replace an archive_command of your own. Default: refuse the setup.")
    private boolean replaceCommand;

    @Option(
            names = "--take-over",
            description =
                    "Continue a repository that belongs to the original of this cluster, which then can no longer write to it. Default: refuse such a repository.")
    private boolean takesOver;

    @Mixin private YesOption.YesOrForceOption yes = new YesOption.YesOrForceOption();

    @Mixin private DryRunOption dryRun = new DryRunOption();

    @Mixin private NoWaitOption noWait = new NoWaitOption();

    @Override
    void run(ClusterBackups backups, DcsOptions store) throws CommandException {
        Repository repository = options.repository(location);
        options.requireUsedBy(List.of(repository));
        String misplaced = RepositoryPlacement.problem(repository, store.agent());
        if (misplaced != null) {
            throw CommandException.usage(misplaced);
        }
        if (repository.isDirectory()
                && store.agent() != null
                && Files.notExists(Path.of(repository.location()))) {
            warn(
                    "The directory %s does not exist, and will be created. If it should be a mounted share, check the path."
                            .formatted(repository.location()));
        }
        boolean hasPassphrase =
                !RepositoryOptions.valueOf(RepositorySecrets.PASSPHRASE_VARIABLE, System.getenv())
                        .isEmpty();
        RepositorySecrets secrets =
                dryRun.isGiven()
                        ? RepositorySecrets.NONE
                        : RepositoryOptions.secrets(
                                repository, encrypt || hasPassphrase, dialogue());
        var request = BackupSetupRequest.of(repository, replaceCommand, takesOver);
        PlanResult plan = BackupSetupOperation.plan(request, backups.view());
        if (plan instanceof PlanResult.NotPossible(String reason)) {
            throw new CommandException(1, reason);
        }
        List<MemberReadiness> members = readiness(backups);
        List<String> obstacles =
                new ArrayList<>(SetupRules.obstacles(members, repository, replaceCommand));
        obstacles.addAll(
                SetupRules.twoRepositoryObstacles(
                        backups.repositoryNumber(),
                        backups.stored().config(),
                        members,
                        repository));
        if (!obstacles.isEmpty()) {
            throw new CommandException(1, String.join("\n", obstacles));
        }
        Repository present = backups.repository();
        String move =
                present == null || present.location().equals(repository.location())
                        ? null
                        : "The cluster is backed up to %s. Those backups stay there, and no longer expire."
                                .formatted(present.location());
        List<String> restarted = SetupRules.needRestart(members);
        List<String> warnings = new ArrayList<>();
        if (move != null) {
            warnings.add(move);
        }
        if (!restarted.isEmpty()) {
            warnings.add(RESTART_WARNING.formatted(String.join(", ", restarted)));
        }
        if (takesOver) {
            warnings.add(TAKEOVER_WARNING.formatted(repository.location()));
        }
        if (plan instanceof PlanResult.Planned(var steps, var claims, _)) {
            plan = new PlanResult.Planned(steps, claims, warnings);
        }
        if (dryRun.shows(this, plan, backups::operations)) {
            return;
        }
        if (move != null) {
            confirm(move + " Change the repository?");
        }
        if (!secrets.equals(RepositorySecrets.NONE)) {
            repository = repository.withCredentials(storeSecrets(store, backups, secrets));
        }
        if (!restarted.isEmpty()) {
            turnOnArchiveMode(backups, members);
        }
        var confirmed = BackupSetupRequest.of(repository, replaceCommand, takesOver);
        if (takesOver) {
            print(TAKEOVER_WARNING.formatted(repository.location()) + "\n");
        }
        backups.reread()
                .run(
                        BackupSetupOperation.KIND,
                        confirmed,
                        view -> BackupSetupOperation.plan(confirmed, view),
                        noWait);
        print(
                "\n"
                        + RecoverySheetCommand.sheet(backups, repository, secrets, store.agent())
                                .text(false));
    }

    private static List<MemberReadiness> readiness(ClusterBackups backups) throws CommandException {
        List<MemberReadiness> members = new ArrayList<>();
        ApiClient api = backups.api();
        for (Member member : backups.view().members()) {
            String name = member.name().value();
            members.add(
                    switch (api.get(member, MemberReadiness.PATH, MemberReadiness.class)) {
                        case ApiResult.Succeeded(var readiness) -> readiness;
                        case ApiResult.Rejected(var problem) ->
                                new MemberReadiness(
                                        name,
                                        problem.status() == 503
                                                ? problem.detail()
                                                : "The member runs Patroni or a release of Tamada without backups. Upgrade it.",
                                        "",
                                        "",
                                        null,
                                        null);
                        case ApiResult.Unanswered(var reason, _) ->
                                new MemberReadiness(
                                        name,
                                        "The agent is unreachable: " + reason,
                                        "",
                                        "",
                                        null,
                                        null);
                    });
        }
        return members;
    }

    /// Returns the name of the new entry. The entries of earlier setups are removed, except for
    /// the one in use.
    private static String storeSecrets(
            DcsOptions store, ClusterBackups backups, RepositorySecrets secrets)
            throws CommandException {
        AgentSettings agent = store.requireAgent();
        try (EtcdConnection etcd = DcsOptions.open(backups.settings())) {
            return RepositoryCredentials.store(
                    SecretStores.ofCommand(agent, etcd),
                    backups.repositoryNumber(),
                    secrets,
                    backups.repository());
        } catch (SecretStoreException failure) {
            throw new CommandException(1, String.valueOf(failure.getMessage()));
        }
    }

    private void turnOnArchiveMode(ClusterBackups backups, List<MemberReadiness> members)
            throws CommandException {
        List<String> names = SetupRules.needRestart(members);
        confirm(
                RESTART_WARNING.formatted(String.join(", ", names))
                        + " Start a rolling restart"
                        + (members.size() > 1 ? ", which includes a switchover?" : "?"));
        ObjectNode values = ApiJson.MAPPER.createObjectNode().put(SetupRules.ARCHIVE_MODE, "on");
        if (members.stream()
                .allMatch(it -> it.archiveCommand().equals(MemberReadiness.NO_COMMAND))) {
            // With an empty command, WAL would accumulate if the setup failed.
            values.put(SetupRules.ARCHIVE_COMMAND, ManagedArchiveCommand.NONE);
        }
        try (EtcdConnection etcd = DcsOptions.open(backups.settings())) {
            backups.configEditor(etcd)
                    .apply(values, OperatorIdentity.name(), "tamada backup setup");
        } catch (BackupException failure) {
            throw new CommandException(1, failure.reason());
        }
        try (var client = backups.operations()) {
            client.restartPendingMembers(awaitPendingRestart(backups, names));
        }
    }

    /// A member that is restarted before it has read the change would keep the old value.
    private static ClusterView awaitPendingRestart(ClusterBackups backups, List<String> names)
            throws CommandException {
        Deadline deadline = Deadline.after(RELOAD_TIMEOUT);
        do {
            ClusterView view = DcsOptions.read(backups.settings(), backups.scope()).view();
            if (view.members().stream()
                    .filter(member -> names.contains(member.name().value()))
                    .allMatch(member -> member.restart().changes().containsKey("archive_mode"))) {
                return view;
            }
        } while (!deadline.hasPassed() && WatchOptions.slept(POLL_INTERVAL_SECONDS));
        throw new CommandException(
                1,
                "Not every member has applied archive_mode within %d s. Check tamada list, and run this command again."
                        .formatted(RELOAD_TIMEOUT.toSeconds()));
    }

    private void confirm(String question) throws CommandException {
        if (!yes.confirms(this, question)) {
            throw new CommandException(1, "Backups were not set up.");
        }
    }
}
