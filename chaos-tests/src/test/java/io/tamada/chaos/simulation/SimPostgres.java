package io.tamada.chaos.simulation;

import io.tamada.chaos.simulation.SimInstance.Server;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.member.MemberName;
import io.tamada.core.order.ServerRequest;
import io.tamada.core.order.ServerRequestSlot;
import io.tamada.core.port.PostgresControl;
import io.tamada.core.postgres.ClientAdmission;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.RecoveryProgress;
import io.tamada.core.postgres.ServerProcess;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.postgres.StopMode;
import io.tamada.core.postgres.Storage;
import io.tamada.core.postgres.Upstream;
import io.tamada.core.quorum.StandbySilence;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// The agent's hand on its instance. It dies with the agent; a server that it has asked to start,
/// stop or promote goes on by itself, a copy that it was making is left half-done.
final class SimPostgres implements PostgresControl {

    private static final long MILLI = 1_000_000;
    private static final long DISK_RETRY = 50 * MILLI;

    /// A new agent needs this long for its first query of a server that is already running.
    private static final long FIRST_QUERY = 300 * MILLI;

    /// As long as the agent waits for a server to be promoted.
    private static final long PROMOTION_TIMEOUT = 60_000 * MILLI;

    private static final long PROMOTION_POLL_INTERVAL = 100 * MILLI;

    private final SimWorld world;
    private final Node node;
    private final SimAgent agent;
    private final long firstAnswerNanos;
    private final SimInstance instance;
    private @Nullable ServerStatus lastStatus;
    private final SplittableRandom random;
    private ServerTask task = new ServerTask.None();
    private long operationNumber;
    private ServerTask.@Nullable Failed lastFailure;
    private boolean stopIsHard;
    private RecoveryProgress.@Nullable TimelineResponse published;

    SimPostgres(SimWorld world, Node node, SimAgent agent, SplittableRandom random) {
        this.world = world;
        this.node = node;
        this.agent = agent;
        this.instance = node.instance();
        this.random = random;
        this.firstAnswerNanos = world.nowNanos() + (instance.isAnswering() ? FIRST_QUERY : 0);
    }

    @Override
    public LocalPostgres observe() {
        agent.stallMaybe();
        LocalPostgres seen =
                new LocalPostgres(
                        instance.asDataDirectory(),
                        serverProcess(),
                        task,
                        storage(),
                        recoveryProgress());
        agent.process().pass(agent.moment() + random.nextLong(5 * MILLI));
        return seen;
    }

    private RecoveryProgress recoveryProgress() {
        RecoveryProgress seen = instance.recoveryProgress();
        return new RecoveryProgress(
                seen.progressCounter(),
                seen.hasLed(),
                seen.restores(),
                seen.problem(),
                null,
                published,
                seen.applyDelay());
    }

    /// Asks a server for its timeline, in the replication protocol.
    private void askTimeline(Upstream server) {
        SimInstance there = world.instanceAt(server);
        if (there == null || !canAsk(there)) {
            return;
        }
        node.machine()
                .after(
                        spread(20 * MILLI),
                        () -> {
                            if (canAsk(there) && !agent.process().isDead()) {
                                published =
                                        new RecoveryProgress.TimelineResponse(
                                                server, there.asRemote());
                                agent.wake();
                            }
                        });
    }

    private boolean canAsk(SimInstance there) {
        return world.network().isOpenBothWays(node.index(), there.node)
                && there.machine().isUp()
                && !there.machine().isFrozen()
                && there.isAnswering();
    }

    private ServerProcess serverProcess() {
        if (world.mutation() == Mutation.STOPPED_SERVER_TAKEN_FOR_DEAD
                && instance.isStopped()
                && world.settings().synchronous().isOn()) {
            return new ServerProcess.Down(true);
        }
        return switch (instance.server()) {
            case DOWN -> new ServerProcess.Down(instance.startsFromCrash());
            case STARTING -> new ServerProcess.NotAnswering(since(), false);
            case STOPPING -> new ServerProcess.NotAnswering(since(), true);
            case STANDBY, PROMOTING, PRIMARY -> {
                if (world.nowNanos() < firstAnswerNanos) {
                    yield new ServerProcess.NotAnswering(
                            at(firstAnswerNanos - FIRST_QUERY), false, false, true);
                }
                yield instance.isStopped()
                        ? new ServerProcess.NotAnswering(since(), false)
                        : new ServerProcess.Answering(status());
            }
        };
    }

    private ServerStatus status() {
        lastStatus = StandbySilence.measured(lastStatus, instance.status(node.clock().now()));
        return lastStatus;
    }

