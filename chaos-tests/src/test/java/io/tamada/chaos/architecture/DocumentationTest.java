package io.tamada.chaos.architecture;

import static io.tamada.chaos.architecture.SourceTree.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The links, files and types that the manual mentions exist.
class DocumentationTest {

    private static final Pattern LINK = Pattern.compile("\\]\\(([^)\\s]+)\\)");
    private static final Pattern TYPE = Pattern.compile("\\b[A-Z][a-z]+([A-Z][a-z]+)+\\b");
    private static final Pattern MENTION = Pattern.compile("docs/(?<!\\w/docs/)[\\w/.-]*\\w");

    @Test
    void everyLinkOfAPageLeadsSomewhere() throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path page : SourceTree.files(".*\\.md")) {
            for (String link : found(LINK, Files.readString(page), 1)) {
                if (!link.contains("://") && !leadsSomewhere(page, link)) {
                    broken.add(ROOT.relativize(page) + ": " + link);
                }
            }
        }
        assertThat(broken).isEmpty();
    }

    /// Messages and comments name a page by its path, a decision by its number alone.
    @Test
    void everyPageThatTheSourcesNameIsThere() throws IOException {
        List<String> missing = new ArrayList<>();
        for (Path source :
                SourceTree.files(".*\\.(java|c|xml|example|txt|yml|yaml|tsx)|scripts/.*|tamada")) {
            for (String page : found(MENTION, Files.readString(source), 0)) {
                Path folder = Objects.requireNonNull(ROOT.resolve(page).getParent());
                String name = ROOT.resolve(page).getFileName().toString();
                boolean decision = page.matches("docs/internals/adr/\\d{4}");
                if (!Files.exists(ROOT.resolve(page)) && !(decision && begins(folder, name))) {
                    missing.add(ROOT.relativize(source) + ": " + page);
                }
            }
        }
        assertThat(missing).isEmpty();
    }

    @Test
    void everyModuleIsOnTheMapOfTheCode() throws IOException {
        Pattern module = Pattern.compile("<module>([^<]+)");
        assertThat(found(Pattern.compile("(?m)^\\| `([a-z/-]+)` \\|"), map(), 1))
                .containsExactlyInAnyOrderElementsOf(
                        found(module, Files.readString(ROOT.resolve("pom.xml")), 1));
    }

    /// `core/decision/Decider` is a file or a package below the module, and `Decider` a type.
    @Test
    void everyFileClassAndPackageOnTheMapOfTheCodeExists() throws IOException {
        List<String> paths =
                SourceTree.files(".*\\.(java|c)").stream()
                        .map(file -> ROOT.relativize(file).toString())
                        .toList();
        List<String> names = new ArrayList<>(found(TYPE, map(), 0));
        names.addAll(
                found(Pattern.compile("`([A-Z][a-z]\\w*|\\w[\\w-]*/[\\w/.-]+)[`.(]"), map(), 1));
        assertThat(names).contains("HaLoop", "core/decision/Decider");
        names.removeIf(name -> paths.stream().anyMatch(path -> isAt(path, name)));
        assertThat(names).isEmpty();
    }

    private static String map() throws IOException {
        return Files.readString(ROOT.resolve("docs/internals/architecture.md"));
    }

    private static boolean isAt(String path, String name) {
        int module = name.indexOf('/') + 1;
        String inside = "/" + name.substring(module);
        return path.startsWith(name.substring(0, module))
                && (path.endsWith(inside)
                        || path.endsWith(inside + ".java")
                        || path.contains(inside + "/"));
    }

    private static boolean leadsSomewhere(Path page, String link) throws IOException {
        int mark = link.indexOf('#');
        String file = mark < 0 ? link : link.substring(0, mark);
        Path target = file.isEmpty() ? page : page.resolveSibling(file);
        return Files.exists(target)
                && (mark < 0
                        || anchors(Files.readString(target)).contains(link.substring(mark + 1)));
    }

    /// The names that GitHub gives to headings, and those that a page gives itself.
    private static List<String> anchors(String page) {
        List<String> anchors = new ArrayList<>(found(Pattern.compile("<a id=\"([^\"]+)"), page, 1));
        for (String heading : found(Pattern.compile("(?m)^#+ (.+)$"), page, 1)) {
            anchors.add(
                    heading.toLowerCase(Locale.ROOT)
                            .replaceAll("[^\\p{L}\\p{N}_ -]", "")
                            .replace(' ', '-'));
        }
        return anchors;
    }

    private static boolean begins(Path folder, String name) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.anyMatch(file -> file.getFileName().toString().startsWith(name + "-"));
        }
    }

    private static List<String> found(Pattern pattern, String text, int group) {
        return pattern.matcher(text).results().map((MatchResult r) -> r.group(group)).toList();
    }
}
