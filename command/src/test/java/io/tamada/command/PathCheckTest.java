package io.tamada.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PathCheckTest {

    @TempDir Path root;

    private final List<String> warnings = new ArrayList<>();
    private final Obstacles obstacles = new Obstacles(false, warnings::add);

    @Test
    void aSocketPathIsMeasuredInBytesAndTheRefusalNamesTheLimit() {
        String longest = "/" + "d".repeat(107 - "//.s.PGSQL.5432".length());

        assertThatCode(() -> PathCheck.socket("PostgreSQL", Path.of(longest), 5432))
                .doesNotThrowAnyException();
        assertThatThrownBy(() -> PathCheck.socket("PostgreSQL", Path.of(longest), 15432))
                .hasMessageContainingAll("--data-dir", "108 bytes", "at most 107")
                .hasFieldOrPropertyWithValue("code", 2);
    }

    @Test
    void aFileInsideTheDataDirectoryIsRefusedAlsoThroughALink() throws Exception {
        Path data = Files.createDirectory(root.resolve("data"));
        Path link = Files.createSymbolicLink(root.resolve("link"), data);

        for (Path file : List.of(data.resolve("a/node.yml"), link.resolve("node.yml"))) {
            assertThatThrownBy(() -> PathCheck.output(file, data, false, obstacles))
                    .hasMessageContaining("inside the data directory");
        }
        assertThatThrownBy(() -> PathCheck.output(root, data, false, obstacles))
                .hasMessageContaining("the name of a file");
        PathCheck.output(root.resolve("data.yml"), data, false, obstacles);
        assertThat(warnings).isEmpty();
    }

    @Test
    void aDirectoryBelowAFileIsRefused() throws Exception {
        Path file = Files.createFile(root.resolve("file"));

        assertThatThrownBy(() -> PathCheck.writable("--data-dir", file.resolve("data")))
                .hasMessageStartingWith("--data-dir: found " + file);
    }

    @Test
    void aPathMeansWhatItMeansToTheKernel() throws Exception {
        Path target = Files.createDirectories(root.toRealPath().resolve("disk/mount"));
        Path link = Files.createSymbolicLink(root.resolve("link"), target);

        assertThat(PathCheck.absolute(link.resolve("../data")))
                .isEqualTo(target.resolveSibling("data"));
        assertThat(PathCheck.absolute(link.resolve("./data"))).isEqualTo(link.resolve("data"));
    }
}
