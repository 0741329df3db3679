package io.tamada.postgres.operation;

import io.tamada.core.wal.Lsn;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A WAL sender or the archiver, recognized by its process title. A server that is shutting down
/// accepts no connections, so the title is the only source of information.
///
/// @param title the title without the prefix `postgres: CLUSTER_NAME: `.
record ShutdownProcess(long pid, String title) {

    private static final Pattern TITLE =
            Pattern.compile("postgres: (?:.*?: )??((?:walsender|archiver)(?: .*)?)");
    private static final Pattern STREAMING =
            Pattern.compile(" streaming ([0-9A-F]{1,8}/[0-9A-F]{1,8})$");

    /// Null for any other process, and for a process that has exited.
    static @Nullable ShutdownProcess read(long pid) {
        try {
            Path file = Path.of("/proc", Long.toString(pid), "cmdline");
            return parse(pid, Files.readString(file, StandardCharsets.ISO_8859_1));
        } catch (IOException exited) {
            return null;
        }
    }

    static @Nullable ShutdownProcess parse(long pid, String commandLine) {
        Matcher title = TITLE.matcher(commandLine.replaceAll("\\p{Cntrl}", " ").strip());
        return title.matches() ? new ShutdownProcess(pid, title.group(1)) : null;
    }

    boolean isArchiver() {
        return title.startsWith("archiver");
    }

    /// How far a physical WAL sender has sent; null for any other process.
    @Nullable Lsn sent() {
        Matcher position = STREAMING.matcher(title);
        return position.find() ? Lsn.parse(position.group(1)) : null;
    }
}
