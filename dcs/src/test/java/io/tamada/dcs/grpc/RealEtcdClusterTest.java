package io.tamada.dcs.grpc;

import io.tamada.core.membership.EtcdMember;
import io.tamada.core.port.EtcdCluster;
import io.tamada.dcs.EtcdClientSettings;
import io.tamada.dcs.contract.EtcdClusterContract;
import io.tamada.dcs.etcd.EtcdServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/// The contract over three real members of etcd.
@SuppressWarnings("NullAway.Init")
@Tag("slow")
final class RealEtcdClusterTest extends EtcdClusterContract {

    private static List<EtcdServer> servers;
    private static EtcdConnection connection;

    @BeforeAll
    static void start() {
        servers = EtcdServer.cluster(3);
        connection =
                EtcdConnection.open(
                        EtcdClientSettings.plain(
                                servers.stream().map(EtcdServer::address).toList()));
    }

    @AfterAll
    static void stop() {
        connection.close();
        servers.forEach(EtcdServer::close);
    }

    @Override
    protected EtcdCluster etcd() {
        return connection.cluster();
    }

    @Override
    protected Newcomer newcomer() {
        EtcdServer server = EtcdServer.prepared("newcomer");
        return new Newcomer() {
            @Override
            public String peerUrl() {
                return server.peerUrl();
            }

            @Override
            public void start(List<EtcdMember> members) {
                List<String> initial = new ArrayList<>();
                for (EtcdMember member : members) {
                    String name = member.name().isEmpty() ? "newcomer" : member.name();
                    initial.add(name + "=" + member.peerUrls().getFirst());
                }
                try {
                    server.join(initial);
                } catch (IOException failed) {
                    throw new UncheckedIOException(failed);
                }
            }

            @Override
            public void close() {
                server.close();
            }
        };
    }

    @Override
    protected void withoutMajority(Runnable meanwhile) {
        List<EtcdServer> two = servers.subList(1, 3);
        two.forEach(EtcdServer::freeze);
        try {
            meanwhile.run();
        } finally {
            two.forEach(EtcdServer::thaw);
        }
    }

    @Override
    protected void awaitApplied() {
        for (EtcdServer server : servers) {
            try (var direct =
                    EtcdConnection.open(EtcdClientSettings.plain(List.of(server.address())))) {
                var _ = done(() -> direct.cluster().members(TIMEOUT));
            }
        }
    }

    @Override
    protected void pass(Duration duration) {
        try {
            Thread.sleep(duration);
        } catch (InterruptedException interrupted) {
            throw new IllegalStateException(interrupted);
        }
    }
}
