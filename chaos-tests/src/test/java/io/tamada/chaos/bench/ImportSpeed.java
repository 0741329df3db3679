package io.tamada.chaos.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.cluster.HostedServer;
import io.tamada.chaos.cluster.ImportedShop;
import io.tamada.chaos.cluster.Launched;
import io.tamada.chaos.cluster.SetupNodes;
import io.tamada.chaos.cluster.TestBinaries;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/// Compares both methods of `tamada db import` with `pg_dump -j 2` and `pg_restore -j 2`, and
/// measures how long writes stop.
final class ImportSpeed {

    private static final Duration TIMEOUT = Duration.ofHours(3);
    private static final int TABLES = 8;

    /// A row takes about this much space, with its two indexes.
    private static final int ROW_BYTES = 300;

    private final SetupNodes nodes;
    private final HostedServer source;

    private ImportSpeed(SetupNodes nodes, HostedServer source) {
        this.nodes = nodes;
        this.source = source;
    }

    static void run(double gigabytes) {
        try (var nodes = new SetupNodes();
                var source = new HostedServer(TestBinaries.POSTGRES)) {
            var _ = nodes.first("");
            new ImportSpeed(nodes, source).measure(gigabytes);
        } catch (IOException | SQLException failure) {
            throw new IllegalStateException(failure);
        }
    }

    private void measure(double gigabytes) throws SQLException {
        String from =
                " --from '%s'"
                        .formatted(
                                source.createDatabase(
                                        "shop",
                                        "CREATE TABLE orders (id bigserial PRIMARY KEY, note text, price float8)"));
        for (int table = 0; table < TABLES; table++) {
            source.execute(
                    "shop",
                    """
                    CREATE TABLE t%1$d AS SELECT id::bigint, (random() * 1e6)::int AS customer, now() - id * interval '1 s' AS placed, (random() * 1000)::numeric(10, 2) AS total,
                      md5(id::text) || repeat(' lorem ipsum', 11) || md5(random()::text) AS body FROM generate_series(1, %2$d) AS id;
                    ALTER TABLE t%1$d ADD PRIMARY KEY (id); CREATE INDEX ON t%1$d (customer)
                    """
                            .formatted(
                                    table, (long) (gigabytes * (1L << 30) / ROW_BYTES / TABLES)));
        }
        source.execute("shop", "VACUUM");
        System.out.println(
                "source: "
                        + source.administer(
                                "shop", "SELECT pg_size_pretty(pg_database_size('shop'))"));
        // This creates the secret store.
        var _ = nodes.run("tamada -c db1.yml db create manual");
        String target =
                nodes.run("tamada -c db1.yml db url manual").lastLine().replaceFirst("\\?.*", "");
        double byHand =
                seconds(
                        "pg_dump -Fd -j 2 -f manual %s && echo Restoring && pg_restore -j 2 --no-owner --no-privileges --no-comments -d %s manual"
                                .formatted(source.applicationUrl("shop"), target));
        report("pg_dump -j 2 and pg_restore -j 2", byHand, byHand);
        var _ = nodes.run("rm -r manual");
        drop("manual");
        report(
                "import by dump (target: 1.2 times)",
                seconds("tamada -c db1.yml db import dumped --jobs 2 --method dump --yes" + from),
                byHand);
        drop("dumped");
        source.administer(
                "shop",
                "DROP SCHEMA %s CASCADE"
                        .formatted(
                                source.administer(
                                        "shop",
                                        "SELECT nspname FROM pg_namespace WHERE nspname ~ '^tamada'")));
        try (var shop = new ImportedShop(source, "shop")) {
            report(
                    "import by replication (target: 2 times)",
                    seconds("tamada -c db1.yml db import shop --jobs 2" + from),
                    byHand);
            var _ = shop.move(nodes, "tamada -c db1.yml db import finish shop");
        }
        System.out.printf(Locale.ROOT, "agent: %.0f MiB%n", Round.pssMib(nodes.agentPid(1)));
    }

    private void drop(String name) {
        var _ = nodes.run("tamada -c db1.yml db drop %s --now --yes && sync".formatted(name));
    }

    private double seconds(String line) {
        long startNanos = System.nanoTime();
        Launched command =
                nodes.start(
                        "set -o pipefail; { %s; } 2>&1 | while read -r line; do echo $SECONDS s \"$line\"; done"
                                .formatted(line));
        assertThat(command.exitWithin(TIMEOUT)).as(command.output()).isZero();
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        Set<String> phases = new HashSet<>();
        Pattern.compile("(?m)^\\d+ s (Started|Dumping|Restoring|Comparing)")
                .matcher(command.output())
                .results()
                .filter(it -> phases.add(it.group(1)))
                .forEach(it -> System.out.println("  after " + it.group()));
        return seconds;
    }

    private static void report(String what, double seconds, double byHand) {
        System.out.printf(Locale.ROOT, "%s: %.1f s, %.2f times%n", what, seconds, seconds / byHand);
    }
}