    private Monotonic since() {
        return at(instance.changedAtNanos());
    }

    private Monotonic at(long trueNanos) {
        return node.clock().now().minus(Duration.ofNanos(world.nowNanos() - trueNanos));
    }

    /// The probe of the storage that writes a little now and then.
    private Storage storage() {
        Monotonic since = at(instance.diskChangedAtNanos());
        Storage.StorageHealth verdict =
                switch (instance.disk()) {
                    case FINE -> new Storage.Good(node.clock().now());
                    case FULL -> new Storage.Failing("No space left on device", since);
                    case HANGING -> new Storage.Stalled(since);
                };
        return new Storage(verdict, null, null);
    }

    @Override
    public void configure(ClusterConfig config) {
        instance.synchronous().configure(config);
        agent.step();
    }

    @Override
    public SubmitResult begin(PostgresCommand command) {
        agent.step();
        SubmitResult begun = dispatch(command);
        world.trace()
                .line(
                        node.name(),
                        "begin",
                        command + " " + (begun instanceof SubmitResult.Refused r ? r : ""));
        return begun;
    }

    private SubmitResult dispatch(PostgresCommand command) {
        return switch (command) {
            case PostgresCommand.Stop(StopMode mode) -> stop(mode);
            case PostgresCommand.Follow(@Nullable Upstream upstream) -> {
                instance.follow(upstream);
                yield new SubmitResult.Accepted();
            }
            case PostgresCommand.FetchWal(Upstream source) -> {
                if (world.mutation() != Mutation.WAL_NOT_FETCHED) {
                    instance.follow(source);
                }
                yield new SubmitResult.Accepted();
            }
            // The elections must be safe without the mark, which only excludes further members.
            case PostgresCommand.MarkForked() -> new SubmitResult.Accepted();
            case PostgresCommand.Checkpoint() -> {
                instance.checkpoint();
                yield new SubmitResult.Accepted();
            }
            case PostgresCommand.CreateSlot(String name) -> {
                instance.createSlot(name);
                yield new SubmitResult.Accepted();
            }
            case PostgresCommand.SetSynchronousStandbys(var names, var admission) -> {
                instance.synchronous().set(names, admission);
                yield new SubmitResult.Accepted();
            }
            case PostgresCommand.DropSlot(String name) -> {
                instance.dropSlot(name);
                yield new SubmitResult.Accepted();
            }
            case PostgresCommand.AdvanceSlots(var positions) -> {
                instance.advanceSlots(positions);
                yield new SubmitResult.Accepted();
            }
            case PostgresCommand.CreateLogicalSlot _, PostgresCommand.AskSlots _ ->
                    new SubmitResult.Accepted();
            case PostgresCommand.AskTimeline(Upstream leader) -> {
                askTimeline(leader);
                yield new SubmitResult.Accepted();
            }
            case PostgresCommand.CopyWithoutLeader() ->
                    throw new IllegalStateException("no member of the model has such a method");
            case PostgresCommand.Initdb() -> beginLong(ServerTask.TaskKind.INITDB, this::initdb);
            case PostgresCommand.Provision() ->
                    beginLong(ServerTask.TaskKind.PROVISION, this::provision);
            case PostgresCommand.StartAsPrimary() ->
                    beginLong(ServerTask.TaskKind.START_AS_PRIMARY, this::startAsPrimary);
            case PostgresCommand.StartAsStandby(Upstream upstream) ->
                    beginLong(
                            ServerTask.TaskKind.START_AS_STANDBY, n -> startAsStandby(n, upstream));
            case PostgresCommand.CopySlots(_, Upstream upstream, _) ->
                    beginLong(
                            ServerTask.TaskKind.START_AS_STANDBY, n -> startAsStandby(n, upstream));
            case PostgresCommand.Promote promotion ->
                    beginLong(ServerTask.TaskKind.PROMOTE, n -> promote(n, promotion));
            case PostgresCommand.Clone(MemberName source, _, _) ->
                    beginLong(ServerTask.TaskKind.CLONE, n -> copy(n, source));
            case PostgresCommand.WipeAndClone(MemberName source, _, _) ->
                    beginLong(
                            ServerTask.TaskKind.CLONE,
                            n -> {
                                judgeWipe();
                                instance.wipe();
                                copy(n, source);
                            });
            case PostgresCommand.Rewind(MemberName source, _) ->
                    beginLong(ServerTask.TaskKind.REWIND, n -> rewind(n, source));
        };
    }

