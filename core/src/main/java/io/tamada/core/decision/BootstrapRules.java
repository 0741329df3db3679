package io.tamada.core.decision;

import io.tamada.core.cluster.ClusterRecord;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.cluster.RemoteSource;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.cluster.SystemIdentifier;
import io.tamada.core.failover.PeerReport;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.MemberState;
import io.tamada.core.member.RejoinStep;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.postgres.StopMode;
import io.tamada.core.postgres.Upstream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The rules for a member that has no usable data. The member bootstraps the cluster if no other
/// member has done so, and clones the leader otherwise.
final class BootstrapRules {

    /// This many consecutive failures indicate a configuration error rather than a transient
    /// problem.
    private static final int INITDB_ATTEMPTS = 3;

    /// With this exit code, systemd does not restart the agent.
    private static final int BAD_CONFIGURATION = 2;

    /// systemd does not restart the agent after this exit code either. A container keeps running,
    /// so that its etcd member keeps its vote.
    private static final int FOREIGN_DATA = 4;

    /// Represents the remote cluster of a standby cluster wherever a member name is expected.
    static final MemberName REMOTE = new MemberName("standby_cluster");

    private BootstrapRules() {}

    static Decision unusable(Observation seen, String reason) {
        boolean stopHasFailed =
                seen.postgres().task() instanceof ServerTask.Failed failed
                        && failed.kind() == ServerTask.TaskKind.STOP;
        boolean led = seen.lease() instanceof LeaderLease.Held;
        if (seen.postgres().mayBePrimary() && !led && !stopHasFailed) {
            return stopFirst(seen, RuleId.UNUSABLE_DIRECTORY, reason);
        }
        // The cause can be temporary, such as a missing mount, so the agent is started again.
        return giveUp(seen, RuleId.UNUSABLE_DIRECTORY, 1, reason);
    }

    /// Stops the server before anything else is done. A server whose files are missing or
    /// unreadable still accepts writes from existing sessions, and nothing would stop it once the
    /// agent has exited or has started to clone.
    private static Decision stopFirst(Observation seen, RuleId rule, String reason) {
        return new Decision(
                rule,
                reason,
                Plans.alive(seen, Plans.instance(new PostgresCommand.Stop(StopMode.IMMEDIATE))),
                Plans.SOON);
    }

    static Decision foreign(Observation seen, SystemIdentifier own, SystemIdentifier cluster) {
        return giveUp(
                seen,
                RuleId.FOREIGN_SYSTEM,
                FOREIGN_DATA,
                "its system identifier is %s, the cluster's is %s; nothing was changed. Move the"
                                .formatted(own, cluster)
                        + " directory away, or use another scope; after pg_upgrade, first"
                        + " remove the former cluster from etcd (tamada cluster remove)");
    }

    /// Terminates the agent so that an operator investigates. A leader releases the leader lock
    /// first.
    private static Decision giveUp(Observation seen, RuleId rule, int code, String reason) {
        List<Action> plan = new ArrayList<>();
        if (seen.lease() instanceof LeaderLease.Held && !seen.postgres().mayBePrimary()) {
            plan.add(new Action.ReleaseLease(reason));
        }
        plan.add(new Action.Exit(code, rule.message() + ": " + reason));
        return new Decision(rule, reason, plan, Plans.NO_DELAY);
    }

    static Decision withoutData(Observation seen, ClusterView view, DataDirectory directory) {
        boolean leads = seen.lease() instanceof LeaderLease.Held;
        if (!seen.postgres().isDown()) {
            return stopFirst(
                    seen,
                    leads ? RuleId.LEADER_WITHOUT_DATA : RuleId.SERVER_WITHOUT_DATA,
                    "PostgreSQL is still running");
        }
        if (leads) {
            return new Decision(
                    RuleId.LEADER_WITHOUT_DATA,
                    "",
                    List.of(
                            new Action.ReleaseLease(RuleId.LEADER_WITHOUT_DATA.message()),
                            new Action.PublishMember(Plans.self(seen))),
                    Plans.NO_DELAY);
        }
        return switch (view.initialization()) {
            case Initialization.Absent() -> notInitialized(seen, view, directory);
            case Initialization.InProgress _ ->
                    seen.holdsInitialization()
                            ? initdb(seen, view, directory)
                            : waiting(seen, RuleId.BOOTSTRAP_AWAITED, "");
            case Initialization.Done _ -> copyLeader(seen, view, directory);
        };
    }

