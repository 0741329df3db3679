package io.tamada.chaos.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/// A released `log.loggers` setting works only while the table of moved loggers is up to date.
class MovedLoggerTargetsTest {

    private static final ClassLoader LOADER = MovedLoggerTargetsTest.class.getClassLoader();

    @Test
    void everyCurrentNameIsAClassOrAPackage() throws IOException {
        List<String> paths;
        try (InputStream in =
                LOADER.getResourceAsStream("io/tamada/platform/log/moved-loggers.txt")) {
            paths =
                    new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8)
                            .lines()
                            .filter(line -> !line.startsWith("#"))
                            .map(row -> "io/tamada/" + row.split(" +", 2)[1].replace('.', '/'))
                            .toList();
        }

        assertThat(paths).contains("io/tamada/postgres/copy/PgRewind");
        assertThat(paths)
                .filteredOn(path ->
                        LOADER.getResource(path) == null
                                && LOADER.getResource(path + ".class") == null)
                .isEmpty();
    }
}
