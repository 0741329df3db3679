package io.tamada.chaos.regions;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.RemoteSource;
import io.tamada.core.cluster.SystemIdentifier;
import io.tamada.core.member.CollationVersions;
import io.tamada.core.member.PendingRestart;
import io.tamada.core.port.PostgresControl;
import io.tamada.core.postgres.ClientAdmission;
import io.tamada.core.postgres.ControlData;
import io.tamada.core.postgres.ControlState;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.RecoveryProgress;
import io.tamada.core.postgres.ServerProcess;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.ServerStatusBuilder;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.postgres.ServerTask.TaskKind;
import io.tamada.core.postgres.StandbyNames;
import io.tamada.core.postgres.StopMode;
import io.tamada.core.postgres.Storage;
import io.tamada.core.postgres.Upstream;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The PostgreSQL server of a node, with a client that commits whenever the server is a primary.
final class RegionServer implements PostgresControl {

    static final SystemIdentifier SYSTEM = new SystemIdentifier("7000000000000000001");

    private enum RunState {
        DOWN,
        STARTING,
        STANDBY,
        PRIMARY,
        STOPPING
    }

    private final RegionWorld world;
    private final RegionNode node;
    private final Deque<RegionWal> unacknowledged = new ArrayDeque<>();

    RegionWal wal;

    private RunState state = RunState.DOWN;
    private ControlState control;
    private boolean standbySignal;
    private ServerTask task = new ServerTask.None();
    private long tasks;
    private long starts;
    private Monotonic changedAt;
    private @Nullable Upstream upstream;
    private @Nullable Upstream askedLeader;
    private @Nullable RegionServer sender;
    private @Nullable RemoteSource remote;
    private StandbyNames synchronous = StandbyNames.NONE;
    private ClientAdmission admission = ClientAdmission.OPEN;

    RegionServer(RegionWorld world, RegionNode node, RegionWal wal) {
        this.world = world;
        this.node = node;
        this.wal = wal;
        this.control = ControlState.SHUT_DOWN_IN_RECOVERY;
        this.standbySignal = true;
        this.changedAt = world.now();
    }

    boolean isPrimary() {
        return state == RunState.PRIMARY;
    }

    boolean isRunning() {
        return state == RunState.STANDBY || state == RunState.PRIMARY;
    }

    boolean isStreaming() {
        return state == RunState.STANDBY && sender != null;
    }

    boolean isShutDownAsPrimary() {
        return state == RunState.DOWN && control == ControlState.SHUT_DOWN;
    }

    boolean isPromoting() {
        return task instanceof ServerTask.Running running && running.kind() == TaskKind.PROMOTE;
    }

    /// Returns the members of this cluster that stream from this server.
    List<RegionServer> standbys() {
        return node.cluster.nodes.stream()
                .map(it -> it.server)
                .filter(it -> it.isStreaming() && equals(it.sender))
                .toList();
    }

    void losePower() {
        tasks++;
        task = new ServerTask.None();
        askedLeader = null;
        change(RunState.DOWN);
    }

    private void change(RunState next) {
        state = next;
        changedAt = world.now();
        sender = null;
        unacknowledged.clear();
        world.trace.line(node.name, "server", next + " at " + wal);
    }

    /// Commits or receives WAL for a moment.
    void advance() {
        if (state == RunState.STANDBY) {
            receive();
        } else if (state == RunState.PRIMARY
                && admission == ClientAdmission.OPEN
                && world.random.nextBoolean()) {
            wal = wal.next();
            unacknowledged.add(wal);
        }
        while (!unacknowledged.isEmpty() && isConfirmed(unacknowledged.getFirst())) {
            world.invariants.acknowledged(node, unacknowledged.removeFirst());
        }
    }

    private boolean isConfirmed(RegionWal commit) {
        return standbys().stream().filter(it -> isNamed(it) && it.wal.end >= commit.end).count()
                >= synchronous.count();
    }

    private boolean isNamed(RegionServer standby) {
        return synchronous.includeAnybody() || synchronous.names().contains(standby.node.name);
    }

