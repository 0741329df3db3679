package io.tamada.node.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.tamada.core.membership.EtcdMember;
import io.tamada.core.port.EtcdCluster;
import io.tamada.core.port.EtcdCluster.EtcdMemberStatus;
import io.tamada.core.port.EtcdCluster.EtcdResult;
import io.tamada.core.port.EtcdCluster.Members;
import io.tamada.core.port.LocalEtcd.DataState;
import io.tamada.core.port.LocalEtcd.Observed;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv.RangeResult;
import io.tamada.dcs.kv.KeyRange;
import io.tamada.dcs.kv.KvResult;
import io.tamada.dcs.kv.Txn;
import io.tamada.platform.os.PosixKill;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Members of etcd as nodes run them, in processes of their own.
@Tag("slow")
final class SupervisedEtcdTest {

    private static final String SECRET = "correct horse battery staple";
    private static final long RAFT_TERM = 179_000_000_000_000_000L;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final int TRIES = 180;

    @TempDir private Path home = Path.of("");

    @Test
    void oneFoundsOthersJoinAndLeadershipGoesBeforeTheLeaderStops()
            throws IOException, InterruptedException {
        try (TestMember one = new TestMember(home, "1", SECRET);
                TestMember two = new TestMember(home, "2", SECRET)) {
            assertThat(one.etcd.observe().disk()).isEqualTo(DataState.EMPTY);
            one.etcd.createCluster(one.address);
            Members founded =
                    until(
                            () -> one.connection.cluster().members(TIMEOUT),
                            response -> response instanceof EtcdResult.Done);
            assertThat(founded.members())
                    .singleElement()
                    .satisfies(member -> {
                        assertThat(member.name()).isEqualTo(one.id.value());
                        assertThat(member.clientUrls()).containsExactly(one.clientUrl());
                    });
            two.asks(one);
            Members added =
                    until(
                            () -> two.connection.cluster().addLearner(two.peerUrl(), TIMEOUT),
                            response -> response instanceof EtcdResult.Done);
            failToJoin(two, added.members());
            two.etcd.join(two.address, added.members());
            EtcdMember second =
                    added.members().stream()
                            .filter(member -> member.peerUrls().contains(two.peerUrl()))
                            .findFirst()
                            .orElseThrow();
            until(
                    () -> two.connection.cluster().promote(second.id(), TIMEOUT),
                    response -> response instanceof EtcdResult.Done);
            assertThat(status(one).leaderId()).isNotEqualTo(second.id());

            one.asks(one, two);
            two.asks(two);
            assertThat(one.etcd.stopWithTimeout(Duration.ofSeconds(40))).isTrue();
            // Alone it could not have been elected.
            assertThat(Files.readString(two.directory.resolve("etcd/etcd.log")))
                    .contains(Long.toHexString(second.id()) + " became leader");
            one.etcd.resume(one.address);
            assertThat(cluster(two)).isEqualTo(founded.clusterId());
        }
    }

    /// etcd refuses to start if a member has been removed since the list was read.
    private static void failToJoin(TestMember member, List<EtcdMember> members) {
        List<EtcdMember> outdated = new ArrayList<>(members);
        outdated.add(
                new EtcdMember(1, "removed", List.of("https://127.0.0.1:1"), List.of(), false));
        member.etcd.join(member.address, outdated);
        Observed failed =
                until(
                        () -> new EtcdResult.Done<>(member.etcd.observe()),
                        response -> String.valueOf(response).contains("member count is unequal"));
        assertThat(failed.disk()).isEqualTo(DataState.EMPTY);
    }

