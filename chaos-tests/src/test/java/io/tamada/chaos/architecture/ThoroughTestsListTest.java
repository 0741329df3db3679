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

class ThoroughTestsListTest {
    @Test
    void everyThoroughClusterTestIsListedForAModuleThatExists() throws IOException {
        List<List<String>> lines =
                Files.readAllLines(Path.of("../.ci/thorough-tests.txt")).stream()
                        .filter(line -> !line.startsWith("#"))
                        .map(line -> List.of(line.split(" +", -1)))
                        .toList();
        Set<String> thorough = new TreeSet<>();
        try (Stream<Path> files = Files.walk(Path.of("src/test/java/io/tamada/chaos/cluster"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (Files.readString(file).contains("@Thorough")) {
                    thorough.add(file.getFileName().toString().replace(".java", ""));
                }
            }
        }

        assertThat(lines)
                .allSatisfy(line -> assertThat(Path.of("..", line.getFirst(), "pom.xml")).exists());
        assertThat(lines.stream().flatMap(line -> line.stream().skip(1)).distinct())
                .containsExactlyInAnyOrderElementsOf(thorough);
    }
}
