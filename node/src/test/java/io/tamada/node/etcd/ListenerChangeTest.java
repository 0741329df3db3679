package io.tamada.node.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ListenerChangeTest {

    @ParameterizedTest
    @CsvSource({
        "own loopback, own loopback, own, false",
        "own loopback, own bridge loopback, own, false",
        "own loopback, own bridge loopback, name, false",
        "own loopback, loopback, own, false",
        "own virtual loopback, own loopback, own, false",
        "own virtual loopback, own loopback, name, false",
        "own virtual loopback, own bridge loopback, own, false",
        "old loopback, own loopback, name, true",
        "old loopback, own loopback, own, true",
        "loopback, loopback, own, false",
        "loopback, own loopback, name, true",
        "bridge loopback, own bridge loopback, own, true"
    })
    void etcdFollowsTheNodesAddressButNoOther(
            String present, String possible, String advertised, boolean restarts) {
        assertThat(
                        ListenerChange.of(
                                        List.of(present.split(" ", -1)),
                                        List.of(possible.split(" ", -1)),
                                        advertised)
                                != null)
                .isEqualTo(restarts);
    }
}
