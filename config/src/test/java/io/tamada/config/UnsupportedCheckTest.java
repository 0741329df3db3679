package io.tamada.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.config.mapping.EffectiveSettings;
import io.tamada.config.mapping.SettingsAsWritten;
import io.tamada.core.cluster.ClusterConfig;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UnsupportedCheckTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    synchronous_cross_site | {"synchronous_cross_site": "local_only"}
                    synchronous_cross_site | {"synchronous_cross_site": "remote_only"}
                    synchronous_cross_site | {"synchronous_cross_site": "balanced"}
                    synchronous_cross_site | {"synchronous_cross_site": ["any"]}
                    synchronous_cross_site | {"synchronous_cross_site": "prefer_remote", "synchronous_node_count": 2}
                    synchronous_cross_site | {"synchronous_cross_site": "prefer_remote", "tamada": {"sites": {"synchronous": false}}}
                    synchronous_cross_site | {"synchronous_cross_site": "prefer_remote", "tamada": {"automatic_node_count": true}}
                    manage_synchronized_standby_slots  | {"manage_synchronized_standby_slots": true}
                    dynamic_synchronized_standby_slots | {"dynamic_synchronized_standby_slots": "on"}
                    postgresql.pg_hosts         | {"postgresql": {"pg_hosts": ["a b c d hush"]}}
                    postgresql.pg_hosts_replica | {"postgresql": {"pg_hosts_replica": ["a b c d hush"]}}
                    """)
    void anUnsafeSettingIsRefusedButStopsNoAgent(String key, String json) {
        assertThat(SettingsAsWritten.of(json).errors())
                .singleElement()
                .asString()
                .startsWith(key + ": found ")
                .doesNotContain("hush");
        assertThat(UnknownKeys.in(json)).isEmpty();

        SettingsResult file = read("bootstrap: {dcs: " + json + "}");
        assertThat(file).isInstanceOf(SettingsResult.Loaded.class);
        assertThat(file.strict())
                .isInstanceOfSatisfying(
                        SettingsResult.Refused.class,
                        refused -> {
                            assertThat(refused.errors())
                                    .singleElement()
                                    .asString()
                                    .contains("CONFIG.yml", "bootstrap.dcs." + key);
                            assertThat(refused.warnings()).isEmpty();
                        });
        assertThat(
                        new EffectiveSettings(SettingsText.loaded(SettingsText.LEAST))
                                .over(ClusterConfig.DEFAULTS.withJson(json))
                                .unsupported())
                .hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"synchronous_cross_site\": \"any\"}",
                "{\"synchronous_cross_site\": null}",
                "{\"synchronous_cross_site\": \"prefer_remote\"}",
                "{\"manage_synchronized_standby_slots\": false}",
                "{\"postgresql\": {\"pg_hosts\": []}}"
            })
    void aValueThatDescribesWhatTamadaDoesIsAccepted(String json) {
        assertThat(SettingsAsWritten.of(json).errors()).isEmpty();
        SettingsResult file = read("bootstrap: {dcs: " + json + "}").strict();
        assertThat(file).isInstanceOf(SettingsResult.Loaded.class);
        assertThat(file.warnings()).isEmpty();
    }

    @Test
    void aSettingInTheSectionPostgresqlOfTheFilePreventsABootstrapToo() {
        String file = SettingsText.LEAST + "  pg_hosts: [a b c]\n";

        assertThat(
                        new EffectiveSettings(SettingsText.loaded(file))
                                .over(ClusterConfig.DEFAULTS)
                                .unsupported())
                .singleElement()
                .asString()
                .contains("CONFIG.yml", "postgresql.pg_hosts");
    }

    private static SettingsResult read(String more) {
        return SettingsText.read(SettingsText.LEAST + more + "\n", Map.of());
    }
}
