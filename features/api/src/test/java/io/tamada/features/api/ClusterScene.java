package io.tamada.features.api;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.cluster.SystemIdentifier;
import io.tamada.core.decision.Decision;
import io.tamada.core.decision.RuleId;
import io.tamada.core.fencing.FencingStatus;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.MemberState;
import io.tamada.core.port.TimeSource;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.postgres.ServerProcess;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.rejoin.RejoinState;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Lsn;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A cluster that a test changes step by step, and its clock. At first `a` leads, and `b` and `c`
/// stream from it. The timing is the default: `ttl` 30, `loop_wait` 10 and `retry_timeout` 10.
public final class ClusterScene implements TimeSource {

    public static final long LEASE_ID = 7;

    public ClusterView view =
            ClusterView.EMPTY
                    .with()
                    .revision(10)
                    .initialization(
                            new Initialization.Done(new SystemIdentifier("7000000000000000001")))
                    .config(ClusterConfig.DEFAULTS)
                    .leader(new LeaderKey(new MemberName("a"), 10, 10, LEASE_ID))
                    .members(List.of(primary(standby("a")), standby("b"), standby("c")))
                    .build();
    public LeaderLease lease = new LeaderLease.HeldByOther(new MemberName("a"));
    public RuleId rule = RuleId.FOLLOWING;
    public @Nullable String storeFailure;
    public LocalPostgres postgres =
            new LocalPostgres(
                    new DataDirectory.Empty(), new ServerProcess.Down(), new ServerTask.None());
    private Monotonic now = new Monotonic(0);

    public static Member standby(String name) {
        return Member.at(new MemberName(name), "")
                .with()
                .identity(name)
                .state(MemberState.RUNNING)
                .role(MemberRole.REPLICA)
                .replicationState(Member.STREAMING)
                .walLocation(new Lsn(1))
                .replayedLocation(new Lsn(1))
                .build();
    }

    public static Member primary(Member member) {
        return member.with()
                .role(MemberRole.PRIMARY)
                .replicationState(null)
                .replayedLocation(null)
                .build();
    }

    public void change(String name, UnaryOperator<Member> change) {
        view =
                view.withMembers(
                        view.members().stream()
                                .map(member ->
                                        member.name().value().equals(name)
                                                ? change.apply(member)
                                                : member)
                                .toList());
    }

    public void disconnect(String... names) {
        for (String name : names) {
            change(name, member -> member.withReplicationState(null));
        }
    }

    /// The leader's lease expires, and with it both of its keys.
    public void expireLeader() {
        Member leader = view.leaderMember();
        view =
                view.withLeader(null)
                        .withMembers(
                                view.members().stream()
                                        .filter(member -> !member.equals(leader))
                                        .toList());
    }

    public void elect(String name) {
        long revision = view.revision() + 1;
        view =
                view.withRevision(revision)
                        .withLeader(
                                new LeaderKey(
                                        new MemberName(name), revision, revision, LEASE_ID + 1));
    }

    public void pass(long seconds) {
        now = now.plus(Duration.ofSeconds(seconds));
    }

    @Override
    public Monotonic now() {
        return now;
    }

    public Snapshot snapshot() {
        ClusterConfig config = Objects.requireNonNull(view.config());
        return new Snapshot(
                now,
                view,
                now,
                storeFailure,
                config,
                config.timing(ClusterConfig.MemberKinds.TAMADA_ONLY),
                lease,
                postgres,
                FencingStatus.OFF,
                new Decision(rule, "", List.of(), Duration.ZERO),
                null,
                null,
                false,
                1,
                1,
                RejoinState.NONE);
    }
}
