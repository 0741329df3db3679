package io.tamada.features.observability.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.config.SettingsReader;
import io.tamada.config.SettingsResult;
import io.tamada.core.cluster.EventKind;
import java.net.InetAddress;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WebhookRequestTest {

    /// Addresses are only judged here; nothing is sent.
    @ParameterizedTest
    @CsvSource({
        "169.254.169.254, true",
        "::ffff:169.254.0.1, true",
        "fe80::1, true",
        "fd00:ec2::254, true",
        "10.0.0.1, false",
        "::1, false"
    })
    void linkLocalAndMetadataAddressesAreRefused(String address, boolean refused) {
        assertThat(WebhookRequest.isRefused(InetAddress.ofLiteral(address))).isEqualTo(refused);
    }

    @Test
    void aNameStaysTextInSlack() {
        assertThat(
                        WebhookRequest.body(
                                Webhook.WebhookFormat.SLACK,
                                "shop",
                                ClusterEvent.of(EventKind.FAILOVER, "", "<!channel> leads")))
                .isEqualTo(
                        "{\"text\":\"shop, failover: &lt;!channel&gt; leads\",\"mrkdwn\":false}");
    }

    @Test
    void aWrongUrlOrSecretIsNamedAndNotShown() {
        SettingsResult read =
                SettingsReader.read(
                        Map.of(
                                "TAMADA_WEBHOOK_URL",
                                "ftp://a/hidden",
                                "TAMADA_WEBHOOK_SECRET",
                                "hidden"));
        assertThat(read.toString())
                .contains("tamada.webhooks.default.url", "tamada.webhooks.default.secret")
                .doesNotContain("hidden");
    }
}
