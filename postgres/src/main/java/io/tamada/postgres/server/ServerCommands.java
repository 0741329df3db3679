package io.tamada.postgres.server;

import io.tamada.core.port.PostgresControl.SubmitResult;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.Upstream;
import io.tamada.platform.os.PosixKill;
import io.tamada.postgres.config.LiveConfiguration.ServerRole;
import io.tamada.postgres.files.DirectoryWatch;
import io.tamada.postgres.files.DirectoryWatch.Freshness;
import io.tamada.postgres.files.ForkMarker;
import io.tamada.postgres.server.Sessions.SessionKind;
import io.tamada.postgres.settings.InstanceSettings.DatabaseRole;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The short commands: upstream, configuration, checkpoint.
public final class ServerCommands {

    private static final Logger LOG = LoggerFactory.getLogger(ServerCommands.class);

    /// A checkpoint of a busy server takes minutes, and has a queue of its own.
    private static final Duration CHECKPOINT_TIMEOUT = Duration.ofMinutes(30);

    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(2);

    /// How long an exiting agent waits for a configuration write to finish.
    private static final Duration LAST_WRITE_TIMEOUT = Duration.ofSeconds(5);

    private static final String REFUSED_RULES =
            "SELECT line_number, error FROM pg_catalog.pg_hba_file_rules WHERE error IS NOT NULL"
                    // The error of a line that waits for TLS to be switched on.
                    + " AND error NOT LIKE '%record cannot match%'";

    private static final int NUDGES_AT_ONCE = 5;
    private static final Duration NUDGE_INTERVAL = Duration.ofSeconds(30);

    /// Touched by the queue's thread only.
    private int nudges;

    /// Whether the files may contain changes that the server has not reloaded. That is the case
    /// after a partly failed write, and after the start of the agent, whose previous run may have
    /// died between a write and the signal. Only the queue's thread uses this field.
    private boolean reloadPending = true;

    /// Whether a change was requested while the server was not responding. A starting server may
    /// have read its files earlier, and a slow one has not seen the change at all.
    private volatile boolean isDue;

    private long lastNudgeNanos;

    private final InstanceParts instance;
    private final CommandQueue commands = new CommandQueue("postgres-commands");
    private final CommandQueue checkpoints = new CommandQueue("postgres-checkpoint");

    public ServerCommands(InstanceParts instance) {
        this.instance = instance;
    }

    public SubmitResult follow(PostgresCommand.Follow command) {
        return submitResult(
                commands.add("follow", () -> pointAt(command.upstream(), /* withSlot= */ true)));
    }

    public SubmitResult markForked() {
        return submitResult(commands.add("mark-forked", this::writeForkMarker));
    }

    private void writeForkMarker() {
        // A re-clone may have begun since the request.
        if (instance.directory().refresh(Freshness.EXACT) instanceof DataDirectory.Ready data
                && data.wasPrimaryHere()
                && data.knownHere()) {
            try {
                new ForkMarker(instance.settings()).set();
            } catch (IOException failure) {
                LOG.warn("Cannot mark the data directory as forked: {}", failure.getMessage());
            }
        }
    }

    public SubmitResult fetchWal(PostgresCommand.FetchWal command) {
        return submitResult(
                commands.add(
                        "follow",
                        () -> {
                            pointAt(command.source(), /* withSlot= */ false);
                            resumeReplay();
                        }));
    }

    /// PostgreSQL starts a WAL receiver only when replay needs more WAL, so a paused standby would
    /// fetch nothing. The promotion would end the pause too.
    private void resumeReplay() {
        ServerStatus status = instance.monitor().status();
        if (status == null || status.replayWait() != ServerStatus.ReplayWait.PAUSE) {
            return;
        }
        try {
            run("SELECT pg_catalog.pg_wal_replay_resume()", CHECK_TIMEOUT);
            LOG.warn("Resumed the paused WAL replay, in order to fetch WAL for a promotion");
            instance.monitor().poke();
        } catch (SQLException failure) {
            LOG.warn("Cannot resume the paused WAL replay: {}", failure.getMessage());
        }
    }

