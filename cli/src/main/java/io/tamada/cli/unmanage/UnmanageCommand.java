package io.tamada.cli.unmanage;

import io.tamada.command.DcsCommand;
import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.DedicatedFiles;
import io.tamada.command.GroupedAs;
import io.tamada.command.NodeFile;
import io.tamada.command.NodeOnly;
import io.tamada.command.ProgressList;
import io.tamada.command.Systemctl;
import io.tamada.command.YesOption;
import io.tamada.config.AgentSettings;
import io.tamada.platform.os.UnixUser;
import io.tamada.postgres.files.UnmanagedMarker;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Gives the last server of a cluster to the service of the distribution's PostgreSQL.
@NodeOnly
@GroupedAs(parent = "node", name = "unmanage")
@Command(
        name = "unmanage",
        description = {
            "Run this node's PostgreSQL without Tamada from now on.",
            "The server is restarted once, under the systemd unit of the distribution's package, and without the replication slots and the settings that need an agent. Failover, backups and pooling stop. Run the command as root on the primary, after you have removed all other nodes. If the server does not start, it returns to the agent. After an interruption, run the command again."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tamada node unmanage --dry-run", "  tamada node unmanage"})
public final class UnmanageCommand extends DcsCommand {

    @Mixin private YesOption yes = new YesOption();

    @Option(names = "--dry-run", description = "Only list the changes, and change nothing.")
    private boolean isDryRun;

    @Override
    public void run(DcsOptions store) throws CommandException, IOException, InterruptedException {
        UnmanageInspection node = localNode(store);
        try (FileChannel _ = UnmanageJournal.lock()) {
            run(node, new ProgressList(this::print));
        }
    }

    private void run(UnmanageInspection node, ProgressList progress)
            throws CommandException, IOException, InterruptedException {
        UnmanageJournal.UnfinishedRun run = UnmanageJournal.of(node.data()).read();
        boolean isMarked = new UnmanagedMarker(node.data()).exists();
        if (run == null && isMarked) {
            printLine(
                    "Tamada no longer manages the server in %s. Nothing was changed."
                            .formatted(node.data()));
            return;
        }
        // The plan is outdated if an agent has managed the server since it was made.
        boolean continues =
                run != null
                        && isMarked
                        && (node.process() == null
                                || !Systemctl.show(run.plan().agentUnit(), "ActiveState")
                                        .equals("active"));
        if (run != null && !continues && !isDryRun) {
            new UnmanageRun(node, run, progress).rollBack();
        }
        if (run != null && continues) {
            printLine("An earlier run was interrupted. This run completes its plan.\n");
        } else {
            run = UnmanageRun.of(UnmanagePlanner.plan(node.facts()));
        }
        print(run.plan().text() + "\n");
        if (isDryRun) {
            printLine("This was a dry run. Nothing was changed.");
            return;
        }
        yes.require(this, "Restart PostgreSQL without Tamada?");
        if (!continues && !yes.isGiven()) {
            run = confirmed(run.plan(), node);
        }
        new UnmanageRun(node, run, progress).finish();
        printLine(
                "\nPostgreSQL runs as %s.service, with the settings in %s.\nIts data stays in %s; do not delete that directory.\nYou can now remove Tamada: %s"
                        .formatted(
                                run.plan().unit(),
                                run.plan().configFile(),
                                node.data(),
                                run.plan().removalCommand()));
    }

    /// The cluster may have changed while the prompt was waiting.
    private static UnmanageJournal.UnfinishedRun confirmed(
            UnmanagePlan shown, UnmanageInspection node)
            throws CommandException, IOException, InterruptedException {
        UnmanagePlan plan = UnmanagePlanner.plan(node.facts());
        if (!plan.text().equals(shown.text())) {
            throw new CommandException(
                    1,
                    "the node has changed since the plan was shown. Nothing was changed; run the command again");
        }
        return UnmanageRun.of(plan);
    }

    private static UnmanageInspection localNode(DcsOptions store)
            throws CommandException, IOException {
        AgentSettings agent = store.requireAgent();
        Path file = Objects.requireNonNull(store.place());
        if (agent.tamada().witness()) {
            throw CommandException.invalid(
                    file.toString(),
                    "a witness, which has no server",
                    "the primary's node. To retire a witness, run: tamada node remove");
        }
        if (DedicatedFiles.isMarked(file)) {
            throw CommandException.invalid(
                    file.toString(),
                    "a dedicated cluster",
                    "a cluster of its own. Copy its databases to another server with tamada db export");
        }
        UnixUser owner = NodeFile.ownerOf(agent.postgresql().dataDirectory());
        if (!NodeFile.isRoot() || !Systemctl.isThere()) {
            throw CommandException.usage(
                    "this command changes systemd units: found %s, expected root on a machine with systemd"
                            .formatted(NodeFile.isRoot() ? "no systemd" : "another user"));
        }
        if (owner == null || !owner.name().equals("postgres")) {
            throw CommandException.invalid(
                    "postgresql.data_dir",
                    "a directory of another user",
                    "one of the user postgres, as whom the distribution's service runs");
        }
        return new UnmanageInspection(agent, file, store.settings(), new OwnerFiles(owner));
    }
}
