package io.tamada.postgres.copy;

import io.tamada.core.member.MemberName;
import io.tamada.core.postgres.ControlData;
import io.tamada.core.postgres.ControlState;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.Upstream;
import io.tamada.core.text.Quoting;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.core.wal.TimelineHistory;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.process.CleanEnvironment;
import io.tamada.platform.process.Tool;
import io.tamada.platform.runtime.Deadline;
import io.tamada.postgres.config.ConnInfo;
import io.tamada.postgres.config.LiveConfiguration.ServerRole;
import io.tamada.postgres.config.ManagedArchiveCommand;
import io.tamada.postgres.config.RewindPrivileges;
import io.tamada.postgres.diverged.DivergedWalKeeper;
import io.tamada.postgres.files.ConfiguredSettings;
import io.tamada.postgres.files.ControlFile;
import io.tamada.postgres.files.DirectoryWatch.Freshness;
import io.tamada.postgres.files.ForkMarker;
import io.tamada.postgres.files.StateDirectory;
import io.tamada.postgres.files.StateDirectory.Mark;
import io.tamada.postgres.files.TimelineFiles;
import io.tamada.postgres.operation.ArchiveBacklog;
import io.tamada.postgres.operation.MembershipMarker;
import io.tamada.postgres.operation.RunningLeftovers;
import io.tamada.postgres.operation.RunningTask;
import io.tamada.postgres.operation.TaskResult;
import io.tamada.postgres.server.InstanceParts;
import io.tamada.postgres.server.OrphanedProcesses;
import io.tamada.postgres.server.SessionSettings;
import io.tamada.postgres.server.Sessions;
import io.tamada.postgres.server.Sessions.SessionKind;
import io.tamada.postgres.server.StaleLock;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.settings.InstanceSettings.DatabaseRole;
import io.tamada.postgres.settings.InstanceSettings.LocalAccess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Rewinds a former primary with pg_rewind to the point where it diverged from the leader.
public final class PgRewind {

    private static final Logger LOG = LoggerFactory.getLogger(PgRewind.class);

    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration LIMIT = Duration.ofHours(12);

    /// The source runs its first checkpoint by itself; the agent only requests it earlier.
    private static final Duration CHECKPOINT_TIMEOUT = Duration.ofSeconds(60);

    private static final long CHECKPOINT_ROUND_MILLIS = 200;

    /// pg_rewind prints this line when it begins to change the target.
    private static final String CHANGES_BEGIN = "rewinding from last common checkpoint";

    /// pg_rewind prints this and succeeds if the target has not diverged from the source.
    private static final String NOTHING_TO_DO = "no rewind required";

    private static final String RECLONE_ADVICE =
            "move the data directory away, so that the agent clones it again";

    private static final long MAX_HISTORY_BYTES = 4 << 20;

    private static final int FIRST_WITH_CONFIG_FILE_OPTION = 15;

    private final InstanceParts instance;
    private final MemberName source;
    private final Upstream upstream;

    /// The database in which the role may read the files of the source.
    private String database = LocalAccess.DEFAULT_DATABASE;

    public PgRewind(InstanceParts instance, MemberName source, Upstream upstream) {
        this.instance = instance;
        this.source = source;
        this.upstream = upstream;
    }

    public TaskResult run(RunningTask operation) throws IOException, InterruptedException {
        try {
            return rewind(operation);
        } finally {
            instance.configuration().restoreForRewind(null);
        }
    }

