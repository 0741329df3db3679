package io.tamada.features.backup.repository;

import io.tamada.config.AgentSettings;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds out whether a repository is in a directory of a member. It would be removed with that
/// directory when the member is reinitialized or restored, and each backup would contain the
/// others.
public final class RepositoryPlacement {

    private static final int MAX_LINKS = 40;

    private RepositoryPlacement() {}

    /// As [#problem(Repository, Path)]. Returns null if there is no repository or no local agent.
    public static @Nullable String problem(
            @Nullable Repository repository, @Nullable AgentSettings agent) {
        return repository == null || agent == null
                ? null
                : problem(repository, agent.postgresql().dataDirectory());
    }

    /// Returns what is wrong, in the form "WHERE: found X, expected Y", or null if nothing is.
    /// Neither directory has to exist.
    public static @Nullable String problem(Repository repository, Path dataDirectory) {
        if (!repository.isDirectory()) {
            return null;
        }
        Path location;
        try {
            location = Path.of(repository.location());
        } catch (InvalidPathException _) {
            // The locale of this process cannot encode the name, but pgBackRest can use it.
            return null;
        }
        for (Path directory : directories(dataDirectory.toAbsolutePath().normalize())) {
            if (location.normalize().startsWith(directory)
                    || resolved(location, 0).startsWith(resolved(directory, 0))) {
                return "repository: found '%s', which is inside %s and would be lost with it, expected a directory outside the data directory and the state directory"
                        .formatted(location, directory);
            }
        }
        return null;
    }

    /// `pg_wal` and the tablespaces can be links to other places.
    private static List<Path> directories(Path data) {
        List<Path> all =
                new ArrayList<>(
                        List.of(
                                data,
                                InstanceSettings.stateDirectoryOf(data),
                                data.resolve("pg_wal")));
        try (Stream<Path> tablespaces = Files.list(data.resolve("pg_tblspc"))) {
            tablespaces.forEach(all::add);
        } catch (IOException _) {
            // The data directory does not exist yet, or belongs to another user.
        }
        return all;
    }

    /// Unlike [Path#toRealPath], this method accepts a path whose end does not exist.
    private static Path resolved(Path path, int links) {
        Path result = Path.of("/");
        for (Path name : path) {
            Path next = result.resolve(name).normalize();
            try {
                result =
                        links < MAX_LINKS && Files.isSymbolicLink(next)
                                ? resolved(result.resolve(Files.readSymbolicLink(next)), ++links)
                                : next;
            } catch (IOException _) {
                result = next;
            }
        }
        return result;
    }
}
