package io.tamada.chaos.cluster;

import com.zaxxer.hikari.HikariDataSource;
import io.tamada.command.ShellWord;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// An application that has only what `tamada db url --for` prints. It inserts up to twenty rows a
/// second, and tries again after any error. For each commit, it prints the row and two readings of
/// the monotonic clock. A pool has its default size, and is kept full.
public final class LabApplication {

    public enum LabDriver {
        PSYCOPG("psycopg"),
        PSYCOPG_NEW_CONNECTIONS("psycopg"),
        PSYCOPG_POOL("psycopg"),
        HIKARI("jdbc"),
        HIKARI_WITHOUT_JAR("jdbc"),
        NODE_POSTGRES("node-postgres"),
        ASYNCPG("asyncpg"),
        PGX("pgxpool");

        private final String label;

        LabDriver(String label) {
            this.label = label;
        }

        /// Returns the value for `--for`.
        public String label() {
            return label;
        }
    }

    /// Debian's packages of Go libraries are not modules.
    private static final String GO = "GO111MODULE=off GOPATH=${GOPATH:-/usr/share/gocode} go ";

    private static final Pattern COMMIT = Pattern.compile("(?m)^([0-9a-f-]{36}) (\\d+) (\\d+)\\n");

    private final Launched process;

    /// The table `sale (id uuid)` must exist. node-postgres is taken from `NODE_PATH`, and pgx from
    /// `GOPATH`.
    public LabApplication(ApplicationMachine machine, LabDriver driver, String urlOrCode)
            throws IOException {
        Path directory = Files.createTempDirectory(machine.place(), driver.label());
        Files.writeString(directory.resolve("printed.mjs"), urlOrCode);
        String line =
                switch (driver) {
                    case PSYCOPG ->
                            python(directory, "psycopg-connection.py")
                                    + Integer.MAX_VALUE
                                    + " 0.05";
                    case PSYCOPG_NEW_CONNECTIONS ->
                            python(directory, "psycopg-connection.py") + "1 0.1";
                    case PSYCOPG_POOL -> python(directory, "psycopg-pool.py");
                    case ASYNCPG -> python(directory, "asyncpg-pool.py");
                    case NODE_POSTGRES ->
                            "ln -s \"$NODE_PATH\" node_modules; exec node %s $PWD/printed.mjs"
                                    .formatted(copy(directory, "node-pool.mjs"));
                    case HIKARI ->
                            java(
                                    AgentProgram.launcher().resolveSibling("target/dist/jdbc")
                                            + "/*:");
                    case HIKARI_WITHOUT_JAR -> java("");
                    case PGX -> go(directory, urlOrCode);
                };
        process = machine.startOnApplicationMachine("cd " + ShellWord.of(directory) + "; " + line);
    }

    /// Returns whether Go and version 5 of pgx are installed.
    public static boolean hasPgx(ApplicationMachine machine) {
        return machine.startOnApplicationMachine(GO + "list github.com/jackc/pgx/v5/pgxpool")
                        .exitWithin(MachineLab.TIMEOUT)
                == 0;
    }

    private static String copy(Path directory, String program) throws IOException {
        try (InputStream source =
                LabApplication.class.getResourceAsStream("applications/" + program)) {
            Files.copy(Objects.requireNonNull(source), directory.resolve(program));
        }
        return program;
    }

    private static String python(Path directory, String program) throws IOException {
        return "exec /usr/bin/python3 %s printed.mjs ".formatted(copy(directory, program));
    }

    private static String java(String moreJars) {
        return "exec $JAVA_HOME/bin/java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp %s %s printed.mjs"
                .formatted(
                        ShellWord.of(moreJars + System.getProperty("java.class.path")),
                        LabApplication.class.getName());
    }

    /// Stands in for the printed code where an application has only a URL.
    private static String plainPgx(String url) {
        return """
        package database
        import ("context"; "github.com/jackc/pgx/v5/pgxpool")
        func NewPool(ctx context.Context) (*pgxpool.Pool, error) { return pgxpool.New(ctx, "%s") }
        """
                .formatted(url);
    }

    private static String go(Path directory, String urlOrCode) throws IOException {
        Files.writeString(
                Files.createDirectory(directory.resolve("database")).resolve("database.go"),
                urlOrCode.startsWith("postgresql:") ? plainPgx(urlOrCode) : urlOrCode);
        return GO + "build -o program " + copy(directory, "pgx-pool.go") + "; exec ./program";
    }

    /// The application that uses JDBC.
    static void main(String[] arguments) throws IOException, InterruptedException {
        try (var pool = new HikariDataSource()) {
            pool.setJdbcUrl(Files.readString(Path.of(arguments[0])).strip());
            while (!Thread.currentThread().isInterrupted()) {
                try (Connection connection = pool.getConnection();
                        Statement statement = connection.createStatement()) {
                    UUID row = UUID.randomUUID();
                    long sent = System.nanoTime();
                    statement.execute("INSERT INTO sale VALUES ('%s')".formatted(row));
                    System.out.println(row + " " + sent + " " + System.nanoTime());
                } catch (SQLException failure) {
                    System.out.println("failed: " + failure.getMessage());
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

    /// Returns the errors that the driver has reported.
    public List<String> failures() {
        return process.output().lines().filter(line -> line.startsWith("failed:")).toList();
    }
}
