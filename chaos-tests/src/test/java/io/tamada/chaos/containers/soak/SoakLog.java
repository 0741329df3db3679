package io.tamada.chaos.containers.soak;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.LocalTime;
import java.time.ZoneOffset;

/// The transcript of a run, with every command and its output.
record SoakLog(Path directory) {

    /// Writes a line to the transcript and to the terminal.
    void announce(String line) {
        System.out.println(stamped(line));
        note(line);
    }

    void note(String text) {
        append("transcript.log", stamped(text) + "\n");
    }

    void append(String file, String text) {
        try {
            Files.writeString(
                    directory.resolve(file),
                    text,
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static String stamped(String text) {
        return "%tT %s".formatted(LocalTime.now(ZoneOffset.UTC), text);
    }
}
