package io.tamada.chaos.stress;

import io.tamada.chaos.containers.BareMachine;
import java.util.List;

/// A way to run PostgreSQL on one or three machines. The first machine is the primary.
interface Contender {

    /// The memory of the first machine.
    int MEMORY_MEGABYTES = 2048;

    /// Returns once the first machine has a writable server.
    void setUp(List<BareMachine> machines);

    /// Configures backups in `/mnt/backup`, and returns the load that takes and tests them.
    Load prepareBackups(BareMachine primary);

    /// Returns a command that makes `db1` the primary again.
    String switchBack();

    /// Waits until the cluster tolerates the loss of a machine, given that its standbys stream.
    default void awaitRedundancy(BareMachine primary) {}
}
