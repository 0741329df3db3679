package io.tamada.cli.haproxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.platform.json.Json;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ProxyCoverageTest {

    private static final List<String> ALL = List.of("db1", "db2", "db3");

    private final ProxyCoverage coverage = new ProxyCoverage();

    /// Member `dbN` has the address `10.0.0.N`.
    private void reports(int member, String... clients) throws IOException {
        coverage.add(
                "db" + member,
                "10.0.0." + member,
                Json.MAPPER.readTree("[" + String.join(",", clients) + "]"));
    }

    /// Without `checks` and `interval_ms`, as agents of earlier releases report it.
    private static String haproxy(String node, String address, int ageMillis) {
        return "{\"address\": \"%s\", \"age_ms\": %d, \"haproxy\": {\"node\": \"%s\"}}"
                .formatted(address, ageMillis, node);
    }

    private static String client(String address, int checks, int intervalMillis, int ageMillis) {
        return "{\"address\": \"%s\", \"checks\": %d, \"interval_ms\": %d, \"age_ms\": %d}"
                .formatted(address, checks, intervalMillis, ageMillis);
    }

    @Test
    void theProxyThatMissesAMemberIsNamed() throws IOException {
        reports(1, haproxy("lb1", "10.0.1.1", 200), haproxy("lb2", "10.0.1.2", 200));
        reports(2, haproxy("lb1", "10.0.1.1", 200), haproxy("lb2", "10.0.1.2", 200));
        reports(3, haproxy("lb1", "10.0.1.1", 200), client("10.0.1.2", 1, 0, 10));

        assertThat(coverage.gaps(ALL))
                .singleElement()
                .extracting(ProxyCoverage.Gap::text)
                .asString()
                .startsWith("HAProxy on lb2 (10.0.1.2) checks db1, db2, but not db3;");
        assertThat(coverage.gaps(List.of("db2"))).isEmpty();
    }

    @Test
    void aMemberThatWasRemovedFromTheProxyIsAGap() throws IOException {
        reports(1, haproxy("lb", "10.0.1.1", 200));
        reports(2, haproxy("lb", "10.0.1.1", 20_000));

        assertThat(coverage.gaps(ALL))
                .extracting(ProxyCoverage.Gap::unchecked)
                .containsExactly("db2");
    }

    @Test
    void anyRegularHealthCheckCountsAsAProxyHoweverSlow() throws IOException {
        reports(1, client("10.0.1.1", 9, 30_000, 100));
        reports(2, client("10.0.1.1", 9, 30_000, 29_000));
        reports(3);

        assertThat(coverage.gaps(ALL))
                .containsExactly(
                        new ProxyCoverage.Gap(
                                "the proxy at 10.0.1.1", List.of("db1", "db2"), "db3"));
    }

    @Test
    void singleRequestsLocalMonitoringAndStoppedProxiesAreNoProxies() throws IOException {
        reports(
                1,
                client("10.0.5.5", 2, 100, 100),
                client("10.0.0.1", 99, 250, 100),
                client("127.0.0.1", 99, 250, 100),
                haproxy("stopped", "10.0.1.1", 30_000));
        reports(2);

        assertThat(coverage.gaps(ALL)).isEmpty();
    }

    @Test
    void aProxyIsRecognizedUnderDifferentAddresses() throws IOException {
        reports(1, haproxy("lb", "10.0.1.1", 200), client("127.0.0.1", 9, 3000, 100));
        reports(2, haproxy("lb", "192.168.0.1", 200), client("10.0.0.1", 9, 3000, 100));

        assertThat(coverage.gaps(ALL)).isEmpty();
    }
}