    /// Returns the members that have not confirmed that they have no data. The members considered
    /// are those of the recorded cluster. If the DCS lost its state before a cluster was recorded,
    /// they are the members that were seen in the DCS.
    static SortedSet<String> notResponding(Observation seen) {
        ClusterRecord record = seen.knowledge().record();
        SortedSet<String> silent = new TreeSet<>();
        if (record != null
                && (record.system() != null || seen.knowledge().suspicion().since() != null)) {
            silent.addAll(record.members().keySet());
        }
        silent.remove(seen.self().name().value());
        if (record != null && record.system() != null && record.leader() == null) {
            // This member never saw the member that created the cluster, so it has no name for it.
            silent.add("the former leader");
        }
        for (PeerReport peer : seen.peers()) {
            if (peer instanceof PeerReport.WithoutData) {
                silent.remove(peer.name().value());
            }
        }
        return silent;
    }

    /// Returns the members of the `sync` key that have not published that they have no data. That
    /// key outlasts the deletion of `initialize`, and a new cluster would replace their commits.
    private static List<String> mayHaveCommits(Observation seen, ClusterView view) {
        SyncState sync = view.sync();
        if (sync == null || sync.leader() == null) {
            return List.of();
        }
        List<String> empty =
                new ArrayList<>(view.memberNames(it -> it.role() == MemberRole.UNINITIALIZED));
        empty.add(seen.self().name().value());
        return Stream.concat(Stream.of(sync.leader()), sync.standbys().stream())
                .filter(name -> empty.stream().noneMatch(name::equalsIgnoreCase))
                .toList();
    }

    private static Decision notInitialized(
            Observation seen, ClusterView view, DataDirectory directory) {
        Member withData = runningWithData(seen, view);
        if (view.leader() != null || withData != null) {
            String because =
                    withData == null
                            ? ""
                            : withData.name() + " has data, so its cluster takes precedence";
            return awaitsLeader(seen, because);
        }
        SortedSet<String> silent = notResponding(seen);
        if (!silent.isEmpty()) {
            return waiting(
                    seen,
                    RuleId.CLUSTER_RECORDED,
                    ("it is not known whether %s still has data; to create a new cluster"
                                    + " anyway, remove DATA_DIR.tamada/cluster.json")
                            .formatted(String.join(", ", silent)));
        }
        if (seen.self().tags().neverLeads()) {
            // As in Patroni, the member that creates the cluster becomes its leader.
            return waiting(
                    seen,
                    RuleId.BOOTSTRAP_AWAITED,
                    "this member is tagged nofailover, or has a failover_priority of"
                            + " zero or less, and may not create the cluster");
        }
        if (!seen.self().createsCluster()) {
            return waiting(
                    seen,
                    RuleId.BOOTSTRAP_AWAITED,
                    "another member must create the cluster, because this member has no"
                            + " bootstrap section or was set up to join");
        }
        List<String> holders = mayHaveCommits(seen, view);
        if (!holders.isEmpty()) {
            return waiting(
                    seen,
                    RuleId.BOOTSTRAP_AWAITED,
                    "the etcd key 'sync' remains from a cluster whose commits may be on %s; start those members, or to create a new cluster anyway, run tamada cluster remove"
                            .formatted(String.join(", ", holders)));
        }
        if (!seen.config().unsupported().isEmpty()) {
            String reason = String.join("; ", seen.config().unsupported());
            return new Decision(
                    RuleId.BOOTSTRAP_FAILED,
                    reason,
                    List.of(
                            new Action.Exit(
                                    BAD_CONFIGURATION,
                                    RuleId.BOOTSTRAP_FAILED.message() + ": " + reason)),
                    Plans.NO_DELAY);
        }
        if (directory instanceof DataDirectory.Interrupted(String operation, _)
                && (seen.config().remote() == null || directory.isHalfRewound())) {
            return awaitsLeader(
                    seen,
                    ("the data directory contains an interrupted %s; if a backup was"
                                    + " restored over it, remove DATA_DIR.tamada/%s.unfinished")
                            .formatted(operation, operation));
        }
        if (seen.postgres().task() instanceof ServerTask.Failed failed
                && isInitializing(failed.kind())) {
            if (failed.attempt() >= INITDB_ATTEMPTS) {
                return new Decision(
                        RuleId.BOOTSTRAP_FAILED,
                        failed.reason(),
                        List.of(
                                new Action.Exit(
                                        1,
                                        RuleId.BOOTSTRAP_FAILED.message()
                                                + ": "
                                                + failed.reason())),
                        Plans.NO_DELAY);
            }
            var left = Plans.backOffLeft(seen, failed);
            if (!left.isZero()) {
                return new Decision(
                        RuleId.BOOTSTRAP_FAILED,
                        failed.reason(),
                        Plans.alive(seen),
                        Plans.shorter(left, Plans.loopWait(seen)));
            }
        }
        return new Decision(
                RuleId.BOOTSTRAP_CLAIM,
                "",
                Plans.alive(seen, new Action.ClaimInitialization()),
                Plans.NO_DELAY);
    }

