package io.tamada.cli.change;

import io.tamada.agent.run.SingleAgentCheck;
import io.tamada.command.ControlCommand;
import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.GroupedAs;
import io.tamada.command.MemberApi;
import io.tamada.command.WatchOptions;
import io.tamada.config.AgentSettings;
import io.tamada.config.mapping.SettingsMapping;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.MemberHealth;
import io.tamada.core.member.Member;
import io.tamada.core.postgres.Upstream;
import io.tamada.features.api.RecordedEvents;
import io.tamada.platform.os.PosixKill;
import io.tamada.platform.runtime.Deadline;
import io.tamada.platform.supervision.DelayedSignal;
import io.tamada.postgres.drill.DrillTable;
import io.tamada.postgres.drill.DrillWriter;
import io.tamada.postgres.server.InstanceProcesses;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.control.TrialStartCheck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/// Disrupts the leader while test clients write, and reports what these clients observed.
@GroupedAs(parent = "cluster", name = "drill")
@Command(
        name = "drill",
        description = {
            "Rehearse a switchover, a restart or a failure.",
            "The disruption is real and affects all clients. Test clients write during the drill, and a report shows the interruption, the failed transactions and the lost rows. Run the command on a node; the drills server and node must run on the leader's node."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tamada cluster drill switchover",
            "  tamada cluster drill node --accept-loss --output drill.md"
        })
public final class DrillCommand extends ControlCommand {

    private static final Duration FIRST_WRITES = Duration.ofSeconds(15);
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final int SOME_WRITES = 30;
    private static final double POLL_INTERVAL_SECONDS = 0.5;

    @Parameters(
            arity = "0..1",
            paramLabel = "KIND",
            description =
                    "Kind of drill: switchover, restart (restarts the primary), server (kills the primary) or node (kills the primary and suspends its agent). Default: switchover.")
    private Drill drill = Drill.SWITCHOVER;

