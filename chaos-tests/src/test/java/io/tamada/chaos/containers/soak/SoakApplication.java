package io.tamada.chaos.containers.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.LabApplication;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/// The application, which has only what `tamada db url` prints, and the probes, which try to
/// commit on every node without waiting for a standby.
final class SoakApplication {

    static final String PROBE_LOGIN = "CREATE ROLE probe LOGIN PASSWORD 'probe'";

    private static final Duration COMMIT_TIMEOUT = Duration.ofMinutes(2);

    /// The commits of this period may be gone, because the operator has rolled them back.
    private record RolledBack(long from, long until) {}

    private final SoakMachine client;
    private final List<RolledBack> rolledBack = new ArrayList<>();
    private String url = "";
    private int starts;

    SoakApplication(SoakMachine client) {
        this.client = client;
        install("psycopg-connection.py");
        install("primary-probe.py");
        client.run("mkdir /etc/tamada; touch /rows /probes");
    }

    private void install(String program) {
        try (InputStream source =
                LabApplication.class.getResourceAsStream("applications/" + program)) {
            byte[] bytes = Objects.requireNonNull(source).readAllBytes();
            client.bare.write("/" + program, new String(bytes, StandardCharsets.UTF_8));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /// Restarts the application with the address and the CA certificates that a node prints.
    void configure(SoakMachine node) {
        client.bare.write("/etc/tamada/tamada-ca.pem", printed(node, "access ca-certificate"));
        client.bare.write("/printed", printed(node, "db url shop --for psycopg"));
        url = printed(node, "db url shop --for libpq").strip();
        if (starts == 0) {
            sql("CREATE TABLE sale (id uuid PRIMARY KEY)");
        } else {
            client.run("systemctl stop application" + starts);
        }
        start("application" + ++starts, "/rows", "/psycopg-connection.py /printed 200 0.05");
        awaitCommit();
    }

    private static String printed(SoakMachine node, String command) {
        return node.run("tamada %s 2>/tmp/hints || { cat /tmp/hints; false; }".formatted(command));
    }

    /// Lets the probes try these machines from now on.
    void probe(List<SoakMachine> machines) {
        client.bare.write(
                "/hosts", machines.stream().map(it -> it.address).collect(Collectors.joining(" ")));
        if (!client.look("systemctl is-active probes").succeeded()) {
            start("probes", "/probes", "/primary-probe.py /hosts");
        }
    }

    private void start(String unit, String output, String arguments) {
        client.run(
                "systemd-run --quiet --unit %s --property StandardOutput=append:%s python3 %s"
                        .formatted(unit, output, arguments));
    }

    String sql(String statement) {
        return client.run("psql -XAtq '%s' -c \"%s\"".formatted(url, statement)).strip();
    }

    /// Waits for a commit that is sent after this call, and returns how long that took.
    Duration awaitCommit() {
        long asked = System.nanoTime();
        return Await.until(
                "a commit of the application",
                COMMIT_TIMEOUT,
                () -> {
                    Await.pause(Duration.ofMillis(300));
                    return CommitRecord.parse(lastLines()).stream()
                            .anyMatch(it -> it.sent() > asked);
                },
                this::lastLines);
    }

    private String lastLines() {
        return client.look("tail -n 5 /rows").output();
    }

    /// Stops to expect the rows that were acknowledged since an instant.
    void allowLossSince(long nanos) {
        rolledBack.add(new RolledBack(nanos, System.nanoTime()));
    }

    List<CommitRecord> commits() {
        return CommitRecord.parse(client.look("cat /rows").output());
    }

    Set<String> storedRows() {
        SoakMachine.ShellResult rows = client.look("psql -XAt '%s' -c 'TABLE sale'".formatted(url));
        assertThat(rows.exitCode()).as(rows.output()).isZero();
        return new HashSet<>(rows.output().lines().toList());
    }

    /// Returns the rows that were acknowledged before an instant, and not rolled back.
    List<String> expectedRows(long before) {
        return commits().stream()
                .filter(it -> it.acknowledged() < before)
                .filter(it ->
                        rolledBack.stream()
                                .noneMatch(gap ->
                                        it.acknowledged() > gap.from && it.sent() < gap.until))
                .map(CommitRecord::key)
                .toList();
    }

    /// Checks that no acknowledged row is lost, and that there have never been two primaries.
    void assertInvariants() {
        awaitCommit();
        List<String> expected = expectedRows(System.nanoTime());
        Set<String> stored = storedRows();
        assertThat(expected).as("the acknowledged rows").isNotEmpty();
        assertThat(expected.stream().filter(it -> !stored.contains(it)))
                .as("the acknowledged rows that are lost")
                .isEmpty();

        long asked = System.nanoTime();
        Await.until(
                "a commit of a probe",
                COMMIT_TIMEOUT,
                () -> probes("tail -n 5").stream().anyMatch(it -> it.sent() > asked),
                () -> client.look("journalctl --lines 20 --unit probes").output());
        assertThat(CommitRecord.splitBrains(probes("cat"))).as("the split brains").isEmpty();
    }

    private List<CommitRecord> probes(String reader) {
        return CommitRecord.parse(client.look(reader + " /probes").output());
    }
}
