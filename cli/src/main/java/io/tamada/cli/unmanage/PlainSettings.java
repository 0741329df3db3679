package io.tamada.cli.unmanage;

import io.tamada.config.NodeDirectory;
import io.tamada.postgres.config.AgentHbaLine;
import io.tamada.postgres.config.ConfigurationFiles;
import io.tamada.postgres.config.ManagedArchiveCommand;
import io.tamada.postgres.config.ParameterFiles;
import io.tamada.postgres.config.ServerParameters;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Derives the configuration files of a server without an agent from those that the agent wrote.
final class PlainSettings {

    private static final Pattern INCLUDE =
            Pattern.compile("(?im)^([ \\t]*include(?:_dir|_if_exists)?[ \\t=]*')([^/'][^']*')");

    private static final Pattern OF_A_STANDBY =
            Pattern.compile("primary_conninfo|primary_slot_name|recovery_target.*|tamada\\..*");

    /// An argument, such as the name of a stanza, may also be this word.
    private static final Pattern TAMADA_PROGRAM =
            Pattern.compile(
                    "(^|[;&|(/'\"]|\\b(exec|env|nice|sudo)\\s|\\b[A-Z_]+=\\S*\\s)\\s*tamada['\"]?\\s");

    /// A value that may have a password, also if it is overridden or in a comment.
    private static final Pattern SENSITIVE_LINE =
            Pattern.compile(
                    "(?im)^[# \\t]*[\\w.]*(_command|conninfo|\\.\\w*(conn|key|password|secret|token)\\w*)[ \\t=]+('[^']|\\w)");

    /// The package leaves this directory, but an operator will want to delete it.
    private static final String ETC = "/etc/tamada/";

    private final UnmanageFacts facts;
    private final ManagedServer server;
    private final Path directory;

    /// The values that differ from the present ones.
    private final SortedMap<String, String> changed = new TreeMap<>();

    /// The parameters that say where the server's files are.
    private final SortedMap<String, String> locations = new TreeMap<>();

    private final List<FileChange> files = new ArrayList<>();
    private final List<FileChange> removals = new ArrayList<>();
    private final List<String> changes = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    /// @param droppedSlots the slots that will no longer exist.
    PlainSettings(UnmanageFacts facts, List<String> droppedSlots) throws IOException {
        this.facts = facts;
        this.server = facts.server();
        this.directory = facts.service().configDirectory();
        locations.put("data_directory", facts.data().toString());
        if (facts.service().isDebian()) {
            locations.put("external_pid_file", facts.service().pidFile());
        }
        moveAccessFile("hba_file");
        moveAccessFile("ident_file");
        replaceAgentValues(droppedSlots);
        replaceReferences();
        changed.forEach(
                (name, value) -> changes.add("Set " + ParameterFiles.line(name, value) + "."));
        cleanAlterSystem();
        writeMain();
    }

    /// `postgresql.conf` comes last, because Debian starts every server that has this file.
    List<FileChange> files() {
        return List.copyOf(files);
    }

    /// Returns the former configuration files, with which nobody must start the server.
    List<FileChange> removals() {
        return List.copyOf(removals);
    }

    List<String> changes() {
        return List.copyOf(changes);
    }

    List<String> notes() {
        return List.copyOf(notes);
    }

    /// A file stays where it is if the user has chosen the place, or if it refers to other files.
    private void moveAccessFile(String parameter) throws IOException {
        Path present = Path.of(server.setting(parameter));
        String before = facts.text(present);
        String text = before.replace(ConfigurationFiles.HEADER, "");
        text = server.needsAgentLine() ? text : AgentHbaLine.removedFrom(text);
        boolean refers = text.lines().anyMatch(it -> it.matches("\\s*include.*|[^#]*[\\s,]@.*"));
        boolean moves =
                isRemovable(present.toString())
                        || (facts.configDirectory().equals(present.getParent()) && !refers);
        Path file = moves ? directory.resolve(present.getFileName()) : present;
        locations.put(parameter, file.toString());
        if (!file.equals(present) || !text.equals(before)) {
            files.add(FileChange.ofOwner(file, text, FileChange.OF_GROUP));
        }
        if (!file.equals(present) && !isRemovable(present.toString())) {
            removals.add(FileChange.removal(present));
        }
    }

    private void replaceAgentValues(List<String> droppedSlots) {
        if (server.settings().containsKey("restart_after_crash")) {
            set("restart_after_crash", "on");
        }
        if (facts.config().synchronous().isOn()) {
            set("synchronous_standby_names", "");
        }
        if (server.setting("wal_keep_size").equals(ServerParameters.ALL_WAL)) {
            set("wal_keep_size", ServerParameters.WAL_KEEP_SIZE);
        }
        // Logical replication would wait forever for a slot that is gone.
        List<String> awaited =
                List.of(server.setting("synchronized_standby_slots").split("\\s*,\\s*", -1));
        List<String> kept =
                awaited.stream()
                        .filter(it ->
                                !droppedSlots.contains(it) && !facts.memberSlots().contains(it))
                        .toList();
        if (!kept.equals(awaited)) {
            set("synchronized_standby_slots", String.join(",", kept));
        }
        String archive = server.setting("archive_command");
        if (needsTamada(archive) || ManagedArchiveCommand.isNone(archive)) {
            set("archive_command", "");
            // Without a command, the server would keep all WAL.
            if (server.setting("archive_library").isEmpty()) {
                set("archive_mode", "off");
            }
        }
    }

