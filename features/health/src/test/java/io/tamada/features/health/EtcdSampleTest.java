package io.tamada.features.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.api.Diagnosis.Grade;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class EtcdSampleTest {

    static EtcdSample sample(int hasLeader, int changes, int fast, int all) {
        return Objects.requireNonNull(
                EtcdSample.parse(
                        """
                        # HELP etcd_server_has_leader Whether or not a leader exists.
                        etcd_disk_wal_fsync_duration_seconds_bucket{le="0.512"} %d
                        etcd_disk_wal_fsync_duration_seconds_bucket{le="+Inf"} %d
                        etcd_disk_wal_fsync_duration_seconds_sum 1.5
                        etcd_server_has_leader %d
                        etcd_server_id{server_id="a b"} 1
                        etcd_server_leader_changes_seen_total %d
                        etcd_server_proposals_committed_total 1.2e+06
                        """
                                .formatted(fast, all, hasLeader, changes)));
    }

    @Test
    void onlyRecentProblemsAreReported() {
        EtcdSample earlier = sample(1, 9, 50, 100);
        assertThat(sample(1, 12, 1045, 1100).finding(earlier).grade()).isEqualTo(Grade.OK);
        assertThat(sample(1, 13, 1050, 1100).finding(earlier).summary()).contains("leader 4 times");
        assertThat(sample(1, 9, 1030, 1100).finding(earlier).summary()).startsWith("20 of 1000");
        assertThat(sample(0, 9, 50, 100).finding(earlier).grade()).isEqualTo(Grade.FAIL);
        assertThat(sample(1, 9, 79, 130).finding(earlier).grade()).isEqualTo(Grade.OK);
    }

    @Test
    void anotherResponseIsNotASample() {
        assertThat(EtcdSample.parse("404 page not found")).isNull();
        assertThat(EtcdSample.parse("etcd_server_has_leader")).isNull();
    }
}
