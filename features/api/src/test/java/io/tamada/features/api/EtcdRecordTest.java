package io.tamada.features.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.dcs.kv.Bytes;
import io.tamada.rest.api.UnavailableException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class EtcdRecordTest {
    private static final Bytes KEY = Bytes.utf8("/counter");
    private static final StoredCounter ZERO = new StoredCounter(0);

    record StoredCounter(int count) {
        StoredCounter next() {
            return new StoredCounter(count + 1);
        }
    }

    private final FakeCluster cluster = new FakeCluster();
    private final EtcdRecord<StoredCounter> counter =
            new EtcdRecord<>(cluster.access("a"), KEY, StoredCounter.class);

    @Test
    void anUpdateIsComputedAgainAfterAConcurrentWrite() throws UnavailableException {
        StoredCounter result =
                counter.update(
                        ZERO,
                        before -> {
                            if (before.equals(ZERO)) {
                                cluster.etcd.put(KEY, "{\"count\": 10}");
                            }
                            return before.next();
                        });
        assertThat(result.count()).isEqualTo(11);
        assertThat(counter.find()).isEqualTo(result);
    }

    @Test
    void anUpdateGivesUpIfOthersKeepWriting() {
        assertThatThrownBy(() ->
                        counter.update(
                                ZERO,
                                before -> {
                                    cluster.etcd.put(KEY, "{\"count\": 10}");
                                    return before.next();
                                }))
                .hasMessageContaining("keep changing");
    }

    @Test
    void aLaterFormatIsNeitherReadNorUpdated() throws UnavailableException {
        cluster.etcd.put(KEY, "{\"format\": 2, \"count\": 7}");
        assertThatThrownBy(counter::find).hasMessageContaining("later release");
        assertThatThrownBy(() -> counter.update(ZERO, StoredCounter::next))
                .hasMessageContaining("later release");
        assertThat(
                        new EtcdRecord<>(cluster.access("a"), KEY, StoredCounter.class, 2)
                                .read(ZERO)
                                .count())
                .isEqualTo(7);
    }

    @Test
    void aDamagedKeyIsNotReplacedByAnUpdate() throws UnavailableException {
        for (String damaged : List.of("{", "[]", "{\"count\": \"many\"}")) {
            cluster.etcd.put(KEY, damaged);
            assertThat(counter.find()).isNull();
            assertThatThrownBy(() -> counter.update(ZERO, StoredCounter::next))
                    .hasMessageContaining("/counter is damaged");
        }
    }

    @Test
    void anExpiringDocumentIsCreatedAndRemovedOnlyOnce() throws UnavailableException {
        counter.createExpiring(ZERO, Duration.ofMinutes(1));
        counter.createExpiring(ZERO.next(), Duration.ofMinutes(1));
        var stored = counter.stored();
        assertThat(stored.value()).isEqualTo(ZERO);
        assertThat(counter.remove(stored)).isTrue();
        assertThat(counter.remove(stored)).isFalse();
        counter.createExpiring(ZERO, Duration.ofMinutes(1));
        cluster.etcd.expireLeases();
        assertThat(counter.find()).isNull();
    }

    @Test
    void anUnreachableEtcdIsNotTakenForAnAbsentKey() {
        cluster.etcd.isDown = true;
        assertThatThrownBy(counter::find).isInstanceOf(UnavailableException.class);
    }
}
