package io.tamada.node;

import io.tamada.platform.files.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The database and the scripts with which a container initializes a new cluster. They are applied
/// by the hook `post_bootstrap`, which runs once, on the node that has run `initdb`.
///
/// @param database null if `POSTGRES_DB` is not set.
/// @param user null if `POSTGRES_USER` is not set.
record FirstDatabase(@Nullable String database, @Nullable String user, Path scripts) {

    private static final String SCRIPT = "first-database.sh";

    /// The names that `tamada db` accepts.
    private static final String MANAGEABLE =
            "(?!(postgres|template[01]|pgbouncer)$)[A-Za-z0-9_][A-Za-z0-9_-]{0,62}";

    boolean isWanted() {
        return database != null || user != null || Files.isDirectory(scripts);
    }

    /// Returns the name under which the database is declared, so that the leader adopts it. Returns
    /// null if there is no database, or if `tamada db` cannot manage one with this name.
    @Nullable String declaredName() {
        String name = database != null || "replicator".equals(user) ? database : user;
        return name != null && name.matches(MANAGEABLE) ? name : null;
    }

    String hook(NodeSettings node, Path sockets) {
        return PatroniFile.commandLine("sh", file(node), scripts, sockets, node.ports().postgres());
    }

    void install(NodeSettings node) throws IOException {
        try (InputStream script =
                Objects.requireNonNull(FirstDatabase.class.getResourceAsStream(SCRIPT))) {
            DurableFiles.replace(
                    file(node), new String(script.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    private static Path file(NodeSettings node) {
        return node.places().volume().resolve(SCRIPT);
    }
}