    /// I9: no copy is given up unless it was allowed, or ordered, or holds nothing that everybody
    /// else lacks; and never the last good one. What is given up stays beside the new copy until
    /// that streams, so the source may turn out to be another one's by then.
    private void judgeWipe() {
        ServerRequestSlot.Ticket ticket = agent.serverRequests().latest();
        boolean ordered =
                ticket != null
                        && ticket.isOpen()
                        && ticket.request() instanceof ServerRequest.Reinitialize;
        boolean known = false;
        boolean copied = false;
        for (SimInstance other : world.instances()) {
            known |= other != instance && other.holdsAllOf(instance);
            copied |= other != instance && other.holdsCopyOf(instance);
        }
        if (!ordered && !known && !world.settings().removeOnRewindFailure()) {
            world.violation(
                    Violation.Kind.WIPED_WITHOUT_LEAVE, node.name() + " gives up " + instance);
        }
        if (!copied) {
            world.violation(Violation.Kind.LAST_COPY_WIPED, node.name() + " gives up " + instance);
        }
    }

    private interface Work {
        void begin(long number);
    }

    private SubmitResult beginLong(ServerTask.TaskKind kind, Work work) {
        if (task instanceof ServerTask.Running(ServerTask.TaskKind running, _, _)) {
            return running == kind
                    ? new SubmitResult.Accepted()
                    : new SubmitResult.Refused(running + " is running");
        }
        String refusal = refusal(kind);
        if (refusal != null) {
            return new SubmitResult.Refused(refusal);
        }
        instance.hang().over();
        task = new ServerTask.Running(kind, node.clock().now(), "");
        long number = ++operationNumber;
        work.begin(number);
        return new SubmitResult.Accepted();
    }

    private @Nullable String refusal(ServerTask.TaskKind kind) {
        boolean down = instance.server() == Server.DOWN;
        boolean ready = instance.directory() == SimInstance.Directory.READY;
        return switch (kind) {
            case INITDB ->
                    instance.directory() == SimInstance.Directory.EMPTY
                            ? null
                            : "the data directory is not empty";
            case START_AS_PRIMARY, START_AS_STANDBY ->
                    !down ? "the server runs" : !ready ? "no usable data directory" : null;
            case PROMOTE ->
                    instance.server() == Server.STANDBY || instance.server() == Server.PROMOTING
                            ? null
                            : "not a running standby";
            case PROVISION -> instance.server() == Server.PRIMARY ? null : "not a primary";
            case CLONE, REWIND -> down ? null : "the server runs";
            case STOP -> null;
            case PRE_PROMOTE -> throw new IllegalStateException("never begins");
        };
    }

    private void initdb(long number) {
        finishAfter(
                number,
                ServerTask.TaskKind.INITDB,
                world.options().pace().copy() / 2,
                () -> {
                    instance.initialize();
                    return null;
                });
    }

    private void provision(long number) {
        finishAfter(
                number,
                ServerTask.TaskKind.PROVISION,
                100 * MILLI,
                () -> {
                    if (instance.server() != Server.PRIMARY) {
                        return "the server has gone";
                    }
                    instance.provision();
                    return null;
                });
    }

    private void startAsPrimary(long number) {
        boolean crashed = instance.startsFromCrash();
        long takes =
                world.options().pace().start()
                        + (crashed ? world.options().pace().crashRecovery() : 0);
        start(number, ServerTask.TaskKind.START_AS_PRIMARY, takes, instance::openAsPrimary);
    }

    private void startAsStandby(long number, @Nullable Upstream upstream) {
        instance.markStandby();
        long takes =
                world.options().pace().start()
                        + (instance.startsFromCrash() ? world.options().pace().crashRecovery() : 0);
        start(
                number,
                ServerTask.TaskKind.START_AS_STANDBY,
                takes,
                () -> instance.openAsStandby(upstream));
    }

    /// The postmaster starts by itself once launched; the agent only watches.
    private void start(long number, ServerTask.TaskKind kind, long takesNanos, Runnable open) {
        instance.launch();
        long life = instance.run();
        boolean fails = fails();
        afterOnDisk(
                kind,
                spread(takesNanos),
                () -> {
                    if (instance.run() != life || instance.server() != Server.STARTING) {
                        failed(number, kind, "the server has ended while starting");
                    } else if (fails) {
                        instance.crash();
                        failed(number, kind, "the server could not start");
                    } else {
                        open.run();
                        succeeded(number, kind);
                    }
                });
    }

