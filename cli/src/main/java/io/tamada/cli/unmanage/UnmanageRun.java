package io.tamada.cli.unmanage;

import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.ProgressList;
import io.tamada.command.StoredConfigEdit;
import io.tamada.command.Systemctl;
import io.tamada.command.WatchOptions;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.PauseNote;
import io.tamada.core.postgres.Upstream;
import io.tamada.platform.os.FileFailure;
import io.tamada.platform.process.ShortCommand;
import io.tamada.platform.runtime.Deadline;
import io.tamada.postgres.files.PostmasterPid;
import io.tamada.postgres.files.UnmanagedMarker;
import io.tamada.postgres.server.InstanceProcesses;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import io.tamada.rest.control.ConfigPatch;
import io.tamada.rest.control.PausePatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Carries out a plan, or returns the server to its agent. Every step can be repeated.
///
/// The marker is written before the first change and removed after the last step of a rollback, so
/// an agent and the distribution's service never both run the server.
final class UnmanageRun {

    /// The shutdown checkpoint and the archiving of the last WAL can take long.
    private static final Duration STOP_TIMEOUT = Duration.ofMinutes(30);

    private static final Duration START_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration LOGIN_TIMEOUT = Duration.ofSeconds(30);
    private static final double POLL_INTERVAL_SECONDS = 0.1;

    private final UnmanageInspection node;
    private final UnmanageJournal journal;
    private final ProgressList progress;
    private final UnmanagedMarker marker;
    private final UnmanagePlan plan;
    private UnmanageJournal.UnfinishedRun run;

    UnmanageRun(UnmanageInspection node, UnmanageJournal.UnfinishedRun run, ProgressList progress) {
        this.node = node;
        this.journal = UnmanageJournal.of(node.data());
        this.progress = progress;
        this.marker = new UnmanagedMarker(node.data());
        this.plan = run.plan();
        this.run = run;
    }

    /// Returns a run that has not changed anything yet.
    static UnmanageJournal.UnfinishedRun of(UnmanagePlan plan) throws IOException {
        return new UnmanageJournal.UnfinishedRun(
                plan, fileState(plan.agentUnit()), fileState(plan.unit()), null);
    }

    private static String fileState(String unit) throws IOException {
        return Systemctl.show(unit, "UnitFileState");
    }

    void finish() throws CommandException, IOException {
        journal.write(run);
        try {
            node.files()
                    .apply(
                            FileChange.ofOwner(
                                    marker.file(), UnmanagedMarker.TEXT, FileChange.PRIVATE));
            progress.begin("Stopping the agent and PostgreSQL");
            stopAgent();
            // The files are written after the pause, so a run that continues there needs no etcd.
            if (plan.pauses() && run.undo() == null) {
                setPause(true);
            }
            progress.begin("Writing the configuration");
            writeFiles();
            progress.begin("Starting %s.service".formatted(plan.unit()));
            start();
            progress.begin("Checking the server");
            verify();
        } catch (IOException | CommandException failure) {
            progress.end("failed");
            throw afterRollback(
                    failure instanceof IOException io
                            ? FileFailure.text(io)
                            : String.valueOf(failure.getMessage()));
        }
        dropSlots();
        journal.delete();
        progress.done();
    }

    private CommandException afterRollback(String reason) {
        try {
            rollBack();
            return new CommandException(
                    1,
                    "%s\nAll changes were undone, and the agent manages the server again."
                            .formatted(reason));
        } catch (IOException | CommandException failure) {
            progress.end("failed");
            return new CommandException(
                    1,
                    "%s\nThe return to the agent has failed too: %s\nPostgreSQL may be down. Correct the cause, and run this command again."
                            .formatted(reason, failure.getMessage()));
        }
    }

    private void stopAgent() throws IOException {
        String unit = plan.agentUnit();
        stop(unit);
        Systemctl.run("disable", unit + ".service");
        // An interrupted run may have asked systemd to start the server.
        await(plan.unit() + " has not started", START_TIMEOUT, () -> isSettled(plan.unit()));
        boolean wasStarted = run.undo() != null && runsInUnit();
        if (node.process() != null || (isServerRunning() && !wasStarted)) {
            throw new IOException(
                    "the agent or PostgreSQL is still running after %s.service has stopped"
                            .formatted(unit));
        }
        // After a crash of the agent, its guard would fence the server, and its poolers would
        // keep their ports.
        if (!isServerRunning() && !Systemctl.show(unit, "ControlGroup").isEmpty()) {
            try {
                Systemctl.run("kill", "--signal=KILL", unit + ".service");
            } catch (IOException _) {
                // The unit has no process.
            }
        }
    }

