package io.tamada.chaos.faults;

import static io.tamada.chaos.faults.Expectation.Leader.CHANGES;
import static io.tamada.chaos.faults.Expectation.Leader.EITHER;
import static io.tamada.chaos.faults.Expectation.Leader.STAYS;

import io.tamada.chaos.cluster.ClusterPlan;
import io.tamada.chaos.faults.NetworkFaults.Direction;
import io.tamada.chaos.faults.Row.Family;
import io.tamada.chaos.faults.Row.Need;
import io.tamada.chaos.faults.Row.Preparation;
import io.tamada.chaos.faults.Row.Variant;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/// Defines the fault scenarios. Their descriptions appear in docs/internals/fault-injection.md.
final class Rows {

    /// This is the only exception to the single-writer rule. It applies if the guard and the server
    /// were frozen together (docs/internals/adr/0007).
    private static final Duration AFTER_THAW = Duration.ofMillis(100);

    /// Values of `synchronous_mode`, as in YAML.
    static final String SYNCHRONOUS = "'on'";

    static final String QUORUM = "'quorum'";

    private Rows() {}

    static List<Row> all() {
        List<Row> ordinary = withoutFastFailover();
        return Stream.of(ordinary, FastFailoverRows.all(), FastFailoverRows.repeating(ordinary))
                .flatMap(List::stream)
                .toList();
    }

    private static List<Row> withoutFastFailover() {
        return List.of(
                agentStopped("agent-stop-half", 0.5, EITHER_LEADS),
                agentStopped("agent-stop-one", 1, EITHER_LEADS),
                agentStopped(),
                agentKilled(),
                agentRestarted(),
                postmasterStopped(),
                backendStopped(),
                frozen(),
                cut("cut-to-etcd", Direction.TO_ETCD),
                cut("cut-from-etcd", Direction.FROM_ETCD),
                cut("cut-both-ways", Direction.BOTH),
                nodeKilled(),
                switchedOver(),
                etcdMinority(),
                etcdMajority(),
                etcdLeaders(),
                etcdSlow(),
                etcdWiped(
                        "etcd-wiped-soon",
                        "All etcd members are killed and wiped, and restart after 0.1 ttl.",
                        0.1),
                etcdWiped(
                        "etcd-wiped-late",
                        "All etcd members are killed and wiped, and restart after 1.5 ttl.",
                        1.5),
                failsafe(),
                synchronous("sync-node-kill", SYNCHRONOUS),
                synchronous("quorum-node-kill", QUORUM),
                synchronousFrozen(),
                serverKilled("sync-server-kill", SYNCHRONOUS),
                serverKilled("quorum-server-kill", QUORUM),
                agentAndServerKilled(),
                diskFull(),
                diskFullButForWal(),
                diskHangs(),
                notRewindable(),
                wrongRewindPassword(),
                standbysWalGone());
    }

    private static final Expectation OTHER_LEADS = Expectation.of(CHANGES);
    private static final Expectation EITHER_LEADS = Expectation.of(EITHER);
    private static final Expectation SAME_LEADS = Expectation.of(STAYS);

    /// Suspends the agent for long enough that another member takes over.
    static Row agentStopped() {
        return agentStopped("agent-stop-two", 2, OTHER_LEADS);
    }

    private static Row agentStopped(String name, double ttls, Expectation expectation) {
        return Row.fencing(
                name,
                "The primary's agent is suspended with SIGSTOP for %s ttl.".formatted(ttls),
                expectation,
                new Variant("plain", AgentFaults.stop(ttls)),
                new Variant(
                        "postmaster-stopped",
                        AgentFaults.withPostmasterStopped(AgentFaults.stop(ttls))),
                new Variant(
                        "postmaster-killed",
                        AgentFaults.withPostmasterKilled(AgentFaults.stop(ttls))));
    }

    static Row agentKilled() {
        return Row.fencing(
                "agent-kill",
                "The primary's agent is killed, and stays down until another member is the leader.",
                OTHER_LEADS,
                new Variant("plain", AgentFaults.killed()),
                new Variant(
                        "postmaster-stopped",
                        AgentFaults.withPostmasterStopped(AgentFaults.killed())),
                new Variant(
                        "postmaster-killed",
                        AgentFaults.withPostmasterKilled(AgentFaults.killed())));
    }

    private static Row agentRestarted() {
        return Row.fencing(
                "agent-kill-restart",
                "The primary's agent is killed, and is restarted after 0.05 or 0.6 ttl.",
                EITHER_LEADS,
                new Variant("at-once", AgentFaults.killedAndStarted(0.05)),
                new Variant("late", AgentFaults.killedAndStarted(0.6)),
                new Variant(
                        "postmaster-stopped",
                        AgentFaults.withPostmasterStopped(AgentFaults.killedAndStarted(0.05))));
    }

