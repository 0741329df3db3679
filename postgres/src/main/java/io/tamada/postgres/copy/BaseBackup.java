package io.tamada.postgres.copy;

import io.tamada.core.member.MemberName;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.Upstream;
import io.tamada.core.slot.SlotName;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.process.CleanEnvironment;
import io.tamada.platform.process.Tool;
import io.tamada.postgres.config.ConnInfo;
import io.tamada.postgres.copy.RepositoryClone.PlannedRestore;
import io.tamada.postgres.diverged.DivergedWalKeeper;
import io.tamada.postgres.files.DataFiles;
import io.tamada.postgres.files.DirectoryWatch.Freshness;
import io.tamada.postgres.files.StateDirectory;
import io.tamada.postgres.files.StateDirectory.Mark;
import io.tamada.postgres.hooks.Scripts.ReplicaMethod;
import io.tamada.postgres.operation.MembershipMarker;
import io.tamada.postgres.operation.RunningLeftovers;
import io.tamada.postgres.operation.RunningTask;
import io.tamada.postgres.operation.TaskResult;
import io.tamada.postgres.server.InstanceParts;
import io.tamada.postgres.server.Sessions;
import io.tamada.postgres.server.Sessions.SessionKind;
import io.tamada.postgres.server.UpstreamWal;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.settings.InstanceSettings.DatabaseRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Fills the data directory with a base backup of another member, or from the backup repository.
/// The slot is reserved first, so that the WAL that the standby needs is still there when it
/// starts.
public final class BaseBackup {

    private static final Logger LOG = LoggerFactory.getLogger(BaseBackup.class);

    private static final Duration SLOT_TIMEOUT = Duration.ofSeconds(10);

    /// A large base backup takes days. Progress is shown, and a stop cancels it.
    private static final Duration LIMIT = Duration.ofDays(7);

    private static final DataDirectory NO_DATA = new DataDirectory.Empty();

    private static final String NO_SPACE = "No space left on device";

    private static final String DUPLICATE_OBJECT = "42710";

    /// The tools whose output explains a failed clone.
    private static final List<String> COPYING =
            List.of("pg_basebackup", ReplicaScript.LOG, RepositoryClone.LOG);

    /// The agent sets these options itself, as Patroni does.
    private static final List<String> NOT_FOR_USERS =
            List.of(
                    "--pgdata",
                    "--format",
                    "--wal-method",
                    "--gzip",
                    "--version",
                    "--compress",
                    "--dbname",
                    "--host",
                    "--port",
                    "--username",
                    "--password",
                    "--slot");

    private static final String COMPRESSED_IN_TRANSIT = "--compress=server-";

    /// The last progress report of pg_basebackup.
    private static final Pattern COPIED = Pattern.compile("(\\d{1,15})/\\d+ kB \\(100%\\)");

    /// The duration of a smaller base backup says little about the speed of the copy.
    private static final long MIN_MEASURED_BYTES = 256L << 20;

    /// What may be done with an existing data directory.
    public enum ExistingData {
        REFUSED,
        MOVED_ASIDE
    }

    private final InstanceParts instance;
    private final MemberName source;
    private final Upstream upstream;
    private final @Nullable Upstream slotOn;
    private final ExistingData existing;
    private final Callable<Optional<CloneRepository>> repository;
    private final CopiedTablespaces tablespaces;

    /// @param slotOn where the slot is reserved that the copy will stream from; null for none.
    /// @param repository finds the repository that the clone may use; it may block briefly.
    public BaseBackup(
            InstanceParts instance,
            MemberName source,
            Upstream upstream,
            @Nullable Upstream slotOn,
            ExistingData existing,
            Callable<Optional<CloneRepository>> repository) {
        this.repository = repository;
        this.instance = instance;
        this.source = source;
        this.upstream = upstream;
        this.slotOn = slotOn;
        this.existing = existing;
        this.tablespaces = new CopiedTablespaces(instance);
    }

