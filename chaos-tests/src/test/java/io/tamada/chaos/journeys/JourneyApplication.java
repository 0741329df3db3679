package io.tamada.chaos.journeys;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.cluster.LabApplication;
import io.tamada.chaos.cluster.MachineLab;
import io.tamada.command.ShellWord;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The application of a journey. It can be given new addresses, and remembers the rows that were
/// acknowledged at the former ones.
final class JourneyApplication {

    static final String TABLE = "CREATE TABLE sale (id uuid PRIMARY KEY)";

    private final MachineLab lab;
    private final Set<String> earlierRows = new HashSet<>();
    private @Nullable LabApplication process;
    private String url = "";

    JourneyApplication(MachineLab lab) {
        this.lab = lab;
    }

    /// @param urlOrCode the output of `tamada db url --for psycopg`.
    /// @param plainUrl the same address for psql.
    void connect(String urlOrCode, String plainUrl) throws IOException {
        stop();
        url = plainUrl;
        process = new LabApplication(lab, LabApplication.LabDriver.PSYCOPG, urlOrCode);
        awaitCommit();
    }

    void stop() {
        if (process != null) {
            process.stop();
            process.rows().forEach(earlierRows::add);
            process = null;
        }
    }

    /// Stops the application before the operator returns the cluster to an earlier state, and
    /// expects only these rows afterward.
    void stopAndKeepOnly(Set<String> rows) {
        stop();
        earlierRows.retainAll(rows);
    }

    void awaitCommit() {
        Objects.requireNonNull(process, "The application is not running.")
                .awaitCommitAfter(System.nanoTime());
    }

    Set<String> acknowledgedRows() {
        Set<String> rows = new HashSet<>(earlierRows);
        if (process != null) {
            process.rows().forEach(rows::add);
        }
        return rows;
    }

    /// Returns the errors since the application was last connected.
    List<String> failures() {
        return process == null ? List.of() : process.failures();
    }

    /// Runs a statement with the application's login and address.
    String sql(String statement) {
        return lab.run(
                MachineLab.APPLICATION,
                "psql -XAtq %s -c %s".formatted(ShellWord.of(url), ShellWord.of(statement)));
    }

    void assertNoRowIsLost() {
        Set<String> missing = acknowledgedRows();
        assertThat(missing).as("the acknowledged rows").isNotEmpty();
        sql("TABLE sale").lines().forEach(missing::remove);
        assertThat(missing).as("the acknowledged rows that are lost").isEmpty();
    }
}
