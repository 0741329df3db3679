package io.tamada.features.observability.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.api.DivergedWalReport;
import io.tamada.features.api.DivergedWalReport.AbandonedDetails;
import io.tamada.features.api.DivergedWalReport.AbandonedTimeline;
import io.tamada.features.api.DivergedWalReport.ChangedTable;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class DivergedWalTextTest {

    private static final Instant EXPIRY = Instant.parse("2027-01-11T01:02:03Z");

    @Test
    void showsTheTablesAndTheCommand() {
        var table = new ChangedTable("shop", "public.a\033b", 2, 3, 0, 1, false);

        assertThat(text(new AbandonedDetails("/kept", List.of(table), "tamada restore", null)))
                .isEqualTo(
                        """

                        Diverged WAL on db1:
                          A summary.
                            public.a b in the database shop: 2 transactions; rows: 3 inserted, 0 updated, 1 deleted
                          The WAL is kept in /kept until 2027-01-11T01:02:03.000Z.
                          To start a temporary server that has these transactions, run on db1:
                            tamada restore
                        """);
    }

    @Test
    void saysWhySomethingIsNotShown() {
        assertThat(text(new AbandonedDetails("/kept", List.of(), null, "There is no backup.")))
                .endsWith("  There is no backup.\n");
        assertThat(text(null)).contains("A summary.", "only with credentials");
    }

    private static String text(@Nullable AbandonedDetails details) {
        var timeline =
                new AbandonedTimeline(
                        "name", 1, "0/50", 8192, EXPIRY, 2L, null, null, "A summary.", details);
        return DivergedWalText.of(Map.of("db1", new DivergedWalReport(List.of(timeline))));
    }
}
