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

/// The user that runs the demo's processes and owns its files. This is the calling user, or
/// `postgres` if the caller is root, because PostgreSQL refuses to run as root.
sealed interface DemoAccount {

    /// Returns the arguments to put before a command so that it runs as this user.
    List<String> prefix();

    void own(Path path) throws IOException;

    record Own() implements DemoAccount {
        @Override
        public List<String> prefix() {
            return List.of();
        }

        @Override
        public void own(Path path) {
            // The calling user already owns the files that it creates.
        }
    }

    record Unprivileged(UserPrincipal user, GroupPrincipal group) implements DemoAccount {
        @Override
        public List<String> prefix() {
            return List.of(
                    "setpriv",
                    "--reuid=" + user.getName(),
                    "--regid=" + group.getName(),
                    "--init-groups",
                    "--");
        }

        @Override
        public void own(Path path) throws IOException {
            var view =
                    Files.getFileAttributeView(
                            path, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
            view.setOwner(user);
            view.setGroup(group);
        }
    }

    String USER = "postgres";

    static DemoAccount current() throws DemoFailure {
        if (!"root".equals(System.getProperty("user.name"))) {
            return new Own();
        }
        try {
            var lookup = Path.of("/").getFileSystem().getUserPrincipalLookupService();
            return new Unprivileged(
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
