package io.tamada.postgres.operation;

import io.tamada.core.postgres.DataDirectory;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.process.CleanEnvironment;
import io.tamada.platform.process.CommandLine;
import io.tamada.platform.process.Tool;
import io.tamada.postgres.files.DataFiles;
import io.tamada.postgres.files.DirectoryWatch.Freshness;
import io.tamada.postgres.files.StateDirectory;
import io.tamada.postgres.files.StateDirectory.Mark;
import io.tamada.postgres.hooks.Scripts.CustomBootstrap;
import io.tamada.postgres.server.InstanceParts;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.settings.InstanceSettings.DatabaseRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Creates a new instance. What a failed or killed initdb leaves is removed: it was made by us, in
/// a directory that was empty. {@link InitdbLeftovers} clears away one whose agent has died.
public final class InitdbRun {

    /// initdb flushes about a thousand files, and a busy disk can take seconds for each.
    private static final Duration LIMIT = Duration.ofHours(2);

    /// Restoring a large backup takes days. Progress is shown, and a stop cancels it.
    private static final Duration RESTORE_LIMIT = Duration.ofDays(7);

    /// The agent sets these options itself, as Patroni does.
    private static final List<String> NOT_FOR_USERS =
            List.of("--pgdata", "--nosync", "--no-sync", "--pwfile", "--sync-only", "--version");

    private static final String LINE_FOR_INITDB = "huge_pages = off # only for initdb\n";

    private final InstanceParts instance;

    public InitdbRun(InstanceParts instance) {
        this.instance = instance;
    }

    public TaskResult run(RunningTask operation) throws IOException, InterruptedException {
        DataDirectory directory = instance.directory().refresh(Freshness.EXACT);
        if (!(directory instanceof DataDirectory.Empty)) {
            return new TaskResult.Failed(
                    "the data directory is not empty: " + directory.description());
        }
        StateDirectory state = instance.state();
        Path parent = Objects.requireNonNull(instance.settings().dataDirectory().getParent());
        Files.createDirectories(parent);
        DataFiles.prepare(instance.settings().dataDirectory());
        state.forget();
        state.recovered();
        state.bootstrapDone();
        state.mark(Mark.INITDB);
        CustomBootstrap custom = instance.scripts().get().bootstrap();
        return custom == null ? initdb(operation, parent) : restore(operation, custom);
    }

    /// Whatever the user's command creates becomes the first data directory of the new cluster.
    private TaskResult restore(RunningTask operation, CustomBootstrap custom)
            throws IOException, InterruptedException {
        StateDirectory state = instance.state();
        List<String> command = new ArrayList<>(CommandLine.split(custom.command()));
        if (!custom.noParams()) {
            command.add("--scope=" + instance.settings().scope());
            command.add("--datadir=" + instance.settings().dataDirectory());
        }
        custom.options().forEach((name, value) -> command.add("--" + name + "=" + value));
        // The arguments are omitted, because they may contain a password.
        operation.progress("running the command of bootstrap.method");
        Map<String, String> environment = CleanEnvironment.forServer();
        RunningLeftovers.mark(environment, instance.settings());
        Tool.ToolResult result =
                operation.finish(
                        Tool.ofUser(command, environment, state.toolLog("bootstrap")),
                        RESTORE_LIMIT);
        if (!result.succeeded()) {
            removeLeftovers(instance.settings(), state);
            return operation.isCancelled()
                    ? TaskResult.CANCELLED
                    : new TaskResult.Failed(
                            "the command of bootstrap.method failed with exit code "
                                    + result.exitCode()
                                    + ": "
                                    + result.lastLines());
        }
        instance.processes().resolveAgain();
        if (!(instance.directory().refresh(Freshness.EXACT) instanceof DataDirectory.Ready)
                && !Files.exists(
                        instance.settings().dataDirectory().resolve("global/pg_control"))) {
            removeLeftovers(instance.settings(), state);
            return new TaskResult.Failed(
                    "the command of bootstrap.method did not create a database cluster in "
                            + instance.settings().dataDirectory());
        }
        instance.configuration()
                .files()
                .access()
                .appendAfterInitdb(instance.configuration().dynamic(), true);
        if (custom.recovers()) {
            state.restored();
        }
        state.foreignPassword();
        state.bootstrapPending();
        state.unmark(Mark.INITDB);
        MembershipMarker.remember(instance);
        return TaskResult.DONE;
    }

    private TaskResult initdb(RunningTask operation, Path parent)
            throws IOException, InterruptedException {
        StateDirectory state = instance.state();
        Path passwordFile = state.temporary("initdb.password");
        Tool.ToolResult result;
        try {
            Tool initdb =
                    Tool.start(
                            command(passwordFile),
                            CleanEnvironment.forServer(),
                            parent,
                            state.toolLog("initdb"));
            result = operation.finish(initdb, LIMIT);
        } finally {
            Files.deleteIfExists(passwordFile);
        }
        if (!result.succeeded()) {
            removeLeftovers(instance.settings(), state);
            return operation.isCancelled()
                    ? TaskResult.CANCELLED
                    : new TaskResult.Failed("initdb has failed: " + result.lastLines());
        }
        removeLineForInitdb();
        instance.processes().resolveAgain();
        instance.configuration()
                .files()
                .access()
                .appendAfterInitdb(instance.configuration().dynamic(), false);
        state.bootstrapPending();
        state.unmark(Mark.INITDB);
        MembershipMarker.remember(instance);
        return TaskResult.DONE;
    }

    /// The image adds a line to PostgreSQL's sample file, because `initdb` accepts parameters only
    /// from version 16.
    private void removeLineForInitdb() throws IOException {
        Path file = instance.settings().dataDirectory().resolve("postgresql.conf");
        String text = DurableFiles.readOrNull(file);
        if (text != null && text.contains(LINE_FOR_INITDB)) {
            DurableFiles.replace(file, text.replace(LINE_FOR_INITDB, ""));
        }
    }

    /// Cleans up after a failed initdb.
    static void removeLeftovers(InstanceSettings settings, StateDirectory state)
            throws IOException {
        DataFiles.wipe(settings.dataDirectory());
        state.unmark(Mark.INITDB);
    }

    private List<String> command(Path passwordFile) throws IOException {
        InstanceSettings settings = instance.settings();
        DatabaseRole superuser = settings.roles().superuser();
        List<String> command = new ArrayList<>();
        command.add(settings.binary("initdb").toString());
        command.add("--pgdata=" + settings.dataDirectory());
        command.add("--username=" + superuser.name());
        boolean authChosen = false;
        for (String option : settings.initdbOptions()) {
            if (!NOT_FOR_USERS.contains(option.split("=", 2)[0])) {
                command.add(option);
                authChosen |= option.startsWith("--auth");
            }
        }
        if (superuser.password() != null) {
            DurableFiles.replace(passwordFile, superuser.password() + "\n");
            command.add("--pwfile=" + passwordFile);
            if (!authChosen) {
                // initdb's own default is trust for everybody on this machine.
                command.add("--auth-local=trust");
                command.add(
                        "--auth-host="
                                + instance.configuration()
                                        .files()
                                        .access()
                                        .passwordMethod(instance.configuration().dynamic(), false));
            }
        }
        return command;
    }
}
