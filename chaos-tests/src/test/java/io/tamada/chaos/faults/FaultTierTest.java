package io.tamada.chaos.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicContainer;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/// The long tier: every row of the table, repeated. `-Dtamada.faults.row=REGEX` chooses rows,
/// `-Dtamada.faults.repeats=N` says how often. What it has shown is printed at the end and stays in
/// target/faults/report.md.
@EnabledIfSystemProperty(named = "tamada.faults", matches = "true")
class FaultTierTest {

    private static final Results RESULTS = new Results();
    private static Tier tier;

    @BeforeAll
    static void begin() {
        tier = new Tier();
    }

    @AfterAll
    static void end() {
        tier.close();
        RESULTS.print();
    }

    @TestFactory
    List<DynamicContainer> rows() {
        List<DynamicContainer> rows = new ArrayList<>();
        FaultShare share = FaultShare.parse(System.getProperty("tamada.faults.share", "1/1"));
        for (Row row : Tier.chosen()) {
            rows.add(
                    DynamicContainer.dynamicContainer(
                            row.name(),
                            share.repeats(rows.size(), Tier.repeats(row))
                                    .mapToObj(n -> repeat(row, n))));
        }
        return rows;
    }

    private static DynamicTest repeat(Row row, int number) {
        String name = "%s, %s, %d".formatted(row.name(), row.variant(number).name(), number);
        return DynamicTest.dynamicTest(
                name,
                () -> {
                    row.hindrance(tier.machine())
                            .ifPresent(why -> {
                                System.out.println("skipped " + name + ": " + why);
                                Assumptions.abort(why);
                            });
                    RepeatResult result = RESULTS.add(tier.run(row, number));
                    assertThat(result.judgement().errors()).isEmpty();
                });
    }
}
