package io.tamada.postgres.server;

import io.tamada.core.port.PostgresControl.SubmitResult;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.Upstream;
import io.tamada.platform.os.PosixKill;
import io.tamada.postgres.config.LiveConfiguration.ServerRole;
import io.tamada.postgres.files.DirectoryWatch;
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

    /// The time that the rest of a change of files has when the agent ends.
    private static final Duration LAST_WRITE_TIMEOUT = Duration.ofSeconds(5);

    private static final String REFUSED_RULES =
            "SELECT line_number, error FROM pg_catalog.pg_hba_file_rules WHERE error IS NOT NULL"
                    // The error of a line that waits for TLS to be switched on.
                    + " AND error NOT LIKE '%record cannot match%'";

    private static final int NUDGES_AT_ONCE = 5;
    private static final Duration NUDGE_INTERVAL = Duration.ofSeconds(30);

    /// Touched by the queue's thread only.
    private int nudges;

    /// Whether files may say what the server was never told: so it is after a write that has failed
    /// in the middle, and for an agent that has just started, whose former life may have died
    /// between a write and the signal. Touched by the queue's thread only.
    private boolean reloadPending = true;

    /// Whether a change has found no server that answers. One that starts may have read its files
    /// before, and one that is only slow has not seen them at all.
    private volatile boolean isDue;

    private long lastNudgeNanos;

    private final InstanceParts instance;
    private final CommandQueue commands = new CommandQueue("postgres-commands");
    private final CommandQueue checkpoints = new CommandQueue("postgres-checkpoint");

    public ServerCommands(InstanceParts instance) {
        this.instance = instance;
    }

    public SubmitResult follow(PostgresCommand.Follow command) {
        return submitResult(commands.add("follow", () -> pointAt(command.upstream())));
    }

    /// Whether the server may be about to be told something.
    public boolean areUnderWay() {
        return commands.isWorking();
    }

    /// Leaves no change of the configuration half done.
    public void close() {
        commands.close(LAST_WRITE_TIMEOUT);
    }

    /// File work that may wait for the commands before it.
    public void later(String key, CommandQueue.Work work) {
        if (!commands.add(key, work)) {
            LOG.warn("{} is left out: too many commands are in front of it", key);
        }
    }

    public SubmitResult checkpoint() {
        return submitResult(checkpoints.add("checkpoint", this::runCheckpoint));
    }

    /// A callback hears of it in any case, as in Patroni: somebody has asked for it.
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

    /// Brings what was chosen into force on a server that runs. It is told to reload whether a file
    /// has changed or not: this is asked for because something else is in force, and the file may
    /// say the right thing already.
    public SubmitResult synchronize() {
        return submitResult(
                commands.add(
                        "synchronize",
                        () -> {
                            reloadPending = true;
                            applyConfiguration();
                        }));
    }

    public void configure() {
        if (!commands.add("configuration", this::reconfigure)) {
            LOG.warn("The configuration waits: too many commands are in front of it");
        }
    }

    /// The server answers, be it with a refusal.
    public void answering() {
        if (isDue) {
            configure();
        }
    }

    public static SubmitResult submitResult(boolean queued) {
        return queued
                ? new SubmitResult.Accepted()
                : new SubmitResult.Refused(CommandQueue.LIMIT + " commands wait already");
    }

    private void pointAt(@Nullable Upstream upstream) throws IOException, InterruptedException {
        Postmaster postmaster = instance.monitor().postmaster();
        ServerStatus status = instance.monitor().status();
        if (postmaster == null || status == null || !status.inRecovery()) {
            LOG.info("Not following {}: the server is no standby that answers", named(upstream));
            return;
        }
        instance.configuration().follow(upstream);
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

    /// A new upstream is tried again at once while it gets ready for us; a standby that still
    /// does not stream after that has another reason, and its log should not fill with reloads.
    private boolean isNudgeDue() {
        long now = System.nanoTime();
        if (nudges >= NUDGES_AT_ONCE && now - lastNudgeNanos < NUDGE_INTERVAL.toNanos()) {
            return false;
        }
        nudges++;
        lastNudgeNanos = now;
        return true;
    }

    /// For those who listen, what synchronous mode changes by itself is no reload.
    private void reconfigure() throws IOException, InterruptedException {
        if (applyConfiguration()) {
            instance.callbacks().reloaded();
        }
    }

    /// @return whether a file has changed.
    private boolean applyConfiguration() throws IOException, InterruptedException {
        instance.monitor().expect(instance.configuration().wanted());
        // Before the look: an answer that comes meanwhile finds it.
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
            // A restored cluster recovers by the settings that it was started with: others could
            // end that in the middle of its archive.
            return false;
        }
        isDue = false;
        if (status.inRecovery() && instance.configuration().upstream() == null) {
            instance.configuration().follow(status.upstream());
        }
        ServerRole part = status.inRecovery() ? ServerRole.STANDBY : ServerRole.PRIMARY;
        boolean due = reloadPending;
        reloadPending = true;
        boolean changed = instance.configuration().write(part).changed();
        if (changed) {
            LOG.info("The configuration has changed; PostgreSQL reloads it");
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

    /// A server that lets nobody of ours in has to hear of a pg_hba.conf that would.
    private void admitAgain(Postmaster postmaster) throws IOException {
        if (instance.configuration().writeAccess()) {
            LOG.info("pg_hba.conf has changed; PostgreSQL, which shuts the agent out, reloads it");
        }
        postmaster.signal(PosixKill.SIGHUP);
        instance.monitor().poke();
    }

    /// One wrong line in pg_hba.conf, and a server that runs goes on with the rules of before.
    /// After a gate those let nobody in.
    private void logRefusedRules() {
        DatabaseRole superuser = instance.settings().roles().superuser();
        try (Connection connection =
                        instance.sessions().local(superuser, SessionKind.ORDINARY, CHECK_TIMEOUT);
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(REFUSED_RULES)) {
            while (rows.next()) {
                LOG.error(
                        "pg_hba.conf, line {}: {}; the server goes on with the rules that it had",
                        rows.getInt("line_number"),
                        rows.getString("error"));
            }
        } catch (SQLException failure) {
            LOG.debug("pg_hba.conf was not checked: {}", failure.getMessage());
        }
    }

    private void runCheckpoint() throws SQLException {
        run("CHECKPOINT", CHECKPOINT_TIMEOUT);
        // Somebody may wait for it: what the control file says tells that it is done.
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
