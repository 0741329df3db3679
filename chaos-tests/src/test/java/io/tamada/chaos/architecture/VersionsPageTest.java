package io.tamada.chaos.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VersionsPageTest {

    @Test
    void aRecordReplacesOnlyTheRowOfItsMajorVersions(@TempDir Path directory)
            throws IOException, InterruptedException {
        String frame =
                """
                <!-- journeys -->
                | PostgreSQL | etcd |
                |---|---|
                %s<!-- end -->
                | 15.0 | 3.4.0 |
                """;
        Path page = directory.resolve("page.md");
        Files.writeString(page, frame.formatted("| 15.1 | 3.4.1 |\n| 15.1 | 3.5.1 |\n"));
        Files.writeString(directory.resolve("journeys"), "| 15.2 | 3.4.2 |\n| 13.9 | 3.4.2 |\n");

        Process script =
                new ProcessBuilder(
                                "../scripts/versions-page", page.toString(), directory.toString())
                        .start();

        assertThat(script.waitFor()).isZero();
        assertThat(page)
                .hasContent(
                        frame.formatted("| 13.9 | 3.4.2 |\n| 15.1 | 3.5.1 |\n| 15.2 | 3.4.2 |\n"));
    }
}