    private boolean isServerRunning() {
        return !new InstanceProcesses(node.data()).find().isEmpty() || postmasterExists();
    }

    /// Without CAP_SYS_PTRACE, root does not see the working directories of other users' processes.
    private boolean postmasterExists() {
        try {
            Path name = Path.of("/proc/" + PostmasterPid.holder(node.data()), "comm");
            return Files.readString(name).strip().matches("postgres|postmaster");
        } catch (IOException _) {
            return false;
        }
    }

    private boolean runsInUnit() throws IOException {
        return postmasterExists()
                && Systemctl.show(plan.unit(), "MainPID")
                        .equals(Long.toString(PostmasterPid.holder(node.data())));
    }

    /// A member that Patroni runs does not know that it was removed, but it obeys the pause.
    private void setPause(boolean paused) throws CommandException {
        String scope = node.agent().scope();
        DcsOptions.Cluster cluster = DcsOptions.read(node.store(), scope);
        ClusterConfig config = cluster.view().config();
        if (config != null && config.pause() != paused) {
            DcsOptions.require(
                    StoredConfigEdit.apply(
                            node.store(),
                            scope,
                            cluster,
                            "tamada node unmanage",
                            it ->
                                    ConfigPatch.apply(
                                            it,
                                            paused
                                                    ? PausePatch.begin(
                                                            it, new PauseNote(null, null))
                                                    : PausePatch.end(it))));
        }
        if (paused) {
            List<String> others =
                    DcsOptions.read(node.store(), scope)
                            .view()
                            .memberNames(it -> !it.name().equals(node.agent().name()));
            if (!others.isEmpty()) {
                throw new CommandException(
                        1,
                        "%s has joined the cluster meanwhile".formatted(String.join(", ", others)));
            }
        }
    }

    private void writeFiles() throws IOException {
        if (run.undo() == null) {
            List<FileChange> undo = new ArrayList<>();
            for (FileChange change : plan.files()) {
                undo.addFirst(node.files().undoOf(change));
            }
            record(undo);
        }
        for (FileChange change : plan.files()) {
            node.files().apply(change);
        }
    }

    private void record(@Nullable List<FileChange> undo) throws IOException {
        run = new UnmanageJournal.UnfinishedRun(plan, run.agentState(), run.unitState(), undo);
        journal.write(run);
    }

    private void start() throws IOException {
        String unit = plan.unit() + ".service";
        Systemctl.run("unmask", unit);
        // Debian's postgresql.service starts every server whose start.conf says auto.
        if (!unit.contains("@") || !fileState("postgresql").equals("enabled")) {
            Systemctl.run("enable", unit);
        }
        Systemctl.run("daemon-reload");
        if (!runsInUnit()) {
            Systemctl.run("restart", "--no-block", unit);
        }
        await(plan.unit() + " has not started", START_TIMEOUT, () -> isSettled(plan.unit()));
        if (!runsInUnit()) {
            throw new IOException(
                    "%s has not started PostgreSQL:\n%s"
                            .formatted(
                                    unit,
                                    ShortCommand.run(
                                                    List.of(
                                                            "journalctl",
                                                            "--quiet",
                                                            "--lines=12",
                                                            "--output=cat",
                                                            "--unit=" + unit),
                                                    "")
                                            .strip()));
        }
        for (String helper : plan.helperUnits()) {
            Systemctl.run("enable", "--now", helper);
        }
    }

    private void verify() throws IOException {
        String state = fileState(plan.unit());
        if (!state.startsWith("enabled")) {
            throw new IOException(
                    "%s.service is %s, and would not start at boot".formatted(plan.unit(), state));
        }
        requirePlainPrimary(null);
        for (int port : plan.ports()) {
            requirePlainPrimary(new Upstream(plan.host(), port));
        }
        String address = plan.virtualIp();
        if (address != null && UnmanageInspection.deviceOf(address) == null) {
            throw new IOException("this machine does not have the address " + address);
        }
    }

