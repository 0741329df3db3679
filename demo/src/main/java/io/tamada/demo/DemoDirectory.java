package io.tamada.demo;

import io.tamada.platform.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The directory under `$TMPDIR` or `/tmp` that holds all files of a demo.
record DemoDirectory(Path root, DemoAccount account) {

    /// Matches a path that is short enough for a Unix socket below it and needs no quoting in YAML,
    /// the shell or HAProxy.
    private static final String PLAIN = "/[A-Za-z0-9/._-]{1,40}";

    static DemoDirectory create(DemoAccount account, @Nullable String tmpdir) throws DemoFailure {
        Path base = base(tmpdir);
        try {
            Path root = Files.createTempDirectory(base, "tamada-demo-");
            account.own(root);
            var directory = new DemoDirectory(root, account);
            directory.directory("log");
            return directory;
        } catch (IOException unwritable) {
            throw new DemoFailure("cannot create a directory in " + base + ": " + unwritable);
        }
    }

    /// Returns the parent directory of all demo directories.
    static Path base(@Nullable String tmpdir) {
        return Path.of(tmpdir != null && tmpdir.matches(PLAIN) ? tmpdir : "/tmp");
    }

    Path log(String name) {
        return root.resolve("log").resolve(name + ".log");
    }

    Path directory(String name) throws IOException {
        Path path = root.resolve(name);
        Files.createDirectory(path, DurableFiles.PRIVATE_DIRECTORY);
        account.own(path);
        return path;
    }

    /// Writes a file that only its owner can read, because most of the files contain passwords.
    Path file(String name, String content) throws IOException {
        Path path = root.resolve(name);
        Path draft = root.resolve(name + ".draft");
        Files.deleteIfExists(draft);
        Files.createFile(draft, DurableFiles.PRIVATE_FILE);
        Files.writeString(draft, content);
        account.own(draft);
        return Files.move(
                draft,
                path,
                java.nio.file.StandardCopyOption.ATOMIC_MOVE,
                java.nio.file.StandardCopyOption.REPLACE_EXISTING);
    }

    void delete() throws IOException {
        DurableFiles.deleteTree(root);
    }

    void delete(String name) throws IOException {
        DurableFiles.deleteTree(root.resolve(name));
    }

    /// Used after a failure, when the logs are needed to find the cause.
    void deleteAllButLogs() throws IOException {
        try (var entries = Files.list(root)) {
            for (Path entry : entries.toList()) {
                if (!entry.equals(root.resolve("log"))) {
                    DurableFiles.deleteTree(entry);
                }
            }
        }
    }
}
