package io.tamada.core.slot;

import static io.tamada.core.Facts.A;
import static io.tamada.core.Facts.B;
import static io.tamada.core.Facts.lsn;
import static io.tamada.core.Facts.primary;
import static io.tamada.core.Facts.replica;
import static io.tamada.core.slot.SlotScene.idle;
import static io.tamada.core.slot.SlotScene.leading;
import static io.tamada.core.slot.SlotScene.physical;
import static io.tamada.core.slot.SlotScene.standby;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.postgres.PostgresCommand.DropSlot;
import io.tamada.core.slot.SlotPlan.NoticeReason;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ArchiveSlotTest {

    private static final String MANAGED = "\"$PWD.tamada\"/backup/pgbackrest-archive %p";
    private static final DropSlot DROP = new DropSlot(ArchiveSlot.NAME);

    @Test
    void theSlotIsKeptOnlyWithTheManagedCommand() {
        assertThat(withSlot(leading(primary(A)), MANAGED).oldIdle().commands()).isEmpty();
        assertThat(withSlot(standby(replica(A), primary(B)), MANAGED).oldIdle().commands())
                .doesNotContain(DROP);
        assertThat(withSlot(leading(primary(A)), "true").commands()).containsExactly(DROP);
        assertThat(withSlot(standby(replica(A), primary(B)), "cp %p /a").commands()).contains(DROP);
    }

    @Test
    void theSlotIsNotPublished() {
        SlotFacts facts = withSlot(leading(primary(A)), MANAGED).facts();
        assertThat(SlotPlan.status(facts, lsn(5000)).slots()).containsOnlyKeys("a");
    }

    @Test
    void aLostSlotIsDropped() {
        SlotScene scene =
                withSlot(leading(primary(A)), MANAGED)
                        .slots(physical(ArchiveSlot.NAME, null, false, true));
        assertThat(scene.commands()).containsExactly(DROP);
        assertThat(scene.reasons()).containsExactly(NoticeReason.LOST);
    }

    @ParameterizedTest
    @CsvSource({"8000, 2000, false", "9100, 900, true", "100, 60, true", "60, 0, false"})
    void theSlotIsDroppedBeforeItFillsTheDisk(long retainedMb, long freeMb, boolean isDropped) {
        SlotScene scene =
                withSlot(leading(primary(A)), MANAGED)
                        .written(retainedMb << 20)
                        .walHeadroom(freeMb << 20);
        assertThat(scene.commands().contains(DROP)).isEqualTo(isDropped);
    }

    private static SlotScene withSlot(SlotScene scene, String command) {
        ClusterConfig config = ClusterConfig.DEFAULTS;
        var parameters = new TreeMap<>(Map.of("archive_command", command));
        return scene.config(config.withPostgres(config.postgres().withParameters(parameters)))
                .slots(idle(ArchiveSlot.NAME, 1));
    }
}
