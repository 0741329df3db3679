package io.tamada.chaos.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// A class that `.ci/tests.txt` does not list would run in CI only when it is itself changed.
class TestSelectionListTest {

    @Test
    void everySlowThoroughOrShippedClassIsListed() throws IOException {
        Set<String> expected = new TreeSet<>();
        try (Stream<Path> files = Files.walk(Path.of("src/test/java"))) {
            for (Path file : files.filter(it -> it.toString().endsWith("Test.java")).toList()) {
                List<String> lines = Files.readAllLines(file);
                boolean runsOnlyOnRequest =
                        lines.contains("@Shipped") && lines.contains("@Thorough");
                if (!runsOnlyOnRequest && lines.stream().anyMatch(this::leavesTheQuickStage)) {
                    expected.add(file.getFileName().toString().replace(".java", ""));
                }
            }
        }

        assertThat(words(1).map(name -> name.replace("!", "")).distinct())
                .containsExactlyInAnyOrderElementsOf(expected);
    }

    @Test
    void everyListedPathExists() throws IOException {
        assertThat(words(0).filter(path -> !path.equals("always")))
                .isNotEmpty()
                .allSatisfy(path -> assertThat(Path.of("..", path)).exists());
    }

    private boolean leavesTheQuickStage(String line) {
        return line.matches(" *@(Tag\\(\"slow\"\\)|Thorough|Shipped)");
    }

    private static Stream<String> words(int column) throws IOException {
        return Files.readAllLines(Path.of("../.ci/tests.txt")).stream()
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .flatMap(line -> Stream.of(line.split(": ", -1)[column].split(" ", -1)));
    }
}
