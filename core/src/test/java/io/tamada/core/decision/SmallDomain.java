package io.tamada.core.decision;

import static io.tamada.core.Facts.A;
import static io.tamada.core.Facts.AT_B;
import static io.tamada.core.Facts.B;
import static io.tamada.core.Facts.OTHER_SYSTEM;
import static io.tamada.core.Facts.SYSTEM;
import static io.tamada.core.Facts.ago;
import static io.tamada.core.Facts.answering;
import static io.tamada.core.Facts.config;
import static io.tamada.core.Facts.control;
import static io.tamada.core.Facts.down;
import static io.tamada.core.Facts.failed;
import static io.tamada.core.Facts.guardMissing;
import static io.tamada.core.Facts.historyTo;
import static io.tamada.core.Facts.in;
import static io.tamada.core.Facts.justFailed;
import static io.tamada.core.Facts.member;
import static io.tamada.core.Facts.notAnswering;
import static io.tamada.core.Facts.primaryData;
import static io.tamada.core.Facts.primaryStatus;
import static io.tamada.core.Facts.profile;
import static io.tamada.core.Facts.replica;
import static io.tamada.core.Facts.running;
import static io.tamada.core.Facts.standbyData;
import static io.tamada.core.Facts.standbyStatus;
import static io.tamada.core.Facts.storageHangs;
import static io.tamada.core.Facts.streamingFrom;
import static io.tamada.core.Facts.succeeded;
import static io.tamada.core.Facts.timeline;

import io.tamada.core.Facts;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.fencing.FencingStatus;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.MemberState;
import io.tamada.core.member.MemberTags;
import io.tamada.core.postgres.ControlState;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.postgres.RecoveryProgress;
import io.tamada.core.postgres.ServerProcess;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.postgres.Storage;
import io.tamada.core.quorum.SyncTransition;
import io.tamada.core.region.RegionFacts;
import io.tamada.core.rejoin.RejoinState;
import io.tamada.core.takeover.TakeoverFacts;
import io.tamada.core.time.Monotonic;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Every combination of a few values of everything that a decision looks at. Many of them cannot
/// happen; a decision must be safe in those too, since a snapshot of a moving world may show
/// them.
final class SmallDomain {

    private static final List<LeaderLease> LEASES =
            List.of(
                    new LeaderLease.Held(in(25)),
                    new LeaderLease.Held(in(9)),
                    new LeaderLease.Held(ago(1)),
                    new LeaderLease.Unconfirmed(in(25)),
                    new LeaderLease.Unconfirmed(in(9)),
                    new LeaderLease.PreviousRun(),
                    new LeaderLease.HeldByOther(B),
                    new LeaderLease.Vacant(),
                    new LeaderLease.Unknown());

    private static final List<ServerProcess> PROCESSES =
            List.of(
                    answering(primaryStatus(1, 5000)),
                    answering(standbyStatus(1, 5000)),
                    answering(streamingFrom(AT_B, 2, 5000)),
                    notAnswering(),
                    down());

    private static final List<DataDirectory> DIRECTORIES =
            List.of(
                    new DataDirectory.Empty(),
                    new DataDirectory.Unusable("a file"),
                    new DataDirectory.Interrupted("clone"),
                    new DataDirectory.Interrupted("rewind"),
                    primaryData(ControlState.SHUT_DOWN, 1, 500),
                    primaryData(ControlState.IN_PRODUCTION, 1, 1500),
                    new DataDirectory.Ready(control(ControlState.SHUT_DOWN, 2, 1500), false, false),
                    standbyData(1, 5000),
                    standbyData(2, 1500));

    private static final List<ClusterConfig> CONFIGS =
            List.of(
                    config().build(),
                    config().pause().build(),
                    config().usePgRewind().removeOnRewindFailure().build(),
                    config().removeOnDivergence().checkTimeline().build());

    private static final List<Storage> STORAGES = List.of(Storage.UNPROBED, storageHangs(60));

    /// What the settings allow to repair has nothing to do with a disk that hangs.
    private static List<ClusterConfig> configs(Storage storage) {
        return storage.problem() == null ? CONFIGS : CONFIGS.subList(0, 2);
    }

