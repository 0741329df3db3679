package io.tamada.core.decision;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.Facts;
import io.tamada.core.Scene;
import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.order.PoolerPause;
import io.tamada.core.order.ServerRequest;
import io.tamada.core.order.ServerRequestSlot;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.StopMode;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Lsn;
import java.util.List;
import org.junit.jupiter.api.Test;

class PoolerRulesTest {

    private static final Monotonic BEGUN = Facts.ago(1);
    static final PoolerPause REFUSED = new PoolerPause(BEGUN, BEGUN, "a report runs");
    private static final Action STOP = new Action.Instance(new PostgresCommand.Stop(StopMode.FAST));

    static Scene switchover() {
        return SwitchoverRulesTest.asked(SwitchoverRulesTest.begun(4000));
    }

    static Scene restart() {
        return Scene.leading()
                .requestProgress(
                        new ServerRequestProgress(
                                new ServerRequestSlot.Ticket(
                                        new ServerRequest.Restart(null), BEGUN, null),
                                ServerRequestProgress.RequestStage.PREPARING,
                                "",
                                true,
                                null,
                                Lsn.ZERO,
                                BEGUN,
                                null));
    }

    @Test
    void theServerStopsOnlyWhenThePoolersHavePausedForThisStop() {
        for (Scene scene : List.of(switchover(), restart())) {
            assertThat(
                            scene.pooling(new PoolerPause(Facts.ago(60), Facts.ago(60), null))
                                    .decide()
                                    .plan())
                    .contains(new Action.RenewLease(), new Action.PausePoolers(BEGUN, false))
                    .doesNotContain(STOP);
            assertThat(scene.pooling(new PoolerPause(BEGUN, BEGUN, null)).decide().plan())
                    .contains(STOP);
            Decision refused = scene.pooling(REFUSED).decide();
            assertThat(refused.plan()).doesNotContain(STOP);
            assertThat(refused.because()).contains("a report runs");
        }
    }

    @Test
    void aFailoverIsNotRefused() {
        assertThat(
                        switchover()
                                .failover(new FailoverRequest(null, "b", null, null, 60))
                                .pooling(REFUSED)
                                .decide()
                                .plan())
                .contains(STOP);
    }
}
