package io.tamada.cli.explain;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.cli.explain.RuleCatalog.DocumentedRule;
import io.tamada.features.api.ReferencePages;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// Generates `docs/reference/rules.md` from `RuleId`, `MembershipRule` and the resource
/// `rules.txt`. To update the page, run:
///
///     ./tamada test RulesDocumentTest -Dtamada.rules.write=true
class RulesDocumentTest {

    private static final String WRITE = "tamada.rules.write";
    private static final int WIDTH = 120;

    private static final String INTRODUCTION =
            """
            # Rule codes

            Every decision of the agent has a rule code, such as `E730`. This page says what each code means and what to do
            about it. `tamada explain E730` prints the same text, and needs no configuration or running cluster.

            The code appears in the log, in the metrics, in the REST API and in the output of `tamada why`. A code never
            changes its meaning and is never reused, so scripts and alerts should match the code and not the message. In the
            log, the message is often followed by a detail, such as a member name or a reason. `NAME` in a command stands for
            the name of a member, and `DATA_DIR` for its data directory.

            The test `RulesDocumentTest` generates this page from the rules and from the resource `rules.txt` of the `cli`
            module. Do not edit the page itself.

            ## Log levels

            | Log level | Meaning |
            |---|---|
            | warning | The decision is logged as a warning at once. |
            | warning after 10 seconds | The decision is normal for a moment and is logged as information. It is logged again as a warning if it persists. |
            | info | The decision is logged as information. |
            """;

    @Test
    void thePageIsUpToDate() throws IOException {
        ReferencePages.check(
                manual().resolve("reference/rules.md"), document(new RuleCatalog().all()), WRITE);
    }

    @Test
    void everyManualPageOfAnExplanationExists() {
        for (RuleExplanation entry : RuleExplanationReader.read()) {
            if (entry.manual() != null) {
                assertThat(manual().resolve(entry.manual())).as(entry.code()).isRegularFile();
            }
        }
    }

    private static Path manual() {
        return ReferencePages.root().resolve("docs");
    }

    private static String document(List<DocumentedRule> rules) {
        Map<String, List<DocumentedRule>> groups =
                rules.stream()
                        .collect(
                                Collectors.groupingBy(
                                        DocumentedRule::group,
                                        LinkedHashMap::new,
                                        Collectors.toList()));
        StringBuilder text = new StringBuilder(INTRODUCTION);
        groups.forEach((title, members) -> {
            text.append("\n## ").append(title).append("\n\n");
            text.append("| Code | Message | Log level |\n|---|---|---|\n");
            members.forEach(rule -> text.append(row(rule)));
            members.forEach(rule -> text.append(section(rule)));
        });
        return text.toString();
    }

    private static String row(DocumentedRule rule) {
        return "| [%s](#%s) | %s | %s |\n"
                .formatted(
                        rule.code(),
                        rule.code().toLowerCase(Locale.ROOT),
                        rule.message(),
                        rule.logLevel());
    }

    private static String section(DocumentedRule rule) {
        RuleExplanation explanation = rule.explanation();
        String manual = explanation.manual();
        String link = manual == null ? "" : " See [%s](../%s).".formatted(manual, manual);
        return "\n### %s\n\n> %s\n".formatted(rule.code(), rule.message())
                + paragraph("**Meaning:** " + explanation.meaning())
                + paragraph("**Action:** " + explanation.action() + link)
                + paragraph("Rule: `%s`. Log level: %s.".formatted(rule.name(), rule.logLevel()));
    }

    private static String paragraph(String text) {
        return "\n" + ParagraphWrapper.wrap("", text, WIDTH);
    }
}
