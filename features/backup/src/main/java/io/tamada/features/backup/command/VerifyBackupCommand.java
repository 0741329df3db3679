package io.tamada.features.backup.command;

import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import picocli.CommandLine.Command;

@Command(name = "verify", description = "TO BE WRITTEN.")
final class VerifyBackupCommand extends BackupSubcommand {
    @Override
    void run(ClusterBackups backups, DcsOptions store) throws CommandException {
        throw new UnsupportedOperationException("TO BE WRITTEN");
    }
}
