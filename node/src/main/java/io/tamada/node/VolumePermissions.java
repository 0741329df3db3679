package io.tamada.node;

import io.tamada.config.NodeDirectory;
import io.tamada.platform.process.CleanEnvironment;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reverts the permissions that Kubernetes gives a volume for `fsGroup`. It makes every file
/// writable by the group, but PostgreSQL refuses such a data directory, key or password file.
final class VolumePermissions {

    private static final int GROUP = 0b111_000;
    private static final int GROUP_WRITE = 0b010_000;
    private static final int SET_GROUP_ID = 1 << 10;

    private VolumePermissions() {}

    /// Returns why this user cannot run the server, or null. Kubernetes gives a volume to a new
    /// group, but never to a new user, and only root could change the owner.
    static @Nullable String whyNotOwner(NodeSettings.NodePaths places, int user)
            throws IOException {
        int owner = Files.isDirectory(places.data()) ? CleanEnvironment.owner(places.data()) : user;
        return owner == user || (Files.isReadable(places.data()) && !places.hasData())
                ? null
                : "%s: found the owner %d, expected %d, the user ID of this container. Run the container with the user ID %2$d again (Helm: podSecurityContext.runAsUser), or run as root: chown -R %3$d %4$s"
                        .formatted(places.data(), owner, user, places.volume());
    }

    /// Removes the group's access from this user's files below the volume, if `fsGroup` has been
    /// applied to them. The volume itself is unchanged, so Kubernetes need not apply it again.
    static void narrow(NodeSettings.NodePaths places) throws IOException {
        Path volume = places.volume();
        List<Path> indicators = List.of(places.data(), new NodeDirectory(volume).tls());
        if (!isWidened(volume)
                || !(isWidened(indicators.getFirst()) || isWidened(indicators.getLast()))) {
            return;
        }
        int user = CleanEnvironment.effectiveUser();
        narrowContents(volume, user, indicators);
        // These directories are changed last, so that an interrupted run is repeated.
        for (Path directory : indicators) {
            if (isWidened(directory) && CleanEnvironment.owner(directory) == user) {
                closeToGroup(directory);
            }
        }
    }

    private static void narrowContents(Path directory, int user, List<Path> deferred)
            throws IOException {
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
            for (Path entry : entries) {
                if (Files.isSymbolicLink(entry) || CleanEnvironment.owner(entry) != user) {
                    continue;
                }
                if (Files.isDirectory(entry)) {
                    narrowContents(entry, user, deferred);
                }
                if (!deferred.contains(entry)) {
                    closeToGroup(entry);
                }
            }
        }
    }

    private static boolean isWidened(Path directory) throws IOException {
        int marks = GROUP_WRITE | SET_GROUP_ID;
        return Files.isDirectory(directory) && (mode(directory) & marks) == marks;
    }

    private static void closeToGroup(Path path) throws IOException {
        Files.setAttribute(path, "unix:mode", mode(path) & ~GROUP);
    }

    private static int mode(Path path) throws IOException {
        return (int) Files.getAttribute(path, "unix:mode");
    }
}
