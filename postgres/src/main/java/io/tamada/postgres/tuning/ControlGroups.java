package io.tamada.postgres.tuning;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Reads the limits of this process from cgroups of version 1 and 2. The limits of all ancestors
/// apply too. The JVM's own values cannot be used, because the agent fixes its processor count.
///
/// @param root the root of the file system.
record ControlGroups(Path root) {

    static final long UNLIMITED = Long.MAX_VALUE;

    long memoryBytes() {
        return directories("memory").stream()
                .flatMap(group ->
                        Stream.of("memory.max", "memory.high", "memory.limit_in_bytes")
                                .map(group::resolve))
                .mapToLong(file -> limit(read(file)))
                .min()
                .orElse(UNLIMITED);
    }

    /// Returns the limit for huge pages, which is zero in a pod that has not requested any.
    ///
    /// @param size as in the names of the files, such as `2MB`.
    long hugePageBytes(String size) {
        return directories("hugetlb").stream()
                .flatMap(group ->
                        Stream.of(".max", ".limit_in_bytes")
                                .map(suffix -> read(group.resolve("hugetlb." + size + suffix))))
                .mapToLong(text -> text.equals("0") ? 0 : limit(text))
                .min()
                .orElse(UNLIMITED);
    }

    /// Returns the processors on which this process may run, or its quota if that is lower.
    int processors() {
        long count = 0;
        for (String line : read(root.resolve("proc/self/status")).lines().toList()) {
            if (line.startsWith("Cpus_allowed:")) {
                count =
                        line.substring(line.indexOf(':'))
                                .chars()
                                .map(digit ->
                                        Integer.bitCount(Math.max(0, Character.digit(digit, 16))))
                                .sum();
            }
        }
        // The mask can include processors that could be added to the machine later.
        long online =
                read(root.resolve("proc/stat"))
                        .lines()
                        .filter(line -> line.matches("cpu\\d.*"))
                        .count();
        count = Math.min(count, online);
        for (Path group : directories("cpu")) {
            String max = read(group.resolve("cpu.max"));
            String[] quota =
                    max.contains(" ")
                            ? max.split(" ", 2)
                            : new String[] {
                                read(group.resolve("cpu.cfs_quota_us")),
                                read(group.resolve("cpu.cfs_period_us"))
                            };
            if (limit(quota[0]) != UNLIMITED) {
                count = Math.min(count, Math.ceilDiv(limit(quota[0]), limit(quota[1])));
            }
        }
        return (int) Math.max(1, count);
    }

    /// Returns the groups of this process and their ancestors. A container without a cgroup
    /// namespace sees the host's path, which does not exist, and has its own group at the top.
    private List<Path> directories(String controller) {
        List<Path> found = new ArrayList<>();
        for (String line : read(root.resolve("proc/self/cgroup")).lines().toList()) {
            String[] fields = line.split(":", 3);
            if (fields[1].isEmpty() || List.of(fields[1].split(",", -1)).contains(controller)) {
                Path group =
                        root.resolve("sys/fs/cgroup")
                                .resolve(fields[1].isEmpty() ? "" : controller);
                found.add(group);
                for (Path name : Path.of(fields[2])) {
                    group = group.resolve(name);
                    found.add(group);
                }
            }
        }
        return found;
    }

    /// A group without a limit has `max`, -1 or a number with 19 digits.
    private static long limit(String text) {
        return text.matches("[1-9]\\d{0,17}") ? Long.parseLong(text) : UNLIMITED;
    }

    private static String read(Path file) {
        try {
            return Files.readString(file).strip();
        } catch (IOException absent) {
            return "";
        }
    }
}
