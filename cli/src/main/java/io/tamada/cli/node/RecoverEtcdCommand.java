package io.tamada.cli.node;

import io.tamada.command.DcsCommand;
import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.ExitCodes;
import io.tamada.command.GroupedAs;
import io.tamada.command.NodeOnly;
import io.tamada.command.OperatorIdentity;
import io.tamada.config.AgentSettings;
import io.tamada.node.NodeVolume;
import io.tamada.node.OperatorRequest;
import io.tamada.node.OperatorRequest.OperatorResponse;
import io.tamada.node.RecoveryWarning;
import io.tamada.platform.os.FileFailure;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Recovers etcd after a majority of its voting members is permanently lost.
@NodeOnly
@GroupedAs(parent = "node", name = "recover-etcd")
@Command(
        name = "recover-etcd",
        description = {
            "Recover etcd after a majority of its members is permanently lost.",
            "etcd restarts with this node as its only member. Run the command on one remaining"
                    + " node; in a container, use docker exec --interactive --tty. Power off the"
                    + " missing nodes first: a node that is only unreachable would cause a split"
                    + " brain.",
            "The command first says which acknowledged commits may be lost. On the primary of two nodes, it also ends the wait for a standby that does not return (D612)."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tamada node recover-etcd --dry-run",
            "  tamada node recover-etcd",
            "  tamada node recover-etcd --yes"
        })
public final class RecoverEtcdCommand extends DcsCommand {

    /// A node whose etcd is running refuses within this time, before the operator is warned and
    /// prompted. The recovery itself repeats the checks, so it need not wait for a slow one.
    private static final Duration EARLY_REFUSAL_AWAITED = Duration.ofSeconds(3);

    @Option(
            names = {"-y", "--yes"},
            description =
                    "Do not prompt for confirmation. All safety checks still apply."
                            + " Default: prompt.")
    private boolean yes;

    @Option(
            names = "--skip-majority-checks",
            description =
                    "Recover even if the running voting members could form a majority, or if a reachable node has newer etcd data. Default: refuse.")
    private boolean skipsChecks;

    @Option(
            names = "--dry-run",
            description =
                    "Only show what may be lost and whether the recovery would be refused, and change nothing.")
    private boolean isDryRun;

    /// This implies `--yes` and `--skip-majority-checks`.
    @Option(names = "--force", hidden = true)
    private boolean force;

    @Override
    public void run(DcsOptions store) throws CommandException, InterruptedException {
        AgentSettings agent = store.localAgent();
        Path volume = NodeVolume.of(agent);
        if (!NodeVolume.hasNode(volume)) {
            throw CommandException.bare(
                    ExitCodes.BAD_CONFIGURATION,
                    "found no node with managed etcd in %s; run this command on such a node, or name its configuration file with -c FILE"
                            .formatted(volume));
        }
        try {
            OperatorRequest check = OperatorRequest.checkRecovery(volume);
            if (!isDryRun) {
                ask(check, EARLY_REFUSAL_AWAITED);
            }
            String warning = RecoveryWarning.of(agent);
            if (!warning.isEmpty()) {
                warn(warning);
            }
            if (!isDryRun && !yes && !force && !isSure(volume)) {
                throw CommandException.bare(1, "Aborted!");
            }
            OperatorResponse answer =
                    ask(
                            isDryRun ? check : OperatorRequest.recoverEtcd(volume),
                            OperatorRequest.RECOVERY_AWAITED);
            if (answer == null) {
                throw CommandException.bare(
                        1,
                        "the node in %s did not respond; check that it is running, and see its log"
                                .formatted(volume));
            }
            printLine(answer.message());
            if (isDryRun) {
                printLine("This was a dry run. Nothing was changed.");
            }
        } catch (IOException failure) {
            throw CommandException.bare(1, FileFailure.text(failure));
        }
    }

    /// Returns the node's response, or null if it does not respond in time.
    ///
    /// @throws CommandException if the node refuses.
    private @Nullable OperatorResponse ask(OperatorRequest request, Duration timeout)
            throws CommandException, IOException, InterruptedException {
        request.forget();
        request.submit(force || skipsChecks, OperatorIdentity.name());
        OperatorResponse answer = request.awaitResponse(timeout);
        request.forget();
        if (answer != null && !answer.done()) {
            throw CommandException.bare(1, answer.message());
        }
        return answer;
    }

    private static boolean isSure(Path volume) throws IOException {
        System.out.print(
                NodeVolume.isOnlyEtcdMember(volume)
                        ? "If the data of this node's etcd is missing, an empty etcd is created, without the secret store, the tokens and the events. Continue? [y/N]: "
                        : "etcd will restart with this node as its only member. Are the other"
                                + " voting etcd members powered off or permanently lost? [y/N]: ");
        System.out.flush();
        String line =
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                        .readLine();
        return line != null && line.strip().toLowerCase(Locale.ROOT).startsWith("y");
    }
}
