package io.tamada.features.clusters;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterView;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.dcs.kv.Bytes;
import io.tamada.features.api.ClusterScene;
import io.tamada.features.operations.DependencyStatus;
import io.tamada.platform.dependency.ClusterResource;
import io.tamada.platform.dependency.Dependencies;
import io.tamada.rest.api.ApiJson;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

class DependencyStatusTest {

    private static ClusterView cluster(String config) {
        return new ClusterScene()
                .view.withConfig(ClusterConfigCodec.decode(Bytes.utf8(config), _ -> {}));
    }

    private static @Nullable String conflictWithDestruction(ClusterView view) {
        ObjectNode report =
                ApiJson.MAPPER.createObjectNode().putPOJO("status", DependencyStatus.of(view));
        return DependencyStatus.conflictWithDestruction(
                "shop", ApiJson.parse(ApiJson.text(report)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"source", "target"})
    void aClusterOfAChangeoverCanBeDestroyedOnlyIfItHasNoPrimary(String partner) {
        ClusterView view =
                cluster("{\"tamada\":{\"changeover\":{\"%s\":\"other\"}}}".formatted(partner));

        assertThat(Dependencies.of(view).includes(ClusterResource.DATA)).isTrue();
        assertThat(conflictWithDestruction(view))
                .contains("changeover with the cluster other", "tamada upgrade confirm");
        assertThat(conflictWithDestruction(view.withLeader(null))).isNull();
    }

    @Test
    void aRunningChangeoverSaysHowToCancelIt() {
        String running = "{\"tamada\":{\"changeover\":{\"target\":\"other\"}}}";
        String finished = "{\"tamada\":{\"changeover\":{\"source\":\"other\"}}}";

        assertThat(Dependencies.of(cluster(running)).conflict(ClusterResource.DATA, "No restore"))
                .contains("tamada operation cancel");
        assertThat(Dependencies.of(cluster(finished)).conflict(ClusterResource.DATA, "No restore"))
                .doesNotContain("tamada operation cancel");
    }

    @Test
    void followersNeedOnlyTheSharedCredentialsAndTheVersion() {
        ClusterView view = cluster("{\"slots\":{\"tamada_follower_a_1\":{\"type\":\"physical\"}}}");

        assertThat(Dependencies.of(view).all())
                .allMatch(it -> it.condition().startsWith("it has followers"))
                .extracting(it -> it.resource())
                .containsExactlyInAnyOrder(
                        ClusterResource.MAJOR_VERSION,
                        ClusterResource.SECRET,
                        ClusterResource.password("superuser"),
                        ClusterResource.password("replication"));
        assertThat(conflictWithDestruction(view)).isNull();
    }

    @Test
    void anIndependentClusterDeclaresNothing() {
        assertThat(DependencyStatus.of(cluster("{}"))).isNull();
        assertThat(conflictWithDestruction(cluster("{}"))).isNull();
    }
}
