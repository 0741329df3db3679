package io.tamada.features.backup.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.micronaut.http.annotation.Header;
import io.tamada.dcs.ClusterKeys;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv;
import io.tamada.dcs.kv.KeyRange;
import io.tamada.dcs.kv.KvResult;
import io.tamada.dcs.kv.Txn;
import io.tamada.features.api.ClusterScene;
import io.tamada.features.backup.member.BackupRecords;
import io.tamada.features.backup.report.ProofResult;
import io.tamada.features.backup.repository.BackupException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class MonitoredRecordsTest {

    private static final ProofResult PROOF =
            new ProofResult(true, Instant.EPOCH, "b", "", 1, 1, 1, "", null);

    private final RecordingKv kv = new RecordingKv();
    private final BackupRecords etcd = new BackupRecords(kv, new ClusterKeys("service", "main"));
    private final ClusterScene clock = new ClusterScene();
    private final MonitoredRecords leader = new MonitoredRecords();

    private static CatalogSummary readAt(long second) {
        return new CatalogSummary(
                "/mnt/backup",
                Instant.ofEpochSecond(second),
                null,
                null,
                null,
                null,
                null,
                0,
                true);
    }

    private void run(int seconds, @Nullable CatalogSummary own) {
        for (int i = 0; i < seconds; i++) {
            if (leader.isDue(clock.now())) {
                leader.sync(etcd, clock.now(), own);
            }
            clock.pass(1);
        }
    }

    @Test
    void anIdleLeaderSendsOneRequestAMinute() {
        run(60, readAt(1));
        kv.requests = 0;

        run(600, readAt(1));

        assertThat(kv.requests).isEqualTo(10);
    }

    @Test
    void aNewLeaderAdoptsTheNewerSummaryOfItsPredecessor() throws BackupException {
        run(1, readAt(1));
        leader.forget();
        etcd.write(ProofResult.RECORD, PROOF);
        new MonitoredRecords().sync(etcd, clock.now(), readAt(2));

        run(1, readAt(1));

        assertThat(leader.stored()).isEqualTo(new MonitoredRecords.StoredRecords(readAt(2), PROOF));
        assertThat(etcd.read(CatalogSummary.RECORD, CatalogSummary.class)).isEqualTo(readAt(2));
    }

    @Test
    void theCopiesRemainWhileEtcdIsUnreachable() throws BackupException {
        etcd.write(ProofResult.RECORD, PROOF);
        run(60, readAt(1));
        kv.isDown = true;

        run(120, readAt(2));
        assertThat(leader.stored()).isEqualTo(new MonitoredRecords.StoredRecords(readAt(1), PROOF));

        kv.isDown = false;
        run(10, readAt(2));
        assertThat(etcd.read(CatalogSummary.RECORD, CatalogSummary.class)).isEqualTo(readAt(2));
    }

    /// Stores single keys, and counts the requests.
    private static final class RecordingKv implements EtcdKv {

        private static final Header HEADER = new Header(1, 1, 1, 1);

        private final Map<Bytes, Bytes> values = new HashMap<>();
        private int requests;
        private boolean isDown;

        @Override
        public KvResult<RangeResult> range(KeyRange range, Duration timeout) {
            Bytes key = ((KeyRange.Key) range).key();
            Bytes value = values.get(key);
            return answer(
                    new RangeResult(
                            HEADER,
                            value == null
                                    ? List.of()
                                    : List.of(new KeyValue(key, value, 1, 1, 0))));
        }

        @Override
        public KvResult<TxnResult> txn(Txn txn, Duration timeout) {
            if (!isDown && txn.then().getFirst() instanceof Txn.Op.Put(var key, var value, _)) {
                values.put(key, value);
            }
            return answer(new TxnResult(HEADER, true, List.of()));
        }

        private <T> KvResult<T> answer(T result) {
            requests++;
            return isDown ? new KvResult.Unknown<>("timeout") : new KvResult.Answered<>(result);
        }

        @Override
        public KvResult<GrantResult> leaseGrant(long ttlSeconds, Duration timeout) {
            throw new UnsupportedOperationException();
        }

        @Override
        public KvResult<LeaseRenewal> leaseKeepAliveOnce(long leaseId, Duration timeout) {
            throw new UnsupportedOperationException();
        }
    }
}
