package io.tamada.features.backup.repository;

import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.files.WorkDirectories;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads and writes the small files that Tamada keeps in a repository. pgBackRest has no command
/// that writes a file, but `archive-push` stores any file that is not a segment, encrypted, in
/// `archive/STANZA/VERSION-ID`. A major upgrade begins a new such directory.
public record StanzaFiles(PgBackRest pgBackRest) {

    /// Returns the system identifiers that the stanza has had, oldest first.
    public List<String> systemIds() throws BackupException, InterruptedException {
        return StanzaInfo.of(pgBackRest)
                .stanza()
                .path("db")
                .valueStream()
                .map(it -> it.path("system-id").asString(""))
                .toList();
    }

    /// Returns the file from the newest directory that has it, or null if none has.
    ///
    /// @param major the version of PostgreSQL whose directories are searched; null for all.
    public @Nullable String read(String name, @Nullable Integer major)
            throws BackupException, InterruptedException {
        String archive = "archive/" + pgBackRest.config().stanza();
        List<String> directories =
                list(archive, (major == null ? "[0-9]+" : major.toString()) + "-[0-9]{1,9}")
                        .stream()
                        .sorted(
                                Comparator.comparing(
                                        it -> Integer.valueOf(it.substring(it.indexOf('-') + 1))))
                        .map(it -> archive + "/" + it)
                        .toList();
        for (String directory : directories.reversed()) {
            if (!list(directory, name).isEmpty()) {
                return pgBackRest.run(PgBackRest.SHORT_TIMEOUT, "repo-get", directory + "/" + name);
            }
        }
        return null;
    }

    private List<String> list(String directory, String pattern)
            throws BackupException, InterruptedException {
        return pgBackRest
                .run(PgBackRest.SHORT_TIMEOUT, "repo-ls", "--filter=^" + pattern + "$", directory)
                .lines()
                .toList();
    }

    /// Creates or replaces a file with the JSON form of the value.
    public void write(String name, Object value) throws BackupException, InterruptedException {
        try {
            Path directory = WorkDirectories.create(pgBackRest.workDirectory(), "push");
            try {
                Path file = Files.writeString(directory.resolve(name), ApiJson.text(value) + "\n");
                var _ = pgBackRest.run(PgBackRest.SHORT_TIMEOUT, "archive-push", file.toString());
            } finally {
                DurableFiles.deleteTree(directory);
            }
        } catch (IOException failure) {
            throw new BackupException("%s cannot be written: %s".formatted(name, failure));
        }
    }
}