    private static final List<Member> LEADER_RECORDS =
            List.of(
                    member(B, MemberState.RUNNING, MemberRole.PRIMARY, 1),
                    member(B, MemberState.RUNNING, MemberRole.PRIMARY, 2),
                    member(B, MemberState.START_FAILED, MemberRole.REPLICA, 1));

    private SmallDomain() {}

    static void forEach(Consumer<Observation> visitor) {
        List<ServerTask> operations = operations();
        for (LeaderLease lease : LEASES) {
            List<Known> memories =
                    switch (lease) {
                        case LeaderLease.Held _ -> LEADER_MEMORIES;
                        case LeaderLease.Vacant _ -> VACANT_MEMORIES;
                        case LeaderLease.Unconfirmed _,
                                LeaderLease.PreviousRun _,
                                LeaderLease.HeldByOther _,
                                LeaderLease.Unknown _ ->
                                MEMORIES;
                    };
            List<RecoveryProgress> headways =
                    lease instanceof LeaderLease.HeldByOther ? HEADWAYS : HEADWAYS.subList(0, 1);
            for (ClusterView view : views(lease)) {
                for (DataDirectory directory : DIRECTORIES) {
                    for (ServerProcess process : PROCESSES) {
                        for (ServerTask task : operations) {
                            for (RecoveryProgress recoveryProgress : headways) {
                                for (Storage storage : STORAGES) {
                                    var postgres =
                                            new LocalPostgres(
                                                    directory,
                                                    process,
                                                    task,
                                                    storage,
                                                    recoveryProgress);
                                    for (ClusterConfig config : configs(storage)) {
                                        for (Known known : memories) {
                                            visit(
                                                    visitor,
                                                    lease,
                                                    view,
                                                    postgres,
                                                    config,
                                                    known.writes(),
                                                    known.memory(storage.failingSince()));
                                        }
                                    }
                                }
                            }
                        }
                    }
                }
            }
        }
    }

    private static final List<RecoveryProgress> HEADWAYS =
            List.of(RecoveryProgress.UNKNOWN, RejoinRulesTest.gone());

    /// What this agent knows of itself.
    private record Known(
            int unconfirmedRenewals,
            @Nullable Monotonic downSince,
            @Nullable Monotonic uninitializedSince,
            RejoinState rejoinState) {

        DcsWriteState writes() {
            return new DcsWriteState(
                    unconfirmedRenewals,
                    null,
                    SyncTransition.UnresolvedWrite.EARLIER_WRITE_MAY_ARRIVE,
                    false);
        }

        LoopMemory memory(@Nullable Monotonic storageProblemSeenAt) {
            return LoopMemory.fresh(ago(3600))
                    .with()
                    .everRead(true)
                    .primaryDownSince(downSince)
                    .uninitializedSince(uninitializedSince)
                    .storageProblemSeenAt(storageProblemSeenAt)
                    .rejoinState(rejoinState)
                    .build();
        }
    }

    private static final List<Known> MEMORIES =
            List.of(
                    known(0, null, null),
                    new Known(
                            0,
                            null,
                            null,
                            RejoinRulesTest.watching(RejoinTracker.RECEIPT, 9999)
                                    .withUnrecoverable("it gets no further")));

    private static final List<Known> VACANT_MEMORIES =
            List.of(known(0, null, ago(3600)), known(0, null, null));

    private static final List<Known> LEADER_MEMORIES =
            List.of(known(0, null, null), known(1, null, null), known(0, ago(3600), null));

    private static Known known(
            int unproven, @Nullable Monotonic downSince, @Nullable Monotonic uninitializedSince) {
        return new Known(unproven, downSince, uninitializedSince, RejoinState.NONE);
    }

    private static List<ServerTask> operations() {
        List<ServerTask> all = new ArrayList<>();
        all.add(new ServerTask.None());
        all.add(succeeded(ServerTask.TaskKind.PROVISION));
        for (ServerTask.TaskKind kind : ServerTask.TaskKind.values()) {
            all.add(running(kind));
        }
        for (ServerTask.TaskKind kind :
                List.of(
                        ServerTask.TaskKind.INITDB,
                        ServerTask.TaskKind.PROVISION,
                        ServerTask.TaskKind.REWIND,
                        ServerTask.TaskKind.PROMOTE)) {
            all.add(failed(kind, 3));
        }
        all.add(justFailed(ServerTask.TaskKind.INITDB, 2));
        all.add(justFailed(ServerTask.TaskKind.REWIND, 2));
        return all;
    }

