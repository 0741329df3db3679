package io.tamada.dcs.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.Departures;
import io.tamada.core.member.MemberName;
import io.tamada.core.membership.NodeAddress;
import io.tamada.core.membership.NodeId;
import io.tamada.core.membership.NodeRecord;
import io.tamada.core.port.ControlStore;
import io.tamada.core.port.EtcdCluster.EtcdResult;
import io.tamada.core.port.NodeRecords;
import io.tamada.core.port.TimeSource;
import io.tamada.dcs.EtcdDepartures;
import io.tamada.dcs.EtcdNodeRecords;
import io.tamada.dcs.PatroniControlStore;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv;
import io.tamada.dcs.kv.EtcdKv.RangeResult;
import io.tamada.dcs.kv.KeyRange;
import io.tamada.dcs.kv.KvResult;
import io.tamada.dcs.kv.Txn;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What the nodes' records and the turn promise, over whatever etcd a subclass provides.
@SuppressWarnings("NullAway.Init")
public abstract class NodeRecordsContract {

    private static final Duration IN_TIME = Duration.ofSeconds(5);
    private static final Duration TTL = Duration.ofSeconds(4);
    private static final NodeId A = new NodeId("a".repeat(32));
    private static final NodeId B = new NodeId("b".repeat(32));

    protected abstract EtcdKv etcd();

    protected abstract TimeSource clock();

    /// Lets so much time pass for etcd and its leases.
    protected abstract void pass(Duration duration);

    private String scope;
    private NodeRecords ofA;
    private NodeRecords ofB;

    @BeforeEach
    void twoNodes() {
        scope = "nodes-" + Long.toHexString(clock().now().nanos());
        ofA = new EtcdNodeRecords(etcd(), clock(), "service", scope);
        ofB = new EtcdNodeRecords(etcd(), clock(), "service", scope);
    }

    @Test
    void whatANodeWritesOthersRead() {
        NodeRecord a = record(A, "one", true);
        NodeRecord b = record(B, "two", false);
        assertThat(value(ofB.read(IN_TIME))).isEmpty();
        assertThat(value(ofA.write(a, IN_TIME))).isTrue();
        assertThat(value(ofB.write(b, IN_TIME))).isTrue();
        assertThat(value(ofB.read(IN_TIME))).containsExactly(a, b);
    }

    @Test
    void whatALaterVersionAddsIsPassedOverAndNonsenseIsLeftOut() {
        put("tamada/nodes/" + "c".repeat(32), "nonsense");
        put(
                "tamada/nodes/" + A,
                """
                {"name": "one", "host": "10.0.0.1", "api_port": 8008, "postgres_port": 5432,
                 "etcd_client_port": 2379, "etcd_peer_port": 2380, "written_ms": 7,
                 "colour": {"of": ["the", "future"]}}
                """);
        assertThat(value(ofA.read(IN_TIME)))
                .containsExactly(
                        new NodeRecord(
                                A,
                                new MemberName("one"),
                                new NodeAddress("10.0.0.1", 8008, 5432, 2379, 2380),
                                false,
                                false,
                                List.of(),
                                7));
    }

    @Test
    void aNodeThatIsForgottenLeavesNeitherRecordNorMemberKey() {
        NodeRecord a = record(A, "one", true);
        value(ofA.write(a, IN_TIME));
        put("members/one", "{}");
        put("members/two", "{}");
        assertThat(value(ofB.forget(a, IN_TIME))).isTrue();
        assertThat(keys()).containsExactly("members/two", "tamada/departed/one");
        assertThat(value(ofB.forget(a, IN_TIME))).isFalse();
    }

    @Test
    void theMemberKeyStaysWhenAnotherNodeHasTheNameByNow() {
        NodeRecord before = record(A, "one", true);
        value(ofA.write(before, IN_TIME));
        value(ofB.write(record(B, "one", true), IN_TIME));
        put("members/one", "{}");
        assertThat(value(ofB.forget(before, IN_TIME))).isTrue();
        assertThat(keys())
                .containsExactly("members/one", "tamada/nodes/" + B, "tamada/removed/" + A);
    }

