package io.tamada.features.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.command.JoinToken;
import io.tamada.config.AgentSettings;
import io.tamada.rest.api.UnavailableException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class JoinTokenStoreTest {

    @Test
    void aRegionAndANodeWithASimilarNameHaveSeparateTokens() throws UnavailableException {
        AgentSettings settings =
                AgentFixtures.settings(
                        AgentFixtures.SETTINGS + "tamada: {node: {secret: the-cluster-secret}}\n",
                        Path.of("/nonexistent"));
        var store =
                new JoinTokenStore(
                        new FakeContext(new FakeCluster(), settings, new ClusterScene()));
        String region = JoinToken.ofRegion("west");
        var ofRegion = store.issue(region).token().request(settings.scope(), region);
        var ofNode = store.issue("region-west").token().request(settings.scope(), "region-west");

        assertThat(store.redeem(ofNode)).isNotNull();
        assertThat(store.redeem(ofRegion)).isNotNull();
        assertThat(store.redeem(ofRegion)).isNull();
    }
}
