package io.tamada.features.observability.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ConfigChange;
import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.cluster.LeaderTerm;
import io.tamada.core.decision.RuleId;
import io.tamada.core.lease.LeaseState;
import io.tamada.core.member.MemberName;
import io.tamada.features.api.ClusterScene;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class FailoverAnnouncerTest implements ClusterChangeDetector.StoredCauseLookup {

    private final ClusterScene scene = new ClusterScene();
    private final FailoverAnnouncer first = announcer("b");
    private EventLog log =
            EventLog.EMPTY.withTold(
                    PublishedState.NOTHING.withLeader("a").withEpoch(10).withRevision(10));
    private LeaderTerm.@Nullable Transition end;
    private long remainingSeconds = 20;

    @Override
    public LeaderTerm.@Nullable Transition endOf(long epoch) {
        return end;
    }

    @Override
    public @Nullable ConfigChange lastConfigChange() {
        return null;
    }

    private FailoverAnnouncer announcer(String self) {
        return new FailoverAnnouncer(
                new MemberName(self),
                this,
                id ->
                        new LeaseState(
                                id, Duration.ofSeconds(30), Duration.ofSeconds(remainingSeconds)));
    }

    private List<String> news(FailoverAnnouncer announcer) {
        long before = log.last();
        scene.pass(1);
        log = announcer.apply(log, scene.snapshot(), Instant.EPOCH);
        return log.after(before).stream().map(ClusterEvent::message).toList();
    }

    @Test
    void oneStandbyAnnouncesTheFailoverOnceBeforeTheLeaseExpires() {
        assertThat(news(first)).isEmpty();
        assertThat(first.replacesLeader()).isFalse();

        remainingSeconds = 8;
        assertThat(news(announcer("c"))).isEmpty();
        assertThat(news(first))
                .singleElement()
                .asString()
                .contains("a failover from a is in progress", "within 9 s", "b or c takes over");
        assertThat(first.replacesLeader()).isTrue();

        scene.expireLeader();
        assertThat(news(first)).isEmpty();
    }

    @Test
    void aLeaseThatHasExpiredUnnoticedIsAnnouncedToo() {
        scene.expireLeader();
        assertThat(news(first)).singleElement().asString().endsWith("b or c takes over");
    }

    @Test
    void aSwitchoverOrShutdownIsNotAnnouncedAsAFailover() {
        FailoverAnnouncer former = announcer("a");
        scene.view =
                scene.view
                        .withLeader(null)
                        .withFailover(new FailoverRequest("a", "b", null, null, 11));
        assertThat(news(former)).isEmpty();

        scene.view = scene.view.withFailover(null);
        assertThat(news(former)).as("before the reason is recorded").isEmpty();
        end = new LeaderTerm.Transition("", RuleId.SHUTDOWN_HANDS_OVER.code(), "", "");
        assertThat(news(former)).isEmpty();

        end = new LeaderTerm.Transition("", RuleId.LEADER_STORAGE_HANDS_OVER.code(), "", "");
        assertThat(news(former)).hasSize(1);
    }

    @Test
    void anOutdatedViewAnnouncesNothing() {
        scene.expireLeader();
        log = log.withTold(log.told().withLeader("c").withEpoch(12).withRevision(12));
        assertThat(news(first)).isEmpty();
    }
}