    @Test
    void aLearnerContinuesAloneWithAllKeysAfterTheOnlyVoterIsLost()
            throws IOException, InterruptedException {
        try (TestMember voter = new TestMember(home, "1", SECRET);
                TestMember learner = new TestMember(home, "2", SECRET)) {
            voter.etcd.createCluster(voter.address);
            long cluster = cluster(voter);
            Bytes key = Bytes.utf8("key");
            Txn put = new Txn(List.of(), List.of(new Txn.Op.Put(key, key, 0)), List.of());
            assertThat(voter.connection.kv().txn(put, TIMEOUT))
                    .isInstanceOf(KvResult.Answered.class);
            Members added =
                    until(
                            () -> voter.connection.cluster().addLearner(learner.peerUrl(), TIMEOUT),
                            response -> response instanceof EtcdResult.Done);
            learner.etcd.join(learner.address, added.members());
            assertThat(status(learner).learner()).isTrue();
            assertThat(voter.etcd.stopWithTimeout(Duration.ofSeconds(40))).isTrue();

            standAlone(learner, /* isLearner= */ true);
            // An agent that has died in a recovery repeats it.
            learner.agentDiesAndComesBack();
            standAlone(learner, /* isLearner= */ true);
            learner.etcd.resume(learner.address);
            assertThat(cluster(learner)).isEqualTo(cluster);
            // The promotion must also survive a restart.
            PosixKill.SignalResult _ = PosixKill.signal(learner.pid(), PosixKill.SIGKILL);

            Members recovered =
                    until(
                            () -> learner.connection.cluster().members(TIMEOUT),
                            response -> response instanceof EtcdResult.Done);
            assertThat(recovered.raftTerm()).isGreaterThan(RAFT_TERM);
            assertThat(recovered.members())
                    .extracting(EtcdMember::name, EtcdMember::learner)
                    .containsExactly(tuple(learner.id.value(), false));
            assertThat(learner.connection.kv().range(new KeyRange.Key(key), TIMEOUT))
                    .isInstanceOfSatisfying(
                            KvResult.Answered.class,
                            read -> assertThat(((RangeResult) read.value()).kvs()).hasSize(1));
        }
    }

    @Test
    void aVoterThatIsRecoveredRaisesItsTerm() throws IOException, InterruptedException {
        try (TestMember voter = new TestMember(home, "1", SECRET)) {
            voter.etcd.createCluster(voter.address);
            long cluster = cluster(voter);

            standAlone(voter, /* isLearner= */ false);
            voter.etcd.resume(voter.address);

            Members recovered =
                    until(
                            () -> voter.connection.cluster().members(TIMEOUT),
                            response -> response instanceof EtcdResult.Done);
            assertThat(recovered.clusterId()).isEqualTo(cluster);
            assertThat(recovered.raftTerm()).isGreaterThan(RAFT_TERM);
        }
    }

    /// Waits until the member leads at its private listener, and checks that it has no other.
    private static void standAlone(TestMember member, boolean isLearner)
            throws InterruptedException {
        EtcdCluster client = member.connection.cluster();
        member.etcd.standAlone(member.address, isLearner, RAFT_TERM);
        EtcdMemberStatus status =
                until(
                        () -> client.status(String.valueOf(member.etcd.privateListener()), TIMEOUT),
                        response -> response instanceof EtcdResult.Done);
        assertThat(status.leaderId()).isEqualTo(status.memberId());
        assertThat(client.status(member.clientUrl(), TIMEOUT))
                .isNotInstanceOf(EtcdResult.Done.class);
    }

    @Test
    void aLogInAnUnknownFormatIsNotChanged() throws IOException {
        Path log =
                Files.createDirectories(home.resolve("member/wal"))
                        .resolve("0000000000000000-0000000000000000.wal");
        byte[] content = {8, 0, 0, 0, 0, 0, 0, 0, 1, 2, 3, 4, 5, 6, 7, 8};
        Files.write(log, content);

        assertThatThrownBy(
                        () -> RaftLogEditor.prepareRecovery(home, /* learner= */ true, RAFT_TERM))
                .hasMessageContaining("invalid record at offset 0");
        assertThat(log).hasBinaryContent(content);
    }