    private void receive() {
        RegionServer source = find(upstream);
        sender =
                source != null && world.carriesWal(source.node, node) && source.wal.contains(wal)
                        ? source
                        : null;
        // The other cluster is far away, so its last records are often still under way.
        if (sender != null
                && (sender.node.cluster.equals(node.cluster)
                        || world.random.nextInt(world.hasFollower ? 15 : 3) == 0)) {
            wal = sender.wal;
        }
    }

    /// Of several hosts, a standby connects to the primary.
    private @Nullable RegionServer find(@Nullable Upstream address) {
        if (address != null) {
            for (String host : address.host().split(",", -1)) {
                RegionServer server = world.node(host).server;
                if (!equals(server)
                        && world.connects(node, server.node)
                        && (address.isOneOfSeveral() ? server.isPrimary() : server.isRunning())) {
                    return server;
                }
            }
        }
        return null;
    }

    @Override
    public void configure(ClusterConfig config) {
        remote = config.remote();
    }

    @Override
    public LocalPostgres observe() {
        var end = new Lsn(wal.end);
        boolean wasPrimary =
                control == ControlState.SHUT_DOWN || control == ControlState.IN_PRODUCTION;
        var data =
                new ControlData(
                        SYSTEM,
                        control,
                        wal.timeline,
                        new Lsn(wal.end - RegionWal.RECORD_BYTES),
                        wasPrimary ? null : end,
                        wasPrimary ? null : wal.timeline);
        Upstream source = Upstream.of(remote);
        return new LocalPostgres(
                new DataDirectory.Ready(data, standbySignal, true),
                switch (state) {
                    case DOWN -> new ServerProcess.Down();
                    case STARTING, STOPPING ->
                            new ServerProcess.NotAnswering(changedAt, state == RunState.STOPPING);
                    case STANDBY, PRIMARY -> new ServerProcess.Answering(status());
                },
                task,
                new Storage(new Storage.Good(world.now()), null, null),
                new RecoveryProgress(
                        wal.end,
                        true,
                        false,
                        null,
                        source == null ? null : ask(source),
                        askedLeader == null
                                ? null
                                : new RecoveryProgress.TimelineResponse(
                                        askedLeader, ask(askedLeader)),
                        Duration.ZERO));
    }

    private RecoveryProgress.RemotePrimary ask(Upstream address) {
        RegionServer server = find(address);
        return server == null
                ? RecoveryProgress.RemotePrimary.UNREACHABLE
                : new RecoveryProgress.RemotePrimary(server.wal.timeline, server.wal.history);
    }

    private ServerStatus status() {
        var end = new Lsn(wal.end);
        return ServerStatusBuilder.builder()
                .askedAt(world.now())
                .inRecovery(!isPrimary())
                .timeline(wal.timeline)
                .written(isPrimary() ? end : null)
                .received(isPrimary() ? null : end)
                .replayed(isPrimary() ? null : end)
                .streaming(isStreaming())
                .history(wal.history)
                .checkpointAfterPromote(true)
                .upstream(upstream)
                .slots(List.of())
                .replication(standbys().stream().map(this::connection).toList())
                .restart(PendingRestart.NONE)
                .serverVersion(170_000)
                .postmasterStart(Long.toString(starts))
                .synchronous(new ServerStatus.SyncStatus(synchronous.text(), admission, true))
                .replay(ServerStatus.Replay.COMPLETE)
                .replayWait(ServerStatus.ReplayWait.NONE)
                .collations(CollationVersions.UNKNOWN)
                .build();
    }

    private ServerStatus.ReplicationConnection connection(RegionServer standby) {
        var end = new Lsn(standby.wal.end);
        return new ServerStatus.ReplicationConnection(
                standby.node.name,
                "replicator",
                standby.node.name,
                "streaming",
                "async",
                isNamed(standby) ? 1 : 0,
                end,
                end,
                end,
                end,
                ServerStatus.ReplicationLag.UNKNOWN,
                standby.starts,
                Duration.ZERO);
    }

