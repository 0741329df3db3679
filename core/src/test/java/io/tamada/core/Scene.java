package io.tamada.core;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterPoolingSettings;
import io.tamada.core.cluster.ClusterRecord;
import io.tamada.core.cluster.ClusterStatus;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.cluster.FailsafeMembers;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.cluster.RestoreBarrier;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.cluster.SystemIdentifier;
import io.tamada.core.cluster.TakeoverState;
import io.tamada.core.cluster.VersionChange;
import io.tamada.core.decision.DcsWriteState;
import io.tamada.core.decision.Decider;
import io.tamada.core.decision.Decision;
import io.tamada.core.decision.LocalKnowledge;
import io.tamada.core.decision.LoopMemory;
import io.tamada.core.decision.Observation;
import io.tamada.core.decision.RunMode;
import io.tamada.core.decision.ServerRequestProgress;
import io.tamada.core.decision.SwitchoverProgress;
import io.tamada.core.decision.SynchronousMemory;
import io.tamada.core.failover.PeerReport;
import io.tamada.core.fencing.FencingStatus;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.member.CollationVersions;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberTags;
import io.tamada.core.member.TakeoverSupport;
import io.tamada.core.order.PoolerPause;
import io.tamada.core.postgres.ControlState;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.LeaderSlots;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.postgres.LoginFailure;
import io.tamada.core.postgres.RecoveryProgress;
import io.tamada.core.postgres.ServerProcess;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.postgres.Storage;
import io.tamada.core.quorum.SyncTransition;
import io.tamada.core.region.RegionFacts;
import io.tamada.core.rejoin.RejoinState;
import io.tamada.core.slot.SlotMemory;
import io.tamada.core.takeover.TakeoverFacts;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.core.wal.TimelineHistory;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Builds an observation, beginning with one that is whole and usual. The leader key in the view
/// always fits the lease.
public final class Scene {

    private RunMode runMode = RunMode.RUN;
    private boolean storeAnswers = true;
    private boolean holdsInitialization;
    private TakeoverState takeover = TakeoverState.NONE;
    private TakeoverFacts takeoverFacts = TakeoverFacts.NONE;
    private RegionFacts region = new RegionFacts.Settled();
    private ClusterConfig config = ClusterConfig.DEFAULTS;
    private boolean configInStore = true;
    private LeaderLease lease = new LeaderLease.HeldByOther(Facts.B);
    private Initialization initialization = new Initialization.Done(Facts.SYSTEM);
    private List<Member> members = List.of(Facts.replica(Facts.A), Facts.primary(Facts.B));
    private TimelineHistory history = TimelineHistory.EMPTY;
    private Lsn optime = Facts.lsn(5000);
    private @Nullable SyncState sync;
    private @Nullable FailoverRequest failover;
    private DataDirectory directory = Facts.standbyData(1, 5000);
    private ServerProcess process = Facts.answering(Facts.streamingFrom(Facts.AT_B, 1, 5000));
    private ServerTask task = new ServerTask.None();
    private Storage storage = Storage.UNPROBED;
    private @Nullable Monotonic storageProblemSeenAt;
    private FencingStatus fencing = FencingStatus.OFF;
    private FailsafeMembers failsafe = FailsafeMembers.NONE;
    private LocalKnowledge knowledge = LocalKnowledge.NONE;
    private @Nullable ServerRequestProgress requestProgress;
    private @Nullable SwitchoverProgress switchover;
    private @Nullable PoolerPause poolers;
    private @Nullable Duration requestDueIn;
    private @Nullable Duration pauseEndsIn;
    private @Nullable Monotonic leaderlessSince;
    private List<PeerReport> peers = List.of();
    private boolean witness;
    private MemberTags tags = MemberTags.NONE;
    private boolean createsCluster = true;
    private boolean everRead = true;
    private Monotonic startedAt = Facts.ago(3600);
    private @Nullable Monotonic primaryDownSince;
    private @Nullable Monotonic uninitializedSince;
    private @Nullable Monotonic raceBarredUntil;
    private @Nullable Timeline divergedFrom;
    private @Nullable Timeline claimedTimeline;
    private @Nullable Monotonic statusWrittenAt;
    private boolean pinned;
    private int unconfirmedRenewals;
    private SlotMemory slots = SlotMemory.NONE;
    private LeaderSlots leaderSlots = LeaderSlots.NONE;
    private ClusterStatus status = ClusterStatus.EMPTY;
    private RejoinState rejoinState = RejoinState.NONE;
    private RecoveryProgress recoveryProgress = RecoveryProgress.UNKNOWN;
    private @Nullable Monotonic refusingSince;
    private @Nullable LoginFailure loginFailure;
    private @Nullable MemberName rebuilding;
    private RestoreBarrier restore = RestoreBarrier.NONE;
    private @Nullable VersionChange versionChange;
    private SyncTransition.UnresolvedWrite pendingSyncWrite = SyncTransition.UnresolvedWrite.NONE;
    private SynchronousMemory synchronous = SynchronousMemory.FRESH;
    private UnaryOperator<LoopMemory> memory = UnaryOperator.identity();

