package io.tamada.chaos.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.cluster.AgentProgram;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/// Finds files in the checkout, and ignores the output of builds.
final class SourceTree {

    static final Path ROOT = Objects.requireNonNull(AgentProgram.launcher().getParent());

    private static final Pattern IGNORED = Pattern.compile("target|node_modules|\\.(build|git)");

    private SourceTree() {}

    /// Returns the files whose path, relative to [#ROOT], matches the regular expression. Fails if
    /// there is none, so that a check cannot pass by looking in the wrong place.
    static List<Path> files(String regex) throws IOException {
        Pattern wanted = Pattern.compile(regex);
        List<Path> found = new ArrayList<>();
        Files.walkFileTree(
                ROOT,
                new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult preVisitDirectory(
                            Path directory, BasicFileAttributes attributes) {
                        return IGNORED.matcher(String.valueOf(directory.getFileName())).matches()
                                ? FileVisitResult.SKIP_SUBTREE
                                : FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                        if (wanted.matcher(ROOT.relativize(file).toString()).matches()) {
                            found.add(file);
                        }
                        return FileVisitResult.CONTINUE;
                    }
                });
        assertThat(found).as(regex).isNotEmpty();
        return found;
    }
}
