package io.tamada.core.loop;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.decision.Action;
import io.tamada.core.decision.Decider;
import io.tamada.core.decision.Decision;
import io.tamada.core.decision.LoopMemory;
import io.tamada.core.decision.Observation;
import io.tamada.core.decision.RunMode;
import io.tamada.core.decision.ServerRequestProgress;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.lease.LeaseTiming;
import io.tamada.core.lease.WriteDeadline;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberProfile;
import io.tamada.core.membership.Neighbors;
import io.tamada.core.order.ServerRequestSlot;
import io.tamada.core.port.ClusterStore;
import io.tamada.core.port.Fencing;
import io.tamada.core.port.LoopJournal;
import io.tamada.core.port.PeerProbe;
import io.tamada.core.port.Poolers;
import io.tamada.core.port.PostgresControl;
import io.tamada.core.port.PrimaryLink;
import io.tamada.core.port.TimeSource;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.region.RegionInquiry;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The HA loop. Each cycle gathers the facts, makes a decision, runs its plan, publishes a
/// snapshot, and returns how long to sleep.
///
/// A single thread calls [#tick()]. Events, such as a change in the DCS, only shorten that thread's
/// sleep. This class is not thread-safe, except for [#requestShutdown()].
public final class HaLoop {

    /// The interfaces through which the HA loop reaches external systems.
    public record LoopPorts(
            ClusterStore store,
            PostgresControl postgres,
            PeerProbe peers,
            Fencing fencing,
            DcsOutagePorts knowledge,
            ServerRequestSlot serverRequests,
            Poolers poolers,
            PrimaryLink link,
            TimeSource time,
            LoopJournal journal,
            RegionInquiry region,
            Supplier<Neighbors> neighbors) {}

    private final LoopPorts ports;
    private final Supplier<MemberProfile> profile;
    private final SnapshotHolder snapshots;
    private final FencingCoordinator fence;
    private final FailsafeCoordinator failsafe;
    private final ClusterRecorder records;
    private final PlanRunner runner;
    private final FactReader reader;
    private final LoopInterval pace = new LoopInterval();

    private volatile RunMode runMode = RunMode.RUN;
    private LoopMemory memory;
    private @Nullable LeaseTiming lastTiming;
    private @Nullable String lastMissing;
    private Action.@Nullable Exit exitOnceStopped;
    private long ticks;

    /// Creates the HA loop.
    ///
    /// @param profile supplies this member's own settings. It is called in every cycle, because a
    ///     reload may change them.
    /// @param localSettings applies the local configuration file on top of the dynamic
    ///     configuration.
    /// @param bootstrap the initial dynamic configuration, in case this agent creates the cluster.
    ///     It applies while the DCS has none, so that the first server already starts with it.
    public HaLoop(
            LoopPorts ports,
            Supplier<MemberProfile> profile,
            UnaryOperator<ClusterConfig> localSettings,
            ClusterConfig bootstrap,
            WriteDeadline deadline,
            SnapshotHolder snapshots) {
        this.ports = ports;
        this.profile = profile;
        this.snapshots = snapshots;
        this.fence = new FencingCoordinator(ports.fencing(), deadline);
        this.failsafe = new FailsafeCoordinator(ports.knowledge(), ports.time(), deadline);
        this.records = new ClusterRecorder(ports.knowledge(), ports.time().now());
        var pins =
                new PinCoordinator(
                        ports.store(), ports.time(), ports.neighbors(), deadline, fence, records);
        EffectiveConfig config =
                new EffectiveConfig(ports.postgres(), records, localSettings, bootstrap);
        this.runner =
                new PlanRunner(
                        ports.store(),
                        ports.postgres(),
                        ports.poolers(),
                        ports.link(),
                        ports.time(),
                        deadline,
                        fence,
                        failsafe,
                        pins,
                        () -> config.first().json());
        this.reader =
                new FactReader(
                        ports,
                        () -> runMode,
                        deadline,
                        runner,
                        fence,
                        failsafe,
                        pins,
                        records,
                        config);
        this.memory = LoopMemory.fresh(ports.time().now());
    }

    /// Requests a shutdown. Starting with the next cycle, the server is stopped and the leader lock
    /// is released. Any thread may call this method.
    public void requestShutdown() {
        runMode = RunMode.SHUT_DOWN;
    }

    /// Returns the exit that a decision has requested, or null while the agent is to keep running.
    public Action.@Nullable Exit exit() {
        Action.Exit last = runner.exit();
        return last != null && exitOnceStopped != null ? exitOnceStopped : last;
    }