    private Scene() {}

    /// A standby that streams from the leader `b`.
    public static Scene following() {
        return new Scene();
    }

    /// A primary that holds the lease for another 25 s.
    public static Scene leading() {
        return new Scene()
                .lease(new LeaderLease.Held(Facts.in(25)))
                .members(Facts.primary(Facts.A), Facts.replica(Facts.B))
                .directory(Facts.primaryData(ControlState.IN_PRODUCTION, 1, 4000))
                .process(Facts.answering(Facts.primaryStatus(1, 5000)));
    }

    /// A standby, and the leader is gone, its record with it.
    public static Scene leaderless() {
        return new Scene()
                .lease(new LeaderLease.Vacant())
                .members(Facts.replica(Facts.A))
                .process(Facts.answering(Facts.standbyStatus(1, 5000)));
    }

    /// A primary that has lost its lease while nobody else has it.
    public static Scene primaryWithoutLease() {
        return leading().lease(new LeaderLease.Vacant());
    }

    /// The store does not answer, and the lease is not ours.
    public static Scene dcsUnreachable() {
        return new Scene()
                .storeAnswers(false)
                .lease(new LeaderLease.Unknown())
                .recorded(Facts.SYSTEM);
    }

    /// The very first start on an empty disk.
    public static Scene empty() {
        return new Scene()
                .lease(new LeaderLease.Vacant())
                .initialization(new Initialization.Absent())
                .members()
                .directory(new DataDirectory.Empty())
                .process(Facts.down());
    }

    /// Down, with data, while `b` leads.
    public static Scene rejoining() {
        return following().process(Facts.down());
    }

    public Scene runMode(RunMode value) {
        runMode = value;
        return this;
    }

    public Scene storeAnswers(boolean value) {
        storeAnswers = value;
        return this;
    }

    public Scene holdsInitialization() {
        holdsInitialization = true;
        initialization = new Initialization.InProgress(7);
        return this;
    }

    public Scene config(Facts.ConfigBuilder value) {
        config = value.build();
        return this;
    }

    public Scene noConfigInStore() {
        configInStore = false;
        return this;
    }

    public Scene lease(LeaderLease value) {
        lease = value;
        return this;
    }

    public Scene initialization(Initialization value) {
        initialization = value;
        return this;
    }

    public Scene members(Member... value) {
        members = List.of(value);
        return this;
    }

    public Scene history(TimelineHistory value) {
        history = value;
        return this;
    }

    public Scene optime(long value) {
        optime = Facts.lsn(value);
        return this;
    }

    public Scene failover(FailoverRequest value) {
        failover = value;
        return this;
    }

    public Scene directory(DataDirectory value) {
        directory = value;
        return this;
    }

    public Scene process(ServerProcess value) {
        process = value;
        return this;
    }

    public Scene operation(ServerTask value) {
        task = value;
        return this;
    }

    public Scene fencing(FencingStatus value) {
        fencing = value;
        return this;
    }

    /// Names the members of the `failsafe` key; all live at the addresses that members have.
    public Scene failsafeKey(MemberName... names) {
        failsafe = new FailsafeMembers(Facts.urls(names), 70);
        return this;
    }

    /// What this leader has begun to do about a request.
    public Scene switchover(@Nullable SwitchoverProgress value) {
        switchover = value;
        return this;
    }

    public Scene requestDueIn(Duration value) {
        requestDueIn = value;
        return this;
    }

