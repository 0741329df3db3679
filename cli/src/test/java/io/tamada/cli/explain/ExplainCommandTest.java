package io.tamada.cli.explain;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.cli.CommandLines;
import io.tamada.cli.explain.RuleCatalog.DocumentedRule;
import io.tamada.core.decision.RuleId;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ExplainCommandTest {

    private record ExplainOutput(int exitCode, String out, String err) {}

    private static ExplainOutput explain(String... codes) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        String[] arguments =
                Stream.concat(Stream.of("explain"), Stream.of(codes)).toArray(String[]::new);
        int exitCode =
                CommandLines.all()
                        .setOut(new PrintWriter(out))
                        .setErr(new PrintWriter(err))
                        .execute(arguments);
        return new ExplainOutput(exitCode, out.toString(), err.toString());
    }

    @Test
    void printsTheMessageTheMeaningAndTheAction() {
        ExplainOutput output = explain("E730");

        assertThat(output.exitCode()).isZero();
        assertThat(output.err()).isEmpty();
        assertThat(output.out())
                .startsWith("E730: " + RuleId.RACE_NOT_OURS.message() + "\n")
                .containsSubsequence(
                        "Meaning:\n  No member holds the leader lock",
                        "Action:\n",
                        "`tamada failover --candidate NAME`",
                        "Rule:      RACE_NOT_OURS\n",
                        "Log level: warning after 10 seconds\n",
                        "Manual:    docs/how-to/troubleshooting.md\n");
    }

    @Test
    void acceptsLowerCaseBracketsAndTheNameOfTheRule() {
        ExplainOutput expected = explain("E730");

        for (String form : List.of("e730", "[E730]", "E730:", "RACE_NOT_OURS", "race-not-ours")) {
            assertThat(explain(form)).as(form).isEqualTo(expected);
        }
    }

    @Test
    void explainsSeveralCodesOnceEachInTheGivenOrder() {
        assertThat(explain("D730", "S110", "d730").out())
                .isEqualTo(explain("D730").out() + "\n" + explain("S110").out());
    }

    @Test
    void noNameHidesAnotherRule() {
        RuleCatalog catalog = new RuleCatalog();

        for (DocumentedRule rule : catalog.all()) {
            assertThat(catalog.find(rule.name())).isEqualTo(rule);
            assertThat(catalog.find(rule.code())).isEqualTo(rule);
        }
    }

    @Test
    void listsEveryCodeWithItsMessageWithoutAnArgument() {
        ExplainOutput output = explain();

        assertThat(output.exitCode()).isZero();
        String unwrapped = output.out().replaceAll("\\s+", " ");
        for (DocumentedRule rule : new RuleCatalog().all()) {
            assertThat(unwrapped).contains(rule.code() + " " + rule.message());
        }
    }

    @Test
    void noLineIsWiderThan80Columns() {
        String[] codes =
                new RuleCatalog().all().stream().map(DocumentedRule::code).toArray(String[]::new);

        String all = explain(codes).out() + explain().out() + explain("E733").err();

        assertThat(all.lines().filter(line -> line.length() > 80)).isEmpty();
    }

    @Test
    void anUnknownCodeIsAnErrorThatSuggestsSimilarCodes() {
        ExplainOutput output = explain("E733");

        assertThat(output.exitCode()).isEqualTo(2);
        assertThat(output.out()).isEmpty();
        assertThat(output.err())
                .startsWith("CODE: found 'E733', expected a rule code")
                .contains("Similar codes:\n  E730 ");
        assertThat(explain("RACE_NOT_OUR").err()).contains("Similar codes:\n  E730 ");
    }

    @Test
    void anApiErrorCodeIsReferredToItsPage() {
        assertThat(explain("not_found").err())
                .contains("docs/reference/rest-conventions.md")
                .doesNotContain("Similar codes");
    }

    @Test
    void knownCodesAreExplainedEvenIfAnotherIsUnknown() {
        ExplainOutput output = explain("Z1", "E730");

        assertThat(output.exitCode()).isEqualTo(2);
        assertThat(output.out()).isEqualTo(explain("E730").out());
        assertThat(output.err()).contains("found 'Z1'");
    }
}
