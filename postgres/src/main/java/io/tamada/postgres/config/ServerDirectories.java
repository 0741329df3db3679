package io.tamada.postgres.config;

import io.tamada.platform.os.FileFailure;
import io.tamada.platform.process.CleanEnvironment;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The directories outside the data directory that a server needs in order to start. They may be on
/// a file system that a reboot empties.
public final class ServerDirectories {

    private static final Logger LOG = LoggerFactory.getLogger(ServerDirectories.class);

    /// The default socket directories of PostgreSQL and of Debian.
    private static final List<Path> USUAL =
            List.of(Path.of("/tmp"), Path.of("/var/run/postgresql"));

    private static final String SOCKETS = "unix_socket_directories";
    private static final String STATISTICS = "stats_temp_directory";
    private static final String LOGS = "log_directory";
    private static final String COLLECTOR = "logging_collector";

    /// The maximum length of a socket path on Linux.
    private static final int MAX_SOCKET_PATH_LENGTH = 107;

    /// An item of a list of directories. One that contains a comma is in double quotes.
    private static final Pattern LIST_ITEM = Pattern.compile("\\s*\"((?:[^\"]|\"\")*+)\"|[^,]+");

    private ServerDirectories() {}

    /// Creates the missing directories, as Patroni does.
    ///
    /// @return the directories of the server's sockets, as far as they are known.
    public static List<Path> make(Path data, SortedMap<String, String> parameters) {
        String statistics = parameters.get(STATISTICS);
        if (statistics != null) {
            named(data, statistics).forEach(place -> make(place, STATISTICS));
        }
        String sockets = parameters.get(SOCKETS);
        if (sockets == null) {
            return USUAL;
        }
        List<Path> places = named(data, sockets);
        places.forEach(place -> make(place, SOCKETS));
        return places;
    }

    /// Returns one message for each socket or log directory that the server could not use.
    static List<String> unusable(Path data, SortedMap<String, String> parameters)
            throws IOException {
        List<String> errors = new ArrayList<>();
        for (Path place : named(data, parameters.getOrDefault(SOCKETS, ""))) {
            int length =
                    place.resolve(".s.PGSQL." + parameters.getOrDefault("port", "5432"))
                            .toString()
                            .getBytes(StandardCharsets.UTF_8)
                            .length;
            if (length > MAX_SOCKET_PATH_LENGTH) {
                errors.add(
                        ("postgresql.parameters.%s: the path of a socket in %s is longer than"
                                        + " %d bytes")
                                .formatted(SOCKETS, place, MAX_SOCKET_PATH_LENGTH));
            }
            note(place, SOCKETS, data, errors);
        }
        if ("on".equals(ServerParameters.switchState(parameters.getOrDefault(COLLECTOR, "")))) {
            note(data.resolve(parameters.getOrDefault(LOGS, "log")), LOGS, data, errors);
        }
        return errors;
    }

    /// Like [#unusable], but for the effective values of all configuration files. A missing socket
    /// directory is created at a start only if the agent's own parameters name it.
    static List<String> unusableAtNextStart(
            Path data, SortedMap<String, String> own, SortedMap<String, String> effective)
            throws IOException {
        List<String> reasons = unusable(data, effective);
        List<Path> created = named(data, own.getOrDefault(SOCKETS, ""));
        for (Path place : named(data, effective.getOrDefault(SOCKETS, ""))) {
            if (!created.contains(place) && Files.notExists(place)) {
                reasons.add(
                        "the socket directory %s (%s) does not exist".formatted(place, SOCKETS));
            }
        }
        return reasons;
    }

    private static void note(Path place, String parameter, Path data, List<String> errors)
            throws IOException {
        Path there = place;
        while (!Files.exists(there) && there.getParent() != null) {
            there = there.getParent();
        }
        if (!Files.isDirectory(there) || !mayWrite(there, data)) {
            errors.add(
                    "postgresql.parameters.%s: %s is not a directory that PostgreSQL can %s"
                            .formatted(parameter, place, there.equals(place) ? "use" : "create"));
        }
    }

    /// Whether the owner of the data directory may write there, even if root runs this check.
    private static boolean mayWrite(Path directory, Path data) throws IOException {
        if (CleanEnvironment.effectiveUser() != 0) {
            return Files.isWritable(directory);
        }
        int mode = (Integer) Files.getAttribute(directory, "unix:mode");
        boolean isOwner =
                Files.getAttribute(directory, "unix:uid")
                        .equals(Files.getAttribute(data, "unix:uid"));
        boolean isGroup =
                Files.getAttribute(directory, "unix:gid")
                        .equals(Files.getAttribute(data, "unix:gid"));
        return (mode & (isOwner ? 0200 : isGroup ? 0020 : 0002)) != 0;
    }

    private static List<Path> named(Path data, String value) {
        List<Path> places = new ArrayList<>();
        for (Matcher item = LIST_ITEM.matcher(value); item.find(); ) {
            String quoted = item.group(1);
            String name = quoted == null ? item.group().strip() : quoted.replace("\"\"", "\"");
            // An abstract socket has no file.
            if (!name.isEmpty() && !name.startsWith("@")) {
                places.add(data.resolve(name));
            }
        }
        return places;
    }

    /// A failure is only logged, because the server reports it too if it needs the directory.
    private static void make(Path directory, String parameter) {
        try {
            Files.createDirectories(directory);
        } catch (IOException failure) {
            LOG.warn("{}: cannot create the directory {}", parameter, FileFailure.text(failure));
        }
    }
}