    public Scene pauseEndsIn(@Nullable Duration value) {
        pauseEndsIn = value;
        return this;
    }

    public Scene leaderlessSince(Monotonic value) {
        leaderlessSince = value;
        return this;
    }

    /// With a record of a cluster, and nothing else that is known beside the store.
    public Scene recorded(@Nullable SystemIdentifier system) {
        return recorded(system, null);
    }

    public Scene recorded(@Nullable SystemIdentifier system, @Nullable MemberName lastLeader) {
        ClusterRecord record =
                new ClusterRecord(
                        system,
                        new TreeMap<>(),
                        lastLeader,
                        null,
                        Facts.timeline(1),
                        1,
                        null,
                        new ClusterRecord.RecordedFailsafe(false, Duration.ofSeconds(30)),
                        ClusterRecord.LastLeaderState.EMPTY);
        return knowledge(
                new LocalKnowledge(
                        null,
                        null,
                        record,
                        new TreeMap<>(),
                        null,
                        null,
                        null,
                        LocalKnowledge.StaleDcsSuspicion.NONE));
    }

    public Scene requestProgress(ServerRequestProgress value) {
        requestProgress = value;
        return this;
    }

    public Scene knowledge(LocalKnowledge value) {
        knowledge = value;
        return this;
    }

    public Scene peers(PeerReport... value) {
        peers = List.of(value);
        return this;
    }

    public Scene witness() {
        witness = true;
        return this;
    }

    public Scene tags(MemberTags value) {
        tags = value;
        return this;
    }

    /// The configuration has no section `bootstrap`.
    public Scene withoutBootstrap() {
        createsCluster = false;
        return this;
    }

    public Scene startedAt(Monotonic since) {
        startedAt = since;
        return this;
    }

    public Scene neverRead(Monotonic since) {
        everRead = false;
        startedAt = since;
        return this;
    }

    public Scene primaryDownSince(Monotonic value) {
        primaryDownSince = value;
        return this;
    }

    public Scene uninitializedSince(Monotonic value) {
        uninitializedSince = value;
        return this;
    }

    public Scene raceBarredUntil(Monotonic value) {
        raceBarredUntil = value;
        return this;
    }

    /// The storage has been seen to be in trouble for as long as it is.
    public Scene storage(Storage value) {
        storage = value;
        storageProblemSeenAt = value.failingSince();
        return this;
    }

    public Scene storageProblemSeenAt(Monotonic since) {
        storageProblemSeenAt = since;
        return this;
    }

    public Scene divergedFrom(int timeline) {
        divergedFrom = Facts.timeline(timeline);
        return this;
    }

    public Scene claimedTimeline(int timeline) {
        claimedTimeline = Facts.timeline(timeline);
        return this;
    }

    public Scene statusWrittenAt(Monotonic value) {
        statusWrittenAt = value;
        return this;
    }

    public Scene unconfirmedRenewals(int value) {
        unconfirmedRenewals = value;
        return this;
    }

    public Scene sync(@Nullable SyncState value) {
        sync = value;
        return this;
    }

    /// A write of the `sync` key may still be under way.
    public Scene pinned() {
        pinned = true;
        return this;
    }

    public Scene syncMayChange() {
        pendingSyncWrite = SyncTransition.UnresolvedWrite.EARLIER_WRITE_MAY_ARRIVE;
        return this;
    }

    public Scene synchronous(SynchronousMemory value) {
        synchronous = value;
        return this;
    }

    public Scene leaderSlots(LeaderSlots value) {
        leaderSlots = value;
        return this;
    }

    public Scene slots(SlotMemory value) {
        slots = value;
        return this;
    }

    /// What the status key says besides the position.
    public Scene publishedSlots(SortedMap<String, Lsn> positions, String... retained) {
        status = new ClusterStatus(Lsn.ZERO, positions, List.of(retained));
        return this;
    }

    public Scene leaderCollations(CollationVersions value) {
        status = status.withCollations(value);
        return this;
    }

    public Scene rejoinState(RejoinState value) {
        rejoinState = value;
        return this;
    }

    public Scene loginFailure(LoginFailure.Remedy remedy, Monotonic since) {
        loginFailure = new LoginFailure(remedy, "could not open", since);
        return this;
    }

    public Scene refusingSince(Monotonic value) {
        refusingSince = value;
        return this;
    }

