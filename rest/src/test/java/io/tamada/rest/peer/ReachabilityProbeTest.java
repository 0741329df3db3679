package io.tamada.rest.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.membership.NodeAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ReachabilityProbeTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final int NOBODY = 1;

    private final ReachabilityProbe probe =
            new ReachabilityProbe(host -> {
                if (host.equals("gone")) {
                    throw new UnknownHostException(host);
                }
                return InetAddress.getLoopbackAddress();
            });

    private static NodeAddress at(String host, int apiPort) {
        return new NodeAddress(host, apiPort, NOBODY, NOBODY, NOBODY);
    }

    @Test
    void whoAnswersOnOnePortIsNotSilent() throws IOException {
        try (ServerSocket open = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            NodeAddress there = at("there", open.getLocalPort());
            NodeAddress dead = at("dead", NOBODY);
            assertThat(probe.among(List.of(there, dead), true, TIMEOUT)).containsExactly(dead);
        }
    }

    /// Docker's name server forgets a container with its end.
    @Test
    void aNameThatIsNotFoundSpeaksAgainstANodeWhereOthersAreFound() {
        NodeAddress gone = at("gone", NOBODY);
        assertThat(probe.among(List.of(gone), true, TIMEOUT)).containsExactly(gone);
        assertThat(probe.among(List.of(gone), false, TIMEOUT)).isEmpty();
    }
}
