package io.tamada.features.backup.standby;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.SyncState;
import io.tamada.core.member.Member;
import io.tamada.core.wal.Lsn;
import io.tamada.features.api.ClusterScene;
import java.util.List;
import org.junit.jupiter.api.Test;

class StandbyChoiceTest {

    private final ClusterScene scene = new ClusterScene();

    private List<String> candidates() {
        return StandbyChoice.candidates(scene.view).stream().map(it -> it.name().value()).toList();
    }

    @Test
    void aSynchronousStandbyIsSparedUnlessTheOtherIsFarBehind() {
        assertThat(candidates()).containsExactly("b", "c");

        scene.view = scene.view.withSync(new SyncState("a", List.of("b"), 0));
        assertThat(candidates()).containsExactly("c", "b");

        scene.change("a", it -> it.withWalLocation(new Lsn(1L << 30)));
        scene.change("b", it -> it.withReplayedLocation(new Lsn(1L << 30)));
        assertThat(candidates()).containsExactly("b", "c");
    }

    @Test
    void aStandbyMustStreamAndRunTamada() {
        scene.change("b", it -> it.withReplicationState(Member.IN_ARCHIVE_RECOVERY));
        scene.change("c", it -> it.withIdentity(null));

        assertThat(candidates()).isEmpty();
    }
}