    private void replaceReferences() throws IOException {
        String certificate =
                new NodeDirectory(facts.state().resolve("node")).certificate().toString();
        for (Map.Entry<String, String> setting : new TreeMap<>(server.settings()).entrySet()) {
            String name = setting.getKey();
            String value = setting.getValue();
            String identity = facts.identity();
            if (changed.containsKey(name)
                    || locations.containsKey(name)
                    || OF_A_STANDBY.matcher(name).matches()) {
                continue;
            }
            if (name.endsWith("_command")) {
                if (needsTamada(value)) {
                    set(name, "");
                } else if (value.contains(ETC)) {
                    notes.add("%s names a file in %s, so keep that file.".formatted(name, ETC));
                }
            } else if (value.equals(certificate) && identity != null) {
                copy(name, "server.pem", identity);
            } else if (isRemovable(value)) {
                replacePath(name, value);
            }
        }
    }

    private void replacePath(String name, String value) throws IOException {
        if (name.matches("ssl_.*_file|krb_server_keyfile")) {
            Path file = Path.of(value);
            copy(name, String.valueOf(file.getFileName()), facts.text(file));
        } else if (name.equals("ssl_crl_dir")) {
            notes.add("ssl_crl_dir is %s, so keep that directory.".formatted(value));
        } else if (name.equals("unix_socket_directories")) {
            set(name, "/var/run/postgresql");
        } else {
            set(name, server.defaults().getOrDefault(name, ""));
        }
    }

    private void copy(String parameter, String name, String text) {
        FileChange file = FileChange.ofOwner(directory.resolve(name), text, FileChange.PRIVATE);
        String usual = file.path();
        if (!files.contains(file) && files.stream().anyMatch(it -> it.path().equals(usual))) {
            file =
                    FileChange.ofOwner(
                            directory.resolve(parameter + "-" + name), text, FileChange.PRIVATE);
        }
        if (!files.contains(file)) {
            files.add(file);
        }
        set(parameter, file.path());
    }

    private void set(String name, String value) {
        if (!server.setting(name).equals(value)) {
            changed.put(name, value);
        }
    }

    private boolean needsTamada(String command) {
        return isRemovable(command.replace(ETC, "")) || TAMADA_PROGRAM.matcher(command).find();
    }

    /// Whether the value names something that goes with the package or with the agent's files.
    private boolean isRemovable(String value) {
        return Stream.of(facts.state().toString(), "$PWD.tamada", "/usr/lib/tamada/", ETC)
                .anyMatch(value::contains);
    }

    /// The agent's command line has overridden some values, which must not take effect now.
    private void cleanAlterSystem() throws IOException {
        Path file = facts.data().resolve("postgresql.auto.conf");
        StringBuilder kept = new StringBuilder();
        SortedSet<String> removed = new TreeSet<>();
        for (String line :
                Objects.requireNonNullElse(facts.files().read(file), "").lines().toList()) {
            String name = nameIn(line);
            if (isReplaced(name) || server.onCommandLine().contains(name)) {
                removed.add(name);
            } else {
                kept.append(line).append('\n');
            }
        }
        if (!removed.isEmpty()) {
            files.add(FileChange.ofOwner(file, kept.toString(), FileChange.PRIVATE));
            changes.add(
                    "Reset what ALTER SYSTEM has set for %s."
                            .formatted(String.join(", ", removed)));
        }
    }

    private boolean isReplaced(String name) {
        return changed.containsKey(name)
                || locations.containsKey(name)
                || OF_A_STANDBY.matcher(name).matches();
    }

    private static String nameIn(String line) {
        return line.strip().split("[\\s=]", 2)[0].toLowerCase(Locale.ROOT);
    }

    /// The original file takes the place of the line that includes it, which keeps the precedence.
    private void writeMain() throws IOException {
        Path main = facts.configDirectory().resolve("postgresql.conf");
        Path base = main.resolveSibling(ConfigurationFiles.BASE);
        StringBuilder text = new StringBuilder();
        for (String line :
                facts.text(main).replace(ConfigurationFiles.HEADER, "").lines().toList()) {
            if (line.equals("include '" + ConfigurationFiles.BASE + "'")) {
                text.append(facts.text(base).stripTrailing())
                        .append(
                                "\n\n# The cluster had these settings. They override the lines above.\n");
                removals.add(FileChange.removal(base));
            } else if (!line.isBlank() && !line.startsWith("#") && !isReplaced(nameIn(line))) {
                text.append(line).append('\n');
            }
        }
        text.append("\n# tamada node unmanage has added these settings.\n");
        for (Map<String, String> values : List.of(locations, changed)) {
            values.forEach(
                    (name, value) -> text.append(ParameterFiles.line(name, value)).append('\n'));
        }
        String result = text.toString();
        if (!directory.equals(facts.configDirectory())) {
            String former = Matcher.quoteReplacement(facts.configDirectory() + "/");
            result = INCLUDE.matcher(result).replaceAll("$1" + former + "$2");
            removals.add(FileChange.removal(main));
        }
        if (result.lines()
                .anyMatch(line -> line.strip().startsWith("include") && line.contains(ETC))) {
            notes.add("postgresql.conf includes a file in %s, so keep that file.".formatted(ETC));
        }
        // Debian's psql reads this file as the calling user, but some values can have a password.
        boolean isPublic =
                facts.service().isDebian()
                        && !SENSITIVE_LINE.matcher(result).find()
                        && server.settings().entrySet().stream()
                                .filter(it -> !it.getValue().isEmpty() && !isReplaced(it.getKey()))
                                .noneMatch(it ->
                                        it.getKey()
                                                .matches(
                                                        ".*(_command|\\..*(conn|key|password|secret|token).*)"));
        files.add(
                FileChange.ofOwner(
                        directory.resolve("postgresql.conf"),
                        result,
                        isPublic ? FileChange.PUBLIC : FileChange.OF_GROUP));
    }
}
