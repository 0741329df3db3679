package io.tamada.chaos.bench;

import java.io.IOException;

/// A cluster on the machines of a [io.tamada.chaos.cluster.MachineLab], with the database `shop`.
interface LabCluster {

    void create() throws IOException;

    /// Returns the URL or the code that an application with this driver gets.
    String printedFor(String driver);

    /// Runs a statement without apostrophes in `shop`, and returns the rows.
    String query(String sql);

    int primary();

    /// Starts the programs of a machine that has power again.
    void boot(int node);

    /// Waits until the cluster is ready for the next failure.
    void awaitReady();

    /// Waits until the primary would be replaced as fast as this cluster can.
    default void awaitFastestFailover() {}
}
