package io.tamada.chaos.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.Launched;
import io.tamada.chaos.cluster.SetupNodes;
import io.tamada.chaos.cluster.Sql;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// Compares `tamada db create` with a plain `CREATE DATABASE`, and measures `tamada db list` and
/// the idle agent with few and with many databases.
final class DatabaseSpeed {

    private static final int ROUNDS = 7;
    private static final Duration IDLE_TIME = Duration.ofSeconds(60);
    private static final Duration TIMEOUT = Duration.ofHours(1);

    private final SetupNodes nodes;

    private DatabaseSpeed(SetupNodes nodes) {
        this.nodes = nodes;
    }

    static void run(int databases) {
        try (var nodes = new SetupNodes()) {
            var _ = nodes.first("--superuser-password " + Sql.PASSWORD + " --api-password bench");
            new DatabaseSpeed(nodes).measure(databases);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private void measure(int databases) {
        String psql =
                "PGPASSWORD=%s psql -h 127.0.0.1 -p %d -U postgres -c "
                        .formatted(Sql.PASSWORD, nodes.postgres);
        report(
                "the first db create, which creates the secret store",
                seconds("tamada -c db1.yml db create first"));
        List<Double> plain = new ArrayList<>();
        List<Double> own = new ArrayList<>();
        List<Double> api = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            plain.add(seconds(psql + "'CREATE DATABASE plain" + round + "'"));
            own.add(seconds("tamada -c db1.yml db create own" + round));
            api.add(seconds(request("api" + round)));
        }
        report("CREATE DATABASE with psql", median(plain));
        report("db create (target: at most 1 s more)", median(own));
        report("POST /v1/databases with curl", median(api));
        measureListAndIdleAgent(1 + 3 * ROUNDS);

        String loop =
                "for n in $(seq %d); do %s >/dev/null || exit; done"
                        .formatted(databases - 1 - 3 * ROUNDS, request("many'$n'"));
        Launched filling = nodes.start(loop);
        assertThat(filling.exitWithin(TIMEOUT)).as(filling.output()).isZero();
        var _ = nodes.run(psql + "CHECKPOINT; sync");
        measureListAndIdleAgent(databases);
    }

    private String request(String name) {
        return "curl -sSfk --noproxy '*' -u tamada:bench --json '{\"name\": \"%s\"}' https://127.0.0.1:%d/v1/databases"
                .formatted(name, nodes.api);
    }

    private void measureListAndIdleAgent(int databases) {
        report(
                "db list with %d databases (target: at most 2 s)".formatted(databases),
                median(
                        Stream.generate(() -> seconds("tamada -c db1.yml db list"))
                                .limit(ROUNDS)
                                .toList()));
        ProcessHandle agent = ProcessHandle.of(nodes.agentPid(1)).orElseThrow();
        Duration before = agent.info().totalCpuDuration().orElseThrow();
        Await.pause(IDLE_TIME);
        System.out.printf(
                Locale.ROOT,
                "idle agent with %d databases: %d ms of processor time per minute, %.1f MiB, %s connections%n",
                databases,
                agent.info().totalCpuDuration().orElseThrow().minus(before).toMillis(),
                Round.pssMib(agent.pid()),
                Sql.peek(
                        nodes.postgres,
                        "SELECT count(*) FROM pg_stat_activity WHERE application_name = 'tamada'"));
    }

    private double seconds(String line) {
        long startNanos = System.nanoTime();
        var _ = nodes.run(line);
        return (System.nanoTime() - startNanos) / 1e9;
    }

    private static double median(List<Double> values) {
        return values.stream().sorted().toList().get(values.size() / 2);
    }

    private static void report(String what, double seconds) {
        System.out.printf(Locale.ROOT, "%s: %.2f s%n", what, seconds);
    }
}
