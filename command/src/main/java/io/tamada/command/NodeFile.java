package io.tamada.command;

import io.tamada.platform.files.DurableFiles;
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

/// Creates the files and directories of a node. A file may contain passwords, and is written
/// atomically.
public final class NodeFile {

    private NodeFile() {}

    public static void refuseToReplace(Path file, boolean force)
            throws DcsOptions.CommandException {
        if (!force && Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw DcsOptions.CommandException.usage(
                    file
                            + " exists already and may hold the only copy of its passwords;"
                            + " specify a new file, or use --overwrite to replace it");
        }
    }

    /// Writes a file that only the current user and, if given, the group of `reader` can read.
    public static void write(Path file, String text, @Nullable UnixUser reader)
            throws DcsOptions.CommandException {
        write(file, text.getBytes(StandardCharsets.UTF_8), reader);
    }

    public static void write(Path file, byte[] content, @Nullable UnixUser reader)
            throws DcsOptions.CommandException {
        Path fresh = null;
        try {
            Path directory = file.toAbsolutePath().getParent();
            if (directory != null) {
                Files.createDirectories(directory);
            }
            fresh = Files.createTempFile(directory, "tamada-", ".new", DurableFiles.PRIVATE_FILE);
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
    public static @Nullable UnixUser ownerOf(Path data) throws IOException {
        if (!isRoot()) {
            return null;
        }
        int uid = Files.exists(data) ? (Integer) Files.getAttribute(data, "unix:uid") : 0;
        return uid == 0 ? UnixUser.byName("postgres") : UnixUser.byId(uid);
    }

    public static boolean isRoot() {
        return "root".equals(System.getProperty("user.name"));
    }

    /// Creates a directory that only the owner can access, and any missing parent directories.
    public static void privateDirectory(Path path, @Nullable UnixUser owner) throws IOException {
        Path parent = path.getParent();
        if (parent != null && Files.notExists(parent)) {
            privateDirectory(parent, owner);
        }
        if (Files.notExists(path)) {
            Files.createDirectory(path, DurableFiles.PRIVATE_DIRECTORY);
        }
        UnixUser.giveTo(owner, path);
    }
}
