package io.tamada.features.observability.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.tamada.config.Secret;
import java.io.IOException;
import java.net.URI;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// These tests only select a proxy; they open no connection.
class WebhookProxyTest {

    private static final String URL = "https://hooks.example.org/x";

    private static @Nullable WebhookProxy select(String url, Map<String, String> environment)
            throws IOException {
        return WebhookProxy.select(URI.create(url).toURL(), environment);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "https://hooks.example.org/|''|true",
                "https://hooks.example.org/|*|false",
                "https://hooks.example.org/|a.test, EXAMPLE.org|false",
                "https://hooks.example.org/|.example.org|false",
                "https://hooks.example.org/|*.example.org|false",
                "https://hooks.example.org/|ample.org|true",
                "https://hooks.example.org/|example.org:443|false",
                "https://hooks.example.org/|example.org:8443|true",
                "https://10.1.2.3/|10.0.0.0/8|false",
                "https://10.1.2.3/|10.1.2.4/31,10.1.2.3/33,2.3|true",
                "https://10.1.2.3/|10.1.2.3|false",
                "https://[fd00::1]/|fd00::/8|false",
                "https://[fd00::1]/|fd00:0::1|false",
                "https://localhost/|''|false",
                "https://127.0.0.1/|''|false",
                "http://hooks.example.org/|''|false"
            })
    void noProxyAndTheSchemeDecide(String url, String noProxy, boolean proxied) throws IOException {
        assertThat(select(url, Map.of("HTTPS_PROXY", "proxy:3128", "NO_PROXY", noProxy)) != null)
                .isEqualTo(proxied);
    }

    @Test
    void theLowercaseVariableWinsAndItsLoginIsDecoded() throws IOException {
        assertThat(
                        select(
                                URL,
                                Map.of(
                                        "https_proxy", "http://me:p%40ss+%@proxy:3128/",
                                        "HTTPS_PROXY", "other:1")))
                .isEqualTo(new WebhookProxy("proxy", 3128, "me", new Secret("p@ss+%")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"socks5://me:hidden@proxy:1080", "http://me:hidden@proxy:99999"})
    void aMalformedVariableIsNamedButNotShown(String value) {
        assertThatIOException()
                .isThrownBy(() -> select(URL, Map.of("https_proxy", value)))
                .withMessageContaining("https_proxy")
                .withMessageNotContaining("hidden");
    }
}
