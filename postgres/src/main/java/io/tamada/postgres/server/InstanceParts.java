package io.tamada.postgres.server;

import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.config.LiveConfiguration;
import io.tamada.postgres.config.Passfile;
import io.tamada.postgres.files.DirectoryWatch;
import io.tamada.postgres.files.ReplacedDirectory;
import io.tamada.postgres.files.StateDirectory;
import io.tamada.postgres.hooks.Callbacks;
import io.tamada.postgres.hooks.Scripts;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.settings.InstanceSettings.DatabaseRole;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Supplier;

/// The parts that every operation on the local instance works with.
public record InstanceParts(
        InstanceSettings settings,
        StateDirectory state,
        DirectoryWatch directory,
        InstanceProcesses processes,
        ServerMonitor monitor,
        Sessions sessions,
        LiveConfiguration configuration,
        ReplacedDirectory old,
        ProgressCounter progressCounter,
        Supplier<Scripts> scripts,
        Callbacks callbacks) {

    /// A role as the installed programs, or a user's in their place, can be told of it.
    public DatabaseRole forTools(DatabaseRole role) throws IOException, InterruptedException {
        return role.knownTo(directory.serverMajor());
    }

    /// The passfile for our own tools, with the passwords that count now.
    public Path passfile() throws IOException {
        Path file = state.passfile();
        DurableFiles.replace(file, Passfile.ofAllRoles(settings));
        return file;
    }
}
