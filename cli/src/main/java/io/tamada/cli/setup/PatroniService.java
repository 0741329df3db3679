package io.tamada.cli.setup;

import io.tamada.cli.common.Systemctl;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// How this machine runs Patroni on a file.
///
/// @param unit of systemd, without `.service`.
/// @param variables its `PATRONI_*` variables, which lie over the file.
record PatroniService(String unit, SortedMap<String, String> variables) {

    private static final Path PROCESSES = Path.of("/proc");

    /// By the process that runs; where none does, as the packages of Debian and Red Hat name their
    /// units and environment files.
    static PatroniService of(Path file) throws IOException {
        return of(file, PROCESSES);
    }

    static PatroniService of(Path file, Path processes) throws IOException {
        String name = String.valueOf(file.getFileName()).replaceFirst("\\.ya?ml$", "");
        boolean single = name.equals("config") || name.equals("patroni");
        String usual = single ? "patroni" : "patroni@" + name;
        Path environment =
                single
                        ? file.toAbsolutePath().resolveSibling("../patroni_env.conf").normalize()
                        : file.resolveSibling("env.conf");
        Path process = process(file, processes);
        if (process == null) {
            return new PatroniService(usual, EnvironmentFile.read(environment));
        }
        String unit = Systemctl.unitOf(process);
        return new PatroniService(unit == null ? usual : unit, variables(process, environment));
    }

    /// @param file counts where root may not see what other users' processes have, as in
    ///     containers.
    private static SortedMap<String, String> variables(Path process, Path file) throws IOException {
        List<String> all;
        try {
            all = words(process.resolve("environ"));
        } catch (AccessDeniedException hidden) {
            return EnvironmentFile.read(file);
        }
        SortedMap<String, String> variables = new TreeMap<>();
        for (String one : all) {
            int equals = one.indexOf('=');
            if (equals > 0 && one.startsWith("PATRONI_")) {
                variables.put(one.substring(0, equals), one.substring(equals + 1));
            }
        }
        return variables;
    }

    /// The directory of a process that was started with `patroni FILE`.
    private static @Nullable Path process(Path file, Path processes) throws IOException {
        try (DirectoryStream<Path> all = Files.newDirectoryStream(processes, "[0-9]*")) {
            for (Path process : all) {
                if (runs(process, file)) {
                    return process;
                }
            }
        }
        return null;
    }

    private static boolean runs(Path process, Path file) {
        try {
            List<String> line = words(process.resolve("cmdline"));
            for (int i = 1; i < line.size(); i++) {
                if (line.get(i - 1).endsWith("patroni")
                        && Files.isSameFile(process.resolve("cwd").resolve(line.get(i)), file)) {
                    return true;
                }
            }
        } catch (IOException gone) {
            // It has ended, or is another user's, who does not run our Patroni.
        }
        return false;
    }

    private static List<String> words(Path file) throws IOException {
        String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        return new ArrayList<>(List.of(text.split("\0", -1)));
    }
}