    public TaskResult run(RunningTask operation) throws IOException, InterruptedException {
        if (!instance.monitor().isDown()) {
            return new TaskResult.Failed("the server is running: stop it first");
        }
        RunningLeftovers.end(instance.settings());
        DataDirectory directory = instance.directory().refresh(Freshness.EXACT);
        StateDirectory state = instance.state();
        boolean ownRemains = state.hasOwnRemains(instance.settings().dataDirectory());
        if (!ownRemains && !(directory instanceof DataDirectory.Empty)) {
            if (existing == ExistingData.REFUSED || directory instanceof DataDirectory.Unusable) {
                return new TaskResult.Failed(
                        "the data directory is not empty: " + directory.description());
            }
        }
        List<ReplicaMethod> methods = instance.configuration().replicaMethods();
        String kept = CopyLeftovers.whyKept(instance.settings(), state, methods);
        if (kept != null) {
            return new TaskResult.Failed(kept);
        }
        operation.progress("checking the system identifier of " + source);
        String refused = checkSource(ownRemains ? NO_DATA : directory);
        if (refused != null) {
            return new TaskResult.Failed(refused);
        }
        RepositoryClone restore = methods.isEmpty() ? repositoryClone(operation) : null;
        PlannedRestore plan =
                restore == null ? null : restore.plan(directory, ownRemains, this::sourceBytes);
        // The choice can have taken a while.
        refused = restore == null ? null : checkSource(ownRemains ? NO_DATA : directory);
        if (refused == null) {
            operation.progress("reserving a replication slot");
            refused = reserveSlot();
        }
        if (refused != null) {
            return new TaskResult.Failed(refused);
        }
        if (!ownRemains && directory instanceof DataDirectory.Ready data) {
            refused = keepDivergedWal(operation, data);
            if (refused != null) {
                return new TaskResult.Failed(refused);
            }
        }
        boolean isDelta = plan != null && plan.facts().hasOldFiles();
        prepareDirectory(operation, methods, ownRemains, isDelta);
        if (restore != null && plan != null && isDelta && !ownRemains) {
            restore.reuseOldFiles(plan);
        }
        state.forget();
        state.noFollower();
        state.mark(Mark.CLONE);
        instance.configuration().follow(slotOn);
        // An old directory that was moved aside is given up first, before the next attempt.
        try (var _ =
                instance.old().exists() ? null : new DivergedWalKeeper(instance).watchFreeSpace()) {
            TaskResult restored =
                    restore == null || plan == null ? null : restore(operation, restore, plan);
            return restored == null ? copyFromSource(operation, methods) : restored;
        }
    }

    private TaskResult copyFromSource(RunningTask operation, List<ReplicaMethod> methods)
            throws IOException, InterruptedException {
        operation.progress("copying from " + source);
        String failure = fill(operation, methods);
        if (failure != null) {
            return operation.isCancelled() ? TaskResult.CANCELLED : new TaskResult.Failed(failure);
        }
        finish(/* isRestored= */ false);
        return TaskResult.DONE;
    }

    /// Compares the local timeline with that of the server that the clone will follow, because the
    /// source of the files may be a standby that lags.
    ///
    /// @return why the timelines cannot be compared, or null.
    private @Nullable String keepDivergedWal(RunningTask operation, DataDirectory.Ready data)
            throws InterruptedException {
        DatabaseRole role = instance.settings().roles().replication();
        String failure = null;
        for (Upstream server : slotOn == null ? List.of(upstream) : List.of(slotOn, upstream)) {
            UpstreamWal followed;
            try (Connection connection =
                    instance.sessions()
                            .remote(server, role, SessionKind.REPLICATION, SLOT_TIMEOUT)) {
                followed = UpstreamWal.read(connection);
            } catch (SQLException unreachable) {
                failure = Sessions.explain(unreachable, role, "replication", server);
                continue;
            }
            new DivergedWalKeeper(instance)
                    .keep(operation, data, followed.timeline(), followed.history());
            return null;
        }
        return failure;
    }

