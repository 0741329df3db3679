package io.tamada.postgres.hooks;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.postgres.hooks.CallbackWatch.CallbackCall;
import io.tamada.postgres.hooks.CallbackWatch.CallbackEvent;
import io.tamada.postgres.hooks.CallbackWatch.CallbackRole;
import org.junit.jupiter.api.Test;

class CallbackWatchTest {

    private final CallbackWatch watch = new CallbackWatch();

    @Test
    void aServerThatIsFoundRunningHasStartedOnce() {
        assertThat(watch.answers("one", CallbackRole.PRIMARY))
                .isEqualTo(new CallbackCall(CallbackEvent.ON_START, "primary"));
        assertThat(watch.answers("one", CallbackRole.PRIMARY)).isNull();
    }

    @Test
    void aPromotionIsAChangeOfRole() {
        watch.answers("one", CallbackRole.REPLICA);
        assertThat(watch.answers("one", CallbackRole.PRIMARY))
                .isEqualTo(new CallbackCall(CallbackEvent.ON_ROLE_CHANGE, "primary"));
    }

    @Test
    void aDemotedServerIsStoppedAsAPrimaryAndComesBackWithAnotherRole() {
        watch.answers("one", CallbackRole.PRIMARY);
        assertThat(watch.stopped(false))
                .isEqualTo(new CallbackCall(CallbackEvent.ON_STOP, "primary"));
        assertThat(watch.answers("two", CallbackRole.REPLICA))
                .isEqualTo(new CallbackCall(CallbackEvent.ON_ROLE_CHANGE, "replica"));
    }

    @Test
    void aRestartByOrderIsNeitherAStopNorAStart() {
        watch.answers("one", CallbackRole.REPLICA);
        assertThat(watch.stopped(true)).isNull();
        assertThat(watch.answers("two", CallbackRole.REPLICA))
                .isEqualTo(new CallbackCall(CallbackEvent.ON_RESTART, "replica"));
        assertThat(watch.stopped(false))
                .isEqualTo(new CallbackCall(CallbackEvent.ON_STOP, "replica"));
        assertThat(watch.answers("three", CallbackRole.REPLICA))
                .isEqualTo(new CallbackCall(CallbackEvent.ON_START, "replica"));
    }

    @Test
    void aServerThatComesBackByItselfHasStarted() {
        watch.answers("one", CallbackRole.PRIMARY);
        assertThat(watch.answers("two", CallbackRole.PRIMARY))
                .isEqualTo(new CallbackCall(CallbackEvent.ON_START, "primary"));
    }

    @Test
    void nothingIsReloadedOrStoppedThatWasNeverSeen() {
        assertThat(watch.reloaded()).isNull();
        assertThat(watch.stopped(false)).isNull();
        watch.answers("one", CallbackRole.PRIMARY);
        assertThat(watch.reloaded())
                .isEqualTo(new CallbackCall(CallbackEvent.ON_RELOAD, "primary"));
    }

    @Test
    void aStandbyLeaderIsAReplicaFirst() {
        assertThat(watch.answers("one", CallbackRole.STANDBY_LEADER))
                .isEqualTo(new CallbackCall(CallbackEvent.ON_START, "replica"));
        assertThat(watch.answers("one", CallbackRole.STANDBY_LEADER))
                .isEqualTo(new CallbackCall(CallbackEvent.ON_ROLE_CHANGE, "standby_leader"));
        assertThat(watch.answers("one", CallbackRole.STANDBY_LEADER)).isNull();
        assertThat(watch.answers("two", CallbackRole.REPLICA))
                .isEqualTo(new CallbackCall(CallbackEvent.ON_ROLE_CHANGE, "replica"));
    }

    @Test
    void aPrimaryThatHandsOverWithoutAServerIsDemotedOnce() {
        assertThat(watch.steppedDown()).isNull();
        watch.answers("one", CallbackRole.PRIMARY);
        assertThat(watch.steppedDown())
                .isEqualTo(new CallbackCall(CallbackEvent.ON_ROLE_CHANGE, "demoted"));
        assertThat(watch.steppedDown()).isNull();
        assertThat(watch.answers("two", CallbackRole.REPLICA))
                .isEqualTo(new CallbackCall(CallbackEvent.ON_ROLE_CHANGE, "replica"));
    }
}
