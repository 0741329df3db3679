package io.tamada.agent.run;

import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/// A marker file next to the data directory which shows that `tamada node restart-agent` is
/// answering health checks on the agent's port. It is valid while that command holds a lock on it.
/// The new agent removes it once its own API is running.
public record StandInMark(Path file) {

    public static StandInMark of(Path dataDirectory) {
        return new StandInMark(
                InstanceSettings.stateDirectoryOf(dataDirectory).resolve("stand-in.lock"));
    }

    /// @return the channel that holds the lock until it is closed; null if another process holds
    ///     it.
    public @Nullable FileChannel take() throws IOException {
        FileChannel channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        if (channel.tryLock() == null) {
            channel.close();
            return null;
        }
        return channel;
    }

    /// Only processes other than the lock's holder may call this.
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
