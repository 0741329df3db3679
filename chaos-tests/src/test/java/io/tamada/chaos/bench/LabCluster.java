package io.tamada.chaos.bench;

import io.tamada.chaos.cluster.ApplicationMachine;
import io.tamada.chaos.cluster.LabApplication.LabDriver;
import java.io.IOException;
import java.util.List;

/// A cluster of three nodes that can lose their power, with the database `shop`.
interface LabCluster extends AutoCloseable {

    /// @param urlOrCode all that the application knows about the cluster.
    record LabClient(String name, LabDriver driver, String urlOrCode) {}

    ApplicationMachine machine();

    void create() throws IOException;

    /// Returns the URL or the code that an application with this driver gets.
    String printedFor(LabDriver driver);

    /// Returns whether the application that uses JDBC has Tamada's jar.
    default boolean usesJar() {
        return true;
    }

    /// Returns applications that reach the cluster in other ways, for comparison.
    default List<LabClient> otherClients() {
        return List.of();
    }

    /// Runs a statement without apostrophes in `shop`, and returns the rows.
    String query(String sql);

    int primary();

    /// Returns the nodes that have the virtual IP address.
    default List<Integer> holders() {
        return List.of();
    }

    /// Returns the value of [System#nanoTime] just before the machine stopped answering.
    long powerOff(int node);

    /// Starts a machine that was powered off, and its programs.
    void boot(int node);

    /// Waits until the cluster is ready for the next failure.
    void awaitReady();

    /// Waits until the primary would be replaced as fast as this cluster can.
    default void awaitFastestFailover() {}

    @Override
    void close() throws IOException;
}
