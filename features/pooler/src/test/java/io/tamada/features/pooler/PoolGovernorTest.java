package io.tamada.features.pooler;

import static io.tamada.features.pooler.Fixtures.busy;
import static io.tamada.features.pooler.Fixtures.idle;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.postgres.pooler.ServerProbe;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class PoolGovernorTest {

    private final Fixtures.ManualClock clock = new Fixtures.ManualClock();
    private final FakeProcess process = new FakeProcess();
    private final FakeServer server = new FakeServer();
    private final AtomicInteger wakes = new AtomicInteger();
    private final PoolGovernor governor =
            new PoolGovernor(process, clock, () -> false, wakes::incrementAndGet);

    private List<String> inspect(int release, PoolUsage... pools)
            throws ServerProbe.ProbeException {
        process.pools = List.of(pools);
        governor.configure(Fixtures.config(release), 1);
        governor.inspect(server);
        return process.takeCommands();
    }

    private Duration waitTimeoutAfterLoginTimeout(int release, PoolUsage... pools)
            throws ServerProbe.ProbeException {
        inspect(release, pools);
        assertThat(process.limits.waitTimeout()).isEqualTo(PoolLimits.WAIT_TIMEOUT);
        clock.advance(FailingLogins.LOGIN_TIMEOUT);
        inspect(release, pools);
        return process.limits.waitTimeout();
    }

    @Test
    void anUnusedPoolerDoesNotPollTheServer() throws ServerProbe.ProbeException {
        inspect(124, idle("shop", 0, 0));
        assertThat(server.loadQueries).isZero();
        inspect(124, idle("shop", 1, 0));
        assertThat(server.loadQueries).isOne();
        assertThat(governor.poolsInUse()).isOne();
    }

    @Test
    void onlyAPoolerThatHasBeenUnusedForAWhileIsInspectedLessOften()
            throws ServerProbe.ProbeException {
        clock.advance(PoolGovernor.UNUSED_AFTER.minusSeconds(1));
        inspect(124, idle("shop", 0, 0));
        assertThat(governor.interval()).isEqualTo(PoolGovernor.INTERVAL);

        clock.advance(Duration.ofSeconds(1));
        inspect(124, idle("shop", 0, 0));
        assertThat(governor.interval()).isEqualTo(PoolGovernor.UNUSED_INTERVAL);

        inspect(124, idle("shop", 1, 0));
        assertThat(governor.interval()).isEqualTo(PoolGovernor.INTERVAL);

        clock.advance(PoolGovernor.UNUSED_AFTER);
        governor.connected(server);
        assertThat(governor.interval()).as("after a failover").isEqualTo(PoolGovernor.INTERVAL);
    }

    @Test
    void anInspectionResumesLeftoverDatabases() throws ServerProbe.ProbeException {
        process.hasLeftoverDatabases = true;
        inspect(118);
        assertThat(process.hasLeftoverDatabases).isFalse();
    }

    @Test
    void aClientThatWaitsForALongResetGetsAnotherConnection() throws ServerProbe.ProbeException {
        inspect(124, new PoolUsage("shop", "app", 1, 1, 0, 1, 0, 0, 1));
        assertThat(process.limits.minimum()).isEqualTo(2);

        inspect(124, new PoolUsage("shop", "app", 9, 8, 1, 1, 0, 0, 1));
        assertThat(process.limits.minimum()).isZero();
    }

    @Test
    void idleConnectionsGiveWayToTheDropOfTheirDatabase() throws ServerProbe.ProbeException {
        assertThat(inspect(124, idle("shop", 0, 2))).isEmpty();
        server.locked = Set.of("shop");
        clock.advance(PoolGovernor.LOCK_CHECK_INTERVAL);

        assertThat(inspect(124, idle("shop", 1, 2))).isEmpty();
        assertThat(inspect(124, idle("shop", 0, 2))).containsExactly("reconnect shop");
    }

    @Test
    void aFullServerShrinksThePools() throws ServerProbe.ProbeException {
        inspect(124, busy("shop", 30, 10));
        assertThat(process.limits.size()).isEqualTo(20);
        governor.serverIsFull();
        assertThat(process.limits.size()).isOne();
    }

    @Test
    void anOldReleaseDisconnectsTheClientsOfAMissingDatabase() throws ServerProbe.ProbeException {
        assertThat(inspect(118, busy("shop", 1, 0), busy("shopp", 1, 0)))
                .containsExactly("disconnect shopp");
    }

    @Test
    void aNewReleaseForgetsAMissingDatabaseOnce() throws ServerProbe.ProbeException {
        assertThat(inspect(124, idle("dropped", 1, 0))).containsExactly("reconnect dropped");
        assertThat(inspect(124, idle("dropped", 1, 0))).isEmpty();
    }

    @Test
    void sessionsContinueInADatabaseThatAcceptsNoNewOnes() throws ServerProbe.ProbeException {
        server.databases = Set.of();
        assertThat(inspect(118, busy("shop", 2, 1))).isEmpty();
    }

    @Test
    void aRevokedPrivilegeClosesTheServerConnections() throws ServerProbe.ProbeException {
        assertThat(inspect(124, idle("shop", 1, 1))).isEmpty();
        server.grantsConnect = false;
        clock.advance(PoolGovernor.ACCESS_CHECK_INTERVAL);
        assertThat(inspect(124, idle("shop", 1, 1))).containsExactly("reconnect shop");
    }

    @Test
    void onlyChangedRulesWakeThePool() throws ServerProbe.ProbeException {
        for (String user : List.of("ann", "ann", "bob")) {
            server.rules = Fixtures.accepting(user);
            clock.advance(PoolGovernor.ACCESS_CHECK_INTERVAL);
            inspect(124);
        }
        assertThat(wakes).hasValue(2);
        assertThat(governor.rules()).isEqualTo(Fixtures.accepting("bob"));
    }

    @Test
    void anOldReleaseStopsWaitingForALoginThatKeepsFailing() throws ServerProbe.ProbeException {
        assertThat(waitTimeoutAfterLoginTimeout(118, busy("shop", 1, 0)))
                .isEqualTo(FailingLogins.SHORT_WAIT_TIMEOUT);
        inspect(118, idle("shop", 1, 0));
        assertThat(process.limits.waitTimeout()).isEqualTo(PoolLimits.WAIT_TIMEOUT);
    }

    @Test
    void clientsThatWaitForAnotherReasonAreNotDisconnected() throws ServerProbe.ProbeException {
        PoolUsage queueing = new PoolUsage("shop", "other", 30, 5, 25, 25, 0, 0, 6);
        assertThat(waitTimeoutAfterLoginTimeout(118, busy("shop", 1, 0), queueing))
                .isEqualTo(PoolLimits.WAIT_TIMEOUT);
        server.used = 95;
        assertThat(waitTimeoutAfterLoginTimeout(118, busy("shop", 1, 0)))
                .isEqualTo(PoolLimits.WAIT_TIMEOUT);
        server.used = 5;
        process.pause(Duration.ofMinutes(1), false);
        assertThat(waitTimeoutAfterLoginTimeout(118, busy("shop", 1, 0)))
                .isEqualTo(PoolLimits.WAIT_TIMEOUT);
    }
}
