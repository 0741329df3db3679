package io.tamada.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.postgres.Upstream;
import io.tamada.core.time.Monotonic;
import io.tamada.postgres.server.LoginActivity.PostmasterSample;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The kernel takes connections for a process that hangs, here one that accepts nothing.
@Tag("slow")
class NewClientCheckTest {

    @Test
    void aServerIsShutOnceSomebodyWaitsAndNobodyIsAnswered() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            Upstream address = new Upstream("127.0.0.1", server.getLocalPort());
            var faults = new AtomicLong();
            var forks = new AtomicLong();
            NewClientCheck door =
                    new NewClientCheck(
                            () -> new Monotonic(System.nanoTime()),
                            () -> address,
                            () ->
                                    new PostmasterSample(
                                            Long.toString(faults.addAndGet(forks.get())),
                                            false,
                                            0));

            door.check();
            assertThat(door.refusingSince()).as("nobody wants to get in").isNull();

            try (Socket client = new Socket(server.getInetAddress(), server.getLocalPort())) {
                assertThat(client.isConnected()).isTrue();
                door.check();
                Monotonic since = door.refusingSince();
                assertThat(since).isNotNull();

                door.check();
                assertThat(door.refusingSince()).as("the beginning counts").isEqualTo(since);

                forks.set(1);
                door.check();
                assertThat(door.refusingSince()).as("a long queue is being served").isNull();
                forks.set(0);
                door.check();
                assertThat(door.refusingSince()).isNotNull();

                for (int waiting = 0; waiting < 5; waiting++) {
                    server.accept().close();
                }
                door.check();
                assertThat(door.refusingSince()).isNull();
            }
        }
    }
}
