package io.tamada.cli.setup;

import io.tamada.platform.os.UnixUser;
import io.tamada.platform.process.ShortCommand;
import io.tamada.postgres.RunningServer;
import io.tamada.postgres.settings.PostgresBinDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Prepares a machine that needs no PostgreSQL, whether or not its packages are installed.
final class WitnessMachine {

    /// Debian's packages of PostgreSQL use this home directory, and accept an existing user.
    static final String HOME = "/var/lib/postgresql";

    private static final String USER = "postgres";

    private WitnessMachine() {}

    /// Creates the user that the agent runs as, which otherwise comes with PostgreSQL.
    static @Nullable UnixUser createUser(Consumer<String> messages) throws IOException {
        String _ =
                ShortCommand.run(
                        List.of(
                                "/usr/sbin/useradd",
                                "--system",
                                "--user-group",
                                "--create-home",
                                "--home-dir",
                                HOME,
                                USER),
                        "");
        messages.accept("Created the user %s, which runs the agent.".formatted(USER));
        return UnixUser.byName(USER);
    }

    /// Returns the empty server that the packages have started, or null. Any other server belongs
    /// to somebody else, and does not disturb a witness.
    static NewNode.@Nullable ExistingServer unusedServer(SetupOptions options) throws IOException {
        Path binaries = PostgresBinDirectory.directory(options.binDirectory, System.getenv("PATH"));
        LocalServer server = binaries == null ? null : LocalServer.on(options.port, binaries);
        if (server == null || Files.exists(server.data().resolve("patroni.dynamic.json"))) {
            return null;
        }
        try {
            RunningServer.ServerFacts facts = server.facts();
            return facts.used() || facts.standby()
                    ? null
                    : new NewNode.ExistingServer(server, facts);
        } catch (IOException _) {
            return null;
        }
    }
}
