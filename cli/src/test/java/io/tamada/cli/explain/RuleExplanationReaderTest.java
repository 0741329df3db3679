package io.tamada.cli.explain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.cli.CommandLines;
import io.tamada.core.decision.RuleId;
import io.tamada.core.membership.MembershipRule;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class RuleExplanationReaderTest {

    private static final List<String> CODES =
            Stream.concat(
                            Stream.of(RuleId.values()).map(RuleId::code),
                            Stream.of(MembershipRule.values()).map(MembershipRule::code))
                    .toList();

    private final List<RuleExplanation> entries = RuleExplanationReader.read();

    @Test
    void everyCodeHasExactlyOneEntryAndEveryEntryHasACode() {
        assertThat(entries)
                .extracting(RuleExplanation::code)
                .doesNotHaveDuplicates()
                .containsExactlyInAnyOrderElementsOf(CODES);
    }

    @Test
    void everyCodeThatAnEntryMentionsExists() {
        Pattern code = Pattern.compile("\\b[A-Z][0-9]{3,4}\\b");
        for (RuleExplanation entry : entries) {
            Matcher mentioned = code.matcher(entry.meaning() + " " + entry.action());
            while (mentioned.find()) {
                assertThat(CODES).as(entry.code()).contains(mentioned.group());
            }
        }
    }

    @Test
    void everyCommandThatAnEntryMentionsExists() {
        Map<String, CommandLine> commands = CommandLines.all().getSubcommands();
        Pattern command = Pattern.compile("`tamada ([a-z-]+)");
        for (RuleExplanation entry : entries) {
            Matcher mentioned = command.matcher(entry.meaning() + " " + entry.action());
            while (mentioned.find()) {
                assertThat(commands.keySet()).as(entry.code()).contains(mentioned.group(1));
            }
        }
    }

    @Test
    void anIndentedLineContinuesAField() {
        assertThat(
                        RuleExplanationReader.parse(
                                "# x\n\n[A1]\nMeaning: One\n  two.\nAction: Wait.\n"))
                .containsExactly(new RuleExplanation("A1", "One two.", "Wait.", null));
    }

    @Test
    void aMalformedEntryIsRejected() {
        assertThatThrownBy(() -> RuleExplanationReader.parse("Meaning: One.\nAction: Wait.\n"))
                .hasMessageContaining("expected a code in brackets");
        assertThatThrownBy(() -> RuleExplanationReader.parse("[A1]\nMeaning: One.\n"))
                .hasMessageContaining("incomplete entry for A1");
        assertThatThrownBy(() -> RuleExplanationReader.parse("[A1]\nAction: a\nAction: b\n"))
                .hasMessageContaining("found 'Action: b' in A1");
    }
}
