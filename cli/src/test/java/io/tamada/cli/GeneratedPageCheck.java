package io.tamada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Compares a generated page of the manual with the committed file.
final class GeneratedPageCheck {

    private GeneratedPageCheck() {}

    /// Fails if the page is stale.
    ///
    /// @param page the path of the page in the repository.
    /// @param writeProperty the system property that makes this method write the page first.
    static void verify(String page, String expected, String writeProperty) throws IOException {
        Path file = root().resolve(page);
        if (Boolean.getBoolean(writeProperty)) {
            Files.writeString(file, expected);
        }

        assertThat(file).as("run this test with -D%s=true", writeProperty).hasContent(expected);
    }

    /// Returns the root of the repository. Tests run in the directory of their module.
    static Path root() {
        Path here = Path.of("").toAbsolutePath();
        Path parent = here.getParent();
        return here.endsWith("cli") && parent != null ? parent : here;
    }
}
