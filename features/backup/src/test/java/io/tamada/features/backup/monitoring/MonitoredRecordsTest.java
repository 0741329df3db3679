package io.tamada.features.backup.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.api.ClusterScene;
import io.tamada.features.api.FakeCluster;
import io.tamada.features.api.MemoryEtcd;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.member.BackupRecords;
import io.tamada.features.backup.report.ProofResult;
import io.tamada.rest.api.UnavailableException;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class MonitoredRecordsTest {

    private static final ProofResult PROOF =
            new ProofResult(true, Instant.EPOCH, "b", "", 1, 1, 1, "", null);

    private final FakeCluster cluster = new FakeCluster();
    private final MemoryEtcd kv = cluster.etcd;
    private final BackupRecords records =
            new BackupRecords(cluster.access("db1"), RepositoryNumber.FIRST);
    private final ClusterScene clock = new ClusterScene();
    private final MonitoredRecords leader = new MonitoredRecords(records);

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
                leader.sync(clock.now(), own);
            }
            clock.pass(1);
        }
    }

    @Test
    void anIdleLeaderSendsOneRequestAMinute() {
        run(60, readAt(1));
        int before = kv.requests();

        run(600, readAt(1));

        assertThat(kv.requests() - before).isEqualTo(10);
    }

    @Test
    void aNewLeaderAdoptsTheNewerSummaryOfItsPredecessor() throws UnavailableException {
        run(1, readAt(1));
        leader.forget();
        records.of(ProofResult.RECORD, ProofResult.class).write(PROOF);
        new MonitoredRecords(records).sync(clock.now(), readAt(2));

        run(1, readAt(1));

        assertThat(leader.stored()).isEqualTo(new MonitoredRecords.StoredRecords(readAt(2), PROOF));
        assertThat(records.of(CatalogSummary.RECORD, CatalogSummary.class).find())
                .isEqualTo(readAt(2));
    }

    @Test
    void theCopiesRemainWhileEtcdIsUnreachable() throws UnavailableException {
        records.of(ProofResult.RECORD, ProofResult.class).write(PROOF);
        run(60, readAt(1));
        kv.isDown = true;

        run(120, readAt(2));
        assertThat(leader.stored()).isEqualTo(new MonitoredRecords.StoredRecords(readAt(1), PROOF));

        kv.isDown = false;
        run(10, readAt(2));
        assertThat(records.of(CatalogSummary.RECORD, CatalogSummary.class).find())
                .isEqualTo(readAt(2));
    }
}
