package io.tamada.dcs.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.tamada.core.net.HostPort;
import io.tamada.dcs.EtcdClientSettings;
import io.tamada.dcs.kv.EtcdKv.Header;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Two connections of one process meet the same etcd, and say so once.
final class EndpointLogTest {

    private static final Logger LOG = Logger.getLogger(Endpoints.class.getName());

    private final long testThread = Thread.currentThread().threadId();
    private final List<String> lines = new ArrayList<>();
    private final Handler listener =
            new Handler() {
                @Override
                public void publish(LogRecord line) {
                    // Other tests use the same logger at the same time.
                    if (line.getLongThreadID() == testThread) {
                        lines.add(new SimpleFormatter().formatMessage(line));
                    }
                }

                @Override
                public void flush() {}

                @Override
                public void close() {}
            };

    private final EventLoopGroup loops =
            new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final EndpointLog endpointLog = new EndpointLog();
    private final Connection first = new Connection();
    private final Connection second = new Connection();

    private final class Connection {
        final List<Endpoint> ring = new ArrayList<>();
        final Endpoints endpoints;

        Connection() {
            this(Duration.ofMinutes(1));
        }

        Connection(Duration begunAnewAfter) {
            EtcdClientSettings settings =
                    EtcdClientSettings.plain(
                            List.of(new HostPort("etcd-a", 2379), new HostPort("etcd-b", 2379)));
            for (HostPort address : settings.endpoints()) {
                ring.add(new Endpoint(address, new ChannelFactory(settings, loops)));
            }
            endpoints = new Endpoints(ring, endpointLog, begunAnewAfter);
        }

        Endpoints.EndpointState verdict(int index, long term) {
            return endpoints.judge(ring.get(index), new Header(7, 1, 1, term));
        }

        void answers(int index, long cluster, long term) {
            Endpoint endpoint = ring.get(index);
            if (endpoints.judge(endpoint, new Header(cluster, 1, 1, term))
                    == Endpoints.EndpointState.CURRENT) {
                endpoints.settleOn(endpoint);
            }
        }

        void isSilent(int index) {
            endpoints.timedOut(ring.get(index), "no answer");
        }
    }

    @BeforeEach
    void listen() {
        LOG.addHandler(listener);
    }

    @AfterEach
    void end() {
        LOG.removeHandler(listener);
        var _ = loops.shutdownGracefully();
    }

    private List<String> said() {
        List<String> reported = List.copyOf(lines);
        lines.clear();
        return reported;
    }

    private List<Connection> both() {
        return List.of(Objects.requireNonNull(first), Objects.requireNonNull(second));
    }

    @Test
    void aResponseWithoutAHeaderIsNotTakenForOneOfAnotherCluster() {
        assertThat(first.verdict(0, 3)).isEqualTo(Endpoints.EndpointState.CURRENT);
        assertThat(first.endpoints.judge(first.ring.getFirst(), new Header(0, 0, 0, 0)))
                .isEqualTo(Endpoints.EndpointState.CURRENT);
        assertThat(first.verdict(1, 2)).isEqualTo(Endpoints.EndpointState.STALE);
    }

    @Test
    void whatBothConnectionsMeetIsSaidOnce() {
        both().forEach(c -> c.answers(0, 7, 3));
        assertThat(said()).isEmpty();
        for (int again = 0; again < 2; again++) {
            both().forEach(c -> c.isSilent(0));
        }
        assertThat(said()).containsExactly("etcd at etcd-a:2379 does not answer: no answer");
        both().forEach(c -> c.answers(1, 7, 4));
        assertThat(said()).containsExactly("switched to the etcd endpoint etcd-b:2379");
        for (int again = 0; again < 2; again++) {
            both().forEach(c -> c.answers(0, 7, 3));
        }
        assertThat(said())
                .containsExactly(
                        "etcd at etcd-a:2379 is stale: it is in term 3, but the etcd cluster is in term 4");
        for (int again = 0; again < 2; again++) {
            both().forEach(c -> c.answers(0, 8, 9));
        }
        assertThat(said())
                .containsExactly(
                        "etcd at etcd-a:2379 belongs to a different etcd cluster than before; if etcd was recreated,"
                                + " correct etcd3.hosts and restart this agent");
        both().forEach(c -> c.answers(1, 8, 9));
        assertThat(said())
                .containsExactly(
                        "the etcd endpoints belong to a different etcd cluster than before");
    }

    @Test
    void aLowerTermIsBelievedWhenEveryEndpointIsInOneForLongerThanALeaderCanBeMistaken() {
        Connection patient = new Connection();
        Connection impatient = new Connection(Duration.ZERO);
        for (Connection connection : List.of(patient, impatient)) {
            assertThat(connection.verdict(0, 9)).isEqualTo(Endpoints.EndpointState.CURRENT);
            assertThat(connection.verdict(1, 9)).isEqualTo(Endpoints.EndpointState.CURRENT);
            assertThat(connection.verdict(0, 2))
                    .as("the other one has said nothing of that")
                    .isEqualTo(Endpoints.EndpointState.STALE);
        }
        assertThat(patient.verdict(1, 2)).isEqualTo(Endpoints.EndpointState.STALE);
        assertThat(impatient.verdict(1, 2)).isEqualTo(Endpoints.EndpointState.CURRENT);
        assertThat(impatient.verdict(0, 2)).isEqualTo(Endpoints.EndpointState.CURRENT);
    }

    @Test
    void itIsSaidAgainWhenItWasOverForWhoeverMetIt() {
        first.isSilent(1);
        assertThat(said()).hasSize(1);
        second.answers(1, 7, 3);
        said();
        first.isSilent(1);
        assertThat(said()).as("it has not been over for the first one").isEmpty();
        first.answers(1, 7, 3);
        said();
        second.isSilent(1);
        assertThat(said()).hasSize(1);
    }

    @Test
    void slowEndpointsAreLoggedOnceAlthoughTheyKeepResponding() {
        for (int call = 0; call < 6; call++) {
            first.endpoints.late(first.ring.get(call % 2), Duration.ofMillis(250), "slow");
            first.answers(call % 2, 7, 3);
        }

        assertThat(said())
                .containsExactly(
                        "etcd at etcd-a:2379 does not answer: slow",
                        "etcd at etcd-b:2379 does not answer: slow");
    }

    @Test
    void aConnectionOutlivesShortTimeoutsUntilTheyAddUp() {
        Endpoint endpoint = first.ring.getFirst();
        var channel = endpoint.channel();
        Duration waited = Duration.ofMillis(600);
        first.endpoints.late(endpoint, waited, "slow");
        first.answers(0, 7, 1);
        first.endpoints.late(endpoint, waited, "slow");
        assertThat(channel.isShutdown()).isFalse();
        first.endpoints.late(endpoint, waited, "slow");
        assertThat(channel.isShutdown()).isTrue();
    }
}
