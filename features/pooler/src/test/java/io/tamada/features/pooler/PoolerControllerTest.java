package io.tamada.features.pooler;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.api.RunningFeatures;
import io.tamada.rest.ApiFixture;
import io.tamada.rest.RawClient;
import io.tamada.rest.RestServer;
import io.tamada.rest.RestServerSettings;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The access rule of `POST /pooler`, whose path is also that of a public health check.
@Tag("slow")
class PoolerControllerTest {

    /// Counts the requests that reach the controller.
    private static final class CountedLookups implements RunningFeatures {
        final AtomicInteger count = new AtomicInteger();

        @Override
        public <T> List<T> all(Class<T> type) {
            count.incrementAndGet();
            return List.of();
        }
    }

    private final ApiFixture world = new ApiFixture().primary();
    private final RestServer server =
            new RestServer(world::settings, world.api(), world.failsafe(), world.control());
    private final CountedLookups lookups = new CountedLookups();
    private final int port;

    PoolerControllerTest() {
        server.provide(lookups);
        port = ((RestServer.ListenResult.Listening) server.start()).port();
    }

    @AfterEach
    void stop() {
        server.stop();
    }

    private RawClient.RawClientResponse pause(String... headers) throws IOException {
        return RawClient.command(port, "POST", "/pooler", "{\"step\":\"pause\"}", headers);
    }

    @Test
    void aPageOfAnotherOriginCannotPauseThePoolers() throws IOException {
        RawClient.RawClientResponse response = pause("Origin: http://x:8080");
        assertThat(response.status()).isEqualTo(403);
        assertThat(response.body()).contains("another origin");
        assertThat(lookups.count).hasValue(0);

        assertThat(pause("Origin: http://x").body()).contains("not running");
        assertThat(lookups.count).hasValue(1);
    }

    @Test
    void aConfiguredPasswordIsRequired() throws IOException {
        world.login = new RestServerSettings.BasicAuth("u", "p");
        assertThat(pause().status()).isEqualTo(401);
        assertThat(lookups.count).hasValue(0);

        assertThat(pause("Authorization: Basic dTpw").body()).contains("not running");
        assertThat(lookups.count).hasValue(1);
    }
}
