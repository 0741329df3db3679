package io.tamada.features.backup.recovery;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Replaces the `include` directives that would keep a restored server from starting, or would
/// bring back a setting that is to be removed. The included files are never changed, because
/// another server may use them too.
final class IncludedFiles {

    private static final int MAX_DEPTH = 10;

    private static final Pattern DIRECTIVE =
            Pattern.compile(
                    "(?i)\\s*include(_dir|_if_exists)?(?:\\s*=\\s*|\\s+|(?='))(?:'((?:[^']|'')*+)'|([^\\s#']+)).*");

    private final Pattern unwanted;
    private final Predicate<Path> isReadable;
    private final List<Path> missing = new ArrayList<>();

    /// @param unwanted the names of the parameters that no included file may set.
    /// @param isReadable whether the server can read a file or a directory.
    IncludedFiles(Set<String> unwanted, Predicate<Path> isReadable) {
        this.unwanted =
                Pattern.compile(
                        unwanted.stream()
                                .map(Pattern::quote)
                                .collect(Collectors.joining("|", "(?i)\\s*(", ")[\\s=']")));
        this.isReadable = isReadable;
    }

    /// Returns the files and directories that were included, and that the server cannot read.
    List<Path> missing() {
        return missing;
    }

    /// Replaces each such directive of a file with the lines that it includes on this machine.
    void resolve(Path file) throws IOException {
        if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        List<String> lines = new ArrayList<>();
        for (String line : read(file)) {
            int known = missing.size();
            List<String> included = expand(file, line, 0);
            boolean isHarmful =
                    missing.size() > known
                            || included.stream().anyMatch(it -> unwanted.matcher(it).lookingAt());
            lines.addAll(isHarmful ? included : List.of(line));
        }
        Files.write(
                file,
                lines,
                StandardCharsets.ISO_8859_1,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.SYNC,
                LinkOption.NOFOLLOW_LINKS);
    }

    /// Returns the line itself unless it is a directive.
    @SuppressWarnings("MixedMutabilityReturnType")
    private List<String> expand(Path file, String line, int depth) throws IOException {
        Matcher directive =
                DIRECTIVE.matcher(
                        new String(
                                line.getBytes(StandardCharsets.ISO_8859_1),
                                StandardCharsets.UTF_8));
        if (!directive.matches() || depth > MAX_DEPTH) {
            return List.of(line);
        }
        String name = directive.group(directive.group(2) == null ? 3 : 2).replace("''", "'");
        Path target = file.resolveSibling(name);
        List<String> lines = new ArrayList<>(List.of("#" + line));
        for (Path one : filesOf(target)) {
            if (isReadable.test(one)) {
                for (String next : read(one)) {
                    lines.addAll(expand(one, next, depth + 1));
                }
            } else if (!"_if_exists".equalsIgnoreCase(directive.group(1))) {
                missing.add(one);
            }
        }
        return lines;
    }

    private List<Path> filesOf(Path target) throws IOException {
        if (!Files.isDirectory(target) || !isReadable.test(target)) {
            return List.of(target);
        }
        try (Stream<Path> files = Files.list(target)) {
            return files.filter(it -> String.valueOf(it.getFileName()).matches("[^.].*\\.conf"))
                    .filter(it -> !Files.isDirectory(it))
                    .sorted()
                    .toList();
        }
    }

    /// Every byte is a character in this encoding, so the lines stay unchanged.
    private static List<String> read(Path file) throws IOException {
        return Files.readAllLines(file, StandardCharsets.ISO_8859_1);
    }
}
