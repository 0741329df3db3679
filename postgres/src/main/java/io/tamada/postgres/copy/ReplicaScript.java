package io.tamada.postgres.copy;

import io.tamada.core.postgres.Upstream;
import io.tamada.platform.process.CleanEnvironment;
import io.tamada.platform.process.CommandLine;
import io.tamada.platform.process.Tool;
import io.tamada.postgres.config.ConnInfo;
import io.tamada.postgres.hooks.Scripts.ReplicaMethod;
import io.tamada.postgres.operation.RunningLeftovers;
import io.tamada.postgres.operation.RunningTask;
import io.tamada.postgres.server.InstanceParts;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Runs one custom replica creation method (`create_replica_methods`), with the arguments that
/// Patroni passes.
final class ReplicaScript {

    /// A large clone takes days. A stop cancels it.
    private static final Duration LIMIT = Duration.ofDays(7);

    /// The name of the log of the latest run.
    static final String LOG = "create-replica";

    private final InstanceParts instance;
    private final ReplicaMethod method;

    ReplicaScript(InstanceParts instance, ReplicaMethod method) {
        this.instance = instance;
        this.method = method;
    }

    /// Whether a method has created a data directory.
    static boolean hasMade(InstanceParts instance, Tool.ToolResult result) {
        return result.succeeded()
                && Files.exists(instance.settings().dataDirectory().resolve("global/pg_control"));
    }

    /// Describes why a method has not created a data directory.
    ///
    /// @param reason the output of the command.
    static String failure(ReplicaMethod method, Tool.ToolResult result, String reason) {
        return method.name()
                + (result.succeeded()
                        ? " exited successfully, but did not create a data directory"
                        : " has failed with exit code " + result.exitCode() + ": " + reason);
    }

    /// @param upstream what could be copied from; null when there is no leader.
    Tool.ToolResult run(@Nullable Upstream upstream, RunningTask operation)
            throws IOException, InterruptedException {
        InstanceSettings settings = instance.settings();
        Path passfile = instance.passfile();
        List<String> command = new ArrayList<>(CommandLine.split(method.command()));
        LinkedHashMap<String, String> arguments = new LinkedHashMap<>(method.options());
        if (method.noParams()) {
            arguments.remove("no_leader");
            arguments.remove("no_master");
        } else {
            arguments.put("scope", settings.scope());
            arguments.put("role", "replica");
            arguments.put("datadir", settings.dataDirectory().toString());
            arguments.put(
                    "connstring",
                    upstream == null
                            ? ""
                            : ConnInfo.forTool(
                                    upstream,
                                    instance.forTools(settings.roles().replication()),
                                    passfile,
                                    instance.sessions().database()));
        }
        arguments.forEach((name, value) -> command.add("--" + name + "=" + value));
        Map<String, String> environment = CleanEnvironment.forServer();
        environment.put("PGPASSFILE", passfile.toString());
        RunningLeftovers.mark(environment, settings);
        Files.createDirectories(Objects.requireNonNull(settings.dataDirectory().getParent()));
        return operation.finish(
                Tool.ofUser(command, environment, instance.state().toolLog(LOG)), LIMIT);
    }
}
