package io.tamada.cli.change;

import com.fasterxml.jackson.databind.JsonNode;
import io.tamada.agent.run.SoleAgent;
import io.tamada.command.ControlCommand;
import io.tamada.command.ExitCodes;
import io.tamada.command.MemberApi;
import io.tamada.command.StoreOptions;
import io.tamada.command.StoreOptions.Failure;
import io.tamada.command.Watch;
import io.tamada.config.AgentSettings;
import io.tamada.config.mapping.SettingsMapping;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.MemberHealth;
import io.tamada.core.member.Member;
import io.tamada.core.postgres.Upstream;
import io.tamada.features.observability.command.ClusterEvents;
import io.tamada.features.observability.events.ClusterEvent;
import io.tamada.platform.os.FileFailure;
import io.tamada.platform.os.PosixKill;
import io.tamada.platform.supervision.LaterSignal;
import io.tamada.postgres.drill.DrillTable;
import io.tamada.postgres.drill.DrillWriter;
import io.tamada.postgres.server.InstanceProcesses;
import io.tamada.postgres.settings.PostgresSettings;
import io.tamada.rest.control.StartCheck;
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

/// Does something to the leader under writers of its own, and reports what they have noticed.
@Command(
        name = "drill",
        description =
                "Rehearse a switchover, a restart, or the death of the leader's server or node. It really happens, to all clients.",
        footer = {"", "Example: tamada drill switchover -c CONFIG.yml"})
public final class DrillCommand extends ControlCommand {

    private static final Duration FIRST_WRITES = Duration.ofSeconds(15);
    private static final Duration PATIENCE = Duration.ofMinutes(5);
    private static final int SOME_WRITES = 30;
    private static final double LOOK_AGAIN_SECONDS = 0.5;

    @Parameters(
            arity = "0..1",
            paramLabel = "WHAT",
            description = "switchover (default), restart, server or node.")
    private Drill drill = Drill.SWITCHOVER;

