package io.tamada.features.backup.command;

import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.YesOption;
import io.tamada.features.backup.create.ExpireOperation;
import io.tamada.features.backup.create.ExpireOperation.ExpireRequest;
import io.tamada.features.backup.report.BackupOverview;
import io.tamada.features.operations.command.NoWaitOption;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The command `tamada backup expire`.
@Command(
        name = "expire",
        description = {
            "Free space in the repository, even if it is full.",
            "The command removes expired and aborted backups, and the WAL that no backup needs. It shows them first."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tamada backup expire --dry-run", "  tamada backup expire --retention 2d"})
final class ExpireBackupsCommand extends BackupSubcommand {

    @Option(
            names = "--retention",
            paramLabel = "DURATION",
            description =
                    "Period that stays restorable, such as 2d. 0 keeps only what is needed to restore the present. The setting is not changed. Default: tamada.backup.retention.")
    private @Nullable String retention;

    @Option(names = "--dry-run", description = "Only show what would be removed.")
    private boolean dryRun;

    @Mixin private YesOption.YesOrForceOption yes = new YesOption.YesOrForceOption();

    @Mixin private NoWaitOption noWait = new NoWaitOption();

    @Override
    void run(ClusterBackups backups, DcsOptions store) throws CommandException {
        var request = new ExpireRequest(retention, true, null);
        Map<String, String> preview =
                backups.preview(
                        ExpireOperation.KIND,
                        request,
                        ExpireOperation.plan(request, backups.repositoryNumber(), backups.view()));
        String removal = preview.get(ExpireOperation.REMOVAL);
        List<String> labels =
                List.of(preview.getOrDefault(ExpireOperation.EXPIRED, "").split(" ", -1));
        BackupOverview overview = backups.readableOverview();
        var expired =
                overview.backups().stream().filter(it -> labels.contains(it.label())).toList();
        String exemption = preview.get(ExpireOperation.EXEMPTION);
        if (!expired.isEmpty()) {
            print(BackupText.list(expired, overview));
        } else if (exemption == null) {
            print(
                    "No backup has expired. To free more space, name a shorter period with --retention, delete a kept backup, or enlarge the repository.\n");
        }
        if (exemption != null) {
            print(exemption + "\n");
        }
        if (removal == null) {
            print("There is nothing to remove.\n");
            return;
        }
        print("The command removes %s.\n".formatted(removal));
        if (dryRun) {
            return;
        } else if (!yes.confirms(this, "Remove these files permanently?")) {
            throw new CommandException(1, "Nothing was removed.");
        }
        Instant asOf = Instant.parse(Objects.requireNonNull(preview.get(ExpireOperation.AS_OF)));
        var confirmed = new ExpireRequest(retention, false, asOf);
        backups.runBeforeFailingWork(
                ExpireOperation.KIND,
                confirmed,
                view -> ExpireOperation.plan(confirmed, backups.repositoryNumber(), view),
                noWait);
    }
}
