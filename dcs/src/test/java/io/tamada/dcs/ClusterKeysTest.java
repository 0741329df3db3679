package io.tamada.dcs;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.member.MemberName;
import io.tamada.dcs.kv.Bytes;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ClusterKeysTest {

    private final ClusterKeys keys = new ClusterKeys("service", "shop");

    private Duration timeout(String key, @Nullable String value) {
        return keys.wakeDelay(
                Bytes.utf8("/service/shop/" + key), value == null ? null : Bytes.utf8(value));
    }

    private Duration timeout(String state, String role, String replication) {
        return timeout(
                "members/b",
                """
                {"conn_url": "postgres://b/postgres", "api_url": "http://b/patroni",
                 "state": "%s", "role": "%s", "replication_state": "%s"}\
                """
                        .formatted(state, role, replication));
    }

    @Test
    void whatOthersWaitForIsHeardAtOnce() {
        assertThat(timeout("leader", "b")).isZero();
        assertThat(timeout("failover", "{}")).isZero();
        assertThat(timeout("members/b", null)).isZero();
        assertThat(timeout("running", "master", "")).isZero();
        assertThat(timeout("running", "replica", "streaming")).isZero();
    }

    @Test
    void durableOperationsDoNotConcernTheLoop() {
        Bytes lock = Bytes.utf8(keys.activeOperations.text() + "locks/servers");

        assertThat(lock.startsWith(keys.prefix())).isTrue();
        assertThat(keys.wakes(new MemberName("a"), lock, null, Bytes.utf8("0a1b2c3d"))).isFalse();
        assertThat(keys.operationRecords.startsWith(keys.prefix())).isFalse();
    }

    @Test
    void aMemberThatServesNobodyWaitsLongerThanARace() {
        Duration race = timeout("leader", null);

        assertThat(race).isPositive();
        assertThat(timeout("stopped", "replica", "")).isGreaterThan(race);
        assertThat(timeout("running", "replica", "in archive recovery")).isGreaterThan(race);
        assertThat(timeout("members/b", "no JSON")).isGreaterThan(race);
    }
}