    public Scene recoveryProgress(RecoveryProgress value) {
        recoveryProgress = value;
        return this;
    }

    public Scene restore(RestoreBarrier value) {
        restore = value;
        return this;
    }

    public Scene versionChange(VersionChange value) {
        versionChange = value;
        return this;
    }

    public Scene rebuilding(@Nullable MemberName value) {
        rebuilding = value;
        return this;
    }

    /// Changes what the other methods have put into the memory.
    public Scene remembering(UnaryOperator<LoopMemory> change) {
        memory = change;
        return this;
    }

    public Observation observation() {
        ClusterView view =
                ClusterView.EMPTY
                        .with()
                        .revision(100)
                        .initialization(initialization)
                        .leader(leaderKey())
                        .members(members)
                        .config(configInStore ? config : null)
                        .history(history)
                        .historyRevision(50)
                        .status(status.withOptime(optime))
                        .sync(sync)
                        .syncRevision(sync == null ? 0 : 60)
                        .failover(failover)
                        .failsafe(failsafe)
                        .claimedTimeline(claimedTimeline)
                        .rebuilding(rebuilding)
                        .restore(restore)
                        .versionChange(versionChange)
                        .build();
        return new Observation(
                Facts.NOW,
                Facts.profile(tags, createsCluster).withWitness(witness),
                runMode,
                storeAnswers ? view.withTakeover(takeover) : null,
                storeAnswers ? null : "no answer",
                holdsInitialization,
                config,
                config.timing(ClusterConfig.MemberKinds.TAMADA_ONLY),
                lease,
                new LocalPostgres(
                        directory,
                        process,
                        task,
                        storage,
                        recoveryProgress,
                        leaderSlots,
                        task instanceof ServerTask.Failed(ServerTask.TaskKind kind, _, _, _)
                                && kind == ServerTask.TaskKind.PROMOTE,
                        refusingSince,
                        loginFailure),
                fencing,
                knowledge,
                new DcsWriteState(
                        unconfirmedRenewals,
                        statusWrittenAt,
                        pendingSyncWrite,
                        pinned && !(lease instanceof LeaderLease.PreviousRun)),
                requestDueIn,
                pauseEndsIn,
                requestProgress == null ? null : requestProgress.ticket(),
                peers,
                memory.apply(
                        LoopMemory.fresh(startedAt)
                                .with()
                                .everRead(everRead)
                                .primaryDownSince(primaryDownSince)
                                .uninitializedSince(uninitializedSince)
                                .leaderlessSince(leaderlessSince)
                                .storageProblemSeenAt(storageProblemSeenAt)
                                .raceBarredUntil(raceBarredUntil)
                                .divergedFrom(divergedFrom)
                                .slots(slots)
                                .synchronous(synchronous)
                                .rejoinState(rejoinState)
                                .switchover(switchover)
                                .serverRequest(requestProgress)
                                .build()),
                poolers,
                takeoverFacts,
                region);
    }

    private @Nullable LeaderKey leaderKey() {
        MemberName leader =
                switch (lease) {
                    case LeaderLease.Held _, LeaderLease.Unconfirmed _, LeaderLease.PreviousRun _ ->
                            Facts.A;
                    case LeaderLease.HeldByOther(MemberName other) -> other;
                    case LeaderLease.Vacant _, LeaderLease.Unknown _ -> null;
                };
        return leader == null ? null : new LeaderKey(leader, 10, 20, pinned ? 0 : 30);
    }

    public Decision decide() {
        return Decider.decide(observation());
    }

    /// Gives the present configuration another region.
    public Scene otherRegion(RegionFacts facts) {
        config = config.withHasOtherRegion(true);
        region = facts;
        return this;
    }

    /// With pooling on.
    public Scene pooling(@Nullable PoolerPause answer) {
        config = config.withPooling(ClusterPoolingSettings.OFF.withEnabled(true));
        poolers = answer;
        return this;
    }

    /// Turns fast failover on for the present configuration and members.
    public Scene takeover(TakeoverState state, TakeoverFacts facts) {
        config = config.withFastFailover(true);
        members =
                members.stream()
                        .map(it -> it.withTakeover(TakeoverSupport.REGULAR_HEARTBEATS))
                        .toList();
        takeover = state;
        takeoverFacts = facts;
        return this;
    }
}
