package io.tamada.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ArchivingByRoleTest {

    @ParameterizedTest
    @CsvSource({"off, on, on", "off, always, on", "always, on, always", "off, off, off"})
    void aStandbyCanArchiveAsSoonAsItIsPromoted(String general, String primary, String standby) {
        var byRole =
                new SettingsByRole(
                        Map.of(ConfiguredRole.PRIMARY, Map.of("archive_mode", primary)),
                        Map.of(),
                        Map.of());
        var settings =
                ClusterConfig.PostgresSection.DEFAULTS
                        .withParameters(new TreeMap<>(Map.of("archive_mode", general)))
                        .withByRole(byRole);

        assertThat(settings.in(ConfiguredRole.REPLICA).parameters())
                .containsEntry("archive_mode", standby);
        assertThat(settings.in(ConfiguredRole.PRIMARY).parameters())
                .containsEntry("archive_mode", primary);
    }
}
