package io.tamada.dcs.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.api.AlarmRequest;
import io.etcd.jetcd.api.AlarmType;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.StatusRequest;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.tamada.core.port.EtcdCluster.EtcdMemberStatus;
import io.tamada.core.port.EtcdCluster.EtcdResult;
import io.tamada.dcs.EtcdClientSettings;
import io.tamada.dcs.EtcdSpaceReclaimer;
import io.tamada.dcs.etcd.EtcdServer;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.KvResult;
import io.tamada.dcs.kv.Txn;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// An etcd that has been written full.
@Tag("slow")
final class EtcdUpkeepTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final String LARGE = "x".repeat(1 << 20);
    private static final long WORTH = 4L << 20;
    private static final int SNAPSHOT_COUNT = 200;

    @Test
    void anEtcdThatIsFullOfHistoryTakesWritesAgainAndTheLeaderIsDefragmentedLast() {
        List<EtcdServer> servers = EtcdServer.cluster(3, "--quota-backend-bytes", "20000000");
        try (EtcdConnection etcd =
                EtcdConnection.open(
                        EtcdClientSettings.plain(
                                servers.stream().map(EtcdServer::address).toList()))) {
            var free = new AtomicLong(1L << 20);
            EtcdSpaceReclaimer upkeep =
                    new EtcdSpaceReclaimer(
                            etcd.cluster(),
                            etcd.maintenance(),
                            WORTH,
                            SNAPSHOT_COUNT,
                            _ -> free.get());
            assertThat(upkeep.step()).as("nothing to do").isNull();
            assertThat(upkeep.isUrgent()).isFalse();
            while (write(etcd, LARGE) instanceof KvResult.Answered) {
                // Until it is full.
            }
            assertThat(write(etcd, "a little"))
                    .isInstanceOfSatisfying(
                            KvResult.NotApplied.class,
                            refused -> assertThat(refused.reason()).contains("space"));
            // As after two clients were refused at once, by different members.
            servers.forEach(EtcdUpkeepTest::raiseAlarm);
            assertThat(upkeep.step()).as("no disk has room for a copy").isNull();
            assertThat(upkeep.isUrgent()).as("only an operator can free the disk").isFalse();
            free.set(1L << 30);

            EtcdServer follower = servers.getLast().isLeader() ? servers.get(1) : servers.getLast();
            follower.freeze();
            try {
                assertThat(upkeep.step()).as("a member does not answer").isNull();
            } finally {
                follower.thaw();
            }
            assertThat(upkeep.isUrgent()).as("a timeout is retried soon").isTrue();

            List<String> done = new ArrayList<>();
            for (int i = 0;
                    i < 20 && !(write(etcd, "a little") instanceof KvResult.Answered);
                    i++) {
                done.add(String.valueOf(upkeep.step()));
            }
            assertThat(write(etcd, "a little")).isInstanceOf(KvResult.Answered.class);
            assertThat(done).filteredOn(step -> step.startsWith("defragmented")).hasSize(3);
            assertThat(done).anyMatch(step -> step.startsWith("moved"));
            assertThat(upkeep.step()).isNull();
            assertThat(upkeep.isUrgent()).isFalse();
        } finally {
            servers.forEach(EtcdServer::close);
        }
    }

    /// As with two nodes, of which one has a vote.
    @Test
    void aSoleVoterAndItsLearnerTakeWritesAgain() throws IOException {
        String[] small = {
            "--quota-backend-bytes", "20000000", "--snapshot-count=" + SNAPSHOT_COUNT
        };
        try (EtcdServer voter = EtcdServer.started(small);
                EtcdServer learner = EtcdServer.prepared("late", small);
                EtcdServer again = EtcdServer.prepared("again", small);
                EtcdConnection etcd = EtcdConnection.open(voter.settings())) {
            assertThat(etcd.cluster().addLearner(learner.peerUrl(), TIMEOUT))
                    .isInstanceOf(EtcdResult.Done.class);
            learner.join(List.of("e0=" + voter.peerUrl(), "late=" + learner.peerUrl()));
            learner.awaitReady();
            while (write(etcd, LARGE) instanceof KvResult.Answered) {
                // Until it is full.
            }
            EtcdSpaceReclaimer upkeep =
                    new EtcdSpaceReclaimer(
                            etcd.cluster(), etcd.maintenance(), WORTH, SNAPSHOT_COUNT, _ -> null);
            List<String> done = new ArrayList<>();
            for (int i = 0;
                    i < 20 && !(write(etcd, "a little") instanceof KvResult.Answered);
                    i++) {
                done.add(String.valueOf(upkeep.step()));
            }
            assertThat(voter.ctl("member", "list")).doesNotContain("late");
            assertThat(write(etcd, "a little"))
                    .as("%s", done)
                    .isInstanceOf(KvResult.Answered.class);
            assertThat(write(etcd, "more")).isInstanceOf(KvResult.Answered.class);

            assertThat(etcd.cluster().addLearner(again.peerUrl(), TIMEOUT))
                    .isInstanceOf(EtcdResult.Done.class);
            again.join(List.of("e0=" + voter.peerUrl(), "again=" + again.peerUrl()));
            again.awaitReady();
            assertThat(etcd.cluster().status("http://" + again.address(), TIMEOUT))
                    .as("the learner has not replayed the writes that filled etcd")
                    .matches(it ->
                            it instanceof EtcdResult.Done<EtcdMemberStatus>(var status)
                                    && status.databaseBytes() < WORTH);
        }
    }

    private static void raiseAlarm(EtcdServer server) {
        ManagedChannel channel =
                NettyChannelBuilder.forTarget(server.address().toString()).usePlaintext().build();
        try {
            var member = MaintenanceGrpc.newBlockingStub(channel);
            long id = member.status(StatusRequest.getDefaultInstance()).getHeader().getMemberId();
            member.alarm(
                    AlarmRequest.newBuilder()
                            .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                            .setMemberID(id)
                            .setAlarm(AlarmType.NOSPACE)
                            .build());
        } finally {
            channel.shutdownNow();
        }
    }

    private static KvResult<?> write(EtcdConnection etcd, String value) {
        Txn.Op put = new Txn.Op.Put(Bytes.utf8("/k"), Bytes.utf8(value), 0);
        return etcd.kv().txn(new Txn(List.of(), List.of(put), List.of()), TIMEOUT);
    }
}