    @Option(
            names = "--accept-loss",
            description = "Kill the leader of an asynchronous cluster, too.")
    private boolean acceptsLoss;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FILE",
            description = "A new file for the report; default: tamada-drill-TIME.md.")
    private @Nullable Path output;

    @Override
    public void run(StoreOptions store) throws Failure {
        AgentSettings agent = store.requireAgent();
        Instant began = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        Path file =
                output != null
                        ? output
                        : Path.of("tamada-drill-" + began.toString().replace(":", "") + ".md");
        if (Files.exists(file) || !Files.isWritable(file.toAbsolutePath().resolveSibling("."))) {
            throw new Failure(
                    ExitCodes.BAD_CONFIGURATION,
                    "--output: found "
                            + file
                            + ", expected a new file in a directory that you may write to");
        }
        confirm(
                "This drill %s. Applications notice it. Go on?"
                        .formatted(drill.deed(leader(place(store, null), agent).name())),
                "Aborted drill");
        // The answer may have taken its time.
        Place place = place(store, null);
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
            long lastEvent = ClusterEvents.read(place.settings()).last();
            awaitWrites(writers, FIRST_WRITES);
            String said = rehearse(place, leader, agent, writers);
            boolean whole = awaitWhole(place);
            String report =
                    "# Drill of %s at %s\n\nThe drill %s.\n\n%s\n%s\n%s"
                            .formatted(
                                    place.scope(),
                                    began,
                                    drill.deed(leader.name()),
                                    table(writers),
                                    said,
                                    events(place, lastEvent));
            print(report);
            Files.writeString(file, report, StandardOpenOption.CREATE_NEW);
            print("\nThis report is in " + file + "\n");
            if (!whole) {
                throw new Failure(1, "not every member is back; `tamada why` says more");
            }
        } catch (IOException failure) {
            throw new Failure(1, FileFailure.text(failure));
        } catch (InterruptedException ending) {
            Thread.currentThread().interrupt();
        }
    }

    /// Refuses where the drill could hurt.
    private Member leader(Place place, AgentSettings agent) throws Failure {
        String whyNot = drill.whyNot(place.view(), agent.name(), acceptsLoss);
        if (whyNot != null) {
            throw new Failure(1, "the drill `%s` is refused: %s".formatted(drill.word(), whyNot));
        }
        Member leader = Objects.requireNonNull(place.leader());
        for (Member member : place.view().members()) {
            JsonNode status = place.api().get(member, "/patroni").json();
            if (status == null) {
                throw new Failure(
                        1,
                        "the drill is refused: the agent of " + member.name() + " does not answer");
            }
            StartCheck.Result start =
                    member.equals(leader)
                            ? StartCheck.Result.parse(
                                    place.api().send(member, "POST", StartCheck.PATH, "{}").text())
                            : null;
            if (start != null && start.fails()) {
                throw new Failure(
                        1,
                        "the drill is refused: PostgreSQL on %s would not start again: %s"
                                .formatted(member.name(), start.summary()));
            }
            if (drill == Drill.NODE
                    && status.at("/tamada/watchdog/state").asText().equals("armed")) {
                throw new Failure(
                        1, "the drill `node` is refused: the watchdog would reset the machine");
            }
        }
        return leader;
    }

    /// The leader's comes last: its pooler does not outlive its node.
    private static List<Upstream> addresses(Place place, Function<Member, String> url) {
        return place.everybody().reversed().stream()
                .map(url)
                .flatMap(one -> Stream.ofNullable(Upstream.ofConnUrl(one)))
                .toList();
    }

    /// @return what the cluster has answered.
    private String rehearse(
            Place place, Member leader, AgentSettings agent, Map<String, DrillWriter> writers)
            throws Failure, IOException, InterruptedException {
        if (drill == Drill.SERVER || drill == Drill.NODE) {
            kill(agent.postgresql().dataDirectory(), writers);
            return "Writes go on.\n";
        }
        MemberApi.Answer answer =
                place.api()
                        .send(
                                leader,
                                "POST",
                                "/" + drill.word(),
                                json(
                                        drill == Drill.SWITCHOVER
                                                ? Map.of("leader", leader.name().value())
                                                : Map.of()));
        if (!answer.isGood()) {
            throw new Failure(1, answer.text());
        }
        awaitWrites(writers, PATIENCE);
        return answer.text() + "\n";
    }

    private void kill(Path data, Map<String, DrillWriter> writers)
            throws Failure, IOException, InterruptedException {
        ProcessHandle agent = SoleAgent.find(PostgresSettings.beside(data));
        List<Long> server = new InstanceProcesses(data).find();
        if (agent == null || server.isEmpty()) {
            throw new Failure(
                    1,
                    "agent and server of "
                            + data
                            + " cannot be seen: run the drill on their machine, as the owner of the data");
        }
        // The agent goes on whatever becomes of this command.
        Runnable callOff = LaterSignal.arm(agent.pid(), "CONT", PATIENCE);
        try {
            if (drill == Drill.NODE) {
                var _ = PosixKill.signal(agent.pid(), PosixKill.SIGSTOP);
            }
            server.forEach(pid -> PosixKill.signal(pid, PosixKill.SIGKILL));
            awaitWrites(writers, PATIENCE);
        } finally {
            var _ = PosixKill.signal(agent.pid(), PosixKill.SIGCONT);
            callOff.run();
        }
    }

    private static void awaitWrites(Map<String, DrillWriter> writers, Duration patience)
            throws IOException, InterruptedException {
        for (DrillWriter writer : writers.values()) {
            writer.awaitWrites(SOME_WRITES, patience);
        }
    }

    private static boolean awaitWhole(Place place) throws Failure {
        long endNanos = System.nanoTime() + PATIENCE.toNanos();
        while (System.nanoTime() - endNanos < 0 && Watch.slept(LOOK_AGAIN_SECONDS)) {
            ClusterView now = place.look();
            if (place.view().members().stream()
                    .allMatch(
                            member ->
                                    MemberHealth.trouble(now, now.member(member.name())) == null)) {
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
            DrillWriter.Outcome seen = writer.getValue().end();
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

    private static String events(Place place, long after) throws Failure {
        StringBuilder text = new StringBuilder();
        for (ClusterEvent event : ClusterEvents.read(place.settings()).after(after)) {
            text.append("    ").append(ClusterEvents.line(event)).append('\n');
            event.phases()
                    .forEach(
                            (phase, millis) ->
                                    text.append("        %-8s %6d ms\n".formatted(phase, millis)));
        }
        return text.toString();
    }
}
