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

/// A test of real servers that `.ci/parts.txt` does not name would never run.
class CompletePartsTest {

    /// An option of `./tamada test` selects each of these.
    private static final List<String> WITH_OWN_OPTION =
            List.of("HelmChartTest", "KubernetesTest", "VersionsTest");

    @Test
    void everyTestOfRealServersIsInAPart() throws IOException {
        Set<String> expected = new TreeSet<>();
        for (String directory : List.of("cluster", "containers", "faults", "kubernetes")) {
            try (Stream<Path> files =
                    Files.walk(Path.of("src/test/java/io/tamada/chaos", directory))) {
                for (Path file : files.filter(it -> it.toString().endsWith("Test.java")).toList()) {
                    if (Files.readAllLines(file).stream()
                            .anyMatch(CompletePartsTest::leavesTheQuickStage)) {
                        expected.add(file.getFileName().toString().replace(".java", ""));
                    }
                }
            }
        }
        Stream<String> listed =
                Files.readAllLines(Path.of("../.ci/parts.txt")).stream()
                        .filter(line -> !line.startsWith("#"))
                        .flatMap(line -> Stream.of(line.split(" ", -1)))
                        .filter(word -> word.endsWith("Test"));

        assertThat(Stream.concat(listed, WITH_OWN_OPTION.stream()).distinct())
                .containsExactlyInAnyOrderElementsOf(expected);
    }

    private static boolean leavesTheQuickStage(String line) {
        return line.matches(" *@(Tag\\(\"slow\"\\)|Thorough|Shipped|EnabledIfSystemProperty.*)");
    }
}
