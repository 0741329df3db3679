package io.tamada.cli.setup;

import io.tamada.agent.guard.GuardBinary;
import io.tamada.cli.node.VoteSettling;
import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.JoinToken;
import io.tamada.command.MemberApi;
import io.tamada.command.NodeFile;
import io.tamada.command.ProgressList;
import io.tamada.command.ShellWord;
import io.tamada.command.Systemctl;
import io.tamada.command.WatchOptions;
import io.tamada.config.AgentSettings;
import io.tamada.config.DcsSettings;
import io.tamada.config.NodeDirectory;
import io.tamada.core.member.Member;
import io.tamada.platform.process.ShortCommand;
import io.tamada.platform.process.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Starts a node that has just been set up, and shows its progress until it is the leader or is
/// streaming.
record FirstStart(NodeService service, NodePlan plan, ProgressList progress) {

    /// The timeout restarts whenever the agent reports progress, so cloning a large database can
    /// take longer.
    private static final Duration PROGRESS_TIMEOUT = Duration.ofSeconds(90);

    private static final double POLL_INTERVAL_SECONDS = 0.25;

    void run() throws CommandException, IOException, InterruptedException {
        long began = System.nanoTime();
        DcsOptions file = DcsOptions.of(service.file(), null);
        AgentSettings settings = file.requireAgent();
        StartLog log = log(settings);
        Member self = MemberApi.of(settings);
        Tool background = start();
        MemberApi api = null;
        StartSteps steps = new StartSteps(self.name().value(), plan, progress);
        long progressedAt = began;
        while (since(progressedAt).compareTo(PROGRESS_TIMEOUT) < 0
                && WatchOptions.slept(POLL_INTERVAL_SECONDS)) {
            if (api == null && Files.exists(plan.certificate())) {
                api = new MemberApi(file.settings());
            }
            JsonNode cluster = api == null ? null : api.get(self, "/cluster").json();
            if (cluster == null && hasExited(background)) {
                throw new CommandException(
                        1,
                        "the agent has exited.%n%s%nCorrect the problem, and start the node with: %s"
                                .formatted(log.report(), startCommand()));
            }
            if (steps.observe(cluster, since(began))) {
                progressedAt = System.nanoTime();
            }
            if (api != null && isReady(api, self)) {
                steps.finish();
                showReady(file, since(began));
                showHowToStop(background);
                return;
            }
        }
        progress.end("timed out");
        showHowToStop(background);
        String report = steps.lastReport();
        throw new CommandException(
                1,
                "%s is not ready, and has made no progress for %d s. Its agent keeps trying.%n%s%s"
                        .formatted(
                                plan.name(),
                                PROGRESS_TIMEOUT.toSeconds(),
                                report == null ? "" : "Current state: " + report + "\n",
                                log.report()));
    }

    private boolean isReady(MemberApi api, Member self) {
        if (plan.options().isStandbyRegion()) {
            JsonNode status = api.get(self, "/standby-leader").json();
            return status != null
                    && status.path("role").asString("").equals("standby_leader")
                    && status.path("replication_state").asString("").equals(Member.STREAMING);
        }
        return api.get(self, plan.isFirst() ? "/primary" : "/readiness").isSuccess();
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }

    private void showReady(DcsOptions file, Duration took) throws CommandException {
        List<String> notes =
                !plan.isFirst() && plan.etcd().isEmpty()
                        ? checkMembership(file.settings(), progress)
                        : List.of();
        progress.message("");
        progress.message("%s is ready after %d s.".formatted(plan.name(), took.toSeconds()));
        notes.forEach(progress::message);
    }

    /// Waits until the etcd votes are distributed, and returns the notes for the operator.
    static List<String> checkMembership(DcsSettings settings, ProgressList progress) {
        List<String> notes = new ArrayList<>();
        progress.begin("Checking the etcd membership");
        if (new VoteSettling(settings, notes::add).afterNodeChange()) {
            progress.done();
        } else {
            progress.end("incomplete");
            if (notes.isEmpty()) {
                notes.add("The etcd membership could not be read; see: tamada node list");
            }
        }
        return notes;
    }

    private void showHowToStop(@Nullable Tool background) throws IOException {
        if (background != null) {
            progress.message(
                    "The node runs in the background; `kill %d` stops it. To start it again, also after a reboot:"
                            .formatted(background.pid()));
            progress.message("  " + startCommand());
        }
    }

    private StartLog log(AgentSettings settings) throws IOException {
        List<Path> files = new ArrayList<>();
        Path directory = settings.log().directory();
        if (directory != null) {
            files.add(directory.resolve("patroni.log"));
        }
        if (service.unit() == null) {
            Files.deleteIfExists(outputFile());
            files.add(outputFile());
        }
        return new StartLog(service.unit(), files);
    }

    /// Returns the file that receives the output of a node that runs without systemd.
    private Path outputFile() {
        return NodeDirectory.of(plan.data()).path().resolve("start.log");
    }

    /// Both systemd and `tamada-init` restart an agent that crashes, but not one whose
    /// configuration is unusable.
    private boolean hasExited(@Nullable Tool background) throws IOException, InterruptedException {
        String unit = service.unit();
        if (unit != null) {
            return Systemctl.show(unit, "ActiveState").equals("failed");
        }
        return background != null && background.await(Duration.ZERO);
    }

    /// @return the process that runs the agent; null if systemd runs it.
    private @Nullable Tool start() throws IOException {
        String unit = service.unit();
        if (unit != null) {
            progress.begin("Starting the agent (systemd unit " + unit + ")");
            Systemctl.run("enable", "--now", unit);
            return null;
        }
        progress.begin("Starting the agent");
        Map<String, String> environment = new HashMap<>(System.getenv());
        environment.remove(SetupOptions.SECRET_VARIABLE);
        environment.remove(JoinToken.VARIABLE);
        environment
                .keySet()
                .removeIf(name -> name.startsWith(plan.options().extension.variablePrefix()));
        // These values are in the file now. As variables, they would override later edits of it.
        environment.keySet().removeIf(name -> name.startsWith("PATRONI_"));
        return Tool.start(
                ShortCommand.as(NodeFile.ownerOf(plan.data()), backgroundCommand()),
                environment,
                NodeDirectory.of(plan.data()).path(),
                outputFile());
    }

    private String startCommand() throws IOException {
        return service.unit() != null
                ? service.start()
                : Stream.of(backgroundCommand())
                        .map(ShellWord::of)
                        .collect(Collectors.joining(" "));
    }

    private String[] backgroundCommand() throws IOException {
        return backgroundCommand(service);
    }

    /// Returns the command that runs a node without systemd.
    static String[] backgroundCommand(NodeService service) throws IOException {
        Path guard = GuardBinary.ofThisInstallation().file();
        if (guard == null) {
            throw new IOException(
                    "this installation has no libexec directory; start the node with: "
                            + service.start());
        }
        return new String[] {
            guard.resolveSibling("tamada-init").toString(),
            NodeService.launcher().toString(),
            "agent",
            service.file().toString()
        };
    }
}
