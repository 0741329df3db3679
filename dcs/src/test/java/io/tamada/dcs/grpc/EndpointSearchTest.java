package io.tamada.dcs.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.api.Member;
import io.tamada.core.net.HostPort;
import io.tamada.dcs.EtcdClientSettings;
import io.tamada.dcs.EtcdClientSettings.EndpointDiscovery;
import io.tamada.dcs.EtcdClientSettings.EtcdProtocol;
import io.tamada.dcs.etcd.EtcdServer;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.KeyRange;
import io.tamada.dcs.kv.KvResult;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Endpoints that no configuration names.
@Tag("slow")
final class EndpointSearchTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(8);
    private static final long FOUND_TIMEOUT_NANOS = Duration.ofSeconds(30).toNanos();

    @Test
    void theOneEndpointThatIsNamedMayDie() throws InterruptedException {
        List<EtcdServer> servers = EtcdServer.cluster(3);
        try (EtcdConnection etcd =
                EtcdConnection.open(searching(List.of(servers.getFirst().address()), null))) {
            assertThat(answers(etcd)).isTrue();
            awaitEndpoints(etcd, 3);
            servers.getFirst().kill();
            assertThat(answers(etcd)).isTrue();
        } finally {
            servers.forEach(EtcdServer::close);
        }
    }

    @Test
    void aDomainNamesThem() throws IOException, InterruptedException {
        List<EtcdServer> servers = EtcdServer.cluster(1);
        int port = servers.getFirst().address().port();
        try (NameServer names =
                        new NameServer(
                                Map.of("_etcd-client-blue._tcp.example.org", List.of(port)));
                EtcdConnection etcd =
                        EtcdConnection.open(
                                searching(List.of(), "example.org"),
                                new EndpointLog(),
                                new ServiceRecords(names.url()))) {
            assertThat(answers(etcd)).isTrue();
        } finally {
            servers.forEach(EtcdServer::close);
        }
    }

    @Test
    void aDomainWithoutRecordsIsNamedInTheAnswer() throws IOException {
        try (NameServer names = new NameServer(Map.of());
                EtcdConnection etcd =
                        EtcdConnection.open(
                                searching(List.of(), "example.org"),
                                new EndpointLog(),
                                new ServiceRecords(names.url()))) {
            assertThat(etcd.kv().range(new KeyRange.Key(Bytes.utf8("/k")), Duration.ofSeconds(1)))
                    .isInstanceOfSatisfying(
                            KvResult.NotApplied.class,
                            response ->
                                    assertThat(response.reason()).contains("no endpoint is known"));
        }
    }

    @Test
    void anAddressThatWouldBeSpokenToInAnotherWayIsLeftOut() {
        List<Member> members =
                List.of(
                        member("https://10.0.0.1:2379").build(),
                        member("http://10.0.0.2:2379").build(),
                        member("https://0.0.0.0:2379").build(),
                        member("https://[fd00::3]:2379").build(),
                        member("https://10.0.0.4:2379").setIsLearner(true).build(),
                        Member.getDefaultInstance());
        assertThat(EndpointSearch.clientAddresses(members, EtcdProtocol.HTTPS))
                .containsExactly(new HostPort("10.0.0.1", 2379), new HostPort("fd00::3", 2379));
    }

    private static Member.Builder member(String url) {
        return Member.newBuilder().addClientURLs(url);
    }

    private static EtcdClientSettings searching(List<HostPort> named, @Nullable String domain) {
        return new EtcdClientSettings(
                named,
                EtcdProtocol.HTTP,
                null,
                null,
                null,
                null,
                null,
                new EndpointDiscovery(domain, domain == null ? null : "blue", true));
    }

    private static boolean answers(EtcdConnection etcd) {
        return etcd.kv().range(new KeyRange.Key(Bytes.utf8("/k")), TIMEOUT)
                instanceof KvResult.Answered;
    }

    private static void awaitEndpoints(EtcdConnection etcd, int count) throws InterruptedException {
        long end = System.nanoTime() + FOUND_TIMEOUT_NANOS;
        while (etcd.endpointCount() < count && end - System.nanoTime() > 0) {
            Thread.sleep(100);
        }
        assertThat(etcd.endpointCount()).isEqualTo(count);
    }
}
