package io.tamada.features.backup.command;

import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.DocumentFormatOption;
import io.tamada.core.cluster.ClusterView;
import io.tamada.features.backup.proof.ProofOperation;
import io.tamada.features.backup.recovery.RecoveryChoices;
import io.tamada.features.operations.command.DryRunOption;
import io.tamada.features.operations.command.NoWaitOption;
import io.tamada.features.operations.model.PlanResult;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// The command `tamada backup verify`, which starts a proof and follows it.
@Command(
        name = "verify",
        description = {
            "Prove by a test restore that the cluster can be recovered.",
            "A member restores the newest backup into a scratch directory, replays the WAL up to now, and runs pg_amcheck and the queries in tamada.backup.proof_queries."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tamada backup verify", "  tamada backup verify --no-wait"})
final class VerifyBackupCommand extends BackupSubcommand {

    @Mixin private RecoveryOptions recovery = new RecoveryOptions();

    @Mixin private NoWaitOption noWait = new NoWaitOption();

    @Mixin private DryRunOption dryRun = new DryRunOption();

    @Mixin private DocumentFormatOption output = new DocumentFormatOption();

    @Override
    boolean printsDocument() {
        return !output.isForPeople();
    }

    @Override
    void run(ClusterBackups backups, DcsOptions store) throws CommandException {
        RecoveryChoices choices = recovery.choices();
        Function<ClusterView, PlanResult> planner =
                view -> ProofOperation.plan(backups.repositoryNumber(), view);
        PlanResult plan = planner.apply(backups.view());
        if (dryRun.shows(this, output, plan, backups::operations)) {
            return;
        }
        var request =
                new ProofOperation.ProofRequest(
                        false, choices.baseBackup(), choices.settingsOrNull());
        try (var client = backups.operations()) {
            String id = backups.run(client, ProofOperation.KIND, request, planner, noWait);
            if (printsDocument() && id != null) {
                print(output.write(client.document(id), ""));
            }
        }
    }
}
