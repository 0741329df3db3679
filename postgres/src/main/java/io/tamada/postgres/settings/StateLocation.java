package io.tamada.postgres.settings;

import io.tamada.platform.os.UnixUser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds the place where an agent keeps its own records of an instance: beside the data directory,
/// because base backups and rewinds copy what is inside. They are in the home of the data's owner
/// where that user may make no directory there, as in `/data/patroni` below a directory of root's.
/// Whoever asks gets the same answer.
final class StateLocation {

    private StateLocation() {}

    static Path of(Path dataDirectory) {
        Path data = dataDirectory.toAbsolutePath().normalize();
        Path beside = data.resolveSibling(data.getFileName() + ".tamada");
        Path parent = data.getParent();
        if (parent == null || Files.exists(beside) || !Files.exists(data)) {
            return beside;
        }
        try {
            PosixFileAttributes owned = attributes(data);
            Path atHome = atHome(data);
            return atHome == null || (!Files.exists(atHome) && mayWrite(attributes(parent), owned))
                    ? beside
                    : atHome;
        } catch (IOException unseen) {
            return beside;
        }
    }

    private static PosixFileAttributes attributes(Path path) throws IOException {
        return Files.readAttributes(path, PosixFileAttributes.class);
    }

    private static boolean mayWrite(PosixFileAttributes directory, PosixFileAttributes user) {
        var allowed = directory.permissions();
        return (directory.owner().equals(user.owner())
                        && allowed.contains(PosixFilePermission.OWNER_WRITE))
                || (directory.group().equals(user.group())
                        && allowed.contains(PosixFilePermission.GROUP_WRITE))
                || allowed.contains(PosixFilePermission.OTHERS_WRITE);
    }

    /// Whether what is written there goes with the container, while the data may stay.
    private static boolean isLost(Path home) throws IOException {
        return !Files.exists(home)
                || List.of("overlay", "tmpfs").contains(Files.getFileStore(home).type());
    }

    /// Null where the owner has no home that lasts.
    private static @Nullable Path atHome(Path data) throws IOException {
        UnixUser owner = UnixUser.byId((int) Files.getAttribute(data, "unix:uid"));
        return owner == null || owner.home().isEmpty() || isLost(Path.of(owner.home()))
                ? null
                : Path.of(owner.home(), ".tamada")
                        .resolve(data.toString().substring(1) + ".tamada");
    }
}
