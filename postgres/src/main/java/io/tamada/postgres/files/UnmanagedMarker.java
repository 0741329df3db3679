package io.tamada.postgres.files;

import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The file with which `tamada node unmanage` keeps every agent away from a server. It is inside
/// the data directory, because the operator may delete the state directory afterward.
public record UnmanagedMarker(Path dataDirectory) {

    public static final String TEXT =
            "No agent of Tamada starts for this data directory while this file exists.\n";

    /// The packages look for this name when they are removed.
    public Path file() {
        return dataDirectory.resolve("tamada.unmanaged");
    }

    public boolean exists() {
        return Files.exists(file());
    }

    /// Returns the reason why the agent must not start, or null if it may start.
    public @Nullable String whyNotStart() {
        return exists()
                ? ("The agent does not start, because tamada node unmanage has given the server in"
                                + " %s to the operating system's service. If that command was"
                                + " interrupted, run it again. Otherwise, disable the agent's"
                                + " service.")
                        .formatted(dataDirectory)
                : null;
    }
}
