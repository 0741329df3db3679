package io.tamada.features.backup.command;

import io.tamada.command.CommandGroup;
import io.tamada.command.DcsCommand;
import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.DocumentFormatOption;
import io.tamada.command.HelpGroup;
import io.tamada.command.NodeOnly;
import io.tamada.command.OperatorIdentity;
import io.tamada.command.YesOption;
import io.tamada.core.cluster.ClusterView;
import io.tamada.dcs.grpc.EtcdConnection;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.create.BackupOperation;
import io.tamada.features.backup.create.BackupRequest;
import io.tamada.features.backup.create.DeleteOperation;
import io.tamada.features.backup.report.BackupDocument;
import io.tamada.features.backup.report.BackupOverview;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.Repository;
import io.tamada.features.backup.repository.RepositoryPlacement;
import io.tamada.features.backup.settings.RepositorySettings;
import io.tamada.features.backup.setup.SetupRules;
import io.tamada.features.operations.command.DryRunOption;
import io.tamada.features.operations.command.NoWaitOption;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.postgres.config.ManagedArchiveCommand;
import io.tamada.rest.api.Unaudited;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ObjectNode;

/// The command `tamada backup`, and its short subcommands.
@HelpGroup(CommandGroup.BACKUP)
@Unaudited
@Command(
        name = "backup",
        description = {
            "Set up, take, list and verify backups.",
            "Without a subcommand, it shows the status."
        },
        subcommands = {
            SetupBackupCommand.class,
            BackupCommand.ShowStatus.class,
            RecoverySheetCommand.class,
            BackupCommand.CreateBackup.class,
            BackupCommand.ListBackups.class,
            BackupCommand.ShowBackup.class,
            VerifyBackupCommand.class,
            ExpireBackupsCommand.class,
            ChangesCommand.class,
            BackupCommand.DeleteBackup.class,
            BackupCommand.DisableBackups.class
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tamada backup setup --to /mnt/backup", "  tamada backup status"})
public final class BackupCommand extends DcsCommand {

    @Mixin private DocumentFormatOption output = new DocumentFormatOption();

    @Override
    public void run(DcsOptions store) throws CommandException {
        ClusterBackups backups =
                ClusterBackups.connect(store, null, RepositoryNumber.FIRST, this::print);
        BackupOverview overview = backups.overview();
        print(output.write(overview, status(overview, backups, store)));
    }

    private static String status(
            BackupOverview overview, ClusterBackups backups, DcsOptions store) {
        RepositoryNumber number = backups.repositoryNumber();
        Repository second = backups.additionalRepository();
        List<String> warnings =
                Stream.of(
                                RepositorySettings.retentionProblem(
                                        number, backups.stored().config()),
                                RepositoryPlacement.problem(backups.repository(), store.agent()))
                        .filter(Objects::nonNull)
                        .toList();
        return BackupText.status(number, overview, warnings)
                + (second == null
                        ? ""
                        : "Second:      %s; see tamada backup status --second\n"
                                .formatted(second.location()));
    }

    @Unaudited
    @Command(
            name = "status",
            description =
                    "Show the recovery window, gaps in the archive, the lag of archiving and the last test restore.",
            footerHeading = "%nExamples:%n",
            footer = {"  tamada backup status", "  tamada backup status --format json"})
    static final class ShowStatus extends BackupSubcommand {

        @Mixin private DocumentFormatOption output = new DocumentFormatOption();

        @Override
        void run(ClusterBackups backups, DcsOptions store) throws CommandException {
            BackupOverview overview = backups.overview();
            print(output.write(overview, status(overview, backups, store)));
        }
    }

    @Command(
            name = "create",
            description = "Take a backup now.",
            footerHeading = "%nExamples:%n",
            footer = {
                "  tamada backup create",
                "  tamada backup create --keep --note before-migration"
            })
    static final class CreateBackup extends BackupSubcommand {

        @Option(
                names = "--full",
                description =
                        "Copy all files. Default: copy the files that have changed since the last full backup.")
        private boolean full;

        @Option(
                names = "--keep",
                description =
                        "Take a full backup that does not expire. Remove it with tamada backup delete.")
        private boolean keep;

        @Option(
                names = "--note",
                paramLabel = "TEXT",
                description = "One line of text that is stored with the backup. Default: none.")
        private @Nullable String note;

        @Mixin private DryRunOption dryRun = new DryRunOption();

        @Mixin private DocumentFormatOption output = new DocumentFormatOption();
        @Mixin private NoWaitOption noWait = new NoWaitOption();

        @Override
        boolean printsDocument() {
            return !output.isForPeople();
        }

        @Override
        void run(ClusterBackups backups, DcsOptions store) throws CommandException {
            if (printsDocument() && !noWait.waits()) {
                throw CommandException.usage(
                        "--format prints the finished backup, so it cannot be combined with --no-wait");
            }
            var request = new BackupRequest(full, keep, note);
            Function<ClusterView, PlanResult> planner =
                    view -> BackupOperation.plan(request, backups.repositoryNumber(), view);
            PlanResult plan = planner.apply(backups.view());
            if (dryRun.shows(this, output, plan, backups::operations)) {
                return;
            }
            backups.run(BackupOperation.KIND, request, planner, noWait);
            if (printsDocument()) {
                print(output.write(find(backups.readableOverview(), "latest"), ""));
            }
        }
    }

    @Unaudited
    @Command(
            name = "list",
            description = "List the backups, oldest first.",
            footerHeading = "%nExamples:%n",
            footer = {"  tamada backup list", "  tamada backup list --format json"})
    static final class ListBackups extends BackupSubcommand {

        @Mixin private DocumentFormatOption output = new DocumentFormatOption();

        @Override
        void run(ClusterBackups backups, DcsOptions store) throws CommandException {
            BackupOverview overview = backups.readableOverview();
            print(output.write(overview.backups(), BackupText.list(overview.backups(), overview)));
        }
    }

    @Unaudited
    @Command(
            name = "show",
            description = "Show the details of one backup.",
            footerHeading = "%nExamples:%n",
            footer = {"  tamada backup show latest", "  tamada backup show 20270131-020000F"})
    static final class ShowBackup extends BackupSubcommand {

        @Parameters(paramLabel = "LABEL", description = "Label of the backup, or latest.")
        private String label = "";

        @Mixin private DocumentFormatOption output = new DocumentFormatOption();

        @Override
        void run(ClusterBackups backups, DcsOptions store) throws CommandException {
            BackupDocument backup = find(backups.readableOverview(), label);
            print(output.write(backup, BackupText.show(backup)));
        }
    }

    @Command(
            name = "delete",
            description =
                    "Delete a backup, the differential backups that depend on it, and the WAL that no other backup needs.",
            footerHeading = "%nExamples:%n",
            footer = {"  tamada backup delete 20270131-020000F"})
    static final class DeleteBackup extends BackupSubcommand {

        @Parameters(paramLabel = "LABEL", description = "Label of the backup, or latest.")
        private String label = "";

        @Mixin private YesOption.YesOrForceOption yes = new YesOption.YesOrForceOption();

        @Mixin private DryRunOption dryRun = new DryRunOption();

        @Mixin private NoWaitOption noWait = new NoWaitOption();

        @Override
        void run(ClusterBackups backups, DcsOptions store) throws CommandException {
            BackupOverview overview = backups.readableOverview();
            String exact = find(overview, label).label();
            print(
                    BackupText.list(
                            overview.backups().stream()
                                    .filter(it ->
                                            it.label().equals(exact)
                                                    || it.references().contains(exact))
                                    .toList(),
                            overview));
            var request = new DeleteOperation.DeleteRequest(exact);
            Function<ClusterView, PlanResult> planner =
                    view -> DeleteOperation.plan(request, backups.repositoryNumber(), view);
            PlanResult plan = planner.apply(backups.view());
            if (dryRun.shows(this, plan, backups::operations)) {
                return;
            } else if (!yes.confirms(this, "Delete these backups permanently?")) {
                throw new CommandException(1, "No backup was deleted.");
            }
            backups.runBeforeFailingWork(DeleteOperation.KIND, request, planner, noWait);
        }
    }

    @NodeOnly
    @Command(
            name = "disable",
            description =
                    "Stop archiving WAL and taking backups. The repository keeps its contents.",
            footerHeading = "%nExamples:%n",
            footer = {"  tamada backup disable"})
    static final class DisableBackups extends BackupSubcommand {

        @Mixin private YesOption.YesOrForceOption yes = new YesOption.YesOrForceOption();

        @Override
        void run(ClusterBackups backups, DcsOptions store) throws CommandException {
            Repository repository = backups.repository();
            if (repository == null) {
                print("The cluster has no %s.\n".formatted(backups.repositoryNumber().noun()));
                return;
            }
            boolean isSecond = backups.repositoryNumber() == RepositoryNumber.SECOND;
            if (backups.additionalRepository() != null) {
                throw new CommandException(
                        1,
                        "The second repository needs the first one. Run tamada backup disable --second first.");
            }
            if (!yes.confirms(
                    this,
                    "Changes after this moment will not be restorable%s. Disable backups?"
                            .formatted(isSecond ? " from the second repository" : ""))) {
                throw new CommandException(1, "Backups stay enabled.");
            }
            try (EtcdConnection etcd = DcsOptions.open(backups.settings())) {
                var editor = backups.configEditor(etcd);
                ObjectNode values =
                        isSecond
                                ? SetupRules.secondSettings(null)
                                : SetupRules.repositorySettings(null);
                String command =
                        editor.values(List.of(SetupRules.ARCHIVE_COMMAND))
                                .path(SetupRules.ARCHIVE_COMMAND)
                                .asString("");
                if (!command.equals(ManagedArchiveCommand.ARCHIVE)) {
                    // The user has replaced the command in the meantime.
                    values.remove(SetupRules.ARCHIVE_COMMAND);
                }
                editor.apply(
                        values,
                        OperatorIdentity.name(),
                        backups.repositoryNumber().command("backup disable"));
            } catch (BackupException failure) {
                throw new CommandException(1, failure.reason());
            }
            print(
                    "%s disabled. %s keeps its contents.\n"
                            .formatted(
                                    isSecond ? "The second repository is" : "Backups are",
                                    repository.location()));
        }
    }
}
