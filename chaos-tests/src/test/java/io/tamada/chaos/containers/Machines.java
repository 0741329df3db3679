package io.tamada.chaos.containers;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// The machines of one test, `db1` and so on, which end with it. They share `/mnt/backup`.
final class Machines implements AfterEachCallback {

    static final String USUAL = "postgresql etcd-server haproxy";

    /// In what `tamada list` prints.
    static final String TWO_STREAM = "streaming.*streaming";

    /// Matches the output of `tamada node list` if three nodes vote.
    static final String THREE_VOTERS = "(\\| voter .*){3}";

    /// Matches the output of `tamada doctor` if its only warning is the missing backup repository.
    static final String HEALTHY_WITHOUT_BACKUPS =
            "^(OK [^\n]*\n)+WARN  backups: the cluster has no backup repository; [^\n]*\n(OK [^\n]*\n)*$";

    private final List<BareMachine> all = new ArrayList<>();

    private final String suite;

    /// `-Dtamada.suite=bookworm` chooses another Debian.
    Machines() {
        this(System.getProperty("tamada.suite", "trixie"));
    }

    /// @param suite names the base image, `debian:SUITE-slim`.
    Machines(String suite) {
        this.suite = suite;
    }

    List<BareMachine> boot(int count, String packages) {
        while (all.size() < count) {
            all.add(
                    BareMachine.boot(
                            "db" + (all.size() + 1),
                            suite,
                            packages,
                            all.isEmpty() ? null : all.getFirst()));
        }
        assertThat(all.getFirst().peek("command -v java; command -v cc; command -v git")).isEmpty();
        return List.copyOf(all);
    }

    /// Boots machines with the usual packages and PgBouncer, and installs Tamada on each.
    List<BareMachine> bootWithPackage(int count) {
        return bootWithPackage(count, "pgbouncer");
    }

    /// @param packages are installed in addition to the usual ones.
    List<BareMachine> bootWithPackage(int count, String packages) {
        List<BareMachine> booted = boot(count, USUAL + " " + packages);
        Path deb = BareMachine.shipped("tamada_*.deb");
        booted.forEach(machine -> machine.install(deb));
        return booted;
    }

    /// @return the line that `tamada setup` prints for the next node.
    static String setUp(BareMachine machine, String line) {
        long began = System.nanoTime();
        String reported = machine.peek(line);
        Duration took = Duration.ofNanos(System.nanoTime() - began);
        System.out.printf("tamada setup: %.1f s%n", took.toMillis() / 1e3);
        assertThat(reported).as(machine::log).contains("is ready after");
        assertThat(took).isLessThan(Duration.ofSeconds(60));
        return reported.lines().toList().getLast().strip();
    }

    /// Does something while one session writes; the first error would end it.
    ///
    /// @param psql a command line that reaches the primary.
    static void underWriter(BareMachine client, String psql, Runnable change) {
        client.await(
                psql
                        + " -c 'DROP TABLE IF EXISTS beats; CREATE TABLE beats (at timestamptz, id serial PRIMARY KEY)'",
                "CREATE TABLE");
        String errors = client.run("mktemp").strip();
        client.runInBackground(
                "root",
                "sh",
                "-c",
                "printf %s 'INSERT INTO beats VALUES (now()) \\watch 0.02' | "
                        + psql
                        + " >/dev/null 2>%1$s; echo ended >>%1$s".formatted(errors));
        String writes = psql + " -Atc \"SELECT max(at) > now() - interval '0.5 s' FROM beats\"";
        client.await(writes, "^t");
        change.run();
        assertThat(client.run("cat " + errors)).as(client::log).isEmpty();
        client.await(writes, "^t");
    }

    @Override
    public void afterEach(ExtensionContext context) {
        all.forEach(BareMachine::close);
    }
}
