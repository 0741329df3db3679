package io.tamada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
@Tag("slow")
class LocaleAndZoneTest {

    /// Arabic has digits of its own, and the capital of a Turkish i is no I.
    @ParameterizedTest
    @CsvSource({"ar, EG", "tr, TR"})
    void whatMachinesReadIsTheSameInEveryLanguage(String language, String country)
            throws Exception {
        String text = proxyConfiguration(language, country);
        assertThat(text).contains("bind *:5432", "server member1 10.0.0.1:5432 port 8008");
        assertThat(text).isEqualTo(proxyConfiguration("en", "US"));
    }

    private static String proxyConfiguration(String language, String country)
            throws IOException, InterruptedException {
        Process process =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-Duser.language=" + language,
                                "-Duser.country=" + country,
                                "-cp",
                                System.getProperty("java.class.path"),
                                Main.class.getName(),
                                "haproxy-config",
                                "--member",
                                "node-i=10.0.0.1:5432,8008")
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
        try {
            String text =
                    new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(process.waitFor()).as(text).isZero();
            return text;
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void anOldNameOfTheTimeZoneBecomesOneThatServersKnow() {
        Set<String> known = Set.of("Asia/Kolkata", "America/Los_Angeles", "Europe/Berlin");
        assertThat(LocaleAndZone.knownZone("Asia/Calcutta", known::contains))
                .isEqualTo("Asia/Kolkata");
        assertThat(LocaleAndZone.knownZone("US/Pacific", known::contains))
                .isEqualTo("America/Los_Angeles");
        assertThat(LocaleAndZone.knownZone("Europe/Berlin", known::contains))
                .isEqualTo("Europe/Berlin");
        assertThat(LocaleAndZone.knownZone("Asia/Tokyo", known::contains)).isEqualTo("Asia/Tokyo");
    }
}
