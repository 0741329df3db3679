package io.tamada.command;

import io.tamada.command.DcsOptions.CommandException;
import io.tamada.config.AgentSettings;
import io.tamada.platform.os.Privileges;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The files that one machine has for a dedicated cluster.
///
/// @param hostFile the configuration file of the host cluster's node.
/// @param hostData the data directory of that node.
public record DedicatedFiles(Path hostFile, Path hostData, String name) {

    public static final String EXPECTED_NAME =
            "up to 30 lowercase letters, digits, dashes and underscores, beginning with a letter";

    /// The comment with which the configuration file begins. No other file is ever replaced or
    /// removed.
    public static final String MARK =
            "This node belongs to a dedicated cluster. `tamada cluster destroy` removes it.";

    private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9_-]{0,29}");

    public static boolean isName(String text) {
        return NAME.matcher(text).matches();
    }

    /// Returns the directory that holds the data of all dedicated clusters.
    public static Path directoryOf(Path hostData) {
        return hostData.resolveSibling(hostData.getFileName() + ".clusters");
    }

    /// Returns the names of the dedicated clusters that have a node on this machine.
    public static List<String> namesOn(Path hostFile, Path hostData) throws IOException {
        Path directory = directoryOf(hostData);
        if (Files.notExists(directory)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.map(it -> String.valueOf(it.getFileName()))
                    .filter(DedicatedFiles::isName)
                    .filter(name -> new DedicatedFiles(hostFile, hostData, name).config() != null)
                    .sorted()
                    .toList();
        }
    }

    public Path data() {
        return directoryOf(hostData).resolve(name);
    }

    /// Returns the host agent's copy of the cluster's record, which every machine has.
    public Path recordCopy() {
        return directoryOf(hostData).resolve(name + ".json");
    }

    /// Returns the configuration file that root writes for a systemd unit.
    public Path unitConfig() {
        return hostFile.resolveSibling(name + ".yml");
    }

    /// Returns the configuration file of a node that runs without a systemd unit.
    public Path backgroundConfig() {
        return directoryOf(hostData).resolve(name + ".yml");
    }

    /// Returns null if this machine has no node of the cluster.
    public @Nullable Path config() {
        return Stream.of(unitConfig(), backgroundConfig())
                .filter(DedicatedFiles::isMarked)
                .findFirst()
                .orElse(null);
    }

    public static boolean isMarked(Path file) {
        byte[] expected = ("# " + MARK).getBytes(StandardCharsets.UTF_8);
        if (!Files.isRegularFile(file)) {
            return false;
        }
        try (InputStream in = Files.newInputStream(file)) {
            return Arrays.equals(in.readNBytes(expected.length), expected);
        } catch (IOException _) {
            return false;
        }
    }

    /// Returns the configuration file of a dedicated cluster for a command, or null if the host
    /// has no such cluster.
    static @Nullable Path find(DcsOptions host, String name) throws CommandException {
        Path hostFile = host.place();
        // A pipe can be read only once, and the command needs it.
        if (hostFile == null || !Files.isRegularFile(hostFile)) {
            return null;
        }
        Path sibling = hostFile.resolveSibling(name + ".yml");
        if (isMarked(sibling)) {
            return sibling;
        }
        AgentSettings agent = host.agent();
        if (agent == null || agent.tamada().node() == null) {
            return null;
        }
        var files = new DedicatedFiles(hostFile, agent.postgresql().dataDirectory(), name);
        if (isMarked(files.backgroundConfig())) {
            // The agent's user can write this file, which names programs that a command may run.
            if (Privileges.dropFor(files.hostData()) instanceof Privileges.Refused(String reason)) {
                throw new CommandException(1, reason);
            }
            return files.backgroundConfig();
        } else if (Files.exists(files.recordCopy())) {
            throw new CommandException(
                    1,
                    "The cluster %1$s has no node on this machine. Run the command on a machine that tamada cluster info %1$s lists."
                            .formatted(name));
        }
        return null;
    }
}
