package io.tamada.features.clusters.lifecycle;

import io.tamada.command.DedicatedFiles;
import io.tamada.command.LauncherScript;
import io.tamada.command.MachineAddress;
import io.tamada.command.PortBlock;
import io.tamada.command.ShellWord;
import io.tamada.core.net.HostPort;
import io.tamada.features.clusters.host.HostMachine;
import io.tamada.features.clusters.host.HostReport;
import io.tamada.features.clusters.inventory.ClusterInventory;
import io.tamada.node.etcd.EtcdBinary;
import io.tamada.postgres.settings.PostgresBinDirectory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Examines whether this machine can run another cluster.
public final class MachineSurvey {

    private static final Pattern MEMORY = Pattern.compile("MemTotal:\\s+(\\d+) kB");

    private MachineSurvey() {}

    /// @param name the name of the new cluster; null to report only on existing ones.
    public static HostReport report(
            HostMachine host, LocalClusters local, @Nullable String name, PortBlock from)
            throws InterruptedException {
        Set<Integer> versions =
                new TreeSet<>(
                        PostgresBinDirectory.installed(
                                        host.context().server().settings().binaries().directory())
                                .keySet());
        versions.add(host.version());
        return new HostReport(
                name == null ? null : obstacle(host, name),
                host.version(),
                List.copyOf(versions),
                memoryMb(),
                freeBytes(host),
                host.hasService(),
                name == null ? 0 : freePort(host, from),
                local.clusterIds(),
                local.problems(),
                ClusterInventory.FORMAT);
    }

    private static @Nullable String obstacle(HostMachine host, String name)
            throws InterruptedException {
        Path directory = host.directory();
        Path writable = Files.exists(directory) ? directory : directory.getParent();
        if (writable == null || !Files.isWritable(writable)) {
            return "the agent cannot write to %s; run: install -d -o %s %s"
                    .formatted(directory, System.getProperty("user.name"), ShellWord.of(directory));
        }
        Path launcher = Path.of(LauncherScript.path());
        if (!host.hasService() && launcher.isAbsolute() && !Files.isExecutable(launcher)) {
            return "the user %s cannot run %s".formatted(System.getProperty("user.name"), launcher);
        }
        DedicatedFiles files = host.files(name);
        for (Path path : List.of(files.unitConfig(), files.backgroundConfig(), files.data())) {
            if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
                return path + " exists";
            }
        }
        try {
            var _ = EtcdBinary.find(System.getenv("PATH"));
        } catch (IOException missing) {
            return missing.getMessage();
        }
        return host.version() == 0 ? "the host's node is not ready yet" : null;
    }

    private static long freeBytes(HostMachine host) {
        Path directory = host.directory();
        return (Files.exists(directory) ? directory : directory.resolveSibling("."))
                .toFile()
                .getUsableSpace();
    }

    private static long memoryMb() {
        try {
            Matcher total = MEMORY.matcher(Files.readString(Path.of("/proc/meminfo")));
            return total.find() ? Long.parseLong(total.group(1)) >> 10 : 0;
        } catch (IOException _) {
            return 0;
        }
    }

    private static int freePort(HostMachine host, PortBlock from) {
        HostPort own = new HostPort(MachineAddress.of(host.context().settings()), 0);
        for (PortBlock ports = from; ports.first() <= PortBlock.HIGHEST; ports = ports.next()) {
            if (IntStream.range(ports.first(), ports.next().first())
                    .allMatch(port -> isFree(own, port))) {
                return ports.first();
            }
        }
        return 0;
    }

    /// Nodes with loopback addresses share one machine, so each listens only on its own address.
    private static boolean isFree(HostPort own, int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(
                    own.isLoopback()
                            ? new InetSocketAddress(own.host(), port)
                            : new InetSocketAddress(port));
            return true;
        } catch (IOException _) {
            return false;
        }
    }
}
