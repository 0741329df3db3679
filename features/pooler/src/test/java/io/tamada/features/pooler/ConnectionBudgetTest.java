package io.tamada.features.pooler;

import static io.tamada.features.pooler.Fixtures.DEFAULT_SIZES;
import static io.tamada.features.pooler.Fixtures.SLOTS;
import static io.tamada.features.pooler.Fixtures.busy;
import static io.tamada.features.pooler.Fixtures.idle;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.postgres.pooler.PoolerRole;
import io.tamada.postgres.pooler.ServerLoad;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConnectionBudgetTest {

    private static final int AGENT_SESSIONS = 5;

    private static PoolLimits limits(List<PoolUsage> pools, int others, int poolers) {
        int own = pools.stream().mapToInt(PoolUsage::slots).sum();
        return ConnectionBudget.limits(
                DEFAULT_SIZES, pools, new ServerLoad(SLOTS, own + others), poolers);
    }

    /// All poolers decide on the same sample, and their pools reach the new size at once.
    @ParameterizedTest
    @CsvSource({
        // poolers, databases, clients of each, direct clients, least final size
        "1, 1, 100, 0, 25",
        "3, 1, 100, 0, 24",
        "1, 20, 5, 0, 3",
        "3, 20, 5, 0, 1",
        "2, 4, 25, 0, 8",
        "3, 2, 50, 50, 4",
    })
    void busyPoolsGrowAsFarAsTheServerAllows(
            int poolers, int databases, int clients, int direct, int leastSize) {
        int[] sizes = new int[poolers];
        for (int round = 0; round < 20; round++) {
            int used = AGENT_SESSIONS + direct + databases * Arrays.stream(sizes).sum();
            assertThat(used).as("round %d", round).isLessThanOrEqualTo(SLOTS.growthLimit());
            for (int i = 0; i < poolers; i++) {
                List<PoolUsage> pools =
                        Collections.nCopies(databases, busy("d", clients, sizes[i]));
                PoolLimits limits = limits(pools, used - databases * sizes[i], poolers);
                sizes[i] = Math.min(clients, limits.size() + limits.reserve());
            }
        }
        assertThat(Arrays.stream(sizes).min().orElseThrow()).isBetween(leastSize, 25);
    }

    /// Clients that are still authenticating are in no pool, and may then all arrive at once.
    @Test
    void thePasswordLookupsOfABurstDoNotEnlargeThePools() {
        PoolLimits unused = limits(List.of(), AGENT_SESSIONS, 2);
        int size = unused.size() + unused.reserve();
        var lookups = new PoolUsage("d", PoolerRole.NAME, 0, 0, 0, size, 0, 0, 0);

        PoolLimits limits = limits(Collections.nCopies(4, lookups), AGENT_SESSIONS, 2);

        assertThat(limits.size() + limits.reserve()).isEqualTo(size);
    }

    @Test
    void aSingleBusyPoolHasTheConfiguredLimits() {
        assertThat(limits(List.of(busy("d", 40, 20)), AGENT_SESSIONS, 1))
                .isEqualTo(PoolLimits.configured(DEFAULT_SIZES));
    }

    @Test
    void idleClientsOfOtherDatabasesDoNotLimitABusyPool() {
        assertThat(
                        limits(
                                        List.of(
                                                busy("d", 30, 15),
                                                idle("e", 30, 0),
                                                idle("f", 30, 0),
                                                idle("g", 30, 0)),
                                        5,
                                        1)
                                .size())
                .isEqualTo(20);
    }

    @Test
    void saturatedPoolsShrinkForANewOne() {
        PoolLimits limits =
                limits(
                        List.of(
                                busy("d", 30, 25),
                                busy("e", 30, 25),
                                busy("f", 30, 21),
                                busy("g", 30, 1)),
                        5,
                        1);
        assertThat(limits.size() + limits.reserve()).isEqualTo(17);
        assertThat(limits.lifetime()).isEqualTo(ConnectionBudget.SHRINKING_LIFETIME);
    }

    @Test
    void connectionsOfDatabasesWithoutClientsAreReleasedEarly() {
        assertThat(limits(Collections.nCopies(10, idle("d", 0, 1)), 5, 1).idleTimeout())
                .isEqualTo(PoolLimits.IDLE_TIMEOUT);
        assertThat(limits(Collections.nCopies(30, idle("d", 0, 1)), 5, 1).idleTimeout())
                .isLessThan(Duration.ofSeconds(1));
    }

    @Test
    void everyPoolKeepsOneConnectionOnAFullServer() {
        PoolLimits limits = limits(List.of(busy("d", 30, 2)), 98, 3);
        assertThat(limits.size()).isEqualTo(1);
        assertThat(limits.reserve()).isZero();
    }

    @Test
    void anOversizedPoolCanStillForwardACancelRequest() {
        PoolUsage cancelling = new PoolUsage("d", "app", 24, 0, 24, 24, 0, 1, 0);
        assertThat(2 * limits(List.of(cancelling), 75, 1).size()).isGreaterThan(24);
    }
}
