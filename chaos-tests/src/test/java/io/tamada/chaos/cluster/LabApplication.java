package io.tamada.chaos.cluster;

import com.zaxxer.hikari.HikariDataSource;
import io.tamada.command.ShellWord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// An application that has only what `tamada db url --for` prints. It inserts up to twenty rows a
/// second, and tries again after any error. For each commit, it prints the row and two readings of
/// the monotonic clock.
public final class LabApplication {

    public enum LabDriver {
        PSYCOPG("psycopg"),
        PSYCOPG_NEW_CONNECTIONS("psycopg"),
        HIKARI("jdbc"),
        NODE_POSTGRES("node-postgres"),
        ASYNCPG("asyncpg");

        private final String label;

        LabDriver(String label) {
            this.label = label;
        }

        /// Returns the value for `--for`.
        public String label() {
            return label;
        }
    }

    private static final String PSYCOPG =
            """
            import sys, time, uuid, psycopg
            printed = open(sys.argv[1]).read().strip()
            if printed.startswith("postgresql:"):
                connect = lambda **options: psycopg.connect(printed, prepare_threshold=None, **options)
            else:
                exec(printed)
            while True:
                try:
                    with connect(autocommit=True) as connection:
                        for _ in range(int(sys.argv[2])):
                            row, sent = uuid.uuid4(), time.monotonic_ns()
                            connection.execute("INSERT INTO sale VALUES (%s)", [row])
                            print(row, sent, time.monotonic_ns(), flush=True)
                            time.sleep(float(sys.argv[3]))
                except psycopg.Error as error:
                    print("failed:", repr(error), flush=True)
                    time.sleep(0.05)
            """;

    private static final String ASYNCPG =
            """
            import asyncio, sys, time, uuid, asyncpg
            printed = open(sys.argv[1]).read().strip()
            if printed.startswith("postgresql:"):
                connect = lambda: asyncpg.connect(printed)
            else:
                exec(printed)
            async def main():
                while True:
                    try:
                        connection = await connect()
                        while True:
                            row, sent = uuid.uuid4(), time.monotonic_ns()
                            await connection.execute("INSERT INTO sale VALUES ($1)", row)
                            print(row, sent, time.monotonic_ns(), flush=True)
                            await asyncio.sleep(0.05)
                    except Exception as error:
                        print(repr(error), file=sys.stderr, flush=True)
                        await asyncio.sleep(0.05)
            asyncio.run(main())
            """;

    private static final String NODE_POSTGRES =
            """
            import fs from "node:fs";
            import crypto from "node:crypto";
            import pg from "pg";
            const printed = fs.readFileSync(process.argv[2], "utf8").trim();
            const pause = () => new Promise((done) => setTimeout(done, 50));
            async function single() {
              const client = new pg.Client({ connectionString: printed, keepAlive: true, keepAliveInitialDelayMillis: 1000 });
              client.on("error", () => {});
              await client.connect();
              return client;
            }
            const connect = printed.startsWith("postgresql:") ? single : (await import(process.argv[2])).connect;
            for (;;) {
              let client;
              try {
                client = await connect();
                for (;;) {
                  const [row, sent] = [crypto.randomUUID(), process.hrtime.bigint()];
                  await client.query("INSERT INTO sale VALUES ($1)", [row]);
                  console.log(`${row} ${sent} ${process.hrtime.bigint()}`);
                  await pause();
                }
              } catch (error) {
                console.error(error.message);
                client?.end().catch(() => {});
                await pause();
              }
            }
            """;

    private static final Pattern COMMIT = Pattern.compile("(?m)^([0-9a-f-]{36}) (\\d+) (\\d+)\\n");

    private final Launched process;

