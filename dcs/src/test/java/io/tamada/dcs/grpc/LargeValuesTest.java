package io.tamada.dcs.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.port.ControlStore;
import io.tamada.dcs.PatroniControlStore;
import io.tamada.dcs.etcd.EtcdServer;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv;
import io.tamada.dcs.kv.KeyRange;
import io.tamada.dcs.kv.KvResult;
import io.tamada.dcs.kv.Txn;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Reads values of the largest size that etcd accepts.
@Tag("slow")
final class LargeValuesTest {

    private static final Duration SOON = Duration.ofSeconds(20);
    private static final String NESTED = "{\"z\":[" + "[[]],".repeat(290_000) + "0]}";
    private static final String TEXT = "x".repeat(1_400_000);

    private final EtcdServer server = EtcdServer.started();
    private final EtcdConnection etcd = EtcdConnection.open(server.settings());

    @AfterEach
    void stop() {
        etcd.close();
        server.close();
    }

    private static Bytes key(String name) {
        return Bytes.utf8("/service/a/" + name);
    }

    private void put(String name, String value) {
        var put = new Txn.Op.Put(key(name), Bytes.utf8(value), 0);
        assertThat(etcd.kv().txn(new Txn(List.of(), List.of(put), List.of()), SOON))
                .isInstanceOf(KvResult.Answered.class);
    }

    private ClusterView view() {
        var store = new PatroniControlStore(etcd.kv(), "service", "a");
        return ((ControlStore.ClusterReadResult.Seen) store.read(SOON)).view();
    }

    private static String joined(int count, IntFunction<String> item) {
        return IntStream.rangeClosed(1, count).mapToObj(item).collect(Collectors.joining(","));
    }

    @Test
    void theLargestLegitimateValuesAreReadWhole() {
        put(
                "history",
                "[%s]"
                        .formatted(
                                joined(
                                        16_000,
                                        "[%d,1234567890,\"no recovery target specified\",\"2024-01-01T00:00:00.000000+00:00\",\"node1\"]"
                                                ::formatted)));
        put(
                "config",
                "{\"postgresql\":{\"parameters\":{%s}}}"
                        .formatted(joined(35_000, "\"my.p%d\":1"::formatted)));

        ClusterView view = view();
        assertThat(view.history().entries()).hasSize(16_000);
        assertThat(Objects.requireNonNull(view.config()).postgres().parameters()).hasSize(35_000);
    }

    @Test
    void aKeyWhoseValueIsTooLargeStillExists() {
        List.of("leader", "initialize", "sync").forEach(name -> put(name, NESTED));

        ClusterView view = view();
        assertThat(Objects.requireNonNull(view.leader()).toString()).hasSizeLessThan(200);
        assertThat(view.initialization()).isInstanceOf(Initialization.InProgress.class);
        assertThat(view.sync()).isEqualTo(SyncState.UNREADABLE);
    }

    @Test
    void largeValuesShareOneLimitAndDisplaceNoSmallValue() {
        IntStream.range(0, 10).forEach(n -> put("junk" + n, TEXT));
        put("leader", "b");
        var read =
                new Txn(
                        List.of(),
                        List.of(new Txn.Op.Get(new KeyRange.Prefix(key("")))),
                        List.of());
        var outer = new Txn(List.of(), List.of(new Txn.Op.Nested(read)), List.of());

        var result = (KvResult.Answered<EtcdKv.TxnResult>) etcd.kv().txn(outer, SOON);
        var nested = (Txn.Response.NestedDone) result.value().responses().getFirst();
        List<EtcdKv.KeyValue> keys = ((Txn.Response.Got) nested.responses().getFirst()).kvs();
        assertThat(keys).hasSize(11);
        assertThat(keys.stream().filter(it -> it.value().length() == TEXT.length()).count())
                .isEqualTo(2);
        assertThat(keys.getLast().value().text()).isEqualTo("b");
    }

    @Test
    void tooManyKeysFailTheReadInsteadOfHidingOne() {
        IntStream.range(0, 4).forEach(n -> put(n + TEXT, ""));

        assertThat(etcd.kv().range(new KeyRange.Prefix(key("")), Duration.ofSeconds(1)))
                .isNotInstanceOf(KvResult.Answered.class)
                .asString()
                .contains("too many keys");
    }
}
