package io.tamada.chaos.cluster;

import java.nio.file.Path;

/// The machine on which a [LabApplication] runs.
public interface ApplicationMachine {

    /// Returns the working directory.
    Path place();

    /// Starts a line of the shell.
    Launched startOnApplicationMachine(String line);
}