    private TaskResult rewind(RunningTask operation) throws IOException, InterruptedException {
        if (!instance.monitor().isDown()) {
            return new TaskResult.Failed("the server is running: stop it first");
        }
        String forked = new ForkMarker(instance.settings()).refusal();
        if (forked != null) {
            return new TaskResult.Failed(forked);
        }
        RunningLeftovers.end(instance.settings());
        // The single-user server of a pg_rewind that was killed may be there still.
        OrphanedProcesses.end(instance.processes(), operation::isCancelled);
        StaleLock.forget(instance.settings().dataDirectory(), instance.processes());
        StateDirectory state = instance.state();
        DataDirectory directory = instance.directory().refresh(Freshness.EXACT);
        boolean continued = state.marked() == Mark.REWIND;
        if (!continued && !(directory instanceof DataDirectory.Ready)) {
            return new TaskResult.Failed(
                    "there is no usable data directory to rewind: " + directory.description());
        }
        Timeline timeline;
        TimelineHistory history;
        switch (checkSource(operation)) {
            case RewindSource.Fit fit -> {
                timeline = fit.timeline();
                history = fit.history();
            }
            case RewindSource.Unfit unfit -> {
                return operation.isCancelled() ? TaskResult.CANCELLED : unfit.result();
            }
        }
        if (!continued
                && directory instanceof DataDirectory.Ready data
                && (isStandbyOn(timeline, data) || hasNothingOfItsOwn(operation, data, history))) {
            LOG.info(
                    "pg_rewind is not needed: {} has all WAL that was written on this member",
                    source);
            return follows();
        }
        var keeper = new DivergedWalKeeper(instance);
        if (!continued && directory instanceof DataDirectory.Ready data) {
            keeper.keep(operation, data, timeline, history);
        }
        Path standby = instance.settings().dataDirectory().resolve("standby.signal");
        boolean halfRewound = continued && hasChangedFiles(state);
        if (halfRewound && hasWrittenAll()) {
            return flushed(operation, timeline);
        }
        instance.configuration().follow(upstream);
        // pg_rewind recovers a crashed target in single-user mode first, which needs our files and
        // does not know standby mode. The machine may have shrunk since the crash.
        instance.configuration().measureNodeAgain();
        instance.configuration().write(ServerRole.PRIMARY);
        offerRepository();
        if (!continued) {
            new ArchiveBacklog(instance, "archive").archive(operation);
        }
        Timeline origin =
                directory instanceof DataDirectory.Ready data
                        ? data.control().newestTimeline()
                        : state.rewindOrigin();
        state.markRewind(origin, timeline, halfRewound);
        state.noFollower();
        boolean wasStandby = DurableFiles.remove(standby);
        operation.progress("running pg_rewind against " + source);
        Map<String, String> environment = CleanEnvironment.forTool();
        environment.putAll(
                StaleLock.pretendAncestor(
                        instance.settings().dataDirectory(), instance.processes()));
        environment.put("PGOPTIONS", SessionSettings.of(instance.directory().serverMajor()));
        Path stand = temporaryConfiguration();
        Tool rewind;
        Tool.ToolResult result;
        try (var _ = keeper.watchFreeSpace()) {
            rewind =
                    Tool.start(
                            command(),
                            environment,
                            instance.settings().dataDirectory(),
                            state.toolLog("pg_rewind"));
            result = operation.finish(rewind, LIMIT);
        }
        if (stand != null) {
            DurableFiles.remove(stand);
        }
        if (!result.succeeded()) {
            if (!continued && !rewind.outputText().contains(CHANGES_BEGIN)) {
                if (wasStandby) {
                    DurableFiles.replace(standby, "");
                }
                state.unmark(Mark.REWIND);
            }
            return operation.isCancelled()
                    ? TaskResult.CANCELLED
                    : new TaskResult.Failed("pg_rewind has failed: " + result.lastLines());
        }
        if (halfRewound && rewind.outputText().contains(NOTHING_TO_DO)) {
            return new TaskResult.Failed(
                    "an earlier pg_rewind to another timeline was interrupted after it had"
                            + " changed files; against "
                            + source
                            + " pg_rewind finds nothing to do, so the data directory"
                            + " would stay inconsistent; "
                            + RECLONE_ADVICE);
        }
        return done(timeline);
    }

