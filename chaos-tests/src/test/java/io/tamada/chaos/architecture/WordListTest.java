package io.tamada.chaos.architecture;

import static io.tamada.chaos.architecture.SourceTree.ROOT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Keeps private words out of the manual and out of the text that users see. The list has only the
/// words that are wrong in every context; CONTRIBUTING.md describes the style.
@Tag("slow")
class WordListTest {

    private record PrivateWord(Pattern pattern, String replacement) {}

    private static final List<PrivateWord> WORDS =
            List.of(
                    word("whole nodes?", "node with managed etcd"),
                    word("companions?", "supervised process"),
                    word("(the|its|a) way back", "rejoin, or rollback"),
                    word("rungs?|ladder", "rejoin stage, or fencing layer"),
                    word("blot(s|ted)? out", "redacted"),
                    word("(its|their) kin", "and similar"),
                    word("(the|a) store", "etcd"),
                    word("deadman", "fencing thread"),
                    word("(former|earlier|last) life", "previous run of the agent"),
                    word("hand(s|ed|ing)? (it |the lead )?over", "step down"),
                    word("(leader's|own) line", "timeline history"),
                    word("anew", "again"),
                    word("call(s|ed|ing)? (it )?off", "cancel"),
                    word("patience", "timeout"),
                    word("(stood|stands) still", "was frozen"),
                    word("consents?", "failsafe acknowledgement"),
                    word("speaks? against", "disqualifies"),
                    word("pass(es|ed)? over", "ignore, or skip"),
                    word("lies? (over|beside|in)", "override, or is located"),
                    word("in force", "in effect"),
                    word("outl(ive|ast)(s|d|ed)?", "survive, or exceed"),
                    word("(goes|go|went|going) on(?! to)", "continue"),
                    word("gets? on", "make progress"),
                    word("(a|the|last) proofs?(?! [?&:])", "test restore"),
                    word("nobody leads", "the cluster has no leader"),
                    word("web[ -]?(console|ui|interface)s?|the console(?! of)", "dashboard"),
                    word("likewise", "a description that stands alone"));

    /// Names in backquotes and link targets are released spellings, and not prose.
    private static final Pattern NOT_PROSE = Pattern.compile("`[^`\n]*`|\\]\\([^)\\s]*\\)");

    private static final Pattern WHITESPACE = Pattern.compile("\\s+");

    private static PrivateWord word(String regex, String replacement) {
        return new PrivateWord(
                Pattern.compile("(?i)(?<![\\w-])(?:" + regex + ")(?![\\w-])"), replacement);
    }

    private static List<String> findings(String location, String text) {
        String prose = WHITESPACE.matcher(NOT_PROSE.matcher(text).replaceAll("*")).replaceAll(" ");
        List<String> findings = new ArrayList<>();
        for (PrivateWord word : WORDS) {
            word.pattern()
                    .matcher(prose)
                    .results()
                    .map(found ->
                            "%s: found \"%s\", expected: %s"
                                    .formatted(location, found.group(), word.replacement()))
                    .forEach(findings::add);
        }
        return findings;
    }

    @Test
    void aPrivateWordIsFoundAcrossLinesButNotInAName() {
        assertThat(findings("page", "A Whole\nnode waits for `patience` and tamada_rejoin_rung."))
                .containsExactly("page: found \"Whole node\", expected: node with managed etcd");
    }

    @Test
    void thePagesAndTheOtherTextFilesUseStandardWords() throws IOException {
        List<String> findings = new ArrayList<>();
        for (Path file :
                SourceTree.files(
                        "(?!CONTRIBUTING).*\\.md|monitoring/[^/]*|dashboard/src/.*|packaging/.*"
                                + "|scripts/.*|tamada|.*/rules\\.txt|.*/openapi-base\\.json")) {
            findings.addAll(findings(ROOT.relativize(file).toString(), Files.readString(file)));
        }
        assertThat(findings).isEmpty();
    }

    @Test
    void theCommentsOfTheProgramAvoidTheWordsThatOnlyTamadaHasUsed() throws IOException {
        Pattern word = Pattern.compile("(?i)//.*?(?<![\\w`]|@param )(rungs?|anew|deadman)\\b");
        assertThat(word.matcher("/// The deadman looks.").find()).isTrue();
        List<Path> found = new ArrayList<>();
        for (Path file : SourceTree.files(".*/src/main/.*\\.java")) {
            if (word.matcher(Files.readString(file)).find()) {
                found.add(ROOT.relativize(file));
            }
        }
        assertThat(found).isEmpty();
    }

    @Test
    void theMessagesOfTheProgramUseStandardWords() throws IOException {
        List<String> findings = new ArrayList<>();
        List<String> messages = new ArrayList<>();
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, UTF_8)) {
            var sources =
                    files.getJavaFileObjectsFromPaths(SourceTree.files(".*/src/main/.*\\.java"));
            var task = (JavacTask) compiler.getTask(null, files, null, null, null, sources);
            for (CompilationUnitTree unit : task.parse()) {
                String location = ROOT.relativize(Path.of(unit.getSourceFile().toUri())).toString();
                for (String message : messages(unit)) {
                    messages.add(message);
                    findings.addAll(findings(location, message));
                }
            }
        }
        assertThat(messages).anyMatch(message -> message.contains("leader lock"));
        assertThat(findings).isEmpty();
    }

    /// Returns the string literals that contain a space. A single word is a key or a stored value.
    private static List<String> messages(CompilationUnitTree unit) {
        List<String> messages = new ArrayList<>();
        new TreeScanner<@Nullable Void, @Nullable Void>() {
            @Override
            public @Nullable Void visitLiteral(LiteralTree literal, @Nullable Void unused) {
                if (literal.getValue() instanceof String text && text.contains(" ")) {
                    messages.add(text);
                }
                return null;
            }
        }.scan(unit, null);
        return messages;
    }
}
