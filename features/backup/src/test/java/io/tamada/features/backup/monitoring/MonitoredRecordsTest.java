package io.tamada.features.backup.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.ClusterKeys;
import io.tamada.features.api.ClusterScene;
import io.tamada.features.backup.RecordingKv;
import io.tamada.features.backup.member.BackupRecords;
import io.tamada.features.backup.report.ProofResult;
import io.tamada.features.backup.repository.BackupException;
import java.time.Instant;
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
}
