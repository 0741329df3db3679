package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.platform.os.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// An external HAProxy in front of a cluster of `tamada setup`, which uses TLS and a managed etcd.
/// The proxy's commands get only an address and the CA certificate.
@Tag("slow")
class ExternalProxyTest {

    private static final String GAP = "checks db1, but not db2";

    private final SetupNodes nodes = new SetupNodes();
    private final Path file = nodes.place.resolve("haproxy.cfg");
    private final int writePort = FreePorts.next();

    @AfterEach
    void cleanUp() throws IOException {
        nodes.close();
    }

    private Launched startHaproxy() {
        return nodes.start("PATH=$PATH:/usr/sbin exec haproxy -db -f " + file);
    }

    private void awaitPrimaryThroughProxy(int node) {
        nodes.await(
                ("psql -XAt 'host=127.0.0.1 port=%d user=postgres password=chosen target_session_attrs=primary'"
                                + " -c 'SELECT inet_server_addr()' | grep -qx 127.0.0.%d")
                        .formatted(writePort, node));
    }

    @Test
    void aMemberThatTheProxyMissesIsReportedUntilTheProxyFollowsMembership() {
        SetupNodes.Result first = nodes.first("--superuser-password chosen");
        nodes.run("tamada access ca-certificate -c db1.yml >proxy-ca.pem");
        String command =
                "tamada config haproxy --from https://127.0.0.1:%d --ca-file proxy-ca.pem --runtime-socket %s/admin.sock"
                        .formatted(nodes.api, nodes.place);
        nodes.run(
                "%s --check-plain --bind 127.0.0.1 --write-port %d --read-port %d --statistics-port %d >%s"
                        .formatted(command, writePort, FreePorts.next(), FreePorts.next(), file));
        Launched haproxy = startHaproxy();
        awaitPrimaryThroughProxy(1);

        assertThat(nodes.run(first.lastLine() + " chosen" + nodes.own(2)).output()).contains(GAP);
        assertThat(nodes.attempt("tamada doctor -c db1.yml").output())
                .containsPattern("WARN +proxy: HAProxy on .* " + GAP);
        assertThat(nodes.run("tamada switchover -c db1.yml --force --candidate db2").output())
                .contains(GAP, "Successfully switched over");

        var _ = nodes.start(command + " --follow --config-file " + file);
        awaitPrimaryThroughProxy(2);
        assertThat(nodes.attempt("tamada doctor -c db2.yml").output()).doesNotContain("proxy:");

        nodes.await("grep -q '# db2' " + file);
        haproxy.kill();
        var _ = startHaproxy();
        awaitPrimaryThroughProxy(2);
    }
}
