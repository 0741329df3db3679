package io.tamada.features.pooler;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PoolStatusTest {

    @Test
    void statisticsAreSummedForEachDatabaseThatHasServed() {
        var figures =
                PoolStatus.statistics(
                        List.of(
                                Map.of("database", "shop", "total_query_count", "7"),
                                Map.of("database", "typo", "total_query_count", "0")),
                        List.of(
                                Map.of("database", "shop", "cl_active", "2", "cl_waiting", "1"),
                                Map.of("database", "shop", "cl_active", "3"),
                                Map.of("database", "typo", "cl_waiting", "9")));
        PoolStatus status =
                new PoolStatus(
                        PoolStatus.PoolState.PAUSED,
                        6432,
                        "a",
                        "",
                        "1.24",
                        List.of("warning"),
                        figures);
        assertThat(figures).containsOnlyKeys("shop");
        assertThat(status.clients()).isEqualTo(6);
        assertThat(status.takesClients()).isTrue();
        assertThat(PoolStatus.parse(status.json())).isEqualTo(status);
    }

    @Test
    void theAnswerOfAnotherProgramIsNoStatus() {
        assertThat(PoolStatus.parse("{\"state\": \"running\", \"role\": \"primary\"}")).isNull();
        assertThat(PoolStatus.parse("<html>")).isNull();
    }
}
