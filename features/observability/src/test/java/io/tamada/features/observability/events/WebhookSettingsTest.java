package io.tamada.features.observability.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.config.AgentSettings;
import io.tamada.config.Secret;
import io.tamada.config.SettingsChange;
import io.tamada.config.SettingsReader;
import io.tamada.config.SettingsResult;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class WebhookSettingsTest {

    private static final String KEY = Base64.getEncoder().encodeToString(new byte[24]);

    private static SettingsResult read(String section) {
        String file =
                """
                scope: shop
                name: a
                restapi: {listen: '127.0.0.1:8008'}
                etcd3: {host: 127.0.0.1}
                postgresql: {listen: 127.0.0.1, data_dir: d, authentication: {replication: {username: r}}}
                tamada: {webhooks: {%s}}
                """
                        .formatted(section);
        return SettingsReader.read(Map.of("PATRONI_CONFIGURATION", file));
    }

    private static AgentSettings loaded(String section) {
        return ((SettingsResult.Loaded) read(section)).settings();
    }

    @Test
    void webhooksAreReadInTheOrderOfTheFile() {
        AgentSettings settings =
                loaded(
                        "z.1: {url: 'http://h/hidden'}, a: {url: 'https://h', format: slack, kinds: [failover], secret: whsec_%s}"
                                .formatted(KEY));

        assertThat(WebhookSettings.of(settings))
                .containsExactly(
                        new Webhook(
                                "z.1",
                                new Secret("http://h/hidden"),
                                Webhook.WebhookFormat.CLOUDEVENTS,
                                null,
                                List.of()),
                        new Webhook(
                                "a",
                                new Secret("https://h"),
                                Webhook.WebhookFormat.SLACK,
                                new Secret(KEY),
                                List.of("failover")));
        assertThat(settings.toString()).doesNotContain("hidden", KEY);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "a: {} | a.url: found nothing, expected a URL",
                "a: {url: 'http://u:hidden@h'} | a.url: found an invalid value, expected a URL",
                "a: {url: 'http://h', secret: hidden} | a.secret: found an invalid value, expected 24 bytes",
                "a: {url: 'http://h', kinds: [other]} | expected event kinds from the list [",
                "a: {url: 'http://h', kinds: failover} | expected a list of strings",
                "a: {url: 'http://h', format: other} | expected one of cloudevents, slack",
                "a: 'http://h/hidden' | expected a mapping"
            })
    void anInvalidEntryIsReportedOnceAndWithoutItsSecrets(String entry, String message) {
        assertThat(((SettingsResult.Refused) read(entry)).errors())
                .singleElement()
                .asString()
                .contains("tamada.webhooks.a", message)
                .doesNotContain("hidden");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "b: {url: 'http://h'}",
                "a: {url: 'http://other'}",
                "a: {url: 'http://h', format: slack}",
                "a: {url: 'http://h', kinds: [failover]}",
                "a: {url: 'http://h', secret: AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA}"
            })
    void aChangeTakesEffectOnReload(String entries) {
        AgentSettings running = loaded("a: {url: 'http://h'}");
        AgentSettings next = loaded(entries);

        assertThat(running.reload(next))
                .isEqualTo(new SettingsChange(List.of("tamada.webhooks"), List.of()));
        assertThat(WebhookSettings.of(next.reloadedInto(running)))
                .isEqualTo(WebhookSettings.of(next));
    }

    @Test
    void anExplicitDefaultIsNotAChange() {
        AgentSettings explicit = loaded("a: {url: 'http://h', format: cloudevents, kinds: []}");

        assertThat(loaded("a: {url: 'http://h'}").reload(explicit).changed()).isEmpty();
    }
}