    /// A promotion that takes too long is given up by the agent, not by the server.
    private void promote(long number, PostgresCommand.Promote promotion) {
        boolean asked = instance.server() == Server.PROMOTING;
        if (!agent.deadline().covers(node.clock().now())) {
            // Looked at once more right before the server is asked.
            failed(
                    number,
                    asked ? ServerTask.TaskKind.PROMOTE : ServerTask.TaskKind.PRE_PROMOTE,
                    "the lease has run out before the server was asked");
            return;
        }
        if (promotion.admission() == ClientAdmission.SHUT
                && world.mutation() != Mutation.STANDBYS_NOT_AWAITED_AFTER_RESTART) {
            instance.synchronous().blockForPromotion();
        }
        instance.beginPromotion(promotion.timeline().id());
        node.machine()
                .after(
                        PROMOTION_TIMEOUT,
                        () -> {
                            if (instance.server() == Server.PROMOTING) {
                                failed(
                                        number,
                                        ServerTask.TaskKind.PROMOTE,
                                        "the server has not left recovery");
                            }
                        });
        if (asked) {
            awaitPromotion(number);
            return;
        }
        long life = instance.run();
        afterOnDisk(
                ServerTask.TaskKind.PROMOTE,
                spread(world.options().pace().promote()),
                () -> {
                    boolean gone = instance.run() != life || instance.server() != Server.PROMOTING;
                    if (!gone) {
                        instance.completePromotion();
                    }
                    if (task instanceof ServerTask.Running(ServerTask.TaskKind kind, _, _)
                            && kind == ServerTask.TaskKind.PROMOTE) {
                        if (gone) {
                            failed(operationNumber, kind, "the server has ended");
                        } else {
                            succeeded(operationNumber, kind);
                        }
                    }
                });
    }

    /// An earlier life of the agent, or an earlier command, has asked for it already.
    private void awaitPromotion(long number) {
        if (number != operationNumber || !(task instanceof ServerTask.Running)) {
            return;
        }
        if (instance.server() == Server.PROMOTING) {
            node.machine().after(PROMOTION_POLL_INTERVAL, () -> awaitPromotion(number));
        } else if (instance.server() == Server.PRIMARY) {
            succeeded(number, ServerTask.TaskKind.PROMOTE);
        } else {
            failed(number, ServerTask.TaskKind.PROMOTE, "the server has ended");
        }
    }

    /// From the first byte on the directory is good for nothing until the copy is complete.
    private void copy(long number, MemberName sourceName) {
        Node source = world.node(sourceName);
        boolean fails = fails();
        long sourceLife = source.instance().run();
        Branch sourceBranch = source.instance().branch();
        boolean sends =
                source.instance().server() == Server.PRIMARY
                        || source.instance().server() == Server.STANDBY;
        if (!reaches(source) || !sends) {
            finishAfter(number, ServerTask.TaskKind.CLONE, 500 * MILLI, () -> "no connection");
            return;
        }
        instance.interrupted("clone");
        source.instance().checkpointAtOnce();
        finishAfter(
                number,
                ServerTask.TaskKind.CLONE,
                world.options().pace().copy(),
                () -> {
                    boolean same =
                            source.instance().run() == sourceLife
                                    && source.instance().branch() == sourceBranch;
                    if (fails || !same || !reaches(source)) {
                        return "the base backup broke off";
                    }
                    instance.becomeCloneOf(source.instance());
                    return null;
                });
    }

    private void rewind(long number, MemberName sourceName) {
        Node source = world.node(sourceName);
        boolean fails = fails();
        long sourceLife = source.instance().run();
        if (!reaches(source) || source.instance().server() != Server.PRIMARY) {
            finishAfter(number, ServerTask.TaskKind.REWIND, 500 * MILLI, () -> "no connection");
            return;
        }
        instance.recoverForRewind();
        if (!instance.needsRewind(source.instance())) {
            boolean whole = instance.directory() == SimInstance.Directory.READY;
            finishAfter(
                    number,
                    ServerTask.TaskKind.REWIND,
                    200 * MILLI,
                    () -> whole ? null : "half rewound, and pg_rewind finds nothing to do");
            return;
        }
        instance.interrupted("rewind");
        finishAfter(
                number,
                ServerTask.TaskKind.REWIND,
                world.options().pace().copy() / 2,
                () -> {
                    if (fails || source.instance().run() != sourceLife || !reaches(source)) {
                        return "pg_rewind broke off";
                    }
                    instance.rewindTo(source.instance());
                    return null;
                });
    }