    @Test
    void aNodeWithAnotherSecretGetsNeitherInNorAnAnswer() throws IOException, InterruptedException {
        try (TestMember one = new TestMember(home, "1", SECRET);
                TestMember stranger = new TestMember(home, "2", "another secret altogether")) {
            one.etcd.createCluster(one.address);
            until(
                    () -> one.connection.cluster().members(TIMEOUT),
                    response -> response instanceof EtcdResult.Done);
            stranger.asks(one);
            assertThat(stranger.connection.cluster().members(TIMEOUT))
                    .isInstanceOfSatisfying(
                            EtcdResult.Unknown.class,
                            refused ->
                                    assertThat(refused.reason())
                                            .containsIgnoringCase("certificat"));

            // Somebody has let its address in: its peers still do not speak to it.
            Members added =
                    until(
                            () -> one.connection.cluster().addLearner(stranger.peerUrl(), TIMEOUT),
                            response -> response instanceof EtcdResult.Done);
            stranger.etcd.join(stranger.address, added.members());
            until(
                    () -> new EtcdResult.Done<>(stranger.etcd.observe()),
                    response ->
                            response instanceof EtcdResult.Done<?>(var seen)
                                    && String.valueOf(seen).contains("cluster"));
            assertThat(one.connection.cluster().members(TIMEOUT))
                    .isInstanceOfSatisfying(
                            EtcdResult.Done.class,
                            response ->
                                    assertThat(((Members) response.value()).members())
                                            .filteredOn(EtcdMember::learner)
                                            .singleElement()
                                            .satisfies(m -> assertThat(m.name()).isEmpty()));
        }
    }

    @Test
    void itOutlivesTheAgentComesBackWhenItDiesAndIsWipedOnlyByMovingItAside()
            throws IOException, InterruptedException {
        try (TestMember node = new TestMember(home, "1", SECRET)) {
            node.etcd.createCluster(node.address);
            long cluster = cluster(node);
            long pid = node.pid();
            node.agentDiesAndComesBack();
            assertThat(node.etcd.observe().running()).isTrue();
            node.etcd.resume(node.address);
            assertThat(cluster(node)).isEqualTo(cluster);
            assertThat(node.pid()).as("the same process").isEqualTo(pid);

            PosixKill.SignalResult _ = PosixKill.signal(pid, PosixKill.SIGKILL);
            assertThat(cluster(node)).isEqualTo(cluster);
            assertThat(node.pid()).isNotEqualTo(pid);

            assertThat(node.etcd.setAside("too early")).isFalse();
            assertThat(node.etcd.stopWithTimeout(Duration.ofSeconds(40))).isTrue();
            assertThat(node.etcd.observe().disk()).isEqualTo(DataState.DATA);
            node.etcd.createCluster(node.address);
            assertThat(node.etcd.observe().lastError())
                    .contains("already contains the data of a member");
            assertThat(node.etcd.setAside("removed by 2222")).isTrue();
            assertThat(node.etcd.observe().disk()).isEqualTo(DataState.EMPTY);
            Path aside = node.directory.resolve("etcd/set-aside");
            assertThat(aside.resolve("member/wal")).isNotEmptyDirectory();
            assertThat(aside.resolve("why-set-aside.txt")).hasContent("removed by 2222");

            node.etcd.createCluster(node.address);
            assertThat(cluster(node)).as("a new cluster has a new id").isNotEqualTo(cluster);
        }
    }

    private static long cluster(TestMember node) {
        return until(
                        () -> node.connection.cluster().members(TIMEOUT),
                        response -> response instanceof EtcdResult.Done)
                .clusterId();
    }

    private static EtcdMemberStatus status(TestMember node) {
        return until(
                () -> node.connection.cluster().status(node.clientUrl(), TIMEOUT),
                response -> response instanceof EtcdResult.Done);
    }

    private static <T> T until(Supplier<EtcdResult<T>> call, Predicate<EtcdResult<T>> isWanted) {
        EtcdResult<T> response = call.get();
        try {
            for (int i = 0; i < TRIES && !isWanted.test(response); i++) {
                Thread.sleep(500);
                response = call.get();
            }
        } catch (InterruptedException interrupted) {
            throw new IllegalStateException(interrupted);
        }
        if (isWanted.test(response) && response instanceof EtcdResult.Done<T>(T value)) {
            return value;
        }
        throw new AssertionError("in the end: " + response);
    }
}
