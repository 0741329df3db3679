package io.tamada.agent.run;

import io.tamada.postgres.settings.PostgresSettings;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/// A file beside the data that says that `tamada restart-agent` answers health checks on the
/// agent's port. It counts while that command holds its lock. The successor removes it once it
/// answers.
public record StandInMark(Path file) {

    public static StandInMark of(Path dataDirectory) {
        return new StandInMark(PostgresSettings.beside(dataDirectory).resolve("stand-in.lock"));
    }

    /// @return what to close in the end; null when another process has the mark.
    public @Nullable FileChannel take() throws IOException {
        FileChannel channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        if (channel.tryLock() == null) {
            channel.close();
            return null;
        }
        return channel;
    }

    /// For other processes than the one that has taken it.
    public boolean isTaken() {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            return channel.tryLock() == null;
        } catch (IOException absent) {
            return false;
        }
    }

    public boolean isRemoved() {
        return Files.notExists(file);
    }

    public void remove() throws IOException {
        Files.deleteIfExists(file);
    }
}
