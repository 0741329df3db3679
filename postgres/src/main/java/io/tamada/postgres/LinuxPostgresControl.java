package io.tamada.postgres;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.port.PostgresControl;
import io.tamada.core.port.PrimaryLink;
import io.tamada.core.port.TimeSource;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.ProbeResultHolder;
import io.tamada.core.postgres.RecoveryProgress;
import io.tamada.core.postgres.ServerTask.TaskKind;
import io.tamada.core.postgres.StopMode;
import io.tamada.core.switchover.WalRecipients;
import io.tamada.postgres.config.ConfigurationCheck;
import io.tamada.postgres.config.LiveConfiguration;
import io.tamada.postgres.config.LiveConfiguration.ServerRole;
import io.tamada.postgres.config.OriginalConfiguration;
import io.tamada.postgres.config.RestartCheck;
import io.tamada.postgres.copy.BaseBackup;
import io.tamada.postgres.copy.BaseBackup.ExistingData;
import io.tamada.postgres.copy.CloneRepository;
import io.tamada.postgres.copy.PgRewind;
import io.tamada.postgres.copy.ScriptedCopy;
import io.tamada.postgres.files.DirectoryWatch;
import io.tamada.postgres.files.DirectoryWatch.Freshness;
import io.tamada.postgres.files.InstanceStorage;
import io.tamada.postgres.files.ReplacedDirectory;
import io.tamada.postgres.files.StateDirectory;
import io.tamada.postgres.files.StorageProbe;
import io.tamada.postgres.files.TimelineFiles;
import io.tamada.postgres.hooks.Callbacks;
import io.tamada.postgres.hooks.Scripts;
import io.tamada.postgres.operation.InitdbLeftovers;
import io.tamada.postgres.operation.InitdbRun;
import io.tamada.postgres.operation.Promotion;
import io.tamada.postgres.operation.PromotionRequest;
import io.tamada.postgres.operation.RoleProvision;
import io.tamada.postgres.operation.ServerStart;
import io.tamada.postgres.operation.ServerStop;
import io.tamada.postgres.operation.ServerTaskRunner;
import io.tamada.postgres.operation.StartAfterWalReset;
import io.tamada.postgres.operation.StatusChanges;
import io.tamada.postgres.operation.UnarchivedWal;
import io.tamada.postgres.server.InstanceParts;
import io.tamada.postgres.server.InstanceProcesses;
import io.tamada.postgres.server.LeaderTimelineQuery;
import io.tamada.postgres.server.OutputWatch;
import io.tamada.postgres.server.ProgressCounter;
import io.tamada.postgres.server.ServerCommands;
import io.tamada.postgres.server.ServerInspection;
import io.tamada.postgres.server.ServerMonitor;
import io.tamada.postgres.server.Sessions;
import io.tamada.postgres.server.StandbyLink;
import io.tamada.postgres.server.StreamProbe;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.slot.SlotCommands;
import io.tamada.postgres.slot.SlotCopies;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The local PostgreSQL instance on Linux. Nothing here blocks its caller: background threads
/// keep what {@link #observe} returns, and operations run on threads of their own.
public final class LinuxPostgresControl implements PostgresControl, AutoCloseable {

    private final InstanceSettings settings;
    private final InstanceParts instance;
    private final ServerTaskRunner operations;
    private final ServerCommands commands;
    private final SlotCommands slots;
    private final StandbyLink link;
    private final SlotCopies copies;
    private final StreamProbe streams;
    private final UnarchivedWal owed;
    private final LeaderTimelineQuery leader;
    private final Runnable wake;
    private final ConfigurationCheck check;
    private final StorageProbe storage;
    private final OutputWatch output;
    private final Promotion.Bounds promotions;
    private final StatusChanges changes;
    private final AtomicReference<StopMode> stopMode = new AtomicReference<>(StopMode.FAST);
    private volatile WalRecipients walRecipients = WalRecipients.NONE;
    private volatile Callable<Optional<CloneRepository>> repository = Optional::empty;
    private volatile BooleanSupplier isOnlyCopy = () -> false;

