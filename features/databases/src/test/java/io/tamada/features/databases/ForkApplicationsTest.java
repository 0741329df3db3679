package io.tamada.features.databases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.features.clusters.shared.HostedClusters;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.ProblemException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/// Checks which applications are affected by a fork that is down.
class ForkApplicationsTest implements HostedClusters, ForkApplications.ForkListStore {

    /// The only application of each cluster that responds.
    private final Map<String, String> running =
            new HashMap<>(Map.of("main", "web", "staging", "qa"));

    private @Nullable String stored;

    @Override
    public List<HostedCluster> list() {
        return List.of(new HostedCluster("staging", null, "1"));
    }

    @Override
    public JsonNode send(String cluster, RelayedRequest request) {
        if (!running.containsKey(cluster)) {
            throw ProblemException.unavailable("It is down.");
        }
        return ApiJson.parse(
                """
                {"databases": [{"name": "shop", "owner": "o", "state": "ready", "size_bytes": 0, "connections": 0,
                  "applications": [], "dedicated": false, "copy": false, "attachments": [
                    {"application": "%s", "database": "shop", "cluster": "%s", "prefix": "DATABASE", "read_only": false}]}]}
                """
                        .formatted(running.get(cluster), cluster));
    }

    @Override
    public @Nullable String read() {
        return stored;
    }

    @Override
    public void write(String document) {
        stored = document;
    }

    /// Returns a request to a new agent that has seen these timelines.
    private HostDatabases leader(int... timelines) {
        var forks = new ForkApplications(this);
        for (int timeline : timelines) {
            forks.observe(timeline);
        }
        return new HostDatabases(this, "main", forks);
    }

    private static void assertFails(HostDatabases all, String application) {
        assertThatThrownBy(() -> all.attachmentsOf(application))
                .hasMessageContaining("the cluster staging cannot be read");
    }

    @Test
    void onlyTheApplicationsOfTheForkFail() {
        leader(1).surveyForks().run();
        leader(1).announceAttachment("staging", "late");
        running.remove("staging");
        leader(1).surveyForks().run();

        assertThat(leader(1).attachmentsOf("web")).hasSize(1);
        assertFails(leader(1), "qa");
        assertFails(leader(1), "late");
    }

    @Test
    void aForkThatHasNeverRespondedMayHaveAnyApplication() {
        running.remove("staging");
        leader(1).announceAttachment("staging", "qa");
        leader(1).surveyForks().run();

        assertFails(leader(1), "web");
    }

    @Test
    void theListSurvivesFailoversButNotALeaderThatDoesNotKeepIt() {
        leader(1).surveyForks().run();
        running.remove("staging");
        leader(1, 2).surveyForks().run();

        assertThat(leader(2, 3).attachmentsOf("web")).hasSize(1);
        assertFails(leader(3), "web");
        assertFails(leader(2, 3, 4), "web");
    }
}
