package io.tamada.haproxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.haproxy.FakeMember.Role;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A request to cancel a query arrives on a new connection, and must reach the server that has the
/// client's session.
@Tag("slow")
final class SourceAffinityTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final int CLIENT_ADDRESSES = 24;

    @Test
    void everyBackendWithSeveralServersUsesSourceAffinityByDefault() throws Exception {
        String file =
                HaproxyConfig.render(
                        ProxySettings.defaults().withPooledPort(6432), ProxySlots.of(List.of(), 8));

        assertThat(file.lines().filter(line -> line.strip().equals("stick on src"))).hasSize(3);
        assertThat(HaproxyBinary.check(file).output()).doesNotContain("WARNING", "ALERT");
    }

    @Test
    void aSecondConnectionFollowsTheSessionEvenAfterAStandbyHasJoined() throws Exception {
        try (var one = new FakeMember("one", Role.STANDBY);
                var two = new FakeMember("two", Role.STANDBY);
                var three = new FakeMember("three", Role.PRIMARY)) {
            ProxySlots slots =
                    ProxySlots.of(List.of(one.member(), two.member(), three.member()), 3);
            try (var haproxy = new HaproxyProcess(ProxySettings.defaults(), slots)) {
                awaitStandbys(haproxy, 2);
                List<Client> sessions = new ArrayList<>();
                for (int client = 0; client < CLIENT_ADDRESSES; client++) {
                    sessions.add(open(haproxy, client));
                }
                assertThat(sessions).extracting(Client::server).contains("one", "two");

                three.become(Role.STANDBY);
                awaitStandbys(haproxy, 3);
                // The entries of the table must not expire while their sessions are open.
                Client.openFrom("127.0.2.1", haproxy.readPort()).close();
                Pause.until(
                        "an unused entry expires",
                        TIMEOUT,
                        () -> !table(haproxy).contains("127.0.2.1 "));

                List<String> newcomers = new ArrayList<>();
                for (int client = 0; client < CLIENT_ADDRESSES; client++) {
                    try (Client session = sessions.get(client);
                            Client cancel = open(haproxy, client);
                            Client newcomer = open(haproxy, CLIENT_ADDRESSES + client)) {
                        assertThat(cancel.server()).isEqualTo(session.server());
                        newcomers.add(newcomer.server());
                    }
                }
                assertThat(newcomers).contains("three");
            }
        }
    }

    private static Client open(HaproxyProcess haproxy, int client) throws IOException {
        return Client.openFrom("127.0.1." + (client + 1), haproxy.readPort());
    }

    private static String table(HaproxyProcess haproxy) {
        return ((RuntimeResponse.Text) haproxy.runtime().send("show table replicas")).text();
    }

    private static void awaitStandbys(HaproxyProcess haproxy, int count) {
        Pause.until(
                count + " standbys are up",
                TIMEOUT,
                () ->
                        haproxy.runtime().send("show stat")
                                        instanceof RuntimeResponse.Text(var text)
                                && text.lines()
                                                .filter(line ->
                                                        line.matches(
                                                                "replicas,member.*,UP,.*,L7OK,.*"))
                                                .count()
                                        == count
                                && text.lines()
                                        .noneMatch(line ->
                                                line.matches(
                                                        "replicas,member.*,UP \\d.*|replicas,member.*INI,.*")));
    }
}