    /// Lets pg_rewind fetch the WAL that this member has removed from the backup repository, unless
    /// the user has a `restore_command`.
    private void offerRepository() throws IOException, InterruptedException {
        Path script =
                instance.settings().stateDirectory().resolve(ManagedArchiveCommand.RESTORE_SCRIPT);
        if (Files.exists(script) && !hasRestoreCommand()) {
            instance.configuration()
                    .restoreForRewind(ManagedArchiveCommand.quoted(script) + " %f %p");
            instance.configuration().write(ServerRole.PRIMARY);
        }
    }

    private boolean hasRestoreCommand() throws IOException, InterruptedException {
        return !new ConfiguredSettings(instance.settings(), instance.state(), "backup-settings")
                .of("restore_command")
                .isBlank();
    }

    /// Before PostgreSQL 15, pg_rewind has no option for the configuration file. It looks in the
    /// data directory, for example when it recovers a crashed server.
    ///
    /// @return the temporary file, or null if none is needed.
    private @Nullable Path temporaryConfiguration() throws IOException, InterruptedException {
        InstanceSettings settings = instance.settings();
        Path file = settings.dataDirectory().resolve("postgresql.conf");
        if (settings.configDirectory() == null
                || instance.directory().serverMajor() >= FIRST_WITH_CONFIG_FILE_OPTION
                || Files.exists(file)) {
            return null;
        }
        String main = instance.configuration().files().main().toString();
        DurableFiles.replace(file, "include " + Quoting.parameterValue(main) + "\n");
        return file;
    }

    private TaskResult done(Timeline timeline) throws IOException {
        AbandonedWal.remove(instance.settings().dataDirectory(), timeline);
        TaskResult result = follows();
        haveSomethingWritten();
        return result;
    }

    private TaskResult follows() throws IOException {
        DurableFiles.replace(instance.settings().dataDirectory().resolve("standby.signal"), "");
        instance.state().follower();
        instance.state().unmark(Mark.REWIND);
        MembershipMarker.remember(instance);
        return TaskResult.DONE;
    }

    /// pg_rewind does nothing for a standby on the timeline of its source. If the standby has
    /// crashed, pg_rewind would recover it first, and that would write a local checkpoint into the
    /// source's timeline.
    private static boolean isStandbyOn(Timeline timeline, DataDirectory.Ready data) {
        ControlData control = data.control();
        return data.standbySignal()
                && !control.wasPrimary()
                && timeline.equals(
                        Objects.requireNonNullElse(
                                control.minRecoveryTimeline(), control.timeline()));
    }

    /// Whether a primary that has crashed, or was restored from a snapshot, has no WAL past the
    /// fork point. pg_rewind would recover it first. That recovery writes a checkpoint that the
    /// source does not have, and pg_rewind overlooks it if it is before the fork point.
    private boolean hasNothingOfItsOwn(
            RunningTask operation, DataDirectory.Ready data, TimelineHistory history)
            throws IOException, InterruptedException {
        if (!data.wasPrimaryHere() || data.control().state() == ControlState.SHUT_DOWN) {
            return false;
        }
        Lsn left = history.switchPointOf(data.control().timeline());
        return left != null
                && !history.isSkipped(data.control().timeline())
                && new WalPastFork(instance).reach(operation, data.control(), left)
                        == WalPastFork.WalExtent.WITHIN;
    }

    /// Whether an interrupted rewind has written all its files. The control file is written last,
    /// and then says that WAL must be replayed. Another pg_rewind would replay only the local WAL,
    /// which is not enough, and would treat the directory as consistent.
    private boolean hasWrittenAll() throws IOException, InterruptedException {
        return new ControlFile(instance.settings()).read()
                        instanceof ControlFile.Parsed(ControlData control, _, _)
                && control.state() == ControlState.IN_ARCHIVE_RECOVERY;
    }

