package io.tamada.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.net.HostPort;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Files in the shape in which Patroni's users have them.
class PatroniFilesTest {

    private static SettingsResult read(String name) {
        try {
            return SettingsReader.read(
                    Path.of(
                            Objects.requireNonNull(
                                            PatroniFilesTest.class.getResource("/patroni/" + name))
                                    .toURI()),
                    Map.of());
        } catch (URISyntaxException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "first-steps.yml",
                "three-machines.yml",
                "tls-everywhere.yml",
                "standby-cluster.yml"
            })
    void theyAreTakenAsTheyAreAndEveryKeyIsKnown(String name) {
        SettingsResult result = read(name);
        assertThat(
                        result instanceof SettingsResult.Refused(List<String> errors, var _)
                                ? errors
                                : List.of())
                .isEmpty();
        assertThat(result.warnings()).noneMatch(line -> line.contains("unknown key"));
    }

    @Test
    void aSectionForTheOlderApiOfEtcdNamesItsEndpointsAndIsRemembered() {
        assertThat(read("first-steps.yml"))
                .isInstanceOfSatisfying(
                        SettingsResult.Loaded.class,
                        loaded -> {
                            Etcd3Settings etcd = loaded.settings().etcd3();
                            assertThat(etcd.byOlderName()).isTrue();
                            assertThat(etcd.hosts())
                                    .containsExactly(new HostPort("127.0.0.1", 2379));
                        });
        assertThat(read("first-steps.yml").warnings())
                .anyMatch(line -> line.contains("etcd: read as etcd3"));
    }

    @Test
    void theEnvironmentMayNameItToo() {
        assertThat(
                        SettingsText.loaded(
                                        SettingsText.LEAST.replace(
                                                "etcd3:\n  hosts: 127.0.0.1:2379\n", ""),
                                        Map.of("PATRONI_ETCD_URL", "http://10.0.0.7:2379"))
                                .etcd3()
                                .hosts())
                .containsExactly(new HostPort("10.0.0.7", 2379));
    }
}
