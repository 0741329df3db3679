package io.tamada.features.maintenance;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Finds out whether a package manager is at work. Only root may open its lock files, so the
/// kernel's list of locks is read instead.
final class PackageLocks {

    /// apt holds the first lock between its runs of dpkg too.
    static final List<Path> OF_DPKG_AND_RPM =
            Stream.of(
                            "/var/lib/dpkg/lock-frontend",
                            "/var/lib/dpkg/lock",
                            "/var/lib/rpm/.rpm.lock",
                            "/usr/lib/sysimage/rpm/.rpm.lock")
                    .map(Path::of)
                    .toList();

    private PackageLocks() {}

    static boolean isAnyHeld(List<Path> files) {
        return files.stream().anyMatch(PackageLocks::isHeld);
    }

    private static boolean isHeld(Path file) {
        try {
            Map<String, Object> attributes = Files.readAttributes(file, "unix:dev,ino");
            long device = (long) attributes.getOrDefault("dev", 0L);
            // The kernel lists the major and the minor number of the device, and the inode.
            String id =
                    " %02x:%02x:%s "
                            .formatted(
                                    (device >> 8) & 0xfff,
                                    (device & 0xff) | ((device >> 12) & 0xfff00),
                                    attributes.get("ino"));
            return Files.readAllLines(Path.of("/proc/locks")).stream()
                    .anyMatch(line -> line.contains(" WRITE ") && line.contains(id));
        } catch (IOException absent) {
            return false;
        }
    }
}