    /// Whether a command for the server may be in progress.
    public boolean areUnderWay() {
        return commands.isWorking();
    }

    /// Leaves no change of the configuration half done.
    public void close() {
        commands.close(LAST_WRITE_TIMEOUT);
    }

    /// Queues file work behind the earlier commands.
    public void later(String key, CommandQueue.Work work) {
        if (!commands.add(key, work)) {
            LOG.warn("Skipping the task {}: the command queue is full", key);
        }
    }

    public SubmitResult checkpoint() {
        return submitResult(checkpoints.add("checkpoint", this::runCheckpoint));
    }

    /// Always runs the callback, as Patroni does, because the reload was requested explicitly.
    public void reload() {
        later(
                "reload",
                () -> {
                    reloadPending = true;
                    applyConfiguration();
                    if (instance.monitor().postmaster() != null) {
                        instance.callbacks().reloaded();
                    }
                });
    }

    /// Applies the chosen synchronous settings to a running server. It reloads even if no file has
    /// changed, because the effective settings differ while the file may already be correct.
    public SubmitResult synchronize() {
        return submitResult(
                commands.add(
                        "synchronize",
                        () -> {
                            reloadPending = true;
                            if (applyConfiguration()) {
                                provokeReplies();
                            }
                        }));
    }

    /// PostgreSQL releases waiting commits only when a standby replies. A standby that has become
    /// synchronous has reported them already, and repeats that only after
    /// `wal_receiver_status_interval`. An empty transaction makes it reply now, and does not wait.
    private void provokeReplies() {
        ServerStatus status = instance.monitor().status();
        try {
            if (status != null && !status.inRecovery()) {
                run("SELECT pg_catalog.txid_current()", CHECK_TIMEOUT);
            }
        } catch (SQLException failure) {
            LOG.debug("The standbys were not prompted to reply: {}", failure.getMessage());
        }
    }

    public void configure() {
        if (!commands.add("configuration", this::reconfigure)) {
            LOG.warn("The configuration change is delayed: the command queue is full");
        }
    }

    /// Called when the server responds, even if it refuses the login.
    public void answering() {
        if (isDue) {
            configure();
        }
    }

    public static SubmitResult submitResult(boolean queued) {
        return queued
                ? new SubmitResult.Accepted()
                : new SubmitResult.Refused(CommandQueue.LIMIT + " commands are already queued");
    }

    private void pointAt(@Nullable Upstream upstream, boolean withSlot)
            throws IOException, InterruptedException {
        Postmaster postmaster = instance.monitor().postmaster();
        ServerStatus status = instance.monitor().status();
        if (postmaster == null || status == null || !status.inRecovery()) {
            LOG.info(
                    "Not following {}: the local server is not a standby, or is not responding",
                    named(upstream));
            return;
        }
        instance.configuration().follow(upstream, withSlot);
        if (instance.configuration().write(ServerRole.STANDBY).changed()) {
            LOG.info("Following {}", named(upstream));
            nudges = 0;
            instance.callbacks().reloaded();
        }
        if (isNudgeDue()) {
            // The startup process wakes at this signal, even when it waits to try the same
            // upstream.
            postmaster.signal(PosixKill.SIGHUP);
            instance.monitor().poke();
        }
    }

    private static String named(@Nullable Upstream upstream) {
        return upstream == null ? "the archive" : upstream.toString();
    }

    /// A new upstream is retried at once while it gets ready. If the standby still does not stream
    /// after that, the cause is elsewhere, and reloads should not fill its log.
    private boolean isNudgeDue() {
        long now = System.nanoTime();
        if (nudges >= NUDGES_AT_ONCE && now - lastNudgeNanos < NUDGE_INTERVAL.toNanos()) {
            return false;
        }
        nudges++;
        lastNudgeNanos = now;
        return true;
    }

