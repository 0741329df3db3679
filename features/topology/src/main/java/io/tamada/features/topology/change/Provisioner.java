package io.tamada.features.topology.change;

import io.tamada.features.api.FeatureContext;
import io.tamada.features.topology.plan.TopologySettings;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.process.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs the user's command that creates, stops and deletes nodes, one call at a time.
///
/// Only this agent knows the state of a call. Another runner calls the command again, so the
/// command must be idempotent.
public class Provisioner {

    static final String ADD = "add";
    static final String STOP = "stop";
    static final String REMOVE = "remove";

    enum CallState {
        NONE,
        RUNNING,
        SUCCEEDED,
        FAILED
    }

    /// @param exitCode supplies null while the command is running.
    record ProvisionerCall(
            String step, Supplier<@Nullable Integer> exitCode, Runnable kill, Path log) {}

    private final FeatureContext context;
    private @Nullable ProvisionerCall call;

    Provisioner(FeatureContext context) {
        this.context = context;
    }

    public static boolean isConfigured(FeatureContext context) {
        return !command(context).isBlank();
    }

    private static String command(FeatureContext context) {
        return Objects.requireNonNullElse(
                        context.settings().values().find(TopologySettings.PROVISIONER), "")
                .strip();
    }

    /// @param step identifies the caller.
    /// @param joinCommand empty if the node cannot be joined with `tamada setup`.
    synchronized void start(String step, String verb, String node, String joinCommand)
            throws IOException {
        killUnless("");
        call = launch(step, verb, node, joinCommand);
    }

    ProvisionerCall launch(String step, String verb, String node, String joinCommand)
            throws IOException {
        // The output of tamada setup contains the cluster secret.
        Path directory = Files.createDirectories(context.stateDirectory().resolve("topology"));
        Path log = directory.resolve("provisioner-%s-%s.log".formatted(verb, node));
        Files.deleteIfExists(log);
        Files.createFile(log, DurableFiles.PRIVATE_FILE);
        Map<String, String> environment = new HashMap<>(System.getenv());
        environment.put("TAMADA_CLUSTER", context.settings().scope());
        environment.put("TAMADA_JOIN_COMMAND", joinCommand);
        List<String> line =
                List.of("sh", "-c", command(context) + " \"$@\"", "provisioner", verb, node);
        Tool tool = Tool.ofUser(line, environment, log);
        return new ProvisionerCall(step, tool::exitCode, tool::kill, log);
    }

    synchronized CallState state(String step) {
        if (call == null || !call.step().equals(step)) {
            return CallState.NONE;
        }
        Integer code = call.exitCode().get();
        if (code == null) {
            return CallState.RUNNING;
        }
        return code == 0 ? CallState.SUCCEEDED : CallState.FAILED;
    }

    /// Forgets a call that has failed. The output is not quoted, because it may contain secrets
    /// and the messages of an operation are public.
    ///
    /// @throws IOException if the step's call has failed.
    synchronized void reportFailure(String step) throws IOException {
        ProvisionerCall failed = call;
        if (failed != null && state(step) == CallState.FAILED) {
            call = null;
            throw new IOException(
                    "The provisioner has exited with code %d. Its output is in %s on %s."
                            .formatted(
                                    failed.exitCode().get(),
                                    failed.log(),
                                    context.settings().name()));
        }
    }

    /// Ends the running call, unless it belongs to this step.
    synchronized void killUnless(String step) {
        if (call != null && !call.step().equals(step)) {
            call.kill().run();
            call = null;
        }
    }
}