    @Override
    public SubmitResult begin(PostgresCommand command) {
        switch (command) {
            case PostgresCommand.Stop(StopMode mode) -> stop(mode);
            case PostgresCommand.Follow(var next) -> upstream = next;
            case PostgresCommand.AskTimeline(Upstream leader) -> askedLeader = leader;
            case PostgresCommand.SetSynchronousStandbys(var names, var gate) -> {
                synchronous = names;
                admission = gate;
                node.wake();
            }
            case PostgresCommand.StartAsPrimary() -> start(TaskKind.START_AS_PRIMARY, null);
            case PostgresCommand.StartAsStandby(var next) -> start(TaskKind.START_AS_STANDBY, next);
            case PostgresCommand.FetchWal(Upstream source) -> upstream = source;
            case PostgresCommand.Promote(Timeline timeline, ClientAdmission gate) -> {
                admission = gate;
                promote(timeline);
            }
            case PostgresCommand.Rewind(_, Upstream source) -> copy(TaskKind.REWIND, source);
            case PostgresCommand.WipeAndClone(_, Upstream source, _) ->
                    copy(TaskKind.CLONE, source);
            default -> {
                // The model has no slots, roles or checkpoints that the other commands could
                // change.
            }
        }
        return new SubmitResult.Accepted();
    }

    private void start(TaskKind kind, @Nullable Upstream next) {
        if (state != RunState.DOWN || task instanceof ServerTask.Running) {
            return;
        }
        starts++;
        upstream = next;
        standbySignal = kind == TaskKind.START_AS_STANDBY;
        if (standbySignal) {
            admission = ClientAdmission.OPEN;
        }
        change(RunState.STARTING);
        run(
                kind,
                900,
                () -> {
                    control =
                            standbySignal
                                    ? ControlState.IN_ARCHIVE_RECOVERY
                                    : ControlState.IN_PRODUCTION;
                    change(standbySignal ? RunState.STANDBY : RunState.PRIMARY);
                    return true;
                });
    }

    private void promote(Timeline timeline) {
        if (state == RunState.STANDBY && !(task instanceof ServerTask.Running)) {
            upstream = null;
            run(
                    TaskKind.PROMOTE,
                    600,
                    () -> {
                        wal = wal.promoted(timeline, node.cluster.useWarning());
                        standbySignal = false;
                        control = ControlState.IN_PRODUCTION;
                        change(RunState.PRIMARY);
                        world.invariants.promoted(node);
                        return true;
                    });
        }
    }

    private void stop(StopMode mode) {
        if (state == RunState.DOWN || state == RunState.STOPPING) {
            return;
        }
        boolean wasPrimary = isPrimary();
        List<RegionServer> receivers =
                world.nodes().map(it -> it.server).filter(it -> equals(it.sender)).toList();
        change(RunState.STOPPING);
        run(
                TaskKind.STOP,
                600,
                () -> {
                    if (mode != StopMode.IMMEDIATE && wasPrimary) {
                        wal = wal.next();
                        control = ControlState.SHUT_DOWN;
                        receivers.stream()
                                .filter(it ->
                                        it.state == RunState.STANDBY
                                                && world.carriesWal(node, it.node)
                                                && wal.contains(it.wal))
                                .forEach(it -> it.wal = wal);
                    } else if (mode != StopMode.IMMEDIATE
                            && control == ControlState.IN_ARCHIVE_RECOVERY) {
                        control = ControlState.SHUT_DOWN_IN_RECOVERY;
                    }
                    change(RunState.DOWN);
                    return true;
                });
    }

    private void copy(TaskKind kind, Upstream address) {
        if (state == RunState.DOWN && !(task instanceof ServerTask.Running)) {
            run(
                    kind,
                    2000,
                    () -> {
                        RegionServer source = find(address);
                        if (source != null) {
                            wal = source.wal;
                            control = ControlState.IN_ARCHIVE_RECOVERY;
                            standbySignal = true;
                            change(RunState.DOWN);
                        }
                        return source != null;
                    });
        }
    }

    private void run(TaskKind kind, int maxMillis, BooleanSupplier effect) {
        long id = ++tasks;
        task = new ServerTask.Running(kind, world.now(), "");
        world.after(
                world.upTo(maxMillis),
                () -> {
                    if (id == tasks) {
                        task =
                                effect.getAsBoolean()
                                        ? new ServerTask.Succeeded(kind, world.now())
                                        : new ServerTask.Failed(
                                                kind, world.now(), "the source is unreachable", 1);
                        node.wake();
                    }
                });
    }
}