    /// Something that writes: it waits for a disk that hangs.
    private void afterOnDisk(ServerTask.TaskKind kind, long nanos, Runnable action) {
        node.machine()
                .after(
                        nanos,
                        () -> {
                            if (instance.disk() == SimDisk.HANGING || instance.isStopped()) {
                                afterOnDisk(kind, DISK_RETRY, action);
                            } else {
                                instance.hang().end(node.machine(), kind.toString(), action);
                            }
                        });
    }

    private boolean reaches(Node source) {
        return world.network().isOpenBothWays(node.index(), source.index())
                && source.machine().isUp()
                && !source.machine().isFrozen();
    }

    private interface Ending {
        /// @return why it failed, or null.
        @Nullable String finish();
    }

    private void finishAfter(long number, ServerTask.TaskKind kind, long nanos, Ending ending) {
        node.machine()
                .after(
                        spread(nanos),
                        () -> {
                            // Before there is a cluster nobody waits for it; and whoever creates
                            // roles waits for an answer for some seconds only.
                            if (kind == ServerTask.TaskKind.INITDB
                                    || kind == ServerTask.TaskKind.PROVISION) {
                                finish(number, kind, ending);
                            } else if (number == operationNumber && !agent.process().isDead()) {
                                instance.hang()
                                        .end(
                                                node.machine(),
                                                kind.toString(),
                                                () -> finish(number, kind, ending));
                            }
                        });
    }

    private void finish(long number, ServerTask.TaskKind kind, Ending ending) {
        if (number != operationNumber || agent.process().isDead()) {
            return;
        }
        String failure = ending.finish();
        if (failure == null) {
            succeeded(number, kind);
        } else {
            failed(number, kind, failure);
        }
    }

    private SubmitResult stop(StopMode mode) {
        boolean stopping =
                task instanceof ServerTask.Running(ServerTask.TaskKind kind, _, _)
                        && kind == ServerTask.TaskKind.STOP;
        if (stopping && (stopIsHard || mode == StopMode.FAST)) {
            return new SubmitResult.Accepted();
        }
        stopIsHard = mode == StopMode.IMMEDIATE;
        instance.hang().over();
        long number = ++operationNumber;
        task =
                new ServerTask.Running(
                        ServerTask.TaskKind.STOP, node.clock().now(), mode.toString());
        if (instance.server() == Server.DOWN) {
            succeeded(number, ServerTask.TaskKind.STOP);
        } else if (mode == StopMode.IMMEDIATE || instance.server() == Server.STARTING) {
            instance.quit(() -> {});
            node.machine()
                    .after(
                            1000 * MILLI,
                            () -> {
                                if (number == operationNumber) {
                                    instance.kill(() -> {});
                                }
                            });
            awaitDown(number);
        } else {
            instance.stopFast(() -> {});
            awaitDown(number);
        }
        return new SubmitResult.Accepted();
    }

    private void awaitDown(long number) {
        if (number != operationNumber || agent.process().isDead()) {
            return;
        }
        if (instance.server() == Server.DOWN) {
            succeeded(number, ServerTask.TaskKind.STOP);
        } else {
            node.machine().after(20 * MILLI, () -> awaitDown(number));
        }
    }

    private void succeeded(long number, ServerTask.TaskKind kind) {
        if (number == operationNumber && !agent.process().isDead()) {
            world.trace().line(node.name(), "done", kind.toString());
            task = new ServerTask.Succeeded(kind, node.clock().now());
            lastFailure = null;
            agent.wake();
        }
    }

    private void failed(long number, ServerTask.TaskKind kind, String reason) {
        if (number == operationNumber && !agent.process().isDead()) {
            world.trace().line(node.name(), "failed", kind + ": " + reason);
            ServerTask.Failed last = lastFailure;
            int attempt = last != null && last.kind() == kind ? last.attempt() + 1 : 1;
            ServerTask.Failed failure =
                    new ServerTask.Failed(kind, node.clock().now(), reason, attempt);
            task = failure;
            lastFailure = failure;
            agent.wake();
        }
    }

    /// Who waits for a server sees at once that it has gone.
    void serverExited() {
        if (task instanceof ServerTask.Running(ServerTask.TaskKind kind, _, _)
                && (kind == ServerTask.TaskKind.PROMOTE
                        || kind == ServerTask.TaskKind.START_AS_PRIMARY
                        || kind == ServerTask.TaskKind.START_AS_STANDBY)) {
            failed(operationNumber, kind, "the server has ended");
        }
    }

    private boolean fails() {
        return random.nextInt(1000) < world.weather().operationFails()
                || instance.disk() == SimDisk.FULL;
    }

    private long spread(long nanos) {
        return (nanos / 2 + random.nextLong(Math.max(1, nanos))) * instance.slowness();
    }
}
