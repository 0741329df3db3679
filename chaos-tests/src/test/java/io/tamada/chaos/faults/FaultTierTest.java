package io.tamada.chaos.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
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
        IntPredicate isInShare = share(Tier.chosen().stream().mapToInt(Tier::repeats).sum());
        int earlier = 0;
        for (Row row : Tier.chosen()) {
            int first = earlier;
            rows.add(
                    DynamicContainer.dynamicContainer(
                            row.name(),
                            IntStream.range(0, Tier.repeats(row))
                                    .filter(n -> isInShare.test(first + n))
                                    .mapToObj(n -> repeat(row, n))));
            earlier += Tier.repeats(row);
        }
        return rows;
    }

    /// `-Dtamada.faults.share=K/N` selects the K-th of N equal shares of all repeats.
    private static IntPredicate share(int repeats) {
        String text = System.getProperty("tamada.faults.share", "1/1");
        Matcher share = Pattern.compile("([1-9][0-9]{0,2})/([1-9][0-9]{0,2})").matcher(text);
        if (!share.matches()
                || Integer.parseInt(share.group(1)) > Integer.parseInt(share.group(2))) {
            throw new IllegalArgumentException(
                    "tamada.faults.share: found %s, expected K/N with K from 1 to N"
                            .formatted(text));
        }
        int chosen = Integer.parseInt(share.group(1));
        int shares = Integer.parseInt(share.group(2));
        return index -> index * shares / repeats + 1 == chosen;
    }

    private static DynamicTest repeat(Row row, int number) {
        String name = "%s, %s, %d".formatted(row.name(), row.variant(number).name(), number);
        return DynamicTest.dynamicTest(
                name,
                () -> {
                    row.hindrance(tier.machine())
                            .ifPresent(
                                    why -> {
                                        System.out.println("skipped " + name + ": " + why);
                                        Assumptions.abort(why);
                                    });
                    RepeatResult result = RESULTS.add(tier.run(row, number));
                    assertThat(result.judgement().errors()).isEmpty();
                });
    }
}