    /// Returns another member that has data, whether or not its server is running, or null. If such
    /// a member appears while this one bootstraps, a cluster existed before and the DCS has lost
    /// every trace of it.
    static @Nullable Member otherWithData(Observation seen, ClusterView view) {
        return otherWithData(seen, view, _ -> true);
    }

    static @Nullable Member runningWithData(Observation seen, ClusterView view) {
        return otherWithData(seen, view, member -> member.state() == MemberState.RUNNING);
    }

    private static @Nullable Member otherWithData(
            Observation seen, ClusterView view, Predicate<Member> isMeant) {
        for (Member member : view.members()) {
            if (!member.name().equals(seen.self().name())
                    && member.role() != MemberRole.UNINITIALIZED
                    && isMeant.test(member)) {
                return member;
            }
        }
        return null;
    }

    private static Decision initdb(Observation seen, ClusterView view, DataDirectory directory) {
        String overtaken = null;
        if (view.leader() != null) {
            overtaken = view.leader().name() + " is already the leader of a cluster with this name";
        } else if (seen.config().remote() == null
                && directory instanceof DataDirectory.Interrupted(String operation, _)) {
            overtaken = "the data directory contains an interrupted " + operation;
        }
        if (overtaken != null) {
            return new Decision(
                    RuleId.BOOTSTRAP_FAILED,
                    overtaken,
                    Plans.alive(seen, new Action.AbandonInitialization()),
                    Plans.NO_DELAY);
        }
        if (seen.postgres().task() instanceof ServerTask.Failed failed
                && isInitializing(failed.kind())
                && (failed.attempt() >= INITDB_ATTEMPTS
                        || !Plans.backOffLeft(seen, failed).isZero())) {
            // Another member may succeed, so the claim is released while this member backs off or
            // gives up.
            return new Decision(
                    RuleId.BOOTSTRAP_FAILED,
                    failed.reason(),
                    Plans.alive(seen, new Action.AbandonInitialization()),
                    Plans.NO_DELAY);
        }
        if (seen.config().remote() != null) {
            return fromRemote(seen, seen.config().remote());
        }
        return new Decision(
                RuleId.BOOTSTRAP_INITDB,
                "",
                Plans.alive(seen, Plans.instance(new PostgresCommand.Initdb())),
                Plans.loopWait(seen));
    }