    private void requirePlainPrimary(@Nullable Upstream address) throws IOException {
        Deadline deadline = Deadline.after(LOGIN_TIMEOUT);
        while (true) {
            try (SqlSession sql = node.connect(address)) {
                SqlRow row =
                        sql.row(
                                "SELECT current_setting('config_file'), NOT pg_is_in_recovery() AND current_setting('restart_after_crash')::bool");
                if (!Files.isSameFile(Path.of(row.text(1)), Path.of(plan.configFile()))
                        || !row.isTrue(2)) {
                    throw new IOException(
                            "the server is not a primary with the settings of "
                                    + plan.configFile());
                }
                return;
            } catch (SqlFailure failure) {
                if (deadline.hasPassed() || !WatchOptions.slept(POLL_INTERVAL_SECONDS)) {
                    throw new IOException(
                            "the superuser cannot log in: " + failure.getMessage(), failure);
                }
            }
        }
    }

    /// This cannot be undone, so it comes last.
    private void dropSlots() throws CommandException {
        try (SqlSession sql = node.connect(null)) {
            for (String slot : plan.slots()) {
                var _ =
                        sql.rows(
                                "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = ?",
                                slot);
            }
        } catch (SqlFailure failure) {
            progress.end("failed");
            throw new CommandException(
                    1,
                    "PostgreSQL runs without the agent, but a replication slot still retains WAL: %s\nRun this command again."
                            .formatted(failure.getMessage()));
        }
    }

    /// Undoes the changes, and waits until the agent runs PostgreSQL again.
    void rollBack() throws IOException, CommandException {
        progress.begin("Returning the server to the agent");
        List<FileChange> undo = run.undo();
        if (undo != null && marker.exists()) {
            if (plan.pauses() && runsInUnit()) {
                // Without etcd, the agent could not take the place of the running server.
                var _ = DcsOptions.read(node.store(), node.agent().scope());
            }
            stopPlainServer();
            for (FileChange change : undo) {
                node.files().apply(change);
            }
            if (run.unitState().equals("masked")) {
                Systemctl.run("mask", plan.unit() + ".service");
            }
            Systemctl.run("daemon-reload");
            record(null);
        }
        boolean wasStopped = node.process() == null;
        if (plan.pauses() && wasStopped && marker.exists()) {
            setPause(false);
        }
        node.files().apply(FileChange.removal(marker.file()));
        String agent = plan.agentUnit() + ".service";
        if (run.agentState().equals("enabled")) {
            Systemctl.run("enable", agent);
        }
        Systemctl.run("start", "--no-block", agent);
        if (wasStopped) {
            await(
                    "the agent has not started PostgreSQL; run tamada why",
                    START_TIMEOUT,
                    this::isManagedPrimary);
        }
        journal.delete();
        progress.done();
    }

    private void stopPlainServer() throws IOException {
        for (String helper : plan.helperUnits()) {
            if (Files.exists(Path.of(FileChange.unitFile(helper, "", "").path()))) {
                Systemctl.run("disable", "--now", helper);
                Systemctl.run("stop", helper.replace(".socket", ".service"));
            }
        }
        if (!fileState(plan.unit()).equals("masked")) {
            stop(plan.unit());
            // An agent's server must not start at boot, whatever was configured before.
            Systemctl.run("disable", plan.unit() + ".service");
        }
    }

    private boolean isManagedPrimary() throws IOException {
        try (SqlSession sql = node.connect(null)) {
            return node.process() != null && sql.row("SELECT NOT pg_is_in_recovery()").isTrue(1);
        } catch (SqlFailure _) {
            return false;
        }
    }

    private static void stop(String unit) throws IOException {
        Systemctl.run("stop", "--no-block", unit + ".service");
        await(unit + " has not stopped", STOP_TIMEOUT, () -> isSettled(unit));
    }

    /// Whether systemd has finished the last request for this unit.
    private static boolean isSettled(String unit) throws IOException {
        return Systemctl.show(unit, "Job").matches("0?");
    }

    private interface Condition {
        boolean holds() throws IOException;
    }

    private static void await(String otherwise, Duration timeout, Condition condition)
            throws IOException {
        Deadline deadline = Deadline.after(timeout);
        while (!condition.holds()) {
            if (deadline.hasPassed() || !WatchOptions.slept(POLL_INTERVAL_SECONDS)) {
                throw new IOException(
                        "after %d minutes, %s".formatted(timeout.toMinutes(), otherwise));
            }
        }
    }
}
