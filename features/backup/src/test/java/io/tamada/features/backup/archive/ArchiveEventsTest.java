package io.tamada.features.backup.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.EventKind;
import io.tamada.features.api.FakeCluster;
import io.tamada.features.api.MemoryEtcd;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.member.BackupRecords;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ArchiveEventsTest {

    private final FakeCluster cluster = new FakeCluster();
    private final MemoryEtcd kv = cluster.etcd;
    private final List<EventKind> recorded = new ArrayList<>();

    private ArchiveEvents newLeader() {
        return new ArchiveEvents(
                "a",
                (kind, _) -> recorded.add(kind),
                new BackupRecords(cluster.access("db1"), RepositoryNumber.FIRST));
    }

    @Test
    void theNextLeaderDoesNotRepeatAFailureThatBeganWhileEtcdWasUnreachable() {
        ArchiveEvents first = newLeader();
        kv.isDown = true;
        first.failing("timeout");
        kv.isDown = false;
        first.failing("timeout");

        newLeader().failing("timeout");

        assertThat(recorded).containsExactly(EventKind.ARCHIVE_FAILING);
    }

    @Test
    void theNextLeaderReportsANewFailureAfterARecoveryWhileEtcdWasUnreachable() {
        ArchiveEvents first = newLeader();
        first.failing("timeout");
        kv.isDown = true;
        first.working();
        kv.isDown = false;
        first.working();

        newLeader().failing("timeout");

        assertThat(recorded)
                .containsExactly(
                        EventKind.ARCHIVE_FAILING,
                        EventKind.ARCHIVE_RECOVERED,
                        EventKind.ARCHIVE_FAILING);
    }

    @Test
    void anUnchangedStateSendsNoRequest() {
        ArchiveEvents leader = newLeader();
        leader.failing("timeout");
        int before = kv.requests();

        leader.failing("timeout");

        assertThat(kv.requests()).isEqualTo(before);
    }
}
