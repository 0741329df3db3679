package io.tamada.cli.unmanage;

import io.tamada.command.DcsOptions.CommandException;
import io.tamada.platform.files.DurableFiles;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/// Stores an unfinished run of `tamada node unmanage`. Root applies what the file says, so it is
/// not among the agent's files, which the user of PostgreSQL can change.
record UnmanageJournal(Path file) {

    private static final Path DIRECTORY = Path.of("/var/lib/tamada-unmanage");

    /// @param agentState what `systemctl is-enabled` has said about the agent's unit.
    /// @param unitState the same for the distribution's unit.
    /// @param undo the files as the agent has left them; null until it has stopped.
    record UnfinishedRun(
            UnmanagePlan plan,
            String agentState,
            String unitState,
            @Nullable List<FileChange> undo) {}

    static UnmanageJournal of(Path data) {
        String id =
                UUID.nameUUIDFromBytes(
                                data.toAbsolutePath()
                                        .normalize()
                                        .toString()
                                        .getBytes(StandardCharsets.UTF_8))
                        .toString();
        return new UnmanageJournal(DIRECTORY.resolve(id + ".json"));
    }

    /// Keeps a second run out until the channel is closed.
    static FileChannel lock() throws IOException, CommandException {
        FileChannel channel =
                FileChannel.open(
                        Path.of("/run/tamada-unmanage.lock"),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE);
        if (channel.tryLock() == null) {
            channel.close();
            throw new CommandException(
                    1, "tamada node unmanage is already running on this machine");
        }
        return channel;
    }

    @Nullable UnfinishedRun read() throws IOException {
        String text = DurableFiles.readOrNull(file);
        try {
            return text == null ? null : ApiJson.MAPPER.readValue(text, UnfinishedRun.class);
        } catch (JacksonException _) {
            // The parser's message could quote a key.
            throw new IOException(
                    file + ": found damaged contents, expected the plan of an interrupted run");
        }
    }

    void write(UnfinishedRun run) throws IOException {
        Files.createDirectories(DIRECTORY, DurableFiles.PRIVATE_DIRECTORY);
        DurableFiles.syncDirectory(DIRECTORY.resolve(".."));
        boolean _ = DurableFiles.replace(file, ApiJson.text(run));
    }

    void delete() throws IOException {
        boolean _ = DurableFiles.remove(file);
        if (DurableFiles.isEmptyOrAbsent(DIRECTORY)) {
            Files.deleteIfExists(DIRECTORY);
        }
    }
}
