package io.tamada.postgres.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerDirectoriesTest {

    @Test
    void aQuotedSocketDirectoryMayContainAComma(@TempDir Path data) {
        Map<String, String> parameters =
                Map.of("unix_socket_directories", "plain, \"a,b\" , @abstract");
        assertThat(ServerDirectories.make(data, new TreeMap<>(parameters)))
                .containsExactly(data.resolve("plain"), data.resolve("a,b"))
                .allSatisfy(place -> assertThat(place).isDirectory());
    }
}