    /// A standby cluster follows WAL that its own repository lacks, and so may a member that does
    /// not stream.
    private @Nullable RepositoryClone repositoryClone(RunningTask operation)
            throws IOException, InterruptedException {
        Upstream streamsFrom = slotOn;
        return streamsFrom == null || instance.configuration().remote() != null
                ? null
                : operation
                        .await(repository)
                        .map(it ->
                                new RepositoryClone(instance, it, operation, upstream, streamsFrom))
                        .orElse(null);
    }

    /// @return null if the directory is empty again, and pg_basebackup is to be used instead.
    private @Nullable TaskResult restore(
            RunningTask operation, RepositoryClone restore, PlannedRestore plan)
            throws IOException, InterruptedException {
        String failure = restore.fill(plan, this::reserveSlot);
        if (operation.isCancelled()) {
            return TaskResult.CANCELLED;
        }
        // Without the source, pg_basebackup would fail too. The next attempt reuses the files.
        if (failure != null && checkSource(NO_DATA) != null) {
            return new TaskResult.Failed(failure);
        }
        instance.state().endRestoreAttempts();
        if (failure == null) {
            LOG.info("Created the standby from the backup {}", plan.backup().label());
            finish(/* isRestored= */ true);
            return TaskResult.DONE;
        }
        restore.announceBaseBackup(
                "the restore of the backup %s has failed: %s"
                        .formatted(plan.backup().label(), failure));
        wipe();
        return null;
    }

    /// Empties the data directory, or moves it aside, if the first method needs it empty.
    ///
    /// @param ownRemains whether the directory contains an interrupted clone.
    /// @param isDelta whether a restore from the repository reuses the files.
    private void prepareDirectory(
            RunningTask operation, List<ReplicaMethod> methods, boolean ownRemains, boolean isDelta)
            throws IOException, InterruptedException {
        StateDirectory state = instance.state();
        boolean keep = !methods.isEmpty() && methods.getFirst().keepData();
        Path wal = instance.settings().dataDirectory().resolve("pg_wal");
        if (Files.isSymbolicLink(wal) && Files.isDirectory(wal)) {
            state.walDisk(wal.toRealPath());
        }
        instance.old().forgetLost();
        if (ownRemains) {
            state.mark(Mark.CLONE);
            state.bootstrapDone();
            if (!keep && !isDelta) {
                wipe();
            }
            // The old directory is much larger than the diverged WAL, so it is given up first.
            if (ranOutOfSpace() && !instance.old().discardForSpace()) {
                new DivergedWalKeeper(instance).releaseSpace();
            }
        } else if (keep) {
            LOG.info(
                    "Keeping the existing data directory for the replica creation method {}",
                    methods.getFirst().name());
        } else if (existing == ExistingData.MOVED_ASIDE) {
            operation.progress("moving or removing the old data directory");
            // The existing tool logs belong to an earlier clone.
            for (String tool : COPYING) {
                DurableFiles.remove(state.toolLog(tool));
            }
            if (!isDelta) {
                instance.old().moveAsideOrWipe(sourceBytes());
            }
        }
    }

    /// Tries each method in order.
    ///
    /// @return why the last method failed, or null.
    private @Nullable String fill(RunningTask operation, List<ReplicaMethod> methods)
            throws IOException, InterruptedException {
        if (methods.isEmpty()) {
            Tool.ToolResult result = copy(operation);
            return result.succeeded() ? null : "pg_basebackup has failed: " + reason(result);
        }
        String failure = null;
        for (int i = 0; i < methods.size() && !operation.isCancelled(); i++) {
            ReplicaMethod method = methods.get(i);
            if (i > 0 && !method.keepData()) {
                wipe();
            }
            operation.progress("creating the standby with " + method.name());
            Tool.ToolResult result =
                    method.isBaseBackup()
                            ? copy(operation)
                            : new ReplicaScript(instance, method).run(upstream, operation);
            if (ReplicaScript.hasMade(instance, result)) {
                LOG.info("Created the standby with {}", method.name());
                return null;
            }
            failure = ReplicaScript.failure(method, result, reason(result));
            LOG.warn("{}", failure);
        }
        return failure == null ? "no replica creation method is left to try" : failure;
    }

