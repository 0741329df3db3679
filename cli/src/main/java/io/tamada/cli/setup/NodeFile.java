package io.tamada.cli.setup;

import io.tamada.command.DcsOptions;
import io.tamada.command.ExitCodes;
import io.tamada.platform.os.FileFailure;
import io.tamada.platform.os.UnixUser;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import org.jspecify.annotations.Nullable;

/// Writes a file that contains passwords atomically.
final class NodeFile {

    private NodeFile() {}

    static void refuseToReplace(Path file, boolean force) throws DcsOptions.CommandException {
        if (!force && Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new DcsOptions.CommandException(
                    ExitCodes.BAD_CONFIGURATION,
                    file
                            + " exists already and may hold the only copy of its passwords;"
                            + " specify a new file, or use --overwrite to replace it");
        }
    }

    /// Writes a file that only the current user and, if given, the group of `reader` can read.
    static void write(Path file, String text, @Nullable UnixUser reader)
            throws DcsOptions.CommandException {
        write(file, text.getBytes(StandardCharsets.UTF_8), reader);
    }

    static void write(Path file, byte[] content, @Nullable UnixUser reader)
            throws DcsOptions.CommandException {
        Path fresh = null;
        try {
            Path directory = file.toAbsolutePath().getParent();
            if (directory != null) {
                Files.createDirectories(directory);
            }
            fresh =
                    Files.createTempFile(
                            directory,
                            "tamada-",
                            ".new",
                            PosixFilePermissions.asFileAttribute(
                                    PosixFilePermissions.fromString("rw-------")));
            Files.write(fresh, content);
            if (reader != null) {
                Files.setAttribute(fresh, "unix:gid", reader.gid());
                Files.setPosixFilePermissions(fresh, PosixFilePermissions.fromString("rw-r-----"));
            }
            Files.move(fresh, file, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException failed) {
            throw new DcsOptions.CommandException(
                    1, file + ": cannot be written: " + FileFailure.text(failed));
        }
    }

    /// Returns the owner of the data, which is the user that the agent runs as. Returns null unless
    /// the caller is root, because only root can act as another user.
    static @Nullable UnixUser ownerOf(Path data) throws IOException {
        if (!isRoot()) {
            return null;
        }
        int uid = Files.exists(data) ? (Integer) Files.getAttribute(data, "unix:uid") : 0;
        return uid == 0 ? UnixUser.byName("postgres") : UnixUser.byId(uid);
    }

    static boolean isRoot() {
        return "root".equals(System.getProperty("user.name"));
    }
}