    static Row postmasterStopped() {
        return Row.fencing(
                "postmaster-stop",
                "The primary's postmaster is suspended with SIGSTOP for 2 ttl.",
                EITHER_LEADS,
                new Variant("plain", AgentFaults.postmasterStopped(2)));
    }

    private static Row backendStopped() {
        return Row.fencing(
                "backend-stop",
                "One backend is suspended with SIGSTOP for 2 ttl, or while the agent shuts down.",
                EITHER_LEADS,
                new Variant("plain", AgentFaults.backendStopped(2)),
                new Variant("hand-over", AgentFaults.backendStoppedInStepDown()));
    }

    private static Row frozen() {
        return Row.fencing(
                        "node-freeze",
                        "All processes of the primary's node are frozen for 2 ttl, and then thawed.",
                        OTHER_LEADS.allowingAfterThaw(AFTER_THAW),
                        new Variant("plain", AgentFaults.frozen(2)),
                        new Variant(
                                "postmaster-stopped",
                                AgentFaults.withPostmasterStopped(AgentFaults.frozen(2))))
                .needing(Need.FREEZER);
    }

    private static Row cut(String name, Direction direction) {
        String meaning =
                switch (direction) {
                    case TO_ETCD -> "Packets from the primary's node to etcd";
                    case FROM_ETCD -> "Packets from etcd to the primary's node";
                    case BOTH -> "All packets between the primary's node and etcd";
                };
        return Row.fencing(
                        name,
                        meaning + " are dropped for 2.5 ttl.",
                        OTHER_LEADS,
                        new Variant("plain", EtcdFaults.cut(direction, 2.5)),
                        new Variant(
                                "postmaster-stopped",
                                AgentFaults.withPostmasterStopped(EtcdFaults.cut(direction, 2.5))))
                .needing(Need.NETWORK_FAULTS);
    }

    private static Row nodeKilled() {
        return Row.other(
                        "node-kill",
                        "The primary's node is killed under load, with asynchronous replication.",
                        OTHER_LEADS,
                        AgentFaults.primaryNodeKilled())
                .withBusyClients();
    }

    /// A switchover is not a fault, but new clients must notice only a short interruption.
    private static Row switchedOver() {
        return Row.other(
                "switchover",
                "A planned switchover is performed under load.",
                OTHER_LEADS.losingNothing(),
                AgentFaults.switchedOver());
    }

    private static Row etcdMinority() {
        return Row.other(
                        "etcd-minority",
                        "One of three etcd members is killed, and stays down for 2 ttl.",
                        SAME_LEADS.losingNothing().withoutFailedWrite(),
                        EtcdFaults.membersKilled(1, 2))
                .on(Rows::threeEtcds);
    }

    private static Row etcdMajority() {
        return Row.other(
                        "etcd-majority",
                        "Two of three etcd members are killed, and stay down for 2 ttl.",
                        EITHER_LEADS,
                        EtcdFaults.membersKilled(2, 2))
                .on(Rows::threeEtcds)
                .withBusyClients();
    }

    private static Row etcdLeaders() {
        return Row.other(
                        "etcd-leader-kill",
                        "The current leader of etcd is killed four times, at intervals of 6 s.",
                        SAME_LEADS.losingNothing().withoutFailedWrite(),
                        EtcdFaults.leaderKilledAgainAndAgain())
                .on(Rows::threeEtcds);
    }

    private static Row etcdSlow() {
        return Row.other(
                        "etcd-slow",
                        "Packets between the primary's node and etcd are delayed by 150 ms each way for 3 ttl.",
                        SAME_LEADS.losingNothing().withoutFailedWrite(),
                        EtcdFaults.slow(Duration.ofMillis(150), 3))
                .needing(Need.NETWORK_FAULTS);
    }

    private static Row etcdWiped(String name, String meaning, double ttls) {
        return Row.other(name, meaning, EITHER_LEADS, EtcdFaults.wiped(ttls)).withBusyClients();
    }

    private static Row failsafe() {
        return Row.other(
                        "failsafe-outage",
                        "All etcd members are down for 3 ttl, with `failsafe_mode: true`.",
                        SAME_LEADS.losingNothing().withoutFailedWrite(),
                        EtcdFaults.down(3))
                .on(plan -> plan.withDcs("failsafe_mode", "true"));
    }

