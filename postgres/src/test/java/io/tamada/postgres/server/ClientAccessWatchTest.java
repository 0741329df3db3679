package io.tamada.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.postgres.ProbeResultHolder;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.ServerStatusBuilder;
import io.tamada.core.time.Monotonic;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClientAccessWatchTest {

    private static final Monotonic NOW = new Monotonic(1);
    private static final ServerStatus STANDBY =
            ServerStatusBuilder.builder()
                    .inRecovery(true)
                    .slots(List.of())
                    .replication(List.of())
                    .build();

    private final ProbeResultHolder results = new ProbeResultHolder();
    private final ClientAccessWatch watch = new ClientAccessWatch(() -> NOW, results, () -> {});

    @Test
    void aFullServerKeepsItsRoleAfterTheSessionOfTheAgentWasTerminated() {
        watch.statusAnswered(STANDBY);

        watch.statusTerminated();
        assertThat(results.access().confirmedStatus(NOW)).isNull();

        watch.statusFoundServerFull();
        assertThat(results.access().confirmedStatus(NOW)).isEqualTo(STANDBY);
    }

    @Test
    void theRoleOfAFullServerIsUnknownAfterAnotherFailure() {
        watch.statusAnswered(STANDBY);

        watch.statusFailed();
        watch.statusFoundServerFull();

        assertThat(results.access().confirmedStatus(NOW)).isNull();
    }
}
