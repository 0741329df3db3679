package io.tamada.demo;

import io.tamada.platform.runtime.Deadline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Drops a table of the demo, and gets it back with the commands that an operator would type. It
/// has its own thread, so that the demo continues meanwhile.
final class TableRescue implements AutoCloseable {

    private static final Duration BACKUP_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration CLEANUP_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    /// The address of the temporary server in the output of `tamada restore`.
    private static final Pattern SERVER = Pattern.compile("\\?host=([^&\\s]+)&port=(\\d+)");

    private final DemoSettings settings;
    private final DemoDirectory directory;
    private final DemoDatabase database;
    private final DemoBackups backups;
    private final Screen screen;
    private final Path scratch;

    private @Nullable Thread thread;
    private volatile @Nullable DemoProcess running;
    private volatile boolean closed;
    private volatile boolean failed;

    /// The table that is still missing. It remains set after a failure, for the next attempt.
    private volatile DemoDatabase.@Nullable DroppedTable dropped;

    TableRescue(
            DemoSettings settings,
            DemoDirectory directory,
            DemoDatabase database,
            DemoBackups backups,
            Screen screen) {
        this.settings = settings;
        this.directory = directory;
        this.database = database;
        this.backups = backups;
        this.screen = screen;
        this.scratch = directory.root().resolve("rescue");
    }

    /// @param node the node on which the restore runs.
    void start(String node) {
        if (thread != null && thread.isAlive()) {
            say("the table is already being restored");
        } else {
            thread = Thread.ofPlatform().name("table-rescue").daemon().start(() -> run(node));
        }
    }

    boolean isRunning() {
        return thread != null && thread.isAlive();
    }

    /// Whether the latest attempt has failed.
    boolean hasFailed() {
        return failed;
    }

    private void run(String node) {
        String config = directory.root().resolve(node + ".yml").toString();
        try {
            try {
                rescue(config);
                failed = false;
            } finally {
                if (Files.exists(scratch)) {
                    tamada("-c", config, "restore", "--to-dir", scratch.toString(), "--remove");
                }
            }
        } catch (DemoFailure | SQLException | IOException failure) {
            failed = true;
            if (!closed) {
                say("the table could not be restored: " + failure.getMessage());
            }
        } catch (InterruptedException _) {
            failed = true;
        }
    }

    private void rescue(String config)
            throws DemoFailure, SQLException, IOException, InterruptedException {
        awaitBackup();
        DemoDatabase.DroppedTable table = dropped;
        if (table == null) {
            table = database.addOrdersAndDropThem();
            dropped = table;
            say(
                    "%d rows were added to the table orders after the last backup; it has %d"
                            .formatted(DemoDatabase.NEW_ORDERS, table.rows()));
            screen.print("demo=> DROP TABLE orders;");
            say("the table is gone, and the standbys drop it too");
        }
        String at = table.before().toString();
        String output = tamada("-c", config, "restore", "--to-dir", scratch.toString(), "--at", at);
        Matcher server = SERVER.matcher(output);
        if (!server.find()) {
            throw new DemoFailure("tamada restore has not printed the URL of its server");
        }
        requireOpen();
        String dump = directory.root().resolve("orders.sql").toString();
        client("pg_dump", server.group(1), server.group(2), "-t", "orders", "-f", dump);
        String port = Integer.toString(database.writePort());
        client("psql", "127.0.0.1", port, "-X", "-1", "-v", "ON_ERROR_STOP=1", "-f", dump);
        dropped = null;
        long rows = database.countOrders();
        if (rows != table.rows()) {
            throw new DemoFailure("it has %d rows instead of %d".formatted(rows, table.rows()));
        }
        screen.print("demo=> SELECT count(*) FROM orders;");
        say("all %d rows are back, and no other table was rolled back".formatted(rows));
    }

    private void awaitBackup() throws DemoFailure, InterruptedException {
        if (!backups.isRecoverable()) {
            say("waiting for the first backup");
        }
        Deadline deadline = Deadline.after(BACKUP_TIMEOUT);
        while (!backups.isRecoverable()) {
            requireOpen();
            if (deadline.hasPassed()) {
                throw new DemoFailure("there is no backup; see " + directory.root().resolve("log"));
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }

    /// Runs a command of Tamada, and shows the first paragraph of its output.
    private String tamada(String... arguments) throws DemoFailure, IOException {
        String output = execute(Demo.ownProgram(), "tamada", List.of(arguments));
        output.lines().takeWhile(line -> !line.isBlank()).forEach(screen::print);
        return output;
    }

    private void client(String program, String host, String port, String... options)
            throws DemoFailure, IOException {
        Path passwords =
                directory.file(
                        "pgpass", "*:*:*:postgres:%s\n".formatted(database.secrets().superuser()));
        List<String> arguments = new ArrayList<>(List.of("-h", host, "-p", port, "-U", "postgres"));
        arguments.addAll(List.of(options));
        arguments.add(DemoDatabase.APPLICATION);
        String binary = settings.postgresBin().resolve(program).toString();
        execute(List.of("env", "PGPASSFILE=" + passwords, binary), program, arguments);
    }

    private String execute(List<String> program, String name, List<String> arguments)
            throws DemoFailure, IOException {
        screen.print("$ " + name + " " + String.join(" ", arguments));
        Path log = directory.log(name);
        Files.deleteIfExists(log);
        List<String> line = Stream.concat(program.stream(), arguments.stream()).toList();
        DemoProcess process =
                DemoProcess.start(name, DemoAccount.CALLER, directory.root(), log, line);
        // The removal of the temporary server must not be terminated when the demo ends.
        running = arguments.contains("--remove") ? null : process;
        if (!process.endedWithin(COMMAND_TIMEOUT)) {
            throw new DemoFailure(name + " has not finished in time; see " + log);
        } else if (process.exitCode() != 0) {
            throw process.failure();
        }
        return process.lastOutput();
    }

    private void requireOpen() throws DemoFailure {
        if (closed) {
            throw new DemoFailure("the demo has ended");
        }
    }

    private void say(String text) {
        screen.print(DemoClock.now() + "  " + text);
    }

    /// Cancels a restore, and waits until its temporary server is removed.
    @Override
    public void close() {
        closed = true;
        Deadline deadline = Deadline.after(CLEANUP_TIMEOUT);
        try {
            while (thread != null && !thread.join(POLL_INTERVAL) && !deadline.hasPassed()) {
                DemoProcess process = running;
                if (process != null) {
                    running = null;
                    process.terminate();
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