    /// @param probeResults receives every answer of the status query.
    /// @param wake called, by any thread, when something has changed that the loop should see.
    /// @param scripts the user's commands as they are now.
    /// @param restarting whether a restart of the server is ordered and not yet done.
    /// @param covered whether the lease lasts at this moment: asked right before a promotion.
    public LinuxPostgresControl(
            InstanceSettings settings,
            TimeSource time,
            ProbeResultHolder probeResults,
            Runnable wake,
            Supplier<Scripts> scripts,
            BooleanSupplier restarting,
            BooleanSupplier covered) {
        this.settings = settings;
        this.wake = wake;
        StateDirectory state = new StateDirectory(settings.stateDirectory());
        this.promotions = new Promotion.Bounds(covered, new PromotionRequest(state));
        this.output = new OutputWatch(state.serverLog());
        DirectoryWatch directory = new DirectoryWatch(settings, state);
        this.check = new ConfigurationCheck(settings, state, directory);
        InstanceProcesses processes = new InstanceProcesses(settings.dataDirectory());
        Sessions sessions = new Sessions(settings);
        TimelineFiles timelines = new TimelineFiles(settings.dataDirectory());
        ProgressCounter progressCounter = new ProgressCounter();
        this.operations =
                new ServerTaskRunner(time, progressCounter, this::taskEnding, this::taskEnded);
        ServerMonitor monitor =
                new ServerMonitor(
                        settings,
                        time,
                        probeResults,
                        this::seen,
                        directory,
                        processes,
                        progressCounter,
                        sessions,
                        timelines,
                        process -> process.state(operations.observe()));
        directory.trustWhile(() -> monitor.status() != null);
        this.instance =
                new InstanceParts(
                        settings,
                        state,
                        directory,
                        processes,
                        monitor,
                        sessions,
                        new LiveConfiguration(settings, state, directory, scripts),
                        new ReplacedDirectory(settings, state),
                        progressCounter,
                        scripts,
                        new Callbacks(scripts, settings.scope(), restarting));
        PromotionRequest promotion = promotions.request();
        instance.configuration().promotesWhile(() -> promotion.isExpectedOf(monitor.postmaster()));
        this.leader = new LeaderTimelineQuery(instance, wake);
        this.commands = new ServerCommands(instance);
        this.link = new StandbyLink(instance, commands, time, wake);
        this.changes = new StatusChanges(instance, operations, commands);
        this.owed =
                new UnarchivedWal(
                        instance, () -> operations.runningKind() != null, commands::configure);
        this.streams = new StreamProbe(instance, wake, commands::synchronize);
        monitor.pollWhileChanging(commands::areUnderWay);
        this.copies = new SlotCopies(instance, stopMode, wake);
        this.slots = new SlotCommands(instance, copies);
        this.storage =
                new StorageProbe(
                        time,
                        new InstanceStorage(settings.dataDirectory()),
                        this::mayProbeStorage,
                        this::storageInterval,
                        wake);
    }

    private Duration storageInterval() {
        return instance.monitor().rests() && storage.observe().problem() == null
                ? StorageProbe.RESTING_INTERVAL
                : StorageProbe.INTERVAL;
    }

    /// Not while a directory is made, copied or repaired, where a file of ours would be in the way,
    /// and not in one that may be another cluster's, which is left alone.
    private boolean mayProbeStorage() {
        TaskKind kind = operations.runningKind();
        return instance.directory().latest()
                        instanceof DataDirectory.Ready(_, _, boolean knownHere, _, _)
                && knownHere
                && kind != TaskKind.INITDB
                && kind != TaskKind.CLONE
                && kind != TaskKind.REWIND;
    }

    /// Looks at what is there, adopts a server that runs, and begins to watch. Changes nothing
    /// but the remains of an initdb that was interrupted.
    ///
    /// @return why nothing was begun, with what to type; null when all is well.
    /// @throws IOException when the state directory cannot be made, or the files of a server that
    ///     is taken up cannot be kept.
    public @Nullable String start() throws IOException {
        try {
            instance.state().create();
        } catch (IOException failure) {
            Path data = settings.dataDirectory();
            String foreign = Files.isDirectory(data) ? DirectoryWatch.foreignOwner(data) : null;
            if (foreign == null) {
                throw failure;
            }
            return data + " " + foreign;
        }
        String unclear = InitdbLeftovers.remove(settings, instance.state());
        if (unclear != null) {
            return unclear;
        }
        String incomplete = OriginalConfiguration.whyIncomplete(settings, instance.state());
        if (incomplete != null) {
            return incomplete;
        }
        OriginalConfiguration.keep(settings);
        promotions.request().recall();
        link.recall();
        instance.directory()
                .begin(() -> !instance.processes().find().isEmpty(), DirectoryWatch.TIMEOUT);
        instance.monitor().start();
        storage.start();
        streams.start();
        owed.start();
        output.start();
        return null;
    }