    @Option(
            names = "--accept-loss",
            description =
                    "Kill the primary even if replication is asynchronous, which can lose the last commits.")
    private boolean acceptsLoss;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FILE",
            description =
                    "File for the report, which must not exist yet. Default: tamada-drill-TIME.md in the current directory.")
    private @Nullable Path output;

    @Override
    public void run(DcsOptions store) throws CommandException, IOException {
        AgentSettings agent = store.requireAgent();
        Instant began = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        Path file =
                output != null
                        ? output
                        : Path.of("tamada-drill-" + began.toString().replace(":", "") + ".md");
        if (Files.exists(file) || !Files.isWritable(file.toAbsolutePath().resolveSibling("."))) {
            throw CommandException.usage(
                    "--output: found "
                            + file
                            + ", expected a new file in a directory that you may write to");
        }
        confirm(
                "This drill %s. Applications will be interrupted. Continue?"
                        .formatted(drill.description(leader(place(store, null), agent).name())),
                "Aborted drill");
        // The cluster may have changed while the prompt was waiting.
        ClusterContext place = place(store, null);
        Member leader = leader(place, agent);
        List<Upstream> servers = addresses(place, Member::connUrl);
        try (DrillTable table =
                new DrillTable(SettingsMapping.postgres(() -> agent, Path.of("")), servers)) {
            Map<String, DrillWriter> writers = new LinkedHashMap<>();
            writers.put("direct", new DrillWriter(table, servers).start());
            if (place.view().config() != null && place.view().config().pooling().enabled()) {
                writers.put(
                        "pooled",
                        new DrillWriter(
                                        table,
                                        addresses(
                                                place, member -> String.valueOf(member.proxyUrl())))
                                .start());
            }
            long lastEvent = RecordedEvents.installed().last(place.settings());
            awaitWrites(writers, FIRST_WRITES);
            String reported = runDrill(place, leader, agent, writers);
            boolean whole = awaitHealthy(place);
            String report =
                    "# Drill of %s at %s\n\nThe drill %s.\n\n%s\n%s\n%s"
                            .formatted(
                                    place.scope(),
                                    began,
                                    drill.description(leader.name()),
                                    table(writers),
                                    reported,
                                    RecordedEvents.installed()
                                            .describeAfter(place.settings(), lastEvent));
            print(report);
            Files.writeString(file, report, StandardOpenOption.CREATE_NEW);
            print("\nThis report was written to " + file + "\n");
            if (!whole) {
                throw new CommandException(
                        1,
                        "not every member has recovered from the drill; run tamada why for details");
            }
        } catch (InterruptedException ending) {
            Thread.currentThread().interrupt();
        }
    }

    /// Returns the leader, or refuses the drill if it is not safe.
    private Member leader(ClusterContext place, AgentSettings agent) throws CommandException {
        String whyNot = drill.whyNot(place.view(), agent.name(), acceptsLoss);
        if (whyNot != null) {
            throw new CommandException(
                    1, "the drill `%s` is refused: %s".formatted(drill.label(), whyNot));
        }
        Member leader = Objects.requireNonNull(place.leader());
        for (Member member : place.view().members()) {
            JsonNode status = place.api().get(member, "/patroni").json();
            if (status == null) {
                throw new CommandException(
                        1,
                        "the drill is refused: the agent of " + member.name() + " does not answer");
            }
            TrialStartCheck.TrialStartResult start =
                    member.equals(leader)
                            ? TrialStartCheck.TrialStartResult.parse(
                                    place.api()
                                            .send(member, "POST", TrialStartCheck.PATH, "{}")
                                            .text())
                            : null;
            if (start != null && start.fails()) {
                throw new CommandException(
                        1,
                        "the drill is refused: PostgreSQL on %s would not start again: %s"
                                .formatted(member.name(), start.summary()));
            }
            if (drill == Drill.NODE
                    && status.at("/tamada/watchdog/state").asString("").equals("armed")) {
                throw new CommandException(
                        1, "the drill `node` is refused: the watchdog would reset the machine");
            }
        }
        return leader;
    }

    /// The leader's address comes last, because its pooler fails together with its node.
    private static List<Upstream> addresses(ClusterContext place, Function<Member, String> url) {
        return place.everybody().reversed().stream()
                .map(url)
                .flatMap(one -> Stream.ofNullable(Upstream.ofConnUrl(one)))
                .toList();
    }

    /// @return the result of the drill, as a line of the report.
    private String runDrill(
            ClusterContext place,
            Member leader,
            AgentSettings agent,
            Map<String, DrillWriter> writers)
            throws CommandException, IOException, InterruptedException {
        if (drill == Drill.SERVER || drill == Drill.NODE) {
            kill(agent.postgresql().dataDirectory(), writers);
            return "Writes have resumed.\n";
        }
        MemberApi.MemberApiResponse answer =
                place.api()
                        .send(
                                leader,
                                "POST",
                                "/" + drill.label(),
                                ApiJson.text(
                                        drill == Drill.SWITCHOVER
                                                ? Map.of("leader", leader.name().value())
                                                : Map.of()));
        if (!answer.isSuccess()) {
            throw new CommandException(1, answer.text());
        }
        awaitWrites(writers, TIMEOUT);
        return answer.text() + "\n";
    }

    private void kill(Path data, Map<String, DrillWriter> writers)
            throws CommandException, IOException, InterruptedException {
        ProcessHandle agent = SingleAgentCheck.find(InstanceSettings.stateDirectoryOf(data));
        List<Long> server = new InstanceProcesses(data).find();
        if (agent == null || server.isEmpty()) {
            throw new CommandException(
                    1,
                    "cannot find the agent and PostgreSQL processes of "
                            + data
                            + "; run the drill on their node, as the owner of the data directory");
        }
        // The agent is resumed even if this command is killed.
        Runnable cancelSignal = DelayedSignal.arm(agent.pid(), "CONT", TIMEOUT);
        try {
            if (drill == Drill.NODE) {
                var _ = PosixKill.signal(agent.pid(), PosixKill.SIGSTOP);
            }
            server.forEach(pid -> PosixKill.signal(pid, PosixKill.SIGKILL));
            awaitWrites(writers, TIMEOUT);
        } finally {
            var _ = PosixKill.signal(agent.pid(), PosixKill.SIGCONT);
            cancelSignal.run();
        }
    }

    private static void awaitWrites(Map<String, DrillWriter> writers, Duration timeout)
            throws IOException, InterruptedException {
        for (DrillWriter writer : writers.values()) {
            writer.awaitWrites(SOME_WRITES, timeout);
        }
    }

    private static boolean awaitHealthy(ClusterContext place) throws CommandException {
        Deadline deadline = Deadline.after(TIMEOUT);
        while (!deadline.hasPassed() && WatchOptions.slept(POLL_INTERVAL_SECONDS)) {
            ClusterView now = place.refresh();
            if (place.view().members().stream()
                    .allMatch(member ->
                            MemberHealth.problem(now, now.member(member.name())) == null)) {
                return true;
            }
        }
        return false;
    }

    private static String table(Map<String, DrillWriter> writers) throws IOException {
        StringBuilder text =
                new StringBuilder(
                        "| writer | interruption | failed transactions | lost rows | acknowledged |\n|---|--:|--:|--:|--:|\n");
        for (Map.Entry<String, DrillWriter> writer : writers.entrySet()) {
            DrillWriter.DrillResult seen = writer.getValue().end();
            text.append(
                    "| %s | %d ms | %d | %d | %d |\n"
                            .formatted(
                                    writer.getKey(),
                                    seen.interruption().toMillis(),
                                    seen.failed(),
                                    seen.lost(),
                                    seen.acknowledged()));
        }
        return text.toString();
    }
}
