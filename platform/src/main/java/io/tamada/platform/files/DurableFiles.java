package io.tamada.platform.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Writes files atomically and durably, so that a file is never partially written and survives a
/// power failure.
public final class DurableFiles {

    /// Creates a file that only its owner can access.
    public static final FileAttribute<?> PRIVATE_FILE =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

    /// Creates a directory that only its owner can access.
    public static final FileAttribute<?> PRIVATE_DIRECTORY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

    private static final String OWNER_ONLY = "rw-------";
    private static final String GROUP_READS = "rw-r-----";

    private DurableFiles() {}

    /// Replaces a file through a temporary file, and makes it readable only by its owner. Returns
    /// whether the content has changed.
    public static boolean replace(Path file, String content) throws IOException {
        if (content.equals(readOrNull(file))) {
            return false;
        }
        Path temporary = draft(file, content, PosixFilePermissions.fromString(OWNER_ONLY));
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        syncDirectory(Objects.requireNonNull(file.getParent()));
        return true;
    }

    /// Works like [#replace] for a file that the user also manages. Permissions and symbolic links
    /// are preserved. A file that cannot be replaced, such as a bind mount, is written in place. A
    /// new file is readable by the group if its directory is.
    public static boolean rewrite(Path file, String content) throws IOException {
        if (content.equals(readOrNull(file))) {
            return false;
        }
        boolean isThere = Files.exists(file);
        Path real = isThere ? file.toRealPath() : file;
        Path directory = Objects.requireNonNull(real.getParent());
        Set<PosixFilePermission> mode =
                isThere ? Files.getPosixFilePermissions(real) : modeIn(directory);
        Path temporary;
        try {
            temporary = draft(real, content, mode);
        } catch (AccessDeniedException notOurDirectory) {
            if (!isThere) {
                throw notOurDirectory;
            }
            write(real, content);
            return true;
        }
        try {
            Files.move(temporary, real, StandardCopyOption.ATOMIC_MOVE);
        } catch (FileSystemException mounted) {
            // There is enough disk space to write in place, because the temporary file was written.
            Files.delete(temporary);
            write(real, content);
        }
        syncDirectory(directory);
        return true;
    }

    public static void closeToOthers(Path file) throws IOException {
        if (!Files.exists(file)) {
            return;
        }
        Set<PosixFilePermission> mode = Files.getPosixFilePermissions(file);
        boolean isOpen =
                mode.removeAll(
                        Set.of(
                                PosixFilePermission.OTHERS_READ,
                                PosixFilePermission.OTHERS_WRITE,
                                PosixFilePermission.OTHERS_EXECUTE));
        if (isOpen) {
            Files.setPosixFilePermissions(file, mode);
        }
    }

    private static Set<PosixFilePermission> modeIn(Path directory) throws IOException {
        boolean isGroups =
                Files.getPosixFilePermissions(directory).contains(PosixFilePermission.GROUP_READ);
        return PosixFilePermissions.fromString(isGroups ? GROUP_READS : OWNER_ONLY);
    }

    /// @return a temporary file in the same directory, completely written and flushed to disk.
    private static Path draft(Path file, String content, Set<PosixFilePermission> mode)
            throws IOException {
        Path temporary = file.resolveSibling(file.getFileName() + ".tamada-new");
        Files.deleteIfExists(temporary);
        Files.createFile(temporary, PRIVATE_FILE);
        write(temporary, content);
        // The mode is set explicitly so that it does not depend on the umask.
        Files.setPosixFilePermissions(temporary, mode);
        return temporary;
    }

    private static void write(Path file, String content) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            ByteBuffer bytes = ByteBuffer.wrap(content.getBytes(StandardCharsets.UTF_8));
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            channel.truncate(bytes.limit());
            channel.force(true);
        }
    }

    public static boolean remove(Path file) throws IOException {
        boolean removed = Files.deleteIfExists(file);
        if (removed) {
            syncDirectory(Objects.requireNonNull(file.getParent()));
        }
        return removed;
    }

    public static @Nullable String readOrNull(Path file) throws IOException {
        try {
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        } catch (NoSuchFileException absent) {
            return null;
        }
    }

    public static void syncDirectory(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    public static boolean isEmptyOrAbsent(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return !Files.exists(directory, LinkOption.NOFOLLOW_LINKS);
        }
        try (var entries = Files.newDirectoryStream(directory)) {
            for (Path entry : entries) {
                // A newly created file system already contains this directory.
                if (!entry.getFileName().toString().equals("lost+found")) {
                    return false;
                }
            }
            return true;
        }
    }

    /// Deletes a directory tree without following links. Files that no longer exist are ignored.
    public static void deleteTree(Path root) throws IOException {
        if (!Files.exists(root, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        Files.walkFileTree(
                root,
                new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
                            throws IOException {
                        Files.deleteIfExists(file);
                        return FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult visitFileFailed(Path file, IOException failure)
                            throws IOException {
                        if (failure instanceof NoSuchFileException) {
                            return FileVisitResult.CONTINUE;
                        }
                        throw failure;
                    }

                    @Override
                    public FileVisitResult postVisitDirectory(
                            Path directory, @Nullable IOException failure) throws IOException {
                        if (failure != null) {
                            throw failure;
                        }
                        Files.deleteIfExists(directory);
                        return FileVisitResult.CONTINUE;
                    }
                });
    }

    /// Deletes the contents of a directory but keeps the directory, which may be a mount point.
    public static void deleteContents(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return;
        }
        try (var entries = Files.newDirectoryStream(directory)) {
            for (Path entry : entries) {
                if (!entry.getFileName().toString().equals("lost+found")) {
                    deleteTree(entry);
                }
            }
        }
    }

    /// Returns the total size in bytes of the files in a directory tree, without following links.
    public static long size(Path root) throws IOException {
        long[] bytes = {0};
        Files.walkFileTree(
                root,
                new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                        bytes[0] += attributes.size();
                        return FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult visitFileFailed(Path file, IOException unreadable) {
                        // Unreadable entries, such as a `lost+found` that root owns, are skipped.
                        return FileVisitResult.CONTINUE;
                    }
                });
        return bytes[0];
    }
}
