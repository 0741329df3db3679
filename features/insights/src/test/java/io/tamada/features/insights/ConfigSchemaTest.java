package io.tamada.features.insights;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.platform.settings.ClusterSettings;
import io.tamada.rest.api.ApiJson;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigSchemaTest {

    private final Map<String, ConfigSchema.SettingDescription> settings =
            ConfigSchema.of(ClusterSettings.schema()).settings().stream()
                    .collect(
                            Collectors.toMap(
                                    ConfigSchema.SettingDescription::key, setting -> setting));

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    ttl                          | "type":"duration","default_value":30,
                    synchronous_mode             | "choices":["off","on","quorum"],"default_value":"off"
                    synchronous_node_count       | "type":"integer","default_value":1,"minimum":0,"is_protected":false
                    standby_cluster.port         | "type":"integer","default_value":5432
                    postgresql.parameters        | "type":"json"
                    postgresql.callbacks.on_stop | "is_protected":true
                    tamada.pooling.enabled       | "description":"Runs PgBouncer on every node."
                    """)
    void describesASetting(String key, String json) {
        assertThat(ApiJson.text(Objects.requireNonNull(settings.get(key)))).contains(json);
    }

    @Test
    void omitsWhatAFormShouldNotOffer() {
        assertThat(settings)
                .doesNotContainKeys(
                        "master_start_timeout",
                        "permanent_slots",
                        "primary_race_backoff",
                        "postgresql.*.command");
    }
}
