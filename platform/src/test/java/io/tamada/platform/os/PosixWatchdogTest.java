package io.tamada.platform.os;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What can be shown without a device that resets the machine: that the kernel is asked by its own
/// numbers, and that what is no watchdog does not pass for one.
class PosixWatchdogTest {

    @TempDir Path root;

    @Test
    void theNumbersAreThoseOfTheKernelsHeader() throws Exception {
        assumeTrue(
                Files.exists(Path.of("/usr/include/linux/watchdog.h")), "no headers of the kernel");
        Path source = root.resolve("numbers.c");
        Files.writeString(
                source,
                """
                #include <linux/watchdog.h>
                #include <stdio.h>
                int main(void) {
                    printf("%lx %lx %lx %lx %x %x %zu\\n", (unsigned long)WDIOC_GETSUPPORT,
                           (unsigned long)WDIOC_KEEPALIVE, (unsigned long)WDIOC_SETTIMEOUT,
                           (unsigned long)WDIOC_SETOPTIONS, WDIOS_DISABLECARD, WDIOF_MAGICCLOSE, sizeof(struct watchdog_info));
                }
                """);
        Path program = root.resolve("numbers");
        assertThat(output(List.of("cc", "-o", program.toString(), source.toString()))).isEmpty();
        assertThat(output(List.of(program.toString())))
                .isEqualTo(
                        "%x %x %x %x %x %x %d\n"
                                .formatted(
                                        PosixWatchdog.GET_SUPPORT,
                                        PosixWatchdog.KEEP_ALIVE,
                                        PosixWatchdog.SET_TIMEOUT,
                                        PosixWatchdog.SET_OPTIONS,
                                        PosixWatchdog.DISABLE_CARD,
                                        PosixWatchdog.MAGIC_CLOSE,
                                        PosixWatchdog.INFO_BYTES));
    }

    private static String output(List<String> command) throws Exception {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), US_ASCII);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }

    @Test
    void anotherDeviceTakesNeitherTimeoutNorSignOfLife() {
        PosixWatchdog device = new PosixWatchdog(Path.of("/dev/null"));
        assertThat(device.open()).isNull();
        assertThat(device.isStoppable()).isFalse();
        assertThat(device.setTimeoutSeconds(10)).isNegative();
        assertThat(device.keepAlive()).isFalse();
        assertThat(device.stop()).as("closes it").isTrue();
    }

    @Test
    void whatIsNotThereIsNamed() {
        Path absent = root.resolve("watchdog");
        assertThat(new PosixWatchdog(absent).open()).isEqualTo(absent + " does not exist");
    }
}