    /// Returns whether the operation creates the first instance of a cluster, either with initdb or
    /// by cloning a server of the remote cluster.
    private static boolean isInitializing(ServerTask.TaskKind kind) {
        return kind == ServerTask.TaskKind.INITDB || kind == ServerTask.TaskKind.CLONE;
    }

    private static Decision fromRemote(Observation seen, RemoteSource remote) {
        Upstream upstream = Upstream.of(remote);
        if (upstream == null && seen.config().postgres().copiesWithoutLeader()) {
            return new Decision(
                    RuleId.BOOTSTRAP_FROM_REMOTE,
                    "using create_replica_methods",
                    Plans.alive(seen, Plans.instance(new PostgresCommand.CopyWithoutLeader())),
                    Plans.loopWait(seen));
        }
        if (upstream == null) {
            return new Decision(
                    RuleId.BOOTSTRAP_FAILED,
                    "standby_cluster has no host, and none of its"
                            + " create_replica_methods works without one; set a host or such a"
                            + " method",
                    Plans.alive(seen, new Action.AbandonInitialization()),
                    Plans.loopWait(seen));
        }
        return new Decision(
                RuleId.BOOTSTRAP_FROM_REMOTE,
                "from " + upstream,
                Plans.alive(
                        seen, Plans.instance(new PostgresCommand.Clone(REMOTE, upstream, null))),
                Plans.loopWait(seen));
    }

    private static Decision copyLeader(
            Observation seen, ClusterView view, DataDirectory directory) {
        Member leader = view.leaderMember();
        boolean halfRewound = directory.isHalfRewound();
        RemoteSource remote = seen.config().remote();
        Upstream followed = Upstream.of(remote);
        if (view.leader() == null && halfRewound && remote != null && followed != null) {
            // This member may be the only one that can lead its standby cluster, so it does not
            // wait for a leader.
            return StandbyClusterRules.rewind(seen, remote, followed);
        }
        if (view.leader() == null && seen.config().postgres().copiesWithoutLeader()) {
            return copyWithoutLeader(seen, view);
        }
        if (leader == null || leader.state() != MemberState.RUNNING || !leader.role().isLeading()) {
            return awaitsLeader(seen, halfRewound ? "a rewind was interrupted" : "");
        }
        Upstream upstream = Upstream.ofConnUrl(leader.connUrl());
        if (upstream == null) {
            return awaitsLeader(seen, "the leader's conn_url is invalid: " + leader.connUrl());
        }
        Decision requested = halfRewound ? ServerRequestRules.standby(seen, view) : null;
        if (requested != null) {
            return requested;
        }
        if (halfRewound && RejoinRules.areRewindsExhausted(seen, leader)) {
            // The operator who has confirmed a restore has agreed to discard the earlier data.
            boolean isRolledBack =
                    directory instanceof DataDirectory.Interrupted interrupted
                            && view.restore().excludes(interrupted.origin());
            Decision spent =
                    isRolledBack || seen.config().postgres().removeDataDirectoryOnRewindFailure()
                            ? ClonePlan.replace(seen, view, leader, RuleId.RECLONE_DIVERGED, "")
                            : RejoinRules.rewindsExhausted(seen);
            if (spent != null) {
                return spent;
            }
        }
        if (seen.postgres().task() instanceof ServerTask.Failed failed) {
            var left = Plans.backOffLeft(seen, failed);
            if (!left.isZero()) {
                return new Decision(
                                halfRewound ? RuleId.REWIND_NEEDED : RuleId.CLONE_FROM_LEADER,
                                "the last attempt failed: " + failed.reason(),
                                Plans.alive(seen),
                                Plans.shorter(left, Plans.loopWait(seen)))
                        .rejoining(seen, halfRewound ? RejoinStep.REWIND : RejoinStep.RECLONE);
            }
        }
        if (halfRewound) {
            return continueRewind(seen, leader, upstream);
        }
        String counts = ClonePlan.whyCounts(seen, view);
        if (counts != null) {
            return waiting(seen, RuleId.RECLONE_WAITS, counts).rejoining(seen, RejoinStep.RECLONE);
        }
        Member source = ClonePlan.source(seen, view, leader);
        Upstream at = Upstream.ofConnUrl(source.connUrl());
        Upstream slotOn = ClonePlan.slotOn(seen, view, leader);
        return at == null || source.equals(leader)
                ? initialize(
                        seen,
                        RejoinStep.RECLONE,
                        RuleId.CLONE_FROM_LEADER,
                        leader,
                        new PostgresCommand.Clone(leader.name(), upstream, slotOn))
                : initialize(
                        seen,
                        RejoinStep.RECLONE,
                        RuleId.CLONE_FROM_STANDBY,
                        source,
                        new PostgresCommand.Clone(source.name(), at, slotOn));
    }