    /// Lets clones use the backup repository.
    ///
    /// @param finder is called at the beginning of each clone, where it may block briefly.
    public void cloneFrom(Callable<Optional<CloneRepository>> finder) {
        repository = finder;
    }

    /// Sets how to find out that no other server has this cluster's data.
    public void onlyCopyWhile(BooleanSupplier condition) {
        isOnlyCopy = condition;
    }

    /// The id of this installation, kept beside the data directory.
    public String identity() throws IOException {
        instance.state().create();
        return instance.state().identity();
    }

    /// For configurations that are not in force yet.
    public ConfigurationCheck configurationCheck() {
        return check;
    }

    /// Checks whether the server would start again.
    public RestartCheck restartCheck() {
        return instance.configuration().restartCheck();
    }

    /// For those that fence.
    public InstanceProcesses processes() {
        return instance.processes();
    }

    /// Ends the background threads; PostgreSQL stays as it is.
    @Override
    public void close() {
        var _ = link.watch(null);
        streams.close();
        owed.close();
        commands.close();
        instance.monitor().close();
        instance.callbacks().close();
        storage.close();
        output.close();
    }

    @Override
    public LocalPostgres observe() {
        return new LocalPostgres(
                instance.directory().latest(),
                instance.monitor().observe(),
                operations.observe(),
                storage.observe(),
                recoveryProgress(),
                copies.known(),
                promotions.request().isOf(instance.monitor().postmaster()),
                instance.monitor().refusingSince(),
                instance.monitor().loginFailure());
    }

    private RecoveryProgress recoveryProgress() {
        return new RecoveryProgress(
                instance.progressCounter().count(),
                !instance.directory().isFollower(),
                instance.configuration().restores() || streams.isFetching(),
                instance.monitor().isDown()
                        ? ServerStart.problem(operations.observe())
                        : streams.problem(),
                streams.remote(),
                leader.lastResponse(),
                instance.monitor().applyDelay().value(),
                instance.directory().isUnconfirmedRestore());
    }

