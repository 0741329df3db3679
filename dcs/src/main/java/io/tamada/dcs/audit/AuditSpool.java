package io.tamada.dcs.audit;

import io.tamada.platform.audit.AuditEntry;
import io.tamada.platform.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// Keeps entries of the audit log on a node while etcd is unreachable. A command leaves one file
/// for the agent, and the agent saves its own queue in another.
public record AuditSpool(Path directory) {

    private static final String SUFFIX = ".jsonl";
    private static final String QUEUE = "queue";

    public static AuditSpool in(Path stateDirectory) {
        return new AuditSpool(stateDirectory.resolve("access"));
    }

    /// Stores the entry of a command. The command may run as root, so every user can read the file;
    /// the directory above it is private.
    public void leave(AuditEntry entry) throws IOException {
        String name = entry.id() + (entry.hasEnded() ? "-end" : "-start");
        Path draft = directory.resolve(name + ".tmp");
        Files.writeString(
                draft,
                AuditCodec.encode(entry) + "\n",
                StandardOpenOption.CREATE_NEW,
                StandardOpenOption.SYNC,
                StandardOpenOption.WRITE);
        Files.setPosixFilePermissions(draft, PosixFilePermissions.fromString("rw-r--r--"));
        Files.move(draft, directory.resolve(name + SUFFIX), StandardCopyOption.ATOMIC_MOVE);
    }

    /// Returns the files that commands have left.
    public List<Path> filesOfCommands() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(SUFFIX)).toList();
        } catch (NoSuchFileException _) {
            return List.of();
        }
    }

    public Path queueFile() {
        return directory.resolve(QUEUE);
    }

    public void saveQueue(List<AuditEntry> entries) throws IOException {
        if (entries.isEmpty()) {
            var _ = DurableFiles.remove(queueFile());
        } else {
            var _ =
                    DurableFiles.replace(
                            queueFile(),
                            String.join("\n", entries.stream().map(AuditCodec::encode).toList()));
        }
    }

    /// Returns no entries if the file does not exist.
    public static List<AuditEntry> read(Path file) throws IOException {
        String text = DurableFiles.readOrNull(file);
        return text == null
                ? List.of()
                : text.lines().map(AuditCodec::decode).filter(Objects::nonNull).toList();
    }
}
