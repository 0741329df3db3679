package io.tamada.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ContainerNameTest {

    @Test
    void onlyDockersOwnNameServerKnowsContainers() {
        assertThat(ContainerName.usesDockerDns(List.of("search lan", "nameserver 127.0.0.11")))
                .isTrue();
        assertThat(ContainerName.usesDockerDns(List.of("nameserver 127.0.0.1"))).isFalse();
        assertThat(ContainerName.usesDockerDns(List.of("nameserver 127.0.0.110"))).isFalse();
    }

    @Test
    void theNameIsTakenWithoutTheNetworksAndOnlyWhereAUrlMayHaveIt() {
        assertThat(ContainerName.usable("tamada-node-1.tamada_default."))
                .isEqualTo("tamada-node-1");
        assertThat(ContainerName.usable("my_project_node_1.net.")).isNull();
        assertThat(ContainerName.usable(null)).isNull();
    }
}
