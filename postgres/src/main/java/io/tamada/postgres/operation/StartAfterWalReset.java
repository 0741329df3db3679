package io.tamada.postgres.operation;

import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.Upstream;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.process.CleanEnvironment;
import io.tamada.platform.process.Tool;
import io.tamada.postgres.config.LiveConfiguration.ServerRole;
import io.tamada.postgres.files.DirectoryWatch.Freshness;
import io.tamada.postgres.files.ForkMarker;
import io.tamada.postgres.server.InstanceParts;
import io.tamada.postgres.server.OrphanedProcesses;
import io.tamada.postgres.server.StaleLock;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts a standby, also in a data directory that an operator has repaired with `pg_resetwal`.
///
/// That program records `wal_level` as `minimal`, and PostgreSQL then refuses to start as a standby
/// until it has run once without recovery. The reset also advances the WAL position, so the member
/// would win an election against one that has the discarded commits. Only a node without other
/// nodes is therefore prepared automatically.
public final class StartAfterWalReset {

    private static final Logger LOG = LoggerFactory.getLogger(StartAfterWalReset.class);

    /// This part of the server's message is the same in every version and language.
    private static final String REFUSAL = "wal_level=minimal";

    private static final Duration TIMEOUT = Duration.ofHours(2);

    private final InstanceParts instance;
    private final @Nullable Upstream upstream;
    private final BooleanSupplier isOnlyCopy;

    /// @param isOnlyCopy whether this node has the only copy of the data.
    public StartAfterWalReset(
            InstanceParts instance, @Nullable Upstream upstream, BooleanSupplier isOnlyCopy) {
        this.instance = instance;
        this.upstream = upstream;
        this.isOnlyCopy = isOnlyCopy;
    }

    public TaskResult run(RunningTask operation) throws IOException, InterruptedException {
        String forked = new ForkMarker(instance.settings()).refusal();
        if (forked != null) {
            return new TaskResult.Failed(forked);
        }
        TaskResult first = start(operation);
        if (!(first instanceof TaskResult.Failed(String reason))
                || !reason.contains(REFUSAL)
                || !(instance.directory().refresh(Freshness.EXACT)
                        instanceof DataDirectory.Ready data)
                || data.backup() != DataDirectory.Backup.NONE) {
            return first;
        }
        if (upstream != null || instance.state().isFollower() || !isOnlyCopy.getAsBoolean()) {
            return new TaskResult.Failed(advice() + "; " + reason);
        }
        LOG.warn(
                "The WAL was reset by pg_resetwal. PostgreSQL is run once in single-user mode, so"
                        + " that it can be started. The data may be inconsistent; dump it, and restore it"
                        + " into a new cluster");
        Tool.ToolResult result = runWithoutRecovery(operation);
        if (operation.isCancelled()) {
            return TaskResult.CANCELLED;
        }
        return result.succeeded()
                ? start(operation)
                : new TaskResult.Failed(
                        "the server fails in single-user mode after pg_resetwal: "
                                + result.lastLines());
    }

    private TaskResult start(RunningTask operation) throws IOException, InterruptedException {
        return new ServerStart(instance, ServerRole.STANDBY, upstream).run(operation);
    }

    private Tool.ToolResult runWithoutRecovery(RunningTask operation)
            throws IOException, InterruptedException {
        Path data = instance.settings().dataDirectory();
        OrphanedProcesses.end(instance.processes(), operation::isCancelled);
        StaleLock.forget(data, instance.processes());
        var _ = instance.configuration().write(ServerRole.PRIMARY);
        DurableFiles.remove(data.resolve("standby.signal"));
        return operation.finish(
                Tool.start(
                        singleUserCommand(),
                        CleanEnvironment.forServer(),
                        data,
                        instance.state().toolLog("single-user")),
                TIMEOUT);
    }

    private List<String> singleUserCommand() {
        InstanceSettings settings = instance.settings();
        return List.of(
                settings.binary("postgres").toString(),
                "--single",
                "-D",
                settings.dataDirectory().toString(),
                "--config-file=" + instance.configuration().files().main(),
                "template1");
    }

    /// A member that has a leader to follow gets no advice that would discard the leader's commits.
    private String advice() {
        String reinit =
                "its WAL was reset by pg_resetwal; if another member has the data, run tamada node reinit --member "
                        + instance.settings().memberName();
        return upstream != null
                ? reinit
                : reinit
                        + " (after tamada failover --candidate NAME, if this member is the leader); otherwise see \"After pg_resetwal\" in how-to/troubleshooting.md";
    }
}
