package io.tamada.dcs.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.net.HostPort;
import io.tamada.dcs.EtcdClientSettings;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.KeyRange;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

final class UnreachableEndpointsTest {

    @Test
    @Timeout(60)
    void aNamedEndpointWhoseMemberWasRemovedIsNotReported() throws Exception {
        try (Socket first = new Socket();
                Socket second = new Socket()) {
            HostPort member = refusing(first);
            HostPort removed = refusing(second);
            try (EtcdConnection etcd =
                    EtcdConnection.open(EtcdClientSettings.plain(List.of(member, removed)))) {
                while (etcd.unreachable().size() < 2) {
                    Thread.sleep(20);
                }

                etcd.follow(() -> List.of("http://" + member));

                assertThat(etcd.unreachable()).containsExactly(member.toString());
            }
        }
    }

    @Test
    @Timeout(60)
    void aNamedEndpointThatHasLeftEtcdIsNoLongerAsked() throws IOException, InterruptedException {
        try (Socket first = new Socket();
                Socket second = new Socket()) {
            HostPort member = refusing(first);
            HostPort removed = refusing(second);
            var urls = new AtomicReference<>(List.of("http://" + member, "http://" + removed));
            try (EtcdConnection etcd =
                    EtcdConnection.open(EtcdClientSettings.plain(List.of(member, removed)))) {
                etcd.follow(urls::get);
                awaitAttempt(etcd, removed);

                urls.set(List.of());
                awaitAttempt(etcd, removed);

                urls.set(List.of("http://" + member, "http://" + removed));
                awaitAttempt(etcd, removed);
                urls.set(List.of("http://" + member));
                awaitAttempt(etcd, member);
                assertThat(read(etcd)).doesNotContain(removed + ":");
            }
        }
    }

    /// On a busy machine, one request may run out of time before it has tried every endpoint.
    private static void awaitAttempt(EtcdConnection etcd, HostPort endpoint)
            throws InterruptedException {
        while (!read(etcd).contains(endpoint + ":")) {
            Thread.sleep(20);
        }
    }

    private static String read(EtcdConnection etcd) {
        return etcd.kv()
                .range(new KeyRange.Key(Bytes.utf8("key")), Duration.ofMillis(500))
                .toString();
    }

    /// A socket that is bound but does not listen refuses connections.
    private static HostPort refusing(Socket socket) throws IOException {
        socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        return new HostPort(socket.getLocalAddress().getHostAddress(), socket.getLocalPort());
    }
}
