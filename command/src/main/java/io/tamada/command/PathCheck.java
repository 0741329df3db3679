package io.tamada.command;

import io.tamada.command.DcsOptions.CommandException;
import io.tamada.platform.os.UnixUser;
import io.tamada.platform.process.ShortCommand;
import io.tamada.postgres.settings.PostgresBinDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Checks that a node can run with the paths that `tamada setup` was given.
public final class PathCheck {

    /// The size of `sun_path` on Linux, without the terminating zero.
    private static final int MAXIMUM_SOCKET_BYTES = 107;

    private static final int OLDEST_MAJOR = 13;
    private static final Pattern VERSION = Pattern.compile("\\(PostgreSQL\\) ([0-9]{1,3})");

    private PathCheck() {}

    /// Returns the absolute path of the same file. Unlike [Path#normalize], this follows a symbolic
    /// link that precedes `..`, as the kernel does.
    public static Path absolute(Path typed) {
        Path whole = typed.toAbsolutePath();
        Path result = Objects.requireNonNull(whole.getRoot());
        for (Path name : whole) {
            boolean leavesLink = name.toString().equals("..") && Files.isSymbolicLink(result);
            result = (leavesLink ? real(result) : result).resolve(name).normalize();
        }
        return result;
    }

    /// As [#absolute], and refuses a path that configuration files cannot hold.
    public static Path checked(String option, Path typed) throws CommandException {
        if (typed.toString().chars().anyMatch(Character::isISOControl)) {
            throw CommandException.invalid(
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

    public static Path nearestExisting(Path path) {
        Path parent = path.getParent();
        return Files.exists(path) || parent == null ? path : nearestExisting(parent);
    }

    /// Refuses a configuration file that cannot be written, or that PostgreSQL would remove.
    public static void output(Path file, Path data, boolean takesOver, Obstacles obstacles)
            throws CommandException {
        if (Files.isDirectory(file) || real(data).startsWith(real(file))) {
            throw CommandException.invalid(
                    "--output", "the directory " + file, "the name of a file");
        }
        writable("--output", Objects.requireNonNull(file.getParent()));
        if (!real(file).startsWith(real(data))) {
            return;
        }
        CommandException inside =
                CommandException.invalid(
                        "--output",
                        file + " inside the data directory",
                        "a file outside it, because initdb, pg_basebackup and pg_rewind need that directory for themselves");
        if (!takesOver) {
            throw inside;
        }
        obstacles.warn(String.valueOf(inside.getMessage()));
    }

    /// Refuses a directory that this user can neither write to nor create.
    public static void writable(String option, Path directory) throws CommandException {
        Path existing = nearestExisting(directory);
        if (!Files.isDirectory(existing) || !Files.isWritable(existing)) {
            throw CommandException.invalid(
                    option,
                    existing + ", which is not a directory that this user can write to",
                    "a path in a writable directory");
        }
    }

    /// Reports a path that lies below a directory that the agent's user cannot enter.
    ///
    /// @param owner null if the agent runs as the caller.
    public static void reachable(
            String option, Path path, @Nullable UnixUser owner, Obstacles obstacles)
            throws CommandException {
        Path directory = nearestExisting(Objects.requireNonNullElse(path.getParent(), path));
        if (owner != null && !permits(owner, "-x", directory)) {
            obstacles.report(
                    CommandException.invalid(
                            option,
                            "%s, which the user %s cannot enter".formatted(directory, owner.name()),
                            "a path that this user can reach"));
        }
    }

    /// @param test an option of the program `test`, such as `-w`.
    public static boolean permits(@Nullable UnixUser user, String test, Path path) {
        try {
            String _ = ShortCommand.run(ShortCommand.as(user, "test", test, path.toString()), "");
            return true;
        } catch (IOException denied) {
            return false;
        }
    }

    /// Refuses a Unix-domain socket whose path the kernel does not accept.
    public static void socket(String program, Path directory, int port) throws CommandException {
        Path socket = directory.resolve(".s.PGSQL." + port);
        int length = socket.toString().getBytes(StandardCharsets.UTF_8).length;
        if (length > MAXIMUM_SOCKET_BYTES) {
            throw CommandException.invalid(
                    "--data-dir",
                    "a path that makes the Unix-domain socket of %s %d bytes long (%s)"
                            .formatted(program, length, socket),
                    "at most %d bytes; choose a shorter path".formatted(MAXIMUM_SOCKET_BYTES));
        }
    }

    /// Returns the directory of the binaries of PostgreSQL, which `--bin-dir` may name.
    public static Path binaries(@Nullable Path given) throws CommandException {
        Path binDirectory = PostgresBinDirectory.directory(given, System.getenv("PATH"));
        if (binDirectory == null) {
            throw CommandException.invalid(
                    "--bin-dir",
                    given == null ? "no PostgreSQL server" : "no PostgreSQL server in " + given,
                    "the directory that contains postgres and initdb; to install them,"
                            + " run `apt install postgresql` (Debian) or `dnf install"
                            + " postgresql-server` (Red Hat)");
        }
        Path directory = checked("--bin-dir", binDirectory);
        int major = major(directory);
        if (major != 0 && major < OLDEST_MAJOR) {
            throw CommandException.invalid(
                    "--bin-dir", "PostgreSQL " + major, OLDEST_MAJOR + " or later");
        }
        return directory;
    }

    /// Returns the major version of the server in this directory, or zero if it names none.
    public static int major(Path binDirectory) throws CommandException {
        try {
            String postgres = binDirectory.resolve("postgres").toString();
            Matcher version = VERSION.matcher(ShortCommand.run(List.of(postgres, "--version"), ""));
            return version.find() ? Integer.parseInt(version.group(1)) : 0;
        } catch (IOException broken) {
            throw CommandException.invalid(
                    "--bin-dir",
                    "a server that cannot be run (" + broken.getMessage() + ")",
                    "a working installation of PostgreSQL");
        }
    }
}