    private static Row synchronous(String name, String mode) {
        return Row.other(
                        name,
                        "A random node is killed under load, with `synchronous_mode: %s`."
                                .formatted(mode.replace("'", "")),
                        EITHER_LEADS.losingNothing(),
                        AgentFaults.someNodeKilled())
                .of(Family.SYNCHRONOUS)
                .on(plan -> plan.withDcs("synchronous_mode", mode));
    }

    private static Row serverKilled(String name, String mode) {
        return Row.other(
                        name,
                        "The primary's postmaster is killed, but not its agent, with `synchronous_mode: %s`."
                                .formatted(mode.replace("'", "")),
                        OTHER_LEADS.losingNothing(),
                        AgentFaults.withPostmasterKilled(scene -> {
                            scene.begins();
                            scene.lastUntilSomebodyTookOver();
                        }))
                .of(Family.SYNCHRONOUS)
                .withBusyClients()
                .on(plan -> plan.withDcs("synchronous_mode", mode));
    }

    private static Row agentAndServerKilled() {
        return Row.other(
                        "sync-both-kill",
                        "The primary's agent and postmaster are killed, but not its guard, with `synchronous_mode: on` and `ttl: 30`.",
                        OTHER_LEADS.losingNothing().withOutageUpTo(Duration.ofSeconds(10)),
                        AgentFaults.withPostmasterKilled(AgentFaults.killed()))
                .of(Family.SYNCHRONOUS)
                .withBusyClients()
                .on(plan -> plan.withDcs("synchronous_mode", SYNCHRONOUS).withTimes(30, 1, 2));
    }

    private static Row synchronousFrozen() {
        return Row.fencing(
                        "sync-node-freeze",
                        "Like `node-freeze`, with `synchronous_mode: on`. The former primary must not acknowledge a new commit after the thaw.",
                        OTHER_LEADS.losingNothing(),
                        new Variant("plain", AgentFaults.frozen(2)))
                .of(Family.OTHER)
                .on(plan -> plan.withDcs("synchronous_mode", SYNCHRONOUS))
                .needing(Need.FREEZER);
    }

    private static Row diskFull() {
        return Row.other(
                        "disk-full",
                        "The disk with the primary's data and WAL is completely full.",
                        OTHER_LEADS,
                        SmallDisks.full())
                .prepared(Preparation.SMALL_DISKS)
                .needing(Need.LOOP_DEVICE);
    }

    private static Row diskFullButForWal() {
        return Row.other(
                        "disk-full-data",
                        "The primary's disk is completely full, but the server has spare WAL segments.",
                        OTHER_LEADS,
                        SmallDisks.fullButForWal())
                .on(plan -> plan.withDcs("tamada", "{storage_timeout: 5}"))
                .prepared(Preparation.SMALL_DISKS)
                .needing(Need.LOOP_DEVICE);
    }

    private static Row diskHangs() {
        return Row.other(
                        "disk-hang",
                        "Every write to the primary's disk hangs, and so do the processes that write.",
                        OTHER_LEADS,
                        SmallDisks.hanging())
                .on(plan -> plan.withDcs("tamada", "{storage_timeout: 5}"))
                .prepared(Preparation.SMALL_DISKS)
                .needing(Need.LOOP_DEVICE);
    }

    private static Row notRewindable() {
        return Row.other(
                        "rewind-impossible",
                        "The former primary lacks the WAL that `pg_rewind` needs.",
                        OTHER_LEADS.losingWhatWasHeldBack(),
                        RejoinFaults.notRewindable())
                .on(Rows::mayCloneAgain);
    }

    private static Row wrongRewindPassword() {
        return Row.other(
                        "rewind-wrong-password",
                        "The former primary has a wrong password for `pg_rewind`.",
                        OTHER_LEADS.losingWhatWasHeldBack(),
                        RejoinFaults.wrongRewindPassword())
                .on(Rows::mayCloneAgain);
    }

    private static Row standbysWalGone() {
        return Row.other(
                        "standby-wal-gone",
                        "A standby is down until the WAL that its slot retained has been removed.",
                        SAME_LEADS.losingNothing().withoutFailedWrite(),
                        RejoinFaults.standbysWalGone())
                .on(plan ->
                        plan.withParameter("max_slot_wal_keep_size", "32MB")
                                .withParameter("wal_keep_size", "0"));
    }

    /// The fault itself causes the lag, which must not prevent the failover.
    private static ClusterPlan mayCloneAgain(ClusterPlan plan) {
        return plan.withDcs("maximum_lag_on_failover", "1073741824")
                .withLocal("remove_data_directory_on_rewind_failure", "true");
    }

    private static ClusterPlan threeEtcds(ClusterPlan plan) {
        return plan.withEtcdMembers(3);
    }
}
