package io.tamada.postgres.tuning;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The memory that this machine can provide to a server, read from `/proc/meminfo`.
///
/// @param total RAM and swap.
/// @param physical RAM.
/// @param hugePages all reserved huge pages, whether or not they are in use.
/// @param hugePageSize the default size of one.
public record MachineMemory(long total, long physical, long hugePages, long hugePageSize) {

    private static final Pattern LINE = Pattern.compile("(\\w+):\\s+([0-9]{1,15}).*");
    private static final long KIB_IN_MIB = 1024;

    public static MachineMemory now() throws IOException {
        return of(Files.readString(Path.of("/proc/meminfo")));
    }

    static MachineMemory of(String text) {
        long swap = 0;
        long physical = 0;
        long pages = 0;
        long pageSize = 0;
        for (String line : text.lines().toList()) {
            Matcher matcher = LINE.matcher(line);
            if (matcher.matches()) {
                long value = Long.parseLong(matcher.group(2));
                switch (matcher.group(1)) {
                    case "MemTotal" -> physical = value;
                    case "SwapTotal" -> swap = value;
                    case "HugePages_Total" -> pages = value;
                    case "Hugepagesize" -> pageSize = value;
                    default -> {
                        // Free memory is ignored, because it changes constantly.
                    }
                }
            }
        }
        return new MachineMemory(
                (physical + swap) / KIB_IN_MIB,
                physical / KIB_IN_MIB,
                pages * pageSize / KIB_IN_MIB,
                pageSize / KIB_IN_MIB);
    }

    /// Returns the size of a huge page as cgroups name it.
    String hugePageLabel() {
        return hugePageSize < 1024 ? hugePageSize + "MB" : hugePageSize / 1024 + "GB";
    }

    /// Returns null if the machine has enough memory.
    public @Nullable String whyTooLittleFor(long megabytes, boolean onlyHugePages) {
        if (megabytes > total) {
            return "PostgreSQL would need %d MB of shared memory, but this machine has %d MB"
                    .formatted(megabytes, total);
        }
        return onlyHugePages && megabytes > hugePages
                ? ("huge_pages is on and PostgreSQL would need %d MB of huge pages, but"
                                + " this machine has reserved %d MB")
                        .formatted(megabytes, hugePages)
                : null;
    }
}