    /// Completes an interrupted rewind by flushing its files to disk.
    private TaskResult flushed(RunningTask operation, Timeline timeline)
            throws IOException, InterruptedException {
        if (!instance.state().isRewindTo(timeline) || !instance.state().isRewindOfThisBoot()) {
            return new TaskResult.Failed(
                    "an earlier pg_rewind was interrupted before it had flushed its changes"
                            + " to disk, and since then the machine has rebooted or the timeline has"
                            + " changed; "
                            + RECLONE_ADVICE);
        }
        operation.progress("flushing the changes of an earlier pg_rewind to disk");
        Tool.ToolResult flushed = operation.finish(flush(), LIMIT);
        if (!flushed.succeeded()) {
            return operation.isCancelled()
                    ? TaskResult.CANCELLED
                    : new TaskResult.Failed("initdb --sync-only: " + flushed.lastLines());
        }
        return done(timeline);
    }

    /// pg_rewind records the source's insert position as the minimum recovery point. If the source
    /// is idle and has just started a new segment, that position is behind a page header that is
    /// written only with the next record. The standby would not accept connections until then.
    private void haveSomethingWritten() {
        DatabaseRole role = instance.settings().roles().forRewind();
        try (Connection connection =
                        instance.sessions()
                                .remote(upstream, role, SessionKind.ORDINARY, RESPONSE_TIMEOUT);
                Statement statement = connection.createStatement()) {
            statement.execute("SET synchronous_commit TO local");
            statement.execute("SELECT pg_catalog.pg_logical_emit_message(true, 'tamada', '')");
        } catch (SQLException failure) {
            LOG.info("{}", Sessions.explain(failure, role, "rewind", upstream));
        }
    }

    private Tool flush() throws IOException {
        InstanceSettings settings = instance.settings();
        return Tool.start(
                List.of(
                        settings.binary("initdb").toString(),
                        "--sync-only",
                        "--pgdata=" + settings.dataDirectory()),
                CleanEnvironment.forTool(),
                settings.dataDirectory(),
                instance.state().toolLog("initdb"));
    }

    /// Whether an interrupted rewind has changed files. pg_rewind writes the control file last, so
    /// a later run sees the old state, and may treat the directory as consistent with another
    /// source. With the same timeline, it does so only if the control file was written too.
    private static boolean hasChangedFiles(StateDirectory state) throws IOException {
        String printed = DurableFiles.readOrNull(state.toolLog("pg_rewind"));
        return state.isMarkedChanged() || (printed != null && printed.contains(CHANGES_BEGIN));
    }

    private List<String> command() throws IOException, InterruptedException {
        InstanceSettings settings = instance.settings();
        Path passfile = instance.passfile();
        List<String> command = new ArrayList<>();
        command.add(settings.binary("pg_rewind").toString());
        command.add("--target-pgdata=" + settings.dataDirectory());
        command.add(
                "--source-server="
                        + ConnInfo.forTool(
                                upstream,
                                instance.forTools(settings.roles().forRewind()),
                                passfile,
                                database));
        command.add("--progress");
        int major = instance.directory().serverMajor();
        if (settings.configDirectory() != null && major >= FIRST_WITH_CONFIG_FILE_OPTION) {
            command.add("--config-file=" + instance.configuration().files().main());
        }
        // pg_rewind refuses the option if the files that it reads set no restore_command.
        if (hasRestoreCommand()) {
            command.add("--restore-target-wal");
        }
        return command;
    }

    private sealed interface RewindSource {
        record Fit(Timeline timeline, TimelineHistory history) implements RewindSource {}

        record Unfit(TaskResult result) implements RewindSource {}

        static Unfit notReady(String reason) {
            return new Unfit(new TaskResult.Postponed(reason));
        }

        static Unfit refuses(String reason) {
            return new Unfit(new TaskResult.Failed(reason));
        }
    }

