package io.tamada.features.backup.command;

import io.tamada.command.ApiResult;
import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.OperatorCommand;
import io.tamada.command.ReadableUnits;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.catalog.RestoreTarget;
import io.tamada.features.backup.inplace.InPlaceRestoreOperation;
import io.tamada.features.backup.inplace.InPlaceRestoreRequest;
import io.tamada.features.backup.inplace.InPlaceRules;
import io.tamada.features.backup.inplace.RestorePreview;
import io.tamada.features.backup.recovery.RecoveryChoices;
import io.tamada.features.operations.command.DryRunOption;
import io.tamada.features.operations.command.NoWaitOption;
import io.tamada.features.operations.model.PlanResult;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The form `tamada restore --in-place`, which rolls the whole cluster back.
final class InPlaceRestore {

    @Option(
            names = "--in-place",
            description =
                    "Roll the whole cluster back to the target. The present state stays in the repository, and can be restored again.")
    private boolean inPlace;

    @Option(
            names = "--confirm",
            paramLabel = "NAME",
            description =
                    "Name of the cluster, to confirm --in-place in a script. Default: the command prompts for the name.")
    private @Nullable String confirmation;

    @Mixin private NoWaitOption noWait = new NoWaitOption();

    @Mixin private DryRunOption dryRun = new DryRunOption();

    /// Whether any option of this form was given.
    boolean isRequested() {
        return inPlace || confirmation != null || !noWait.waits() || dryRun.isGiven();
    }

    void run(
            OperatorCommand command,
            DcsOptions store,
            RepositoryNumber repositoryNumber,
            RestoreTargetOptions target)
            throws CommandException {
        if (!inPlace) {
            throw CommandException.usage(
                    "restore: found --confirm, --dry-run or --no-wait, expected them only with --in-place");
        } else if (target.target() instanceof RestoreTarget.Latest) {
            throw CommandException.usage(
                    "--at: found %s, expected the time, the LSN or the backup to which --in-place rolls the cluster back"
                            .formatted(target.hasTarget() ? "'latest'" : "nothing"));
        }
        RecoveryChoices choices = target.recovery().choices();
        var request =
                new InPlaceRestoreRequest(
                        target.target().text(),
                        target.timeline(),
                        choices.baseBackup(),
                        choices.settingsOrNull());
        ClusterBackups backups =
                ClusterBackups.connect(store, null, repositoryNumber, command::print);
        if (confirmation != null && !confirmation.equals(backups.scope())) {
            throw CommandException.usage(
                    "--confirm: found '%.80s', expected the name of the cluster, %s"
                            .formatted(confirmation, backups.scope()));
        }
        Function<ClusterView, PlanResult> planner =
                view -> InPlaceRestoreOperation.plan(request, backups.repositoryNumber(), view);
        PlanResult plan = planner.apply(backups.view());
        try (var client = backups.operations()) {
            if (plan instanceof PlanResult.Planned) {
                command.print(describe(backups.scope(), request, preview(backups, request)));
            }
            if (dryRun.shows(command, plan, backups::operations)) {
                return;
            }
            var _ = Objects.requireNonNull(client.present(plan));
            if (confirmation == null
                    && !command.dialogue()
                            .prompt("Type the name of the cluster to restore it", null)
                            .equals(backups.scope())) {
                throw new CommandException(
                        1, "That is not the name of the cluster. Nothing was changed.");
            }
            var _ = backups.run(client, InPlaceRestoreOperation.KIND, request, planner, noWait);
        }
    }

    private static RestorePreview preview(ClusterBackups backups, InPlaceRestoreRequest request)
            throws CommandException {
        // This makes the leader read the repository again.
        var _ = backups.readableOverview();
        Member member = Objects.requireNonNull(InPlaceRules.restoringMember(backups.view()));
        String path =
                RestorePreview.PATH
                        + "?at="
                        + URLEncoder.encode(request.target().text(), StandardCharsets.UTF_8)
                        + (request.timeline() == null ? "" : "&timeline=" + request.timeline())
                        + (request.baseBackup() == null
                                ? ""
                                : "&base_backup=" + request.baseBackup())
                        + (backups.repositoryNumber() == RepositoryNumber.SECOND
                                ? "&second=true"
                                : "");
        RestorePreview preview =
                switch (backups.api().get(member, path, RestorePreview.class)) {
                    case ApiResult.Succeeded(var response) -> response;
                    case ApiResult.Rejected(var problem) ->
                            throw new CommandException(1, member.name() + ": " + problem.detail());
                    case ApiResult.Unanswered(var reason, _) ->
                            throw new CommandException(1, member.name() + ": " + reason);
                };
        if (preview.outsideWindow() != null) {
            throw CommandException.usage(preview.outsideWindow());
        } else if (preview.obstacle() != null) {
            throw new CommandException(1, preview.obstacle());
        }
        return preview;
    }

    private static String describe(
            String scope, InPlaceRestoreRequest request, RestorePreview preview) {
        return """
        Cluster:  %s
        Target:   %s, along timeline %d
        Backup:   %s (%s)

        Every change after the target is rolled back, in all databases and on all members.
        That includes what clients commit until the servers are stopped. The archived state
        before the restore stays in the repository, and can be restored again.

        """
                .formatted(
                        scope,
                        request.shown(),
                        preview.timeline(),
                        preview.backup(),
                        ReadableUnits.bytes(preview.databaseBytes()));
    }
}
