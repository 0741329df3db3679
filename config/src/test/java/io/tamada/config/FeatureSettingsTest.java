package io.tamada.config;

import static io.tamada.config.ExampleSettings.BUFFER;
import static io.tamada.config.ExampleSettings.INTERVAL;
import static io.tamada.config.ExampleSettings.PIN;
import static io.tamada.config.ExampleSettings.PORT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.config.mapping.SettingsAsWritten;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.dcs.codec.ExportFilter;
import io.tamada.platform.json.Json;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingType;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FeatureSettingsTest {

    private static String file(String example) {
        return SettingsText.LEAST + "tamada: {example: {" + example + "}}\n";
    }

    @Test
    void aNodeSettingComesFromTheEnvironmentTheFileOrItsDefault() {
        String file = file("listen_port: 7001, buffer: 2kB");

        assertThat(SettingsText.loaded(SettingsText.LEAST).values().get(PORT)).isEqualTo(7000);
        assertThat(SettingsText.loaded(file).values().get(PORT)).isEqualTo(7001);
        assertThat(SettingsText.loaded(file).values().get(BUFFER)).isEqualTo(2048);
        assertThat(
                        SettingsText.loaded(file, Map.of("TAMADA_EXAMPLE_PORT", "7002"))
                                .values()
                                .get(PORT))
                .isEqualTo(7002);
        assertThat(SettingsText.warnings(file)).isEmpty();
    }

    @Test
    void invalidValuesAndUnknownKeysInTheFileAreReported() {
        assertThat(SettingsText.errors(file("listen_port: 0")))
                .containsExactly(
                        "CONFIG.yml:14: tamada.example.listen_port: found 0, expected an integer"
                                + " from 1 to 65535");
        assertThat(SettingsText.warnings(file("bufer: 1")))
                .containsExactly(
                        "CONFIG.yml:14: tamada.example.bufer: unknown key, ignored; nearest known"
                                + " key: tamada.example.buffer");
    }

    @Test
    void aReloadKeepsTheValueOfASettingThatNeedsARestart() {
        AgentSettings running = SettingsText.loaded(file("buffer: 1024"));
        AgentSettings next = SettingsText.loaded(file("listen_port: 7001, buffer: 5"));

        assertThat(running.reload(SettingsText.loaded(SettingsText.LEAST)).isEmpty()).isTrue();
        assertThat(running.reload(next).changed()).containsExactly(PORT.key(), BUFFER.key());
        assertThat(running.reload(next).needRestart()).containsExactly(PORT.key());
        assertThat(next.reloadedInto(running).values().get(PORT)).isEqualTo(7000);
        assertThat(next.reloadedInto(running).values().get(BUFFER)).isEqualTo(5);
    }

    @Test
    void aSecretIsNeverShown() throws Exception {
        AgentSettings settings = SettingsText.loaded(file("pin: abc123"));
        var document = Json.MAPPER.readTree("{\"tamada\":{\"example\":{\"pin\":\"abc123\"}}}");

        assertThat(settings.values().find(PIN)).isEqualTo("abc123");
        assertThat(settings.toString()).doesNotContain("abc123");
        assertThat(SettingsText.errors(file("pin: 0123")))
                .singleElement()
                .asString()
                .doesNotContain("123");
        assertThat(ExportFilter.configuration(document, _ -> {}).toString())
                .doesNotContain("abc123");
        assertThatThrownBy(() ->
                        SettingDefinition.cluster("tamada.pin", SettingType.TEXT)
                                .secret()
                                .describedAs("Sets the PIN."))
                .hasMessageContaining("must be a node setting");
    }

    @Test
    void aClusterSettingIsReadFromTheDynamicConfiguration() {
        String json = "{\"tamada\":{\"example\":{\"interval\":\"90s\"}}}";

        assertThat(ClusterConfigCodec.values(ClusterConfig.DEFAULTS.withJson(json)).get(INTERVAL))
                .isEqualTo(Duration.ofSeconds(90));
        assertThat(ClusterConfigCodec.values(ClusterConfig.DEFAULTS).get(INTERVAL))
                .isEqualTo(Duration.ofHours(1));
        assertThat(SettingsAsWritten.of(json).errors()).isEmpty();
        assertThat(UnknownKeys.in(json)).isEmpty();
    }

    @Test
    void invalidValuesAndUnknownKeysInTheDynamicConfigurationAreReported() {
        String json = "{\"tamada\":{\"example\":{\"interval\":0,\"intervall\":5}}}";

        assertThat(SettingsAsWritten.of(json).errors())
                .containsExactly(
                        "tamada.example.interval is 0, expected a number of seconds above zero");
        assertThat(UnknownKeys.in(json))
                .containsExactly(
                        "tamada.example.intervall: unknown key, ignored; nearest known key:"
                                + " tamada.example.interval");
        assertThat(SettingsText.errors(SettingsText.LEAST + "bootstrap: {dcs: " + json + "}\n"))
                .containsExactly(
                        "CONFIG.yml:14: bootstrap.dcs.tamada.example.interval: found 0, expected a"
                                + " number of seconds above zero");
    }
}