    /// The table `sale (id uuid)` must exist. node-postgres is taken from `NODE_PATH`.
    public LabApplication(MachineLab lab, LabDriver driver, String urlOrCode) throws IOException {
        Path printed = lab.place().resolve(driver + "-printed.mjs");
        Files.writeString(printed, urlOrCode);
        Path program = lab.place().resolve(driver + ".mjs");
        String python = "exec /usr/bin/python3 %s %s ".formatted(program, printed);
        String line =
                switch (driver) {
                    case PSYCOPG -> python + Integer.MAX_VALUE + " 0.05";
                    case PSYCOPG_NEW_CONNECTIONS -> python + "1 0.1";
                    case ASYNCPG -> python;
                    case NODE_POSTGRES ->
                            "ln -sfn \"$NODE_PATH\" node_modules; exec node %s %s"
                                    .formatted(program, printed);
                    case HIKARI ->
                            "exec $JAVA_HOME/bin/java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp %s %s %s"
                                    .formatted(
                                            ShellWord.of(System.getProperty("java.class.path")),
                                            LabApplication.class.getName(),
                                            printed);
                };
        Files.writeString(
                program,
                switch (driver) {
                    case PSYCOPG, PSYCOPG_NEW_CONNECTIONS -> PSYCOPG;
                    case ASYNCPG -> ASYNCPG;
                    case NODE_POSTGRES -> NODE_POSTGRES;
                    case HIKARI -> "";
                });
        this.process = lab.start(MachineLab.APPLICATION, line);
    }

    /// The application that uses JDBC.
    static void main(String[] arguments) throws IOException, InterruptedException {
        try (var pool = new HikariDataSource()) {
            pool.setJdbcUrl(Files.readString(Path.of(arguments[0])).strip());
            pool.setMaximumPoolSize(2);
            while (!Thread.currentThread().isInterrupted()) {
                try (Connection connection = pool.getConnection();
                        Statement statement = connection.createStatement()) {
                    UUID row = UUID.randomUUID();
                    long sent = System.nanoTime();
                    statement.execute("INSERT INTO sale VALUES ('%s')".formatted(row));
                    System.out.println(row + " " + sent + " " + System.nanoTime());
                } catch (SQLException failure) {
                    System.err.println(failure.getMessage());
                }
                Thread.sleep(50);
            }
        }
    }

    /// Waits for a commit that was sent after an instant.
    public void awaitCommitAfter(long nanos) {
        var _ =
                Await.until(
                        "a commit",
                        MachineLab.TIMEOUT,
                        () -> {
                            Await.pause(Duration.ofMillis(200));
                            return hasCommittedAfter(nanos);
                        },
                        () -> process.tail(5));
    }

    public boolean hasCommittedAfter(long nanos) {
        return commitsAfter(nanos, process.tail(20) + "\n").length > 0;
    }

    /// Returns the time from an instant until the first commit that was sent after it, or the
    /// longest time between two later commits if that is longer.
    public Duration longestInterruptionAfter(long nanos) {
        long previous = nanos;
        long longest = 0;
        for (long commit : commitsAfter(nanos, process.output())) {
            longest = Math.max(longest, commit - previous);
            previous = commit;
        }
        return Duration.ofNanos(longest);
    }

    private static long[] commitsAfter(long nanos, String output) {
        return COMMIT.matcher(output)
                .results()
                .filter(it -> Long.parseLong(it.group(2)) - nanos > 0)
                .mapToLong(it -> Long.parseLong(it.group(3)))
                .toArray();
    }

    /// Suspends the application, or lets it continue.
    public void setRunning(boolean runs) {
        (runs ? TestSignal.CONT : TestSignal.STOP).to(process.pid());
    }

    public void stop() {
        process.kill();
    }

    /// Returns the rows that were acknowledged.
    public Stream<String> rows() {
        return COMMIT.matcher(process.output()).results().map(it -> it.group(1));
    }

    /// Returns the errors that psycopg has reported.
    public List<String> failures() {
        return process.output().lines().filter(line -> line.startsWith("failed:")).toList();
    }
}
