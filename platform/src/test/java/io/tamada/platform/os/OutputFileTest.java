package io.tamada.platform.os;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OutputFileTest {

    @TempDir Path directory;

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void aProgramThatAppendsGoesOnInTheSameFileAndItsLastWordsAreKept() throws IOException {
        Path file = directory.resolve("server.log");
        try (OutputStream program =
                Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            program.write(bytes("0123456789"));
            OutputFile.limit(file, 10);
            assertThat(file).hasContent("0123456789");
            program.write(bytes("abcdef"));
            OutputFile.limit(file, 10);
            assertThat(file).isEmptyFile();
            program.write(bytes("next"));
        }
        assertThat(file).hasContent("next");
        assertThat(directory.resolve("server.log.1")).hasContent("6789abcdef");
    }
}
