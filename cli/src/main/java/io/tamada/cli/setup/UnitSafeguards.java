package io.tamada.cli.setup;

import io.tamada.command.Systemctl;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Keeps the system from starting a node before its file systems are mounted, and from restarting
/// it after a library update.
public final class UnitSafeguards {

    private static final Path NEEDRESTART_DIRECTORY = Path.of("/etc/needrestart/conf.d");
    private static final Path NEEDRESTART = NEEDRESTART_DIRECTORY.resolve("tamada.conf");

    private UnitSafeguards() {}

    /// @param directories the data directory first, then any others that the server needs.
    static void install(NodeService service, List<Path> directories, Consumer<String> out)
            throws IOException {
        if (service.unit() == null) {
            return;
        }
        Path dropIns = Path.of("/etc/systemd/system", service.unit() + ".service.d");
        Files.writeString(
                Files.createDirectories(dropIns).resolve("mounts.conf"), mounts(directories));
        Systemctl.run("daemon-reload");
        // The packages install this file; the tarball and a checkout only contain it.
        for (String shipped : List.of("../share/needrestart.conf", "packaging/needrestart.conf")) {
            Path source = NodeService.launcher().resolveSibling(shipped);
            if (!Files.exists(NEEDRESTART) && Files.exists(source)) {
                Files.createDirectories(NEEDRESTART_DIRECTORY);
                Files.writeString(NEEDRESTART, Files.readString(source));
                out.accept("Wrote " + NEEDRESTART + ".");
            }
        }
    }

    /// The text of the drop-in file. systemd does not follow symbolic links here, so the targets of
    /// the directories, of `pg_wal` and of the tablespaces are listed as well.
    public static String mounts(List<Path> directories) throws IOException {
        Path data = directories.getFirst();
        List<Path> linked = new ArrayList<>(directories);
        linked.add(data.resolve("pg_wal"));
        if (Files.isReadable(data.resolve("pg_tblspc"))) {
            try (DirectoryStream<Path> tablespaces =
                    Files.newDirectoryStream(data.resolve("pg_tblspc"))) {
                tablespaces.forEach(linked::add);
            }
        }
        List<Path> all = new ArrayList<>();
        for (Path directory : directories) {
            all.add(directory.toAbsolutePath().normalize());
        }
        for (Path directory : linked) {
            if (Files.exists(directory)) {
                all.add(directory.toRealPath());
            }
        }
        return all.stream()
                .distinct()
                .map(path -> "RequiresMountsFor=" + quoted(path) + "\n")
                .collect(Collectors.joining("", "[Unit]\n", ""));
    }

    /// A path as one word of a unit file.
    public static String quoted(Path path) {
        String text = path.toString().replace("%", "%%");
        return text.matches("[^\\s\"'\\\\]*")
                ? text
                : '"' + text.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + '"';
    }
}
