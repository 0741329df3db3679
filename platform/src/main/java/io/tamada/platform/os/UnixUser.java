package io.tamada.platform.os;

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
}
