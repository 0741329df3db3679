package io.tamada.features.backup.command;

import io.tamada.command.CommandGroup;
import io.tamada.command.DcsCommand;
import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.HelpGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// The command `tamada restore`, which chooses between its two forms.
@HelpGroup(CommandGroup.BACKUP)
@Command(
        name = "restore",
        description = {
            "Restore a backup to a point in time (PITR).",
            "--to-dir starts a temporary server next to the cluster, and --in-place rolls the whole cluster back. To rebuild a lost cluster on new machines, use tamada setup --restore-from."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tamada restore --to-dir /var/tmp/rescue --read-only --at 30m-ago",
            "  tamada restore --in-place --at 2027-01-31T14:30"
        })
public final class RestoreCommand extends DcsCommand {

    @Mixin private RestoreTargetOptions target = new RestoreTargetOptions();
    @Mixin private DirectoryRestore toDirectory = new DirectoryRestore();
    @Mixin private InPlaceRestore inPlace = new InPlaceRestore();

    @Mixin private SecondOption second = new SecondOption();

    @Override
    public void run(DcsOptions store) throws CommandException {
        if (toDirectory.isRequested() == inPlace.isRequested()) {
            throw CommandException.usage(
                    "restore: found %s, expected either --to-dir DIR or --in-place, each with its own options"
                            .formatted(
                                    inPlace.isRequested()
                                            ? "options of both forms"
                                            : "neither form"));
        }
        if (inPlace.isRequested()) {
            inPlace.run(this, store, second.repositoryNumber(), target);
        } else {
            toDirectory.run(this, store, second.repositoryNumber(), target);
        }
    }
}
