package io.tamada.haproxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.haproxy.FakeMember.Role;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Clients that connect anew all the time while the primary ends, one after another, as an
/// application without a pool does. None of them has a timeout of its own.
@Tag("slow")
final class NewClientsTest {

    private static final Duration LONGEST = Duration.ofSeconds(5);
    private static final Duration ELECTION = Duration.ofSeconds(2);
    private static final int CLIENTS = 60;
    private static final Duration BETWEEN = Duration.ofMillis(50);

    private interface End {
        void of(FakeMember primary) throws IOException;
    }

    private record Outcome(String server, Duration after) {}

    @Test
    void everyNewClientGetsASessionOrAnErrorWithinFiveSeconds() throws Exception {
        try (ExecutorService ends = Executors.newVirtualThreadPerTaskExecutor()) {
            var killed = ends.submit(() -> results(FakeMember::die));
            var silent = ends.submit(() -> results(FakeMember::vanish));
            var hung = ends.submit(() -> results(FakeMember::hang));

            for (var each : List.of(killed, silent, hung)) {
                assertThat(each.get())
                        .allSatisfy(result -> assertThat(result.after()).isLessThan(LONGEST));
            }
            assertThat(killed.get().getLast().server()).isEqualTo("two");
            assertThat(silent.get().getLast().server()).isEqualTo("two");
        }
    }

    private static List<Outcome> results(End end) throws Exception {
        try (var one = new FakeMember("one", Role.PRIMARY);
                var two = new FakeMember("two", Role.STANDBY);
                var haproxy =
                        new HaproxyProcess(
                                ProxySettings.defaults(),
                                ProxySlots.of(List.of(one.member(), two.member()), 2));
                ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
            Client.openTo("one", haproxy.writePort()).close();
            long ended = System.nanoTime();
            end.of(one);
            var asked = new ArrayList<Future<Outcome>>();
            for (int i = 0; i < CLIENTS; i++) {
                if (System.nanoTime() - ended > ELECTION.toNanos()) {
                    two.become(Role.PRIMARY);
                }
                asked.add(clients.submit(connecting(haproxy.writePort())));
                Thread.sleep(BETWEEN);
            }
            var results = new ArrayList<Outcome>();
            for (var each : asked) {
                results.add(each.get());
            }
            return results;
        }
    }

    private static Callable<Outcome> connecting(int port) {
        return () -> {
            long began = System.nanoTime();
            try (Client client = Client.tryOpen(port)) {
                return new Outcome(
                        client == null ? "" : client.server(),
                        Duration.ofNanos(System.nanoTime() - began));
            }
        };
    }
}
