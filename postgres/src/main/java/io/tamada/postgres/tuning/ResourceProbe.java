package io.tamada.postgres.tuning;

import io.tamada.platform.json.Json;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;

/// Measures the resources of a node.
///
/// @param root the root of the file system.
/// @param data the node's data directory.
public record ResourceProbe(Path root, Path data) {

    /// Plans may add up to more than the machine has. A host cluster keeps a quarter anyway.
    private static final int MIN_HOST_SHARE = 4;

    /// @param configuredMb the value of `tamada.tuning.memory`; zero if it is not set.
    public NodeResources measure(long configuredMb) throws IOException {
        var groups = new ControlGroups(root);
        var installed = MachineMemory.of(Files.readString(root.resolve("proc/meminfo")));
        long machine = installed.physical();
        long limit = Math.min(machine, groups.memoryBytes() >> 20);
        long memory = limit;
        String source = limit < machine ? "the limit of the cgroup" : "the machine";
        if (configuredMb == 0) {
            long plans = dedicatedMb();
            long clusters = 1 + neighbors();
            long share = Math.max(machine - plans, machine / MIN_HOST_SHARE) / clusters;
            memory = Math.min(share, Math.max(limit - plans, limit / MIN_HOST_SHARE));
            if (memory < limit) {
                source += ", shared with other clusters";
            }
        } else if (configuredMb <= limit) {
            memory = configuredMb;
            source = "tamada.tuning.memory";
        }
        long ordinary = Math.min(memory, machine - installed.hugePages());
        long granted = groups.hugePageBytes(installed.hugePageLabel()) >> 20;
        if (granted <= installed.hugePages() && configuredMb == 0) {
            // The memory limit of a pod does not include its huge pages.
            memory = ordinary + granted;
        }
        Path wal = data.resolve("pg_wal");
        File disk = (Files.exists(wal) ? wal : data).toFile();
        return new NodeResources(
                memory,
                source,
                groups.processors(),
                disk.getTotalSpace() >> 20,
                disk.getUsableSpace() >> 20,
                root.resolve("dev/shm").toFile().getTotalSpace() >> 20,
                Math.min(granted, installed.hugePages()),
                ordinary,
                granted < installed.hugePages());
    }

    /// Adds up the plans of the dedicated clusters that have a node on this machine.
    private long dedicatedMb() {
        long total = 0;
        for (Path node : nodesIn(data.resolveSibling(data.getFileName() + ".clusters"))) {
            try {
                File record = node.resolveSibling(node.getFileName() + ".json").toFile();
                total += Json.MAPPER.readTree(record).at("/plan/memory_mb").asLong(0);
            } catch (JacksonException _) {
                // The cluster is being destroyed.
            }
        }
        return total;
    }

    /// Counts the other nodes whose data directories are next to this one.
    private long neighbors() {
        Path own = data.toAbsolutePath().normalize();
        return nodesIn(own.resolveSibling("")).stream().filter(node -> !node.equals(own)).count();
    }

    private static List<Path> nodesIn(Path directory) {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.filter(Files::isDirectory)
                    .filter(entry -> Files.isDirectory(InstanceSettings.stateDirectoryOf(entry)))
                    .toList();
        } catch (IOException absent) {
            return List.of();
        }
    }
}
