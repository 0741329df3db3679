package io.tamada.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.postgres.Upstream;
import io.tamada.core.time.Monotonic;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The kernel takes connections for a process that hangs, here one that accepts nothing.
@Tag("slow")
class NewClientCheckTest {

    @Test
    void aServerIsShutOnceSomebodyWaitsAndNobodyIsAnswered() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            Upstream address = new Upstream("127.0.0.1", server.getLocalPort());
            NewClientCheck door =
                    new NewClientCheck(() -> new Monotonic(System.nanoTime()), () -> address);

            door.check();
            assertThat(door.refusingSince()).as("nobody wants to get in").isNull();

            try (Socket client = new Socket(server.getInetAddress(), server.getLocalPort())) {
                assertThat(client.isConnected()).isTrue();
                door.check();
                Monotonic since = door.refusingSince();
                assertThat(since).isNotNull();

                door.check();
                assertThat(door.refusingSince()).as("the beginning counts").isEqualTo(since);

                for (int waiting = 0; waiting < 3; waiting++) {
                    server.accept().close();
                }
                door.check();
                assertThat(door.refusingSince()).isNull();
            }
        }
    }
}
