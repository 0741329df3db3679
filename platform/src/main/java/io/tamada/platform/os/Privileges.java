package io.tamada.platform.os;

import io.tamada.platform.files.DurableFiles;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Drops root privileges permanently. PostgreSQL refuses to run as root, and the agent does not
/// need to. If the agent is started as root, the whole process switches to the owner of the data
/// directory. The process ID and the working directory do not change.
public final class Privileges {

    private static final String DEFAULT_OWNER = "postgres";
    private static final int ROOT = 0;

    /// This field is static because the user is a property of the whole process. It is set only
    /// once.
    private static final AtomicReference<@Nullable UnixUser> CHANGED_TO = new AtomicReference<>();

    /// The result of dropping root privileges.
    public sealed interface DropResult {}

    /// The process was not running as root.
    public record NotRoot() implements DropResult {}

    public record Dropped(UnixUser owner) implements DropResult {}

    /// @param reason a message that tells the operator what is wrong and how to fix it.
    public record Refused(String reason) implements DropResult {}

    /// Aborts the procedure at the first problem. It is never thrown to a caller of this class.
    private static final class RefusedException extends Exception {
        private static final long serialVersionUID = 1;

        RefusedException(String reason) {
            super(reason);
        }
    }

    private Privileges() {}

    /// Starts the JVM's linker for foreign functions in the background, and changes nothing else.
    /// The first call of a foreign function takes a tenth of a second, which a second processor
    /// can spend while the settings are being read.
    public static void prepareInBackground() {
        Thread.ofPlatform()
                .daemon()
                .name("linker-warm-up")
                .start(() -> {
                    var _ = PrivilegesCalls.userById(ROOT);
                });
    }

    public static boolean isRoot() throws IOException {
        return ProcessStatus.self().effectiveUid() == ROOT;
    }

    /// If the process runs as root, switches to the owner of the data directory, and creates the
    /// directory if it is missing.
    public static DropResult dropFor(Path dataDirectory) {
        try {
            if (!isRoot()) {
                return new NotRoot();
            }
            return dropped(dataDirectory.toAbsolutePath().normalize());
        } catch (RefusedException e) {
            return new Refused("postgresql.data_dir: " + e.getMessage());
        } catch (IOException e) {
            return new Refused("postgresql.data_dir: " + describe(e));
        }
    }

    private static String describe(IOException e) {
        return e instanceof FileSystemException failure
                ? "found "
                        + failure.getFile()
                        + " ("
                        + failure.getClass().getSimpleName()
                        + (failure.getReason() == null ? "" : ": " + failure.getReason())
                        + "), expected a directory that can be created or used"
                : String.valueOf(e.getMessage());
    }

    private static DropResult dropped(Path directory) throws IOException, RefusedException {
        Path existing = nearestExisting(directory);
        boolean there = existing.equals(directory);
        if (there && !Files.isDirectory(directory)) {
            throw new RefusedException("found " + directory + ", expected a directory");
        }
        if (there && uid(directory) == ROOT && !isEmpty(directory)) {
            throw new RefusedException(
                    "found "
                            + directory
                            + ", which belongs to root and is not empty, expected a directory of an"
                            + " unprivileged user, because PostgreSQL refuses to run as root; fix:"
                            + " chown -R "
                            + DEFAULT_OWNER
                            + " "
                            + directory);
        }
        UnixUser owner = owner(existing);
        boolean ownerMayCreate = uid(existing) == owner.uid();
        if (!ownerMayCreate) {
            prepare(directory, existing, owner);
        }
        become(owner);
        if (ownerMayCreate && !there) {
            prepare(directory, existing, owner);
        }
        reachable(directory, owner, "the data directory");
        for (String jar : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            reachable(Path.of(jar).toAbsolutePath(), owner, "the Tamada installation");
        }
        return new Dropped(owner);
    }

    /// Returns the owner of the data directory or of its nearest existing ancestor. If that owner
    /// is root, returns the user that PostgreSQL's packages create.
    private static UnixUser owner(Path existing) throws IOException, RefusedException {
        int uid = uid(existing);
        if (uid != ROOT) {
            UnixUser user = UnixUser.byId(uid);
            if (user == null) {
                throw new RefusedException(
                        "found "
                                + existing
                                + ", which belongs to the unknown user ID "
                                + uid
                                + ", expected an owner that exists on this machine; fix: chown "
                                + DEFAULT_OWNER
                                + " "
                                + existing);
            }
            return user;
        }
        UnixUser usual = UnixUser.byName(DEFAULT_OWNER);
        if (usual == null) {
            throw new RefusedException(
                    "found "
                            + existing
                            + ", which belongs to root, and no user '"
                            + DEFAULT_OWNER
                            + "', expected an unprivileged user, because PostgreSQL refuses to run as"
                            + " root; fix: install the PostgreSQL package, which creates the user, or"
                            + " chown the directory to another user");
        }
        return usual;
    }

    /// Creates the missing directories, or takes over an empty directory that root owns, such as a
    /// new volume. This is safe with root privileges: either only root can write to `existing`, or,
    /// as in `/tmp`, no other user can replace what root has created there.
    private static void prepare(Path directory, Path existing, UnixUser owner) throws IOException {
        Deque<Path> missing = new ArrayDeque<>();
        for (Path path = directory;
                path != null && !path.equals(existing);
                path = path.getParent()) {
            missing.push(path);
        }
        for (Path path : missing) {
            Files.createDirectory(path, DurableFiles.PRIVATE_DIRECTORY);
            UnixUser.giveTo(owner, path);
            if (!path.equals(directory)) {
                Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-xr-x"));
            }
        }
        if (missing.isEmpty()) {
            UnixUser.giveTo(owner, directory);
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
        }
    }

    /// Returns the user to which this process has switched, or null if it has not switched.
    public static @Nullable UnixUser changedTo() {
        return CHANGED_TO.get();
    }

    private static void become(UnixUser user) throws IOException, RefusedException {
        String failure = PrivilegesCalls.become(user);
        if (failure != null) {
            throw new RefusedException(
                    "the owner is "
                            + user.name()
                            + ", and "
                            + failure
                            + "; fix: start the agent as "
                            + user.name());
        }
        if (!ProcessStatus.everyThreadIs(user.uid(), user.gid()) || PrivilegesCalls.regainsRoot()) {
            throw new IllegalStateException("root privileges were not dropped completely");
        }
        System.setProperty("user.name", user.name());
        System.setProperty("user.home", user.home());
        CHANGED_TO.set(user);
    }

    /// Checks that the new user can access the path. This is required for the data directory, and
    /// for the JAR files, from which classes are loaded as long as the agent runs.
    private static void reachable(Path place, UnixUser owner, String what) throws RefusedException {
        Path closed = null;
        for (Path path = place; path != null; path = path.getParent()) {
            if (!(Files.isDirectory(path) ? Files.isExecutable(path) : Files.isReadable(path))) {
                closed = path;
            }
        }
        if (closed != null) {
            throw new RefusedException(
                    "the owner is "
                            + owner.name()
                            + "; found "
                            + closed
                            + ", which this user may not enter, expected "
                            + what
                            + " in a location that this user can access; fix: chmod o+x "
                            + closed);
        }
    }

    private static Path nearestExisting(Path directory) {
        Path path = directory;
        while (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            Path above = path.getParent();
            if (above == null) {
                return path;
            }
            path = above;
        }
        return path;
    }

    private static int uid(Path path) throws IOException {
        return (Integer) Files.getAttribute(path, "unix:uid");
    }

    private static boolean isEmpty(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.findAny().isEmpty();
        }
    }
}
