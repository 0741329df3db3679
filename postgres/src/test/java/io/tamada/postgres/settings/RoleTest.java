package io.tamada.postgres.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.postgres.settings.InstanceSettings.DatabaseRole;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RoleTest {

    @Test
    void optionsThatAnOlderVersionDoesNotKnowAreLeftOutForIt() {
        DatabaseRole role =
                new DatabaseRole(
                        "rep",
                        "hush",
                        new TreeMap<>(
                                Map.of(
                                        "sslmode", "require",
                                        "sslcrldir", "/crl",
                                        "sslnegotiation", "direct")));
        assertThat(role.knownTo(13).options()).containsOnlyKeys("sslmode");
        assertThat(role.knownTo(14).options()).containsOnlyKeys("sslmode", "sslcrldir");
        assertThat(role.knownTo(17)).isEqualTo(role);
        assertThat(role.knownTo(0)).isEqualTo(role);
    }
}
