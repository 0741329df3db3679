package io.tamada.cli.setup;

import com.fasterxml.jackson.databind.JsonNode;
import io.tamada.agent.guard.GuardProgram;
import io.tamada.agent.settings.NodeDirectory;
import io.tamada.cli.common.MemberApi;
import io.tamada.cli.common.StoreOptions;
import io.tamada.cli.common.StoreOptions.Failure;
import io.tamada.cli.common.Systemctl;
import io.tamada.cli.common.Watch;
import io.tamada.core.member.Member;
import io.tamada.postgres.program.ShortCommand;
import io.tamada.postgres.program.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Starts a node that has just been set up, and tells what it does until it leads or streams.
record FirstStart(NodeService service, NodePlan plan, Consumer<String> out) {

    /// Without any news. A copy of a large database has some all the time.
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    private static final double LOOK_AGAIN_SECONDS = 0.25;

    void run() throws Failure, IOException {
        long began = System.nanoTime();
        String log = start();
        StoreOptions file = StoreOptions.of(service.file(), null);
        Member self = MemberApi.of(file.requireAgent());
        MemberApi api = null;
        Set<String> told = new HashSet<>();
        long news = began;
        while (System.nanoTime() - news < PATIENCE.toNanos() && Watch.slept(LOOK_AGAIN_SECONDS)) {
            if (api == null) {
                api = Files.exists(plan.certificate()) ? new MemberApi(file.settings()) : null;
                continue;
            }
            if (api.get(self, plan.isFirst() ? "/primary" : "/readiness").isGood()) {
                out.accept(
                        "%s %s after %d s."
                                .formatted(
                                        plan.name(),
                                        plan.isFirst() ? "leads" : "streams",
                                        Duration.ofNanos(System.nanoTime() - began).toSeconds()));
                return;
            }
            String step = step(api.get(self, "/cluster").json());
            if (!step.isEmpty() && told.add(step)) {
                out.accept("  " + step);
                news = System.nanoTime();
            }
        }
        throw new Failure(
                1, "the node is not ready yet, and goes on trying; its log says why: " + log);
    }

    private static String step(@Nullable JsonNode cluster) {
        if (cluster == null) {
            return "";
        }
        JsonNode rule = cluster.path(cluster.has("tamada") ? "tamada" : "membership").path("rule");
        String because = rule.path("because").asText();
        return rule.path("sentence").asText() + (because.isEmpty() ? "" : ": " + because);
    }

    /// @return where the log is.
    private String start() throws IOException {
        String unit = service.unit();
        if (unit != null) {
            Systemctl.run("enable", "--now", unit);
            out.accept("Started the unit " + unit + ".");
            return "journalctl -u " + unit;
        }
        Path guard = GuardProgram.ofThisInstallation().file();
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
        Tool init =
                Tool.start(
                        ShortCommand.as(NodeFile.ownerOf(plan.data()), line),
                        environment,
                        node,
                        node.resolve("start.log"));
        out.accept(
                "Started in the background; `kill %d` stops it. Nothing starts it at boot but:%n  %s"
                        .formatted(init.pid(), String.join(" ", line)));
        return node + "/*.log";
    }
}