    private boolean ranOutOfSpace() throws IOException {
        for (String tool : COPYING) {
            String reported = DurableFiles.readOrNull(instance.state().toolLog(tool));
            if (reported != null && reported.lines().anyMatch(BaseBackup::isLocalDiskFull)) {
                return true;
            }
        }
        return false;
    }

    /// pg_basebackup also relays errors about the disk of the source.
    private static boolean isLocalDiskFull(String line) {
        return line.contains(NO_SPACE)
                && !(line.startsWith("pg_basebackup:") && line.contains("ERROR: "));
    }

    /// Removes the files of an earlier, incomplete clone.
    private void wipe() throws IOException, InterruptedException {
        DataFiles.wipe(
                instance.settings().dataDirectory(),
                Integer.toString(instance.directory().serverMajor()));
        tablespaces.removeRemains();
    }

    /// Turns a complete clone into a standby.
    ///
    /// @param isRestored whether the clone comes from the backup repository.
    static void becomesStandby(InstanceParts instance, boolean isRestored) throws IOException {
        instance.state().unconfirmedRestore(isRestored);
        instance.processes().resolveAgain();
        // This must precede the removal of the mark, or the clone would look like a primary.
        DurableFiles.replace(instance.settings().dataDirectory().resolve("standby.signal"), "");
        instance.state().follower();
        instance.state().unmark(Mark.CLONE);
        instance.state().walDisk(null);
        MembershipMarker.remember(instance);
    }

    private void finish(boolean isRestored) throws IOException {
        tablespaces.markComplete();
        if (instance.configuration().remote() != null) {
            // The file may be that of the remote cluster. An agent that started with it, before
            // etcd has a dynamic configuration, would promote the copy.
            Files.deleteIfExists(
                    instance.settings().dataDirectory().resolve("patroni.dynamic.json"));
        }
        becomesStandby(instance, isRestored);
        if (slotOn == null) {
            // The clone is not going to stream, so there is no later confirmation to wait for.
            instance.old().discard();
        }
    }

    /// Checks the source first, so that no data is removed if the source is unreachable or belongs
    /// to another cluster.
    ///
    /// @return why the source must not be cloned, or null.
    private @Nullable String checkSource(DataDirectory directory) {
        DatabaseRole role = instance.settings().roles().replication();
        try (Connection connection =
                        instance.sessions()
                                .remote(upstream, role, SessionKind.REPLICATION, SLOT_TIMEOUT);
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("IDENTIFY_SYSTEM")) {
            row.next();
            String system = row.getString("systemid");
            return directory instanceof DataDirectory.Ready ready
                            && !ready.control().system().value().equals(system)
                    ? source
                            + " ("
                            + upstream
                            + ") belongs to another cluster, with the system identifier "
                            + system
                    : null;
        } catch (SQLException failure) {
            return Sessions.explain(failure, role, "replication", upstream);
        }
    }

    /// Returns the size of all databases of the source, or zero if it is unknown.
    private long sourceBytes() {
        // Members accept remote logins of this role, but often not of the superuser.
        DatabaseRole role = instance.settings().roles().forRewind();
        try (Connection connection =
                        instance.sessions()
                                .remote(upstream, role, SessionKind.ORDINARY, SLOT_TIMEOUT);
                Statement statement = connection.createStatement();
                ResultSet row =
                        statement.executeQuery(
                                "SELECT sum(pg_catalog.pg_database_size(oid))"
                                        + " FROM pg_catalog.pg_database")) {
            return row.next() ? row.getLong(1) : 0;
        } catch (SQLException refused) {
            LOG.info("{}", Sessions.explain(refused, role, "rewind", upstream));
            return 0;
        }
    }

