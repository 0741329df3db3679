package io.tamada.features.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/// Compares a generated page of the manual with the committed one.
public final class ReferencePages {

    private ReferencePages() {}

    /// Returns the root of the repository. Tests run in the directory of their module.
    public static Path root() {
        Path directory = Path.of("").toAbsolutePath();
        while (!Files.isDirectory(directory.resolve("docs/reference"))) {
            directory = Objects.requireNonNull(directory.getParent(), "no manual was found");
        }
        return directory;
    }

    /// @param writeProperty the system property that makes this method rewrite the page.
    public static void check(Path page, String wanted, String writeProperty) throws IOException {
        if (Boolean.getBoolean(writeProperty)) {
            Files.writeString(page, wanted);
        }
        assertThat(page).as("run this test with -D%s=true", writeProperty).hasContent(wanted);
    }
}