    /// Creates a replica by a method that needs no leader, such as a restore from a backup. As in
    /// Patroni, this does not wait for a leader. However, only an operator may discard commits that
    /// this member has acknowledged as a synchronous standby or as the primary, because the member
    /// could still be elected on the assumption that it has them.
    private static Decision copyWithoutLeader(Observation seen, ClusterView view) {
        boolean led = view.sync() != null && view.sync().isLeader(seen.self().name());
        if (seen.config().synchronous().isOn()
                && (led || ClonePlan.whyCounts(seen, view) != null)) {
            return awaitsLeader(
                    seen,
                    ("this member is recorded as %s (etcd key 'sync'), and a copy made"
                                            + " without a leader may lack")
                                    .formatted(
                                            led
                                                    ? "the synchronous leader"
                                                    : "a synchronous standby")
                            + " commits that it acknowledged; to accept that loss, turn"
                            + " synchronous_mode off");
        }
        if (seen.postgres().task() instanceof ServerTask.Failed failed) {
            Duration left = Plans.backOffLeft(seen, failed);
            if (!left.isZero()) {
                return new Decision(
                        RuleId.COPY_WITHOUT_LEADER,
                        "the last attempt failed: " + failed.reason(),
                        Plans.alive(seen),
                        Plans.shorter(left, Plans.loopWait(seen)));
            }
        }
        return new Decision(
                RuleId.COPY_WITHOUT_LEADER,
                "",
                Plans.alive(seen, Plans.instance(new PostgresCommand.CopyWithoutLeader())),
                Plans.loopWait(seen));
    }

    private static Decision continueRewind(Observation seen, Member leader, Upstream upstream) {
        if (!leader.checkpointAfterPromote()) {
            return waiting(
                    seen,
                    RuleId.REJOIN_AWAITS_LEADER,
                    leader.name() + " has not finished its first checkpoint since promotion");
        }
        return initialize(
                seen,
                RejoinStep.REWIND,
                RuleId.REWIND_NEEDED,
                leader,
                new PostgresCommand.Rewind(leader.name(), RejoinRules.primary(seen, upstream)));
    }

    private static Decision initialize(
            Observation seen,
            RejoinStep step,
            RuleId rule,
            Member source,
            PostgresCommand command) {
        return new Decision(
                        rule,
                        "from " + source.name(),
                        Plans.alive(seen, Plans.instance(command)),
                        Plans.loopWait(seen))
                .rejoining(seen, step);
    }

    private static Decision awaitsLeader(Observation seen, String because) {
        return waiting(seen, RuleId.CLONE_AWAITS_LEADER, because)
                .rejoining(seen, RejoinStep.RECLONE);
    }

    private static Decision waiting(Observation seen, RuleId rule, String because) {
        return new Decision(
                rule,
                because,
                Plans.alive(seen),
                Plans.shorter(Plans.loopWait(seen), Duration.ofSeconds(1)));
    }
}