    /// @return why it was refused, or null.
    private @Nullable String reserveSlot() {
        Upstream on = slotOn;
        if (on == null || !instance.configuration().dynamic().useSlots()) {
            return null;
        }
        DatabaseRole role = instance.settings().roles().replication();
        try (Connection connection =
                        instance.sessions()
                                .remote(on, role, SessionKind.REPLICATION, SLOT_TIMEOUT);
                Statement statement = connection.createStatement()) {
            dropSlot(statement);
            statement.execute(
                    "CREATE_REPLICATION_SLOT "
                            + SlotName.of(instance.settings().memberName())
                            + " PHYSICAL RESERVE_WAL");
            return null;
        } catch (SQLException failure) {
            return DUPLICATE_OBJECT.equals(failure.getSQLState())
                    ? null
                    : Sessions.explain(failure, role, "replication", on);
        }
    }

    /// Drops an earlier slot, which may have lost its WAL and would then be refused. The clone
    /// needs none of that WAL.
    private void dropSlot(Statement statement) {
        try {
            statement.execute(
                    "DROP_REPLICATION_SLOT " + SlotName.of(instance.settings().memberName()));
        } catch (SQLException absentOrInUse) {
            LOG.debug("The slot was not dropped: {}", absentOrInUse.getMessage());
        }
    }

    private Tool.ToolResult copy(RunningTask operation) throws IOException, InterruptedException {
        InstanceSettings settings = instance.settings();
        Path passfile = instance.passfile();
        List<String> command = new ArrayList<>();
        command.add(settings.binary("pg_basebackup").toString());
        command.add("--pgdata=" + settings.dataDirectory());
        command.add(
                "--dbname="
                        + ConnInfo.forTool(
                                upstream,
                                instance.forTools(settings.roles().replication()),
                                passfile,
                                null));
        command.add("--wal-method=stream");
        command.add("--no-password");
        command.add("--progress");
        // Without a slot of ours on the source, pg_basebackup makes one for the time of the copy.
        if (instance.configuration().dynamic().useSlots() && upstream.equals(slotOn)) {
            command.add("--slot=" + SlotName.of(settings.memberName()));
        }
        command.addAll(CopyLeftovers.labelled(settings.basebackupOptions()));
        boolean checkpointChosen = false;
        for (String option : settings.basebackupOptions()) {
            if (option.startsWith(COMPRESSED_IN_TRANSIT)
                    || !NOT_FOR_USERS.contains(option.split("=", 2)[0])) {
                command.add(option);
                checkpointChosen |= option.startsWith("--checkpoint");
            }
        }
        if (!checkpointChosen) {
            command.add("--checkpoint=fast");
        }
        Path walDisk = instance.state().walDisk();
        if (walDisk != null
                && Files.isDirectory(walDisk)
                && DurableFiles.isEmptyOrAbsent(walDisk)
                && command.stream().noneMatch(option -> option.startsWith("--waldir"))) {
            command.add("--waldir=" + walDisk);
        }
        Path parent = Objects.requireNonNull(settings.dataDirectory().getParent());
        Files.createDirectories(parent);
        DataFiles.prepare(settings.dataDirectory());
        tablespaces.expect(upstream);
        long startNanos = System.nanoTime();
        Tool.ToolResult result =
                operation.finish(
                        Tool.start(
                                command,
                                CleanEnvironment.forTool(),
                                parent,
                                instance.state().toolLog("pg_basebackup")),
                        LIMIT);
        long bytes =
                COPIED.matcher(result.lastLines())
                        .results()
                        .mapToLong(it -> Long.parseLong(it.group(1)) << 10)
                        .max()
                        .orElse(0);
        if (result.succeeded() && bytes >= MIN_MEASURED_BYTES) {
            instance.state().copyRate((long) (bytes * 1e9 / (System.nanoTime() - startNanos)));
        }
        return result;
    }

    private String reason(Tool.ToolResult result) {
        String text = result.lastLines();
        return text.contains("authentication failed") || text.contains("no pg_hba.conf entry")
                ? "the role \""
                        + instance.settings().roles().replication().name()
                        + "\" (postgresql.authentication.replication) is refused: "
                        + text
                : text;
    }
}