    /// Changes that synchronous mode makes by itself do not trigger the `on_reload` callback.
    private void reconfigure() throws IOException, InterruptedException {
        if (applyConfiguration()) {
            instance.callbacks().reloaded();
        }
    }

    /// @return whether a file has changed.
    private boolean applyConfiguration() throws IOException, InterruptedException {
        instance.monitor().expect(instance.configuration().wanted());
        // The flag is set before the status is read, so that a concurrent response sees it.
        isDue = true;
        Postmaster postmaster = instance.monitor().postmaster();
        ServerStatus status = instance.monitor().status();
        if (postmaster == null || status == null) {
            if (postmaster != null && instance.monitor().isLockedOut()) {
                admitAgain(postmaster);
            }
            return false;
        }
        if (status.inRecovery() && instance.state().isRestored()) {
            // A restored cluster recovers with the settings that it was started with, because other
            // settings could end recovery in the middle of its archive.
            return false;
        }
        isDue = false;
        if (status.inRecovery()) {
            instance.configuration().adoptUpstream(status.upstream());
        }
        ServerRole part = status.inRecovery() ? ServerRole.STANDBY : ServerRole.PRIMARY;
        boolean due = reloadPending;
        reloadPending = true;
        boolean changed = instance.configuration().write(part).changed();
        // The tuned values are known only after the write.
        instance.monitor().expect(instance.configuration().wanted());
        if (changed) {
            LOG.info("The configuration has changed; reloading PostgreSQL");
        }
        if (changed || due) {
            postmaster.signal(PosixKill.SIGHUP);
        }
        if (changed) {
            logRefusedRules();
        }
        reloadPending = false;
        instance.monitor().poke();
        return changed;
    }

    /// Reloads a server that refuses the agent's login, so that it reads a corrected pg_hba.conf.
    private void admitAgain(Postmaster postmaster) throws IOException {
        if (instance.configuration().writeAccess()) {
            LOG.info(
                    "pg_hba.conf has changed; reloading PostgreSQL, which currently refuses"
                            + " the agent's login");
        }
        postmaster.signal(PosixKill.SIGHUP);
        instance.monitor().poke();
    }

    /// If one line of pg_hba.conf is invalid, a running server keeps its previous rules. After a
    /// connection block, those rules admit no clients.
    private void logRefusedRules() {
        DatabaseRole superuser = instance.settings().roles().superuser();
        try (Connection connection =
                        instance.sessions().local(superuser, SessionKind.ORDINARY, CHECK_TIMEOUT);
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(REFUSED_RULES)) {
            while (rows.next()) {
                LOG.error(
                        "pg_hba.conf, line {}: {}; PostgreSQL continues to use the previous"
                                + " rules",
                        rows.getInt("line_number"),
                        rows.getString("error"));
            }
        } catch (SQLException failure) {
            LOG.debug("pg_hba.conf was not checked: {}", failure.getMessage());
        }
    }

    private void runCheckpoint() throws SQLException {
        run("CHECKPOINT", CHECKPOINT_TIMEOUT);
        // A caller may be waiting for the checkpoint, which shows in the control file.
        instance.directory().refresh(DirectoryWatch.Freshness.EXACT);
        instance.monitor().poke();
    }

    private void run(String sql, Duration responseTimeout) throws SQLException {
        if (instance.monitor().status() == null) {
            return;
        }
        DatabaseRole superuser = instance.settings().roles().superuser();
        try (Connection connection =
                        instance.sessions()
                                .local(superuser, SessionKind.ORDINARY, responseTimeout);
                Statement statement = connection.createStatement()) {
            if (statement.execute(sql)) {
                try (ResultSet rows = statement.getResultSet()) {
                    LOG.debug("{}: {}", sql, rows.next());
                }
            }
        } finally {
            instance.monitor().poke();
        }
    }
}