    @Test
    void aRemovedNodeIsMarkedAsLeavingAndCannotWriteItsRecordUntilItIsReadmitted() {
        NodeRecord a = record(A, "db-1", true);
        EtcdDepartures departures = new EtcdDepartures(etcd(), "service", scope);
        value(ofA.write(a, IN_TIME));

        assertThat(value(departures.remove(a.name(), List.of(a), IN_TIME))).isTrue();
        assertThat(value(ofA.write(a, IN_TIME))).isFalse();
        assertThat(value(ofB.read(IN_TIME))).containsExactly(a.leaving());
        assertThat(view().hasLeft("db-1")).isTrue();
        assertThat(view().hasLeft("db_1")).as("the name of its slot").isTrue();
        assertThat(view().departures().removed()).containsExactly(A.value());

        value(departures.readmit(a.name(), A.value(), IN_TIME));
        assertThat(view().departures()).isEqualTo(Departures.NONE);
        assertThat(value(ofA.write(a, IN_TIME))).isTrue();
    }

    @Test
    void aMemberThatHasRegisteredAgainIsNotRemoved() {
        put("members/one", "{}");
        EtcdDepartures departures = new EtcdDepartures(etcd(), "service", scope);

        assertThat(value(departures.remove(new MemberName("one"), List.of(), IN_TIME))).isFalse();
        assertThat(keys()).containsExactly("members/one");
    }

    private ClusterView view() {
        var sight = new PatroniControlStore(etcd(), "service", scope).read(IN_TIME);
        return ((ControlStore.ClusterReadResult.Seen) sight).view();
    }

    @Test
    void oneNodeHasTheTurnAndKeepsItAsLongAsItAsks() {
        assertThat(value(ofA.holdLock(A, TTL, IN_TIME))).isTrue();
        for (int i = 0; i < 3; i++) {
            pass(Duration.ofSeconds(2));
            assertThat(value(ofB.holdLock(B, TTL, IN_TIME))).isFalse();
            assertThat(value(ofA.holdLock(A, TTL, IN_TIME))).isTrue();
        }
        ofB.releaseLock(IN_TIME);
        assertThat(value(ofB.holdLock(B, TTL, IN_TIME))).as("it was not B's to give").isFalse();
        ofA.releaseLock(IN_TIME);
        assertThat(value(ofB.holdLock(B, TTL, IN_TIME))).isTrue();
        assertThat(value(ofA.holdLock(A, TTL, IN_TIME))).isFalse();
    }

    @Test
    void theTurnOfASilentNodeEndsByItself() {
        assertThat(value(ofA.holdLock(A, TTL, IN_TIME))).isTrue();
        pass(TTL.plusSeconds(2));
        assertThat(value(ofB.holdLock(B, TTL, IN_TIME))).isTrue();
    }

    @Test
    void whoReadsTheClusterPassesOverAllOfThis() {
        value(ofA.write(record(A, "one", true), IN_TIME));
        value(ofA.holdLock(A, TTL, IN_TIME));
        assertThat(new PatroniControlStore(etcd(), "service", scope).read(IN_TIME))
                .isInstanceOfSatisfying(
                        PatroniControlStore.ClusterReadResult.Seen.class,
                        seen -> assertThat(seen.view().members()).isEmpty());
    }

    private static NodeRecord record(NodeId id, String name, boolean wantsVote) {
        return new NodeRecord(
                id,
                new MemberName(name),
                new NodeAddress("fd00::1", 8008, 5432, 2379, 2380),
                wantsVote,
                !wantsVote,
                List.of(new NodeRecord.Unreachable(B, 1_800_000_000_000L)),
                1_800_000_000_123L);
    }

    private void put(String name, String value) {
        Txn.Op put =
                new Txn.Op.Put(Bytes.utf8("/service/" + scope + "/" + name), Bytes.utf8(value), 0);
        assertThat(etcd().txn(new Txn(List.of(), List.of(put), List.of()), IN_TIME))
                .isInstanceOf(KvResult.Answered.class);
    }

    private List<String> keys() {
        String prefix = "/service/" + scope + "/";
        return etcd().range(new KeyRange.Prefix(Bytes.utf8(prefix)), IN_TIME)
                        instanceof KvResult.Answered<RangeResult>(RangeResult answer)
                ? answer.kvs().stream().map(k -> k.key().text().substring(prefix.length())).toList()
                : List.of("no answer");
    }

    private static <T> T value(EtcdResult<T> response) {
        if (response instanceof EtcdResult.Done<T>(T value)) {
            return value;
        }
        throw new AssertionError(response);
    }
}
