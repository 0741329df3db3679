package io.tamada.chaos.containers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tamada.chaos.cluster.Launched;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Starts the shipped program on an emulated processor without AVX, such as Proxmox's default one.
@Shipped
class OldProcessorTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(4);

    /// Java exits if it cannot use the cache, which must not pass for a successful start.
    private static final String START =
            """
            for cache in "$1"/*.aot; do
                LD_LIBRARY_PATH=$1/runtime/lib "$2" -cpu Westmere "$1/runtime/bin/java" "@$1/jvm.options" \\
                    -XX:AOTMode=on "-XX:AOTCache=$cache" -cp "$1"/lib/tamada-cli-*.jar io.tamada.cli.Main --version
            done
            """;

    private static final String EMULATOR = "/usr/bin/qemu-x86_64-static";

    @TempDir private Path directory;

    @BeforeEach
    void requireX86() {
        assumeTrue("amd64".equals(System.getProperty("os.arch")));
    }

    @Test
    void thePackagesStartWithBothCaches() {
        run("tar", "-xf", BareMachine.shipped("*.tar.gz").toString());

        assertThat(run("sh", "-ec", START, "-", directory + "/tamada", EMULATOR).lines())
                .filteredOn(line -> line.startsWith("tamada "))
                .hasSize(2);
    }

    @Test
    void theImageStarts() {
        String printed =
                run(
                        "docker",
                        "run",
                        "--rm",
                        "--network=none",
                        "--volume=" + EMULATOR + ":/qemu:ro",
                        "--entrypoint=sh",
                        NodeContainer.IMAGE,
                        "-ec",
                        START,
                        "-",
                        "/opt/tamada",
                        "/qemu");

        assertThat(printed).startsWith("tamada ");
    }

    private String run(String... command) {
        return Launched.run(Launched.As.CALLER, directory, TIMEOUT, List.of(command));
    }
}
