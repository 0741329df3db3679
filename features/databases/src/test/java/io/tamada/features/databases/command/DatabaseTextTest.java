package io.tamada.features.databases.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.databases.report.DatabaseDetails;
import io.tamada.features.databases.report.DatabaseSummary;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class DatabaseTextTest {

    private static final DatabaseDetails SHOP =
            new DatabaseDetails(
                    new DatabaseSummary(
                            "shop",
                            "shop_owner",
                            "ready",
                            0,
                            0,
                            List.of("cron", "web"),
                            null,
                            "main",
                            List.of(),
                            List.of(),
                            false,
                            false),
                    Instant.EPOCH,
                    false,
                    false,
                    List.of(login("web", "previous"), login("cron", "expired")),
                    null);

    private static DatabaseDetails.LoginDetails login(String application, String state) {
        return new DatabaseDetails.LoginDetails(
                "role", application, "DATABASE_URL", false, state, Instant.EPOCH, List.of());
    }

    @Test
    void theAdviceAfterARotationConcernsOnlyTheChosenApplication() {
        assertThat(DatabaseText.rotationAdvice(SHOP, "web", false))
                .contains("tamada db env web.", "tamada db rotate shop --app web --finish");
        assertThat(DatabaseText.rotationAdvice(SHOP, null, false))
                .contains("tamada db rotate shop --finish");
        assertThat(DatabaseText.rotationAdvice(SHOP, "cron", false))
                .contains("pg_terminate_backend")
                .doesNotContain("--finish");
    }
}
