package io.tamada.features.backup.newnode;

import io.tamada.command.DcsOptions.CommandException;
import io.tamada.features.api.SetupExtension;
import io.tamada.features.api.SetupExtension.SetupRun;
import io.tamada.features.api.SetupExtension.SetupSteps;
import io.tamada.features.backup.command.RepositoryOptions;
import io.tamada.features.backup.command.RestoreTargetOptions;
import io.tamada.features.backup.repository.RepositorySecrets;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options of `tamada setup` that concern backups.
public final class SetupBackupOptions implements SetupExtension {

    @Option(
            names = "--backup-to",
            paramLabel = "REPOSITORY",
            description =
                    "Back up a new cluster to this shared directory, s3://BUCKET/PATH or azure://ACCOUNT/CONTAINER/PATH. The S3 keys are read from $TAMADA_BACKUP_S3_KEY and $TAMADA_BACKUP_S3_SECRET, and the Azure key from $TAMADA_BACKUP_AZURE_KEY. With --restore-from, this option is required, and can also be `same` or `none`. Default: none.")
    @Nullable String backupTo;

    @Option(
            names = "--restore-from",
            paramLabel = "REPOSITORY",
            description =
                    "Create the cluster from the backups in this directory, s3://BUCKET/PATH or azure://ACCOUNT/CONTAINER/PATH. The cluster keeps the parameters given with --set. Default: create an empty cluster.")
    @Nullable String restoreFrom;

    @Mixin RestoreTargetOptions target = new RestoreTargetOptions();

    @Option(
            names = "--encrypt",
            description =
                    "The repository is encrypted with the passphrase from $TAMADA_BACKUP_PASSPHRASE or from the terminal. Default: only if that variable is set.")
    boolean encrypt;

    @Mixin RepositoryOptions repository = new RepositoryOptions();

    @Override
    public boolean providesData() {
        return restoreFrom != null;
    }

    @Override
    public String variablePrefix() {
        return RepositorySecrets.VARIABLE_PREFIX;
    }

    @Override
    public void refuseConflicts(boolean joins, boolean migrates) throws CommandException {
        if (providesData() && joins) {
            throw CommandException.invalid(
                    "--restore-from",
                    "--join",
                    "a first node; the other nodes join it without this option");
        }
        if (migrates && (providesData() || backupTo != null)) {
            throw CommandException.invalid(
                    providesData() ? "--restore-from" : "--backup-to",
                    "--from-patroni",
                    "a new cluster");
        }
    }

    @Override
    public SetupSteps begin(SetupRun run) throws CommandException {
        return new NodeBackupSteps(this, run);
    }
}