    /// Runs one cycle.
    ///
    /// @return the longest time to sleep before the next cycle.
    public Duration tick() {
        Monotonic began = ports.time().now();
        Observation facts = reader.read(profile.get(), memory, began);
        Observation seen = facts.withMemory(memory.seen(facts));
        memory = seen.memory();
        finishRequest(memory.serverRequest());
        logTiming(seen);
        Decision decision = Decider.decide(seen);
        report(seen, decision);
        PlanRunner.StepFailure failure = run(seen, decision);
        exitGracefully(seen);
        Monotonic ended = ports.time().now();
        memory = memory.after(decision, failure == null, ended, seen.timing().ttl());
        publish(seen, decision, ended);
        if (runner.exit() != null) {
            records.release(ended);
        }
        return pace.sleep(
                decision,
                failure != null,
                hasStartedTask(seen, decision),
                runner.renewalDue(seen.timing()),
                began,
                ended);
    }

    private void finishRequest(@Nullable ServerRequestProgress progress) {
        if (progress != null && progress.result() != null) {
            ports.serverRequests().finish(progress.result());
        }
    }

    private void logTiming(Observation seen) {
        if (seen.view() != null && !seen.timing().equals(lastTiming)) {
            lastTiming = seen.timing();
            ports.journal().timingChanged(seen.timing(), seen.config());
        }
    }

    private void report(Observation seen, Decision decision) {
        if (seen.postgres().task() instanceof ServerTask.Failed failed) {
            ports.journal().knows(failed.reason());
        }
        ports.journal().decided(decision);
    }

    private PlanRunner.@Nullable StepFailure run(Observation seen, Decision decision) {
        if (decision.plan().contains(new Action.AcquireLease())) {
            records.requestsLock();
        }
        PlanRunner.StepFailure failure =
                runner.run(
                        decision.plan(),
                        new PlanRunner.Context(
                                seen.view() == null ? ClusterView.EMPTY : seen.view(),
                                seen.timing(),
                                seen.config().ttl(),
                                Decider.fallback(seen, decision)));
        if (failure != null && failure.raceLost()) {
            ports.journal().raceLost(failure.reason());
        } else if (failure != null) {
            ports.journal().failed(failure.action(), failure.reason());
        }
        String missing = fence.missing();
        if (!Objects.equals(missing, lastMissing)) {
            lastMissing = missing;
            ports.journal().fencing(missing);
        }
        return failure;
    }

    /// Turns an exit into a clean shutdown if this member holds the lease and its server may be a
    /// primary. Otherwise the lease would expire while the server runs unsupervised, and a second
    /// primary would appear.
    private void exitGracefully(Observation seen) {
        Action.Exit wanted = runner.exit();
        if (wanted != null
                && runMode == RunMode.RUN
                && seen.lease() instanceof LeaderLease.Held
                && ports.postgres().observe().mayBePrimary()) {
            exitOnceStopped = wanted;
            runner.forgetExit();
            runMode = RunMode.SHUT_DOWN;
        }
    }

    private boolean hasStartedTask(Observation seen, Decision decision) {
        return decision.plan().stream().anyMatch(Action.Instance.class::isInstance)
                && !(seen.postgres().task() instanceof ServerTask.Running)
                && ports.postgres().observe().task() instanceof ServerTask.Running;
    }

    private void publish(Observation seen, Decision decision, Monotonic now) {
        ClusterView lastView = withOwnRecord(reader.lastView(), seen);
        ticks++;
        snapshots.publish(
                new Snapshot(
                        now,
                        lastView,
                        reader.lastViewAt(),
                        seen.storeFailure(),
                        seen.config(),
                        seen.timing(),
                        seen.lease(),
                        seen.postgres(),
                        ports.fencing().observe(),
                        decision,
                        ownRecord(seen),
                        lastView == null
                                ? null
                                : Ineligibility.of(
                                        seen, decision, lastView, memory.rejoinState().note()),
                        failsafe.isActive(now),
                        ticks,
                        reader.leaderChanges(),
                        memory.rejoinState()));
    }

    private @Nullable Member ownRecord(Observation seen) {
        return seen.writes().pinned() && seen.view() == null
                ? Decider.ownRecord(seen)
                : runner.published();
    }

    /// The member key of a leader with a pinned lock can expire, and a full etcd accepts no new
    /// one. The poolers and HAProxy of this node must still find their primary.
    private @Nullable ClusterView withOwnRecord(@Nullable ClusterView view, Observation seen) {
        return view != null && seen.writes().pinned() && view.members().isEmpty()
                ? view.withMembers(List.of(Decider.ownRecord(seen)))
                : view;
    }
}
