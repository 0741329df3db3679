package io.tamada.cli.setup;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A running Patroni.
///
/// @param directory the process's directory below `/proc`.
/// @param uid the user that it runs as.
record PatroniProcess(Path directory, long pid, long parent, int uid) {

    private static final Pattern INTERPRETER =
            Pattern.compile("(platform-)?(python|pypy)[0-9.]*|sh|bash|dash");
    private static final Pattern PATRONI =
            Pattern.compile("(.*/)?(patroni(\\.py|\\.__main__|[-0-9.]*)|patroni/__main__\\.py)");

    /// Options of an interpreter that take the next argument as their value.
    private static final Set<String> WITH_VALUE = Set.of("-W", "-X");

    /// The processes that run Patroni on this file, in the order of their IDs. A program that
    /// merely has these words on its command line, such as an editor or `sudo`, is not one of them.
    /// Neither is a wrapper script that has started the real Patroni as its child.
    static List<PatroniProcess> running(Path file, Path processes) throws IOException {
        List<PatroniProcess> found = new ArrayList<>();
        try (DirectoryStream<Path> all = Files.newDirectoryStream(processes, "[0-9]*")) {
            for (Path process : all) {
                try {
                    String argument = configuration(arguments(process.resolve("cmdline")));
                    if (argument != null && names(process, argument, file)) {
                        found.add(of(process));
                    }
                } catch (IOException gone) {
                    // The process has exited, or its file does not exist.
                }
            }
        }
        return found.stream()
                .filter(one -> found.stream().noneMatch(other -> other.parent == one.pid))
                .sorted(Comparator.comparingLong(PatroniProcess::pid))
                .toList();
    }

    /// The configuration file on a command line that runs the Patroni daemon; otherwise null.
    static @Nullable String configuration(List<String> line) {
        int program = 0;
        if (!line.isEmpty()
                && INTERPRETER.matcher(line.getFirst().replaceFirst(".*/", "")).matches()) {
            program = 1;
            while (program < line.size() && line.get(program).startsWith("-")) {
                program += WITH_VALUE.contains(line.get(program)) ? 2 : 1;
            }
        }
        if (program >= line.size() || !PATRONI.matcher(line.get(program)).matches()) {
            return null;
        }
        List<String> arguments = new ArrayList<>(line.subList(program + 1, line.size()));
        arguments.removeIf(argument -> argument.equals("--") || argument.isEmpty());
        // With any option, such as --validate-config, Patroni does not run as a daemon.
        return arguments.size() == 1 && !arguments.getFirst().startsWith("-")
                ? arguments.getFirst()
                : null;
    }

    /// The path is resolved as the process sees it, since a container may have another file under
    /// the same name. Patroni also accepts the directory that holds its files.
    private static boolean names(Path process, String argument, Path file) throws IOException {
        Path root = process.resolve("root");
        Path named =
                argument.startsWith("/") && Files.isDirectory(root)
                        ? Path.of(root + argument)
                        : process.resolve("cwd").resolve(argument);
        return Files.isSameFile(named, file)
                || Files.isSameFile(named, file.toAbsolutePath().resolveSibling("."));
    }

    private static PatroniProcess of(Path process) throws IOException {
        List<String> status =
                Files.readAllLines(process.resolve("status"), StandardCharsets.ISO_8859_1);
        return new PatroniProcess(
                process,
                Long.parseLong(String.valueOf(process.getFileName())),
                number(status, "PPid:"),
                (int) number(status, "Uid:"));
    }

    private static long number(List<String> status, String field) throws IOException {
        for (String line : status) {
            if (line.startsWith(field)) {
                return Long.parseLong(line.split("\\s+", -1)[1]);
            }
        }
        throw new IOException("the status of the process has no field " + field);
    }

    /// @throws IOException if the kernel does not show it, as in a container without
    ///     CAP_SYS_PTRACE.
    SortedMap<String, String> environment() throws IOException {
        SortedMap<String, String> variables = new TreeMap<>();
        for (String entry : arguments(directory.resolve("environ"))) {
            int equals = entry.indexOf('=');
            if (equals > 0) {
                variables.put(entry.substring(0, equals), entry.substring(equals + 1));
            }
        }
        return variables;
    }

    /// Reads a file of `/proc` whose entries end with a zero byte.
    static List<String> arguments(Path file) throws IOException {
        return List.of(
                new String(Files.readAllBytes(file), StandardCharsets.UTF_8).split("\0", -1));
    }
}
