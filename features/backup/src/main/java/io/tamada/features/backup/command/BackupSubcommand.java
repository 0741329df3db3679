package io.tamada.features.backup.command;

import io.tamada.command.AnyCluster;
import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.DcsSubcommand;
import io.tamada.features.backup.report.BackupDocument;
import io.tamada.features.backup.report.BackupOverview;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Mixin;

/// The base class of the subcommands of `tamada backup`.
@AnyCluster
abstract class BackupSubcommand extends DcsSubcommand {

    @Mixin private SecondOption second = new SecondOption();

    abstract void run(ClusterBackups backups, DcsOptions store) throws CommandException;

    /// Whether the standard output is a document for a program, which progress must not disturb.
    boolean printsDocument() {
        return false;
    }

    @Override
    public void run(DcsOptions store) throws CommandException {
        run(
                ClusterBackups.connect(
                        store,
                        namedCluster(),
                        second.repositoryNumber(),
                        printsDocument() ? _ -> {} : this::print),
                store);
    }

    /// Finds a backup by its label in either case, or the newest one by the word `latest`.
    BackupDocument find(BackupOverview overview, String label) throws CommandException {
        for (BackupDocument backup : overview.backups().reversed()) {
            if (List.of(backup.label(), "LATEST")
                    .contains(label.strip().toUpperCase(Locale.ROOT))) {
                return backup;
            }
        }
        throw CommandException.usage(
                "LABEL: found '%.80s', expected a label that %s shows"
                        .formatted(label, second.repositoryNumber().command("backup list")));
    }
}
