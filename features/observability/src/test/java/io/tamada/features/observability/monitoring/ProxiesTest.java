package io.tamada.features.observability.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.time.Monotonic;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.health.ProxyCheckLog;
import java.net.InetAddress;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

class ProxiesTest {

    private static final InetAddress PROXY = InetAddress.ofLiteral("10.0.1.1");
    private static final String STATE =
            "UP; name=primary/member1; node=lb; weight=1/1; scur=3/7; qcur=0";

    private final ProxyCheckLog checks = new ProxyCheckLog();

    private static Monotonic at(int seconds) {
        return new Monotonic(Duration.ofSeconds(seconds).toNanos());
    }

    private JsonNode list(int seconds) {
        return ApiJson.MAPPER.valueToTree(Proxies.list(checks, at(seconds)));
    }

    @Test
    void aProxyIsListedWithItsIntervalAndItsStateUntilItStopsChecking() {
        checks.add(PROXY, STATE, at(0));
        checks.add(PROXY, STATE, at(2));
        checks.add(PROXY, "", at(4));

        assertThat(list(5).toString())
                .isEqualTo(
                        """
                        [{"address":"10.0.1.1","age_ms":1000,"checks":3,"interval_ms":2000,\
                        "haproxy":{"node":"lb","routes":true,"sessions":7}}]\
                        """);
        assertThat(list(65)).isEmpty();
    }

    @Test
    void theCountStartsAgainAfterALongSilence() {
        checks.add(PROXY, STATE, at(0));
        checks.add(PROXY, "", at(100));

        assertThat(list(100).toString())
                .isEqualTo("[{\"address\":\"10.0.1.1\",\"age_ms\":0,\"checks\":1}]");
    }

    @Test
    void expiredClientsMakeRoomEvenIfNobodyHasReadTheList() {
        for (int client = 0; client < ProxyCheckLog.MAX_PROXIES; client++) {
            checks.add(InetAddress.ofLiteral("10.9.9." + client), "", at(0));
        }

        checks.add(PROXY, STATE, at(61));

        assertThat(list(61).findValuesAsString("address")).containsExactly("10.0.1.1");
    }
}