    @Override
    public SubmitResult begin(PostgresCommand command) {
        return switch (command) {
            case PostgresCommand.Initdb() ->
                    operations.begin(command, TaskKind.INITDB, new InitdbRun(instance)::run);
            case PostgresCommand.Provision() ->
                    operations.begin(command, TaskKind.PROVISION, new RoleProvision(instance)::run);
            case PostgresCommand.StartAsPrimary() ->
                    operations.begin(
                            command,
                            TaskKind.START_AS_PRIMARY,
                            new ServerStart(instance, ServerRole.PRIMARY, null)::run);
            case PostgresCommand.StartAsStandby(var upstream) ->
                    operations.begin(
                            command,
                            TaskKind.START_AS_STANDBY,
                            new StartAfterWalReset(instance, upstream, isOnlyCopy)::run);
            case PostgresCommand.Stop(StopMode mode) -> stop(command, mode);
            case PostgresCommand.Promote promote ->
                    operations.begin(
                            command,
                            TaskKind.PROMOTE,
                            new Promotion(
                                            instance,
                                            promote,
                                            promotions,
                                            slots::settle,
                                            () -> begin(new PostgresCommand.Checkpoint()))
                                    ::run);
            case PostgresCommand.Clone(var source, var upstream, var slotOn) ->
                    operations.begin(
                            command,
                            TaskKind.CLONE,
                            new BaseBackup(
                                            instance,
                                            source,
                                            upstream,
                                            slotOn,
                                            ExistingData.REFUSED,
                                            repository)
                                    ::run);
            case PostgresCommand.CopyWithoutLeader() ->
                    operations.begin(command, TaskKind.CLONE, new ScriptedCopy(instance)::run);
            case PostgresCommand.WipeAndClone(var source, var upstream, var slotOn) ->
                    operations.begin(
                            command,
                            TaskKind.CLONE,
                            new BaseBackup(
                                            instance,
                                            source,
                                            upstream,
                                            slotOn,
                                            ExistingData.MOVED_ASIDE,
                                            repository)
                                    ::run);
            case PostgresCommand.Rewind(var source, var upstream) ->
                    operations.begin(
                            command,
                            TaskKind.REWIND,
                            new PgRewind(instance, source, upstream)::run);
            case PostgresCommand.Follow follow -> commands.follow(follow);
            case PostgresCommand.MarkForked() -> commands.markForked();
            case PostgresCommand.FetchWal fetch -> commands.fetchWal(fetch);
            case PostgresCommand.SetSynchronousStandbys(var names, var admission) -> {
                instance.configuration().synchronize(names, admission);
                yield commands.synchronize();
            }
            case PostgresCommand.Checkpoint() -> commands.checkpoint();
            case PostgresCommand.CreateSlot slot -> slots.create(slot);
            case PostgresCommand.DropSlot slot -> slots.drop(slot);
            case PostgresCommand.CreateLogicalSlot slot -> slots.createLogical(slot);
            case PostgresCommand.AdvanceSlots positions -> slots.advance(positions);
            case PostgresCommand.CopySlots copy ->
                    operations.begin(
                            command,
                            TaskKind.START_AS_STANDBY,
                            operation -> copies.copy(operation, copy));
            case PostgresCommand.AskSlots(var source) -> copies.query(source);
            case PostgresCommand.AskTimeline(var source) -> leader.query(source);
        };
    }

    private SubmitResult stop(PostgresCommand command, StopMode mode) {
        synchronized (stopMode) {
            if (!operations.isStopping() || mode == StopMode.IMMEDIATE) {
                stopMode.set(mode);
            }
            return operations.begin(
                    command,
                    TaskKind.STOP,
                    new ServerStop(instance, stopMode, this::walRecipients)::run);
        }
    }

    @Override
    public void configure(ClusterConfig config) {
        instance.monitor().paceFor(config);
        if (instance.configuration().accept(config)) {
            commands.configure();
        }
    }

    /// Writes the configuration as the agent's settings are now and has the server read it again,
    /// changed or not: certificates and included files are nobody's business but the server's.
    public void reload() {
        if (instance.configuration().isKnown()) {
            commands.reload();
        }
    }

    private void seen() {
        // The end of a stop follows at once, and a turn before it would only hold that one up.
        if (operations.runningKind() != TaskKind.STOP) {
            wake.run();
        }
        changes.seen();
    }

    private void taskEnding() {
        // A stop has ended also where the disk hangs.
        instance.directory().refreshWithTimeout(Freshness.EXACT, DirectoryWatch.TIMEOUT);
    }

    private void taskEnded() {
        instance.monitor().poke();
        wake.run();
    }

    /// Inspects the data directory now, and wakes the HA loop. Blocks while the disk responds
    /// slowly.
    public void inspectDirectory() {
        taskEnding();
        taskEnded();
    }

    /// The standbys that a fast shutdown waits for.
    public WalRecipients walRecipients() {
        return walRecipients;
    }

    public void walRecipients(WalRecipients recipients) {
        walRecipients = recipients;
    }

    /// Archives the WAL that the stopped server has left unarchived. Blocks; the agent calls it
    /// before it exits, after it has released the leader lock.
    public void archiveBeforeExit() throws InterruptedException {
        owed.archiveBeforeExit();
    }

    /// Whether this member leads a standby cluster, of which the server itself knows nothing.
    public void leadsStandbyCluster(boolean leads) {
        changes.leadsStandbyCluster(leads);
    }

    /// The lease was given away because the server cannot be started.
    public void steppedDown() {
        commands.later("role", instance.callbacks()::steppedDown);
    }

    public ServerInspection inspection() {
        return new ServerInspection(instance);
    }

    public InstanceSettings settings() {
        return settings;
    }

    public Sessions sessions() {
        return instance.sessions();
    }

    public PrimaryLink link() {
        return link;
    }
}
