package io.tamada.platform.os;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// An entry of the user database.
public record UnixUser(String name, int uid, int gid, String home) {

    /// Returns null if there is no such user.
    public static @Nullable UnixUser byName(String name) {
        return PrivilegesCalls.userByName(name);
    }

    /// Returns null if there is no such user.
    public static @Nullable UnixUser byId(int uid) {
        return PrivilegesCalls.userById(uid);
    }

    /// Does not follow a symbolic link. Does nothing if the owner is null.
    public static void giveTo(@Nullable UnixUser owner, Path path) throws IOException {
        if (owner != null) {
            Files.setAttribute(path, "unix:uid", owner.uid(), LinkOption.NOFOLLOW_LINKS);
            Files.setAttribute(path, "unix:gid", owner.gid(), LinkOption.NOFOLLOW_LINKS);
        }
    }
}
