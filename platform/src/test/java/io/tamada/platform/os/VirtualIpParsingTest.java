package io.tamada.platform.os;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VirtualIpParsingTest {

    @ParameterizedTest
    @CsvSource({
        "192.0.2.10/24, true",
        "192.0.2.255/24, false",
        "192.0.2.0/24, false",
        "192.0.2.255/23, true",
        "192.0.2.255, true",
        "192.0.2.256/24, false"
    })
    void onlyTheAddressOfAMachineIsAccepted(String text, boolean isAccepted) {
        assertThat(VirtualIp.parse(text) != null).isEqualTo(isAccepted);
    }
}