    /// With the views that fit the lease; a null stands for a store that does not answer.
    private static List<@Nullable ClusterView> views(LeaderLease lease) {
        MemberName leader =
                switch (lease) {
                    case LeaderLease.Held _, LeaderLease.PreviousRun _ -> A;
                    case LeaderLease.HeldByOther(MemberName other) -> other;
                    case LeaderLease.Vacant _, LeaderLease.Unconfirmed _, LeaderLease.Unknown _ ->
                            null;
                };
        List<@Nullable ClusterView> views = new ArrayList<>();
        if (lease instanceof LeaderLease.Unconfirmed || lease instanceof LeaderLease.Unknown) {
            views.add(null);
            return views;
        }
        for (Initialization initialization :
                List.of(
                        new Initialization.Absent(),
                        new Initialization.InProgress(1),
                        new Initialization.Done(SYSTEM),
                        new Initialization.Done(OTHER_SYSTEM))) {
            for (Member record : recordsFor(initialization)) {
                int timeline = record.timeline() == null ? 1 : record.timeline().id();
                views.add(
                        ClusterView.EMPTY
                                .with()
                                .revision(100)
                                .initialization(initialization)
                                .leader(leader == null ? null : new LeaderKey(leader, 10, 20, 30))
                                .members(List.of(replica(A), record))
                                .config(CONFIGS.getFirst())
                                .history(historyTo(timeline))
                                .historyRevision(50)
                                .build());
            }
        }
        return views;
    }

    /// What the leader says of itself matters most where the cluster is known to be ours.
    private static List<Member> recordsFor(Initialization initialization) {
        return switch (initialization) {
            case Initialization.Absent _, Initialization.InProgress _ ->
                    LEADER_RECORDS.subList(0, 2);
            case Initialization.Done(var system) ->
                    system.equals(SYSTEM) ? LEADER_RECORDS : LEADER_RECORDS.subList(0, 1);
        };
    }

    private static void visit(
            Consumer<Observation> visitor,
            LeaderLease lease,
            @Nullable ClusterView view,
            LocalPostgres postgres,
            ClusterConfig config,
            DcsWriteState writes,
            LoopMemory memory) {
        boolean inProgress =
                view != null && view.initialization() instanceof Initialization.InProgress;
        for (RunMode runMode : RunMode.values()) {
            visitor.accept(
                    observation(
                            lease, view, postgres, config, writes, memory, runMode, Claim.NONE));
            if (inProgress) {
                visitor.accept(
                        observation(
                                lease,
                                view,
                                postgres,
                                config,
                                writes,
                                memory,
                                runMode,
                                Claim.OURS));
            }
        }
        if (lease instanceof LeaderLease.Held || lease instanceof LeaderLease.Vacant) {
            visitor.accept(
                    new Observation(
                            Facts.NOW,
                            PROFILE,
                            RunMode.RUN,
                            view,
                            null,
                            false,
                            config,
                            config.timing(ClusterConfig.MemberKinds.TAMADA_ONLY),
                            lease,
                            postgres,
                            guardMissing(ago(3600)),
                            LocalKnowledge.NONE,
                            writes,
                            null,
                            null,
                            null,
                            List.of(),
                            memory,
                            null,
                            TakeoverFacts.NONE,
                            new RegionFacts.Settled()));
        }
    }

    private enum Claim {
        NONE,
        OURS
    }

    private static Observation observation(
            LeaderLease lease,
            @Nullable ClusterView view,
            LocalPostgres postgres,
            ClusterConfig config,
            DcsWriteState writes,
            LoopMemory memory,
            RunMode runMode,
            Claim claim) {
        return new Observation(
                Facts.NOW,
                PROFILE,
                runMode,
                view,
                view == null ? "no answer" : null,
                claim == Claim.OURS,
                config,
                config.timing(ClusterConfig.MemberKinds.TAMADA_ONLY),
                lease,
                postgres,
                FencingStatus.OFF,
                LocalKnowledge.NONE,
                writes,
                null,
                null,
                null,
                List.of(),
                memory,
                null,
                TakeoverFacts.NONE,
                new RegionFacts.Settled());
    }

    private static final io.tamada.core.member.MemberProfile PROFILE = profile(MemberTags.NONE);
}