    /// pg_rewind reads the source's control file, which names the new timeline only after the
    /// first checkpoint on it.
    private RewindSource checkSource(RunningTask operation) throws InterruptedException {
        DatabaseRole role = instance.settings().roles().forRewind();
        String key = instance.settings().roles().rewind() == null ? "superuser" : "rewind";
        operation.progress("requesting a checkpoint from " + source);
        try (Connection connection =
                instance.sessions()
                        .remote(upstream, role, SessionKind.ORDINARY, RESPONSE_TIMEOUT)) {
            database = connection.getCatalog();
            String lacking = RewindPrivileges.lacking(connection, role, key);
            if (lacking != null) {
                return RewindSource.refuses(lacking);
            }
            Deadline deadline = Deadline.after(CHECKPOINT_TIMEOUT);
            boolean asked = false;
            while (!deadline.hasPassed() && !operation.isCancelled()) {
                Timelines timelines = readTimelines(connection);
                if (timelines.current() == 0) {
                    return RewindSource.notReady(
                            source + " (" + upstream + ") is a standby, not the leader");
                }
                if (timelines.current() == timelines.checkpoint()) {
                    Timeline current = new Timeline(timelines.current());
                    return new RewindSource.Fit(current, readHistory(connection, current));
                }
                if (!asked) {
                    asked = true;
                    requestCheckpoint();
                }
                TimeUnit.MILLISECONDS.sleep(CHECKPOINT_ROUND_MILLIS);
            }
            return RewindSource.notReady(
                    source
                            + " ("
                            + upstream
                            + ") has not completed a checkpoint on its new timeline"
                            + " within "
                            + CHECKPOINT_TIMEOUT.toSeconds()
                            + " s");
        } catch (SQLException failure) {
            String reason = Sessions.explain(failure, role, key, upstream);
            return Sessions.isTemporary(failure)
                    ? RewindSource.notReady(reason)
                    : RewindSource.refuses(reason);
        }
    }

    /// @param current the one that is written now; 0 on a standby.
    /// @param checkpoint the one of the latest checkpoint.
    private record Timelines(int current, int checkpoint) {}

    private static Timelines readTimelines(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row =
                        statement.executeQuery(
                                "SELECT CASE WHEN pg_catalog.pg_is_in_recovery() THEN NULL ELSE"
                                        + " pg_catalog.substr(pg_catalog.pg_walfile_name("
                                        + "pg_catalog.pg_current_wal_lsn()), 1, 8) END,"
                                        + " (SELECT timeline_id FROM"
                                        + " pg_catalog.pg_control_checkpoint())")) {
            row.next();
            String current = row.getString(1);
            return new Timelines(
                    current == null ? 0 : Integer.parseInt(current, 16), row.getInt(2));
        }
    }

    /// Reads the file that pg_rewind is going to read, with the same privilege.
    private static TimelineHistory readHistory(Connection connection, Timeline timeline)
            throws SQLException {
        if (timeline.equals(Timeline.FIRST)) {
            return TimelineHistory.EMPTY;
        }
        try (PreparedStatement statement =
                connection.prepareStatement(
                        "SELECT pg_catalog.pg_read_binary_file(?, 0, ?, true)")) {
            statement.setLong(2, MAX_HISTORY_BYTES);
            statement.setString(1, "pg_wal/%08X.history".formatted(timeline.id()));
            try (ResultSet row = statement.executeQuery()) {
                row.next();
                byte[] file = row.getBytes(1);
                return file == null
                        ? TimelineHistory.EMPTY
                        : TimelineFiles.parse(new String(file, StandardCharsets.UTF_8));
            }
        }
    }

    /// Requests a checkpoint as the superuser. If that fails, the caller waits for the leader's own
    /// checkpoint.
    private void requestCheckpoint() {
        DatabaseRole superuser = instance.settings().roles().superuser();
        try (Connection connection =
                        instance.sessions()
                                .remote(
                                        upstream,
                                        superuser,
                                        SessionKind.ORDINARY,
                                        CHECKPOINT_TIMEOUT);
                Statement statement = connection.createStatement()) {
            statement.execute("CHECKPOINT");
        } catch (SQLException refused) {
            org.slf4j.LoggerFactory.getLogger(PgRewind.class)
                    .info("{}", Sessions.explain(refused, superuser, "superuser", upstream));
        }
    }
}
