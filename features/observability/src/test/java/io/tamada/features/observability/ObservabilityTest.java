package io.tamada.features.observability;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.decision.RuleId;
import io.tamada.core.loop.Snapshot;
import io.tamada.features.api.AgentEvent;
import io.tamada.features.api.AgentFixtures;
import io.tamada.features.api.Feature.CloseReason;
import io.tamada.features.observability.journal.JournalFile;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

class ObservabilityTest {

    private final Path directory;
    private final StandaloneContext context;

    ObservabilityTest(@TempDir Path directory) {
        this.directory = directory;
        this.context = new StandaloneContext(directory);
    }

    @AfterEach
    void stop() {
        context.close();
    }

    private Observability start(boolean nodeSurvived) {
        Observability feature = new Observability(context);
        feature.start();
        feature.handle(new AgentEvent.AgentStarted(nodeSurvived));
        return feature;
    }

    private List<JsonNode> file() throws IOException {
        return JournalFile.latest(directory, 100).stream().map(ApiJson::parse).toList();
    }

    @Test
    void everythingUpToTheExitIsInTheFileWhenCloseReturns() throws Exception {
        Observability feature = start(false);
        feature.observe(context.snapshot());
        feature.handle(new AgentEvent.StepFailed(Instant.now(), "promote", "busy"));
        context.scene.rule = RuleId.RACE_NOT_OURS;
        feature.observe(context.snapshot());
        feature.close(CloseReason.SERVER_STOPPED);

        assertThat(file())
                .extracting(entry -> entry.path("kind").asString(""))
                .containsExactly("agent", "leader", "decision", "failure", "decision", "agent");
        assertThat(file().getLast().toString())
                .contains("\"what\":\"ended\"", "\"version\":\"1.2.3\"");
    }

    @Test
    void aRunThatDidNotRecordItsExitIsReportedByTheNextRun() throws Exception {
        start(false);
        Path file = directory.resolve("journal.jsonl");
        AgentFixtures.await(
                "the first entry", () -> Files.exists(file) && file.toFile().length() > 0);

        start(true).close(CloseReason.SERVER_UNCHANGED);
        start(true).close(CloseReason.SERVER_UNCHANGED);

        assertThat(file())
                .filteredOn(entry -> entry.has("cause"))
                .extracting(entry -> entry.path("cause").asString(""))
                .containsExactly("agent_killed");
    }

    @Test
    void nothingFollowsTheEntryForTheExit() throws Exception {
        Observability feature = start(false);
        feature.close(CloseReason.SERVER_STOPPED);

        feature.handle(new AgentEvent.StepFailed(Instant.now(), "promote", "busy"));

        assertThat(feature.journalEntries(1).getFirst()).contains("\"what\":\"ended\"");
    }

    @Test
    void aSnapshotThatWasQueuedKeepsItsTime() {
        Observability feature = start(false);
        Snapshot snapshot = context.snapshot();
        context.scene.pass(3600);

        feature.observe(snapshot);

        assertThat(feature.ruleSince(snapshot)).isBefore(Instant.now().minusSeconds(3599));
    }
}
