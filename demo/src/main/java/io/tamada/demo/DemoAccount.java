package io.tamada.demo;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.UserPrincipal;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The user that runs the demo's processes and owns its files. This is the calling user, or
/// `postgres` if the caller is root, because PostgreSQL refuses to run as root.
///
/// @param user null for the calling user, which already owns the files that it creates.
record DemoAccount(@Nullable UserPrincipal user, @Nullable GroupPrincipal group) {

    static final DemoAccount CALLER = new DemoAccount(null, null);

    private static final String USER = "postgres";

    /// Returns the arguments to put before a command so that it runs as this user.
    List<String> prefix() {
        return user == null || group == null
                ? List.of()
                : List.of(
                        "setpriv",
                        "--reuid=" + user.getName(),
                        "--regid=" + group.getName(),
                        "--init-groups",
                        "--");
    }

    void own(Path path) throws IOException {
        if (user != null && group != null) {
            var view =
                    Files.getFileAttributeView(
                            path, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
            view.setOwner(user);
            view.setGroup(group);
        }
    }

    static DemoAccount current() throws DemoFailure {
        if (!"root".equals(System.getProperty("user.name"))) {
            return CALLER;
        }
        try {
            var lookup = Path.of("/").getFileSystem().getUserPrincipalLookupService();
            return new DemoAccount(
                    lookup.lookupPrincipalByName(USER), lookup.lookupPrincipalByGroupName(USER));
        } catch (UserPrincipalNotFoundException _) {
            throw new DemoFailure(
                    "running as root, and there is no user 'postgres' to run the"
                            + " cluster as; install PostgreSQL's server package or run the demo"
                            + " as an ordinary user");
        } catch (IOException unreadable) {
            throw new DemoFailure("cannot look up user 'postgres': " + unreadable, unreadable);
        }
    }
}
