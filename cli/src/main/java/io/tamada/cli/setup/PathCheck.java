package io.tamada.cli.setup;

import io.tamada.command.DcsOptions.CommandException;
import io.tamada.platform.os.UnixUser;
import io.tamada.platform.process.ShortCommand;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Checks that a node can run with the paths that `tamada setup` was given.
final class PathCheck {

    /// The size of `sun_path` on Linux, without the terminating zero.
    private static final int MAXIMUM_SOCKET_BYTES = 107;

    private PathCheck() {}

    /// Returns the absolute path of the same file. Unlike [Path#normalize], this follows a symbolic
    /// link that precedes `..`, as the kernel does.
    static Path absolute(Path typed) {
        Path whole = typed.toAbsolutePath();
        Path result = Objects.requireNonNull(whole.getRoot());
        for (Path name : whole) {
            boolean leavesLink = name.toString().equals("..") && Files.isSymbolicLink(result);
            result = (leavesLink ? real(result) : result).resolve(name).normalize();
        }
        return result;
    }

    /// As [#absolute], and refuses a path that configuration files cannot hold.
    static Path checked(String option, Path typed) throws CommandException {
        if (typed.toString().chars().anyMatch(Character::isISOControl)) {
            throw SetupPrompts.wrong(
                    option, "a line break or another control character", "a path without one");
        }
        return absolute(typed);
    }

    /// Resolves symbolic links in the part of the path that exists.
    private static Path real(Path path) {
        Path existing = nearestExisting(path);
        try {
            return existing.toRealPath().resolve(existing.relativize(path));
        } catch (IOException unreadable) {
            return path;
        }
    }

    static Path nearestExisting(Path path) {
        Path parent = path.getParent();
        return Files.exists(path) || parent == null ? path : nearestExisting(parent);
    }

    /// Refuses a configuration file that cannot be written, or that PostgreSQL would remove.
    static void output(Path file, Path data, boolean takesOver, Obstacles obstacles)
            throws CommandException {
        if (Files.isDirectory(file) || real(data).startsWith(real(file))) {
            throw SetupPrompts.wrong("--output", "the directory " + file, "the name of a file");
        }
        writable("--output", Objects.requireNonNull(file.getParent()));
        if (!real(file).startsWith(real(data))) {
            return;
        }
        CommandException inside =
                SetupPrompts.wrong(
                        "--output",
                        file + " inside the data directory",
                        "a file outside it, because initdb, pg_basebackup and pg_rewind need that directory for themselves");
        if (!takesOver) {
            throw inside;
        }
        obstacles.warn(String.valueOf(inside.getMessage()));
    }

    /// Refuses a directory that this user can neither write to nor create.
    static void writable(String option, Path directory) throws CommandException {
        Path existing = nearestExisting(directory);
        if (!Files.isDirectory(existing) || !Files.isWritable(existing)) {
            throw SetupPrompts.wrong(
                    option,
                    existing + ", which is not a directory that this user can write to",
                    "a path in a writable directory");
        }
    }

    /// Reports a path that lies below a directory that the agent's user cannot enter.
    ///
    /// @param owner null if the agent runs as the caller.
    static void reachable(String option, Path path, @Nullable UnixUser owner, Obstacles obstacles)
            throws CommandException {
        Path directory = nearestExisting(Objects.requireNonNullElse(path.getParent(), path));
        if (owner != null && !permits(owner, "-x", directory)) {
            obstacles.report(
                    SetupPrompts.wrong(
                            option,
                            "%s, which the user %s cannot enter".formatted(directory, owner.name()),
                            "a path that this user can reach"));
        }
    }

    /// @param test an option of the program `test`, such as `-w`.
    static boolean permits(@Nullable UnixUser user, String test, Path path) {
        try {
            String _ = ShortCommand.run(ShortCommand.as(user, "test", test, path.toString()), "");
            return true;
        } catch (IOException denied) {
            return false;
        }
    }

    /// Refuses a Unix-domain socket whose path the kernel does not accept.
    static void socket(String program, Path directory, int port) throws CommandException {
        Path socket = directory.resolve(".s.PGSQL." + port);
        int length = socket.toString().getBytes(StandardCharsets.UTF_8).length;
        if (length > MAXIMUM_SOCKET_BYTES) {
            throw SetupPrompts.wrong(
                    "--data-dir",
                    "a path that makes the Unix-domain socket of %s %d bytes long (%s)"
                            .formatted(program, length, socket),
                    "at most %d bytes; choose a shorter path".formatted(MAXIMUM_SOCKET_BYTES));
        }
    }
}
