package io.tamada.features.pooler;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.config.AgentSettings;
import io.tamada.config.SettingsReader;
import io.tamada.config.SettingsResult;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// The section `tamada.pooler` has a built-in setting and a setting of this feature.
class PoolerProgramTest {

    private static SettingsResult read(String section) {
        String file =
                """
                scope: shop
                name: a
                restapi: {listen: '127.0.0.1:8008'}
                etcd3: {host: 127.0.0.1}
                postgresql: {listen: 127.0.0.1, data_dir: d, authentication: {replication: {username: r}}}
                tamada: {pooler: %s}
                """
                        .formatted(section);
        return SettingsReader.read(Map.of("PATRONI_CONFIGURATION", file));
    }

    private static AgentSettings loaded(String section) {
        return ((SettingsResult.Loaded) read(section)).settings();
    }

    @Test
    void aChangeNeedsARestart() {
        AgentSettings running = loaded("{program: old}");
        AgentSettings next = loaded("{program: new}");

        assertThat(running.reload(next).needRestart()).containsExactly("tamada.pooler");
        assertThat(next.reloadedInto(running).values().find(PoolerSetup.PROGRAM)).isEqualTo("old");
    }

    @Test
    void aProblemOfTheSectionIsReportedOnce() {
        assertThat(((SettingsResult.Refused) read("7")).errors())
                .singleElement()
                .asString()
                .contains("expected a mapping");
        assertThat(((SettingsResult.Loaded) read("{port: 7000, program: p, other: 1}")).warnings())
                .filteredOn(warning -> warning.contains("tamada.pooler"))
                .singleElement()
                .asString()
                .contains("tamada.pooler.other: unknown key");
    }
}
