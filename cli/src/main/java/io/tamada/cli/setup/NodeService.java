package io.tamada.cli.setup;

import io.tamada.command.DcsOptions;
import io.tamada.command.LauncherScript;
import io.tamada.command.NodeFile;
import io.tamada.command.ShellWord;
import io.tamada.command.Systemctl;
import io.tamada.platform.os.UnixUser;
import io.tamada.platform.process.AddressProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The service that runs a node, and the command lines with which an operator starts and queries
/// it.
///
/// @param unit the systemd unit without `.service`; null if systemd does not run this file.
record NodeService(Path file, @Nullable String unit) {

    static final Path DIRECTORY = Path.of("/etc/tamada");

    /// The file that the commands read by default.
    static final Path USUAL = DcsOptions.MACHINES_FILE;

    /// Returns the default configuration file of the current user.
    static Path usualFile() {
        return NodeFile.isRoot() ? USUAL : DcsOptions.usersFile();
    }

    static NodeService of(Path file) {
        String name = String.valueOf(file.getFileName());
        boolean isUnits =
                Systemctl.isThere()
                        && DIRECTORY.equals(file.getParent())
                        && name.matches("[A-Za-z0-9:_.-]+\\.yml");
        if (!isUnits) {
            return new NodeService(file, null);
        }
        String instance = name.substring(0, name.length() - ".yml".length());
        return new NodeService(file, file.equals(USUAL) ? "tamada" : "tamada@" + instance);
    }

    /// Returns the file of environment variables that override the configuration file.
    Path environment() {
        return file.resolveSibling(
                String.valueOf(file.getFileName()).replaceFirst("\\.ya?ml$", "") + ".env");
    }

    String start() {
        if (unit != null) {
            return "systemctl enable --now " + unit;
        }
        String agent = program() + " agent " + ShellWord.of(file);
        return Files.exists(environment())
                ? "(set -a; . %s; exec %s)".formatted(ShellWord.of(environment()), agent)
                : agent;
    }

    /// Returns a command line for this node's cluster.
    String command(String words) {
        return program() + " " + words + (isDefault() ? "" : " -c " + ShellWord.of(file));
    }

    /// Whether commands find the file without `-c`.
    boolean isDefault() {
        return file.equals(USUAL) || file.equals(usualFile());
    }

    /// Returns the name by which the program was called, quoted for a shell: `tamada`, or the
    /// launcher of a checkout.
    static String program() {
        return ShellWord.of(LauncherScript.calledAs());
    }

    /// Installs the systemd unit, unless a package has installed it.
    void installUnit(Consumer<String> out) throws IOException {
        if (unit == null || !Systemctl.show(unit, "LoadState").equals("not-found")) {
            return;
        }
        Path launcher = launcher();
        Path packaged = launcher.resolveSibling("../share/tamada.service");
        Path template =
                Files.exists(packaged)
                        ? packaged
                        : launcher.resolveSibling("packaging/tamada.service");
        Path place = Path.of("/etc/systemd/system", unit + ".service");
        Files.writeString(
                place,
                Files.readString(template)
                        .replace("/usr/bin/tamada", "\"" + launcher + "\"")
                        .replace(USUAL.toString(), file.toString()));
        // A checkout has no directory libexec next to its launcher.
        Path helper =
                launcher.resolveSibling("../libexec").resolve(AddressProgram.NAME).normalize();
        if (Files.exists(helper)) {
            for (String name : List.of("tamada-address.socket", "tamada-address@.service")) {
                Files.writeString(
                        place.resolveSibling(name),
                        Files.readString(template.resolveSibling(name))
                                .replace(
                                        "/usr/lib/tamada/libexec/" + AddressProgram.NAME,
                                        "\"" + helper + "\""));
            }
        }
        Systemctl.run("daemon-reload");
        out.accept("Wrote " + place + ".");
    }

    /// The script that has started this process.
    static Path launcher() {
        return Path.of(LauncherScript.path());
    }

    /// Adds settings to the unit.
    ///
    /// @return the file that has them.
    Path dropIn(String name, String settings) throws IOException {
        Path directory =
                Files.createDirectories(Path.of("/etc/systemd/system", unit + ".service.d"));
        Path place = Files.writeString(directory.resolve(name + ".conf"), "[Service]\n" + settings);
        Systemctl.run("daemon-reload");
        return place;
    }

    /// Makes the unit run as the owner of the data, if that user is not `postgres`.
    void runAs(@Nullable UnixUser owner) throws IOException {
        if (unit != null && owner != null && !owner.name().equals("postgres")) {
            dropIn("user", "User=" + owner.name() + "\nGroup=\n");
        }
    }
}
