package io.tamada.features.logical;

import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.process.CleanEnvironment;
import io.tamada.platform.process.Tool;
import io.tamada.postgres.server.SessionSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/// Runs the client programs of the target's version in a private directory, which closing removes.

public final class CopyTools implements AutoCloseable {

    /// Disables the timeouts that only some versions have, and that a copied database may set.
    static final String NO_TIMEOUTS =
            "SELECT set_config(name, '0', false) FROM pg_settings WHERE name IN ('idle_session_timeout', 'transaction_timeout')";

    private final Function<String, Path> programs;
    private final Path work;
    private final ToolAccess source;
    private final ToolAccess target;

    /// @param programs gives the path of a program.
    /// @param work is replaced if it exists.
    public CopyTools(
            Function<String, Path> programs, Path work, ToolAccess source, ToolAccess target)
            throws IOException {
        this.programs = programs;
        this.source = source;
        this.target = target;
        this.work = work;
        DurableFiles.deleteTree(work);
        Files.createDirectory(work, DurableFiles.PRIVATE_DIRECTORY);
    }

    Path file(String name) {
        return work.resolve(name);
    }

    Path output() {
        return file("output.log");
    }

    String sourceConnection(String database) throws IOException {
        return "--dbname=" + source.toolConnection(database, work);
    }

    /// Runs a script in the target.
    void psql(String database, Path script, String... options)
            throws IOException, InterruptedException {
        List<String> arguments =
                new ArrayList<>(
                        List.of(
                                "--no-psqlrc",
                                "--no-password",
                                "--quiet",
                                "--output=/dev/null",
                                // The context of an error can quote a password.
                                "--set=VERBOSITY=terse",
                                "--command=" + NO_TIMEOUTS,
                                "--file=" + script,
                                "--dbname=" + target.toolConnection(database, work)));
        Collections.addAll(arguments, options);
        run("psql", arguments.toArray(String[]::new));
    }

    void run(String program, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(programs.apply(program).toString()));
        Collections.addAll(command, arguments);
        Map<String, String> environment = CleanEnvironment.forTool();
        environment.put("PGAPPNAME", "tamada");
        environment.put(
                "PGOPTIONS",
                SessionSettings.of(0)
                        + " -c session_replication_role=replica -c client_min_messages=error");
        Tool tool = Tool.start(command, environment, work, output());
        try {
            if (!tool.await(DatabasePair.LONG_TIMEOUT) || !tool.result().succeeded()) {
                throw new IOException(
                        "%s has failed: %s".formatted(program, Tool.lastLines(output(), 0)));
            }
        } finally {
            tool.kill();
        }
    }

    @Override
    public void close() throws IOException {
        DurableFiles.deleteTree(work);
    }
}
