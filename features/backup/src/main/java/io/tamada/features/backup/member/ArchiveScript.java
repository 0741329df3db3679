package io.tamada.features.backup.member;

import io.tamada.command.ShellWord;
import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.platform.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Collectors;

/// Writes the script that PostgreSQL runs as its `archive_command`. It is a shell script, so that
/// archiving starts no JVM and continues while the agent is restarted.
public final class ArchiveScript {

    private ArchiveScript() {}

    /// @param script the file in the state directory that `archive_command` names.
    static void write(Path script, PgBackRest pgBackRest) throws IOException {
        String command =
                pgBackRest.commandPrefix().stream()
                        .map(ShellWord::of)
                        .collect(Collectors.joining(" "));
        DurableFiles.replace(script, "#!/bin/sh\nexec " + command + " archive-push \"$1\"\n");
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    }
}
