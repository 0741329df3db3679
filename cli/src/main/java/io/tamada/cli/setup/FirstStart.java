package io.tamada.cli.setup;

import com.fasterxml.jackson.databind.JsonNode;
import io.tamada.agent.guard.GuardBinary;
import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.MemberApi;
import io.tamada.command.ShellWord;
import io.tamada.command.Systemctl;
import io.tamada.command.WatchOptions;
import io.tamada.config.NodeDirectory;
import io.tamada.core.member.Member;
import io.tamada.platform.process.ShortCommand;
import io.tamada.platform.process.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Starts a node that has just been set up, and tells what it does until it leads or streams.
record FirstStart(NodeService service, NodePlan plan, Consumer<String> out) {

    /// The copy of a large database reports progress all the time, so it can take longer.
    private static final Duration PROGRESS_TIMEOUT = Duration.ofSeconds(90);

    private static final double POLL_INTERVAL_SECONDS = 0.25;

    void run() throws CommandException, IOException {
        long began = System.nanoTime();
        String log = start();
        DcsOptions file = DcsOptions.of(service.file(), null);
        Member self = MemberApi.of(file.requireAgent());
        MemberApi api = null;
        StartSteps steps = new StartSteps(self.name().value(), out);
        long news = began;
        while (System.nanoTime() - news < PROGRESS_TIMEOUT.toNanos()
                && WatchOptions.slept(POLL_INTERVAL_SECONDS)) {
            if (api == null) {
                api = Files.exists(plan.certificate()) ? new MemberApi(file.settings()) : null;
                continue;
            }
            if (api.get(self, plan.isFirst() ? "/primary" : "/readiness").isSuccess()) {
                out.accept(
                        "%s %s after %d s."
                                .formatted(
                                        plan.name(),
                                        plan.isFirst() ? "leads" : "streams",
                                        Duration.ofNanos(System.nanoTime() - began).toSeconds()));
                return;
            }
            JsonNode cluster = api.get(self, "/cluster").json();
            if (steps.observe(cluster, Duration.ofNanos(System.nanoTime() - began))) {
                news = System.nanoTime();
            }
        }
        throw new CommandException(
                1,
                "the node is not ready yet and keeps trying; see its log for the reason: " + log);
    }

    /// @return where the log is.
    private String start() throws IOException {
        String unit = service.unit();
        if (unit != null) {
            Systemctl.run("enable", "--now", unit);
            out.accept("Started the unit " + unit + ".");
            return "journalctl -u " + unit;
        }
        Path guard = GuardBinary.ofThisInstallation().file();
        if (guard == null) {
            throw new IOException(
                    "this installation has no libexec; start the node by: " + service.start());
        }
        Path node = NodeDirectory.of(plan.data()).path();
        String[] line = {
            guard.resolveSibling("tamada-init").toString(),
            NodeService.launcher().toString(),
            "agent",
            service.file().toString()
        };
        Map<String, String> environment = new HashMap<>(System.getenv());
        environment.remove(SetupOptions.SECRET_VARIABLE);
        // These values are in the file now. As variables, they would override later edits of it.
        environment.keySet().removeIf(name -> name.startsWith("PATRONI_"));
        Tool init =
                Tool.start(
                        ShortCommand.as(NodeFile.ownerOf(plan.data()), line),
                        environment,
                        node,
                        node.resolve("start.log"));
        out.accept(
                "Started in the background; `kill %d` stops it. To start it again, also after a reboot, run:%n  %s"
                        .formatted(
                                init.pid(),
                                Stream.of(line)
                                        .map(ShellWord::of)
                                        .collect(Collectors.joining(" "))));
        return ShellWord.of(node) + "/*.log";
    }
}
