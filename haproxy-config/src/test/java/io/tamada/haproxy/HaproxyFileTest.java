package io.tamada.haproxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

final class HaproxyFileTest {

    private static final ProxySettings SETTINGS = ProxySettings.defaults().withPooledPort(6432);
    private static final ProxyMember ONE = new ProxyMember("db1", "10.0.0.1", 5432, 8008);
    private static final ProxyMember TWO = new ProxyMember("db2", "10.0.0.2", 5432, 8008);
    private static final ProxyMember THREE = new ProxyMember("db3", "fd00::3", 5440, 8009, 7000);

    @Test
    void onlyTheServersOfTheGeneratedBackendsChange() {
        UnaryOperator<String> edit =
                text ->
                        text.replace("maxconn 1000", "maxconn 5000")
                                        .replace(
                                                "\nfrontend statistics",
                                                "    server spare 10.9.9.9:5432 backup\n\nfrontend statistics")
                                + "\nlisten other\n    # mine\n    server member1 10.8.8.8:80\n";
        ProxySlots before = ProxySlots.of(List.of(ONE, TWO), 8);
        ProxySlots after = before.with(List.of(ONE, TWO, THREE)).with(List.of(TWO, THREE));

        assertThat(
                        HaproxyFile.parse(edit.apply(HaproxyConfig.render(SETTINGS, before)))
                                .withMembers(after))
                .isEqualTo(edit.apply(HaproxyConfig.render(SETTINGS, after)));
    }

    @Test
    void theFileKeepsItsNumberOfSlots() {
        String file = HaproxyConfig.render(SETTINGS, ProxySlots.of(List.of(ONE), 20));

        assertThat(HaproxyFile.parse(file).withMembers(ProxySlots.of(List.of(ONE), 1)))
                .isEqualTo(file);
    }

    @Test
    void aFileThatWasNotGeneratedIsRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(
                        () -> HaproxyFile.parse("backend primary\n  server db1 10.0.0.1:5432\n"))
                .withMessageContaining("servers named member1");
    }
}
