package io.tamada.chaos.faults;

import io.tamada.chaos.cluster.AgentProgram;
import io.tamada.chaos.cluster.Launched;
import io.tamada.platform.os.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.utility.DockerImageName;

/// A running Toxiproxy on the loopback interface.
///
/// @param origin the program or the image.
record ToxiproxyServer(String origin, int controlPort, Runnable stop) {

    /// `./tamada test` pulls this image. A copy from any registry is used too.
    private static final String REPOSITORY = "shopify/toxiproxy:";

    /// Starts `toxiproxy-server` from `PATH`, or else the image that `-Dtamada.faults.toxiproxy`
    /// names or that Docker has.
    static Optional<ToxiproxyServer> start() {
        String chosen = System.getProperty("tamada.faults.toxiproxy");
        if (chosen != null) {
            return chosen.equals("none") ? Optional.empty() : Optional.of(fromImage(chosen));
        }
        return findProgram()
                .map(ToxiproxyServer::fromProgram)
                .or(() -> findImage().map(ToxiproxyServer::fromImage));
    }

    private static Optional<Path> findProgram() {
        return Optional.of(Path.of(AgentProgram.installed("toxiproxy-server")))
                .filter(Files::isExecutable);
    }

    private static Optional<String> findImage() {
        return Launched.run(
                        Launched.As.CALLER,
                        Path.of("/"),
                        Duration.ofSeconds(30),
                        List.of(
                                "sh",
                                "-c",
                                "docker image ls --format '{{.Repository}}:{{.Tag}}' 2>/dev/null || true"))
                .lines()
                .filter(image -> image.contains(REPOSITORY) && !image.endsWith("<none>"))
                .findFirst();
    }

    private static ToxiproxyServer fromProgram(Path program) {
        int port = FreePorts.next();
        Launched process =
                Launched.start(
                        Launched.As.CALLER,
                        Path.of("/"),
                        Path.of("/dev/null"),
                        Map.of(),
                        List.of(
                                program.toString(),
                                "-host",
                                "127.0.0.1",
                                "-port",
                                Integer.toString(port)));
        return new ToxiproxyServer(program.toString(), port, process::kill);
    }

    private static ToxiproxyServer fromImage(String image) {
        int port = FreePorts.next();
        GenericContainer<?> container =
                new GenericContainer<>(DockerImageName.parse(image))
                        .withNetworkMode("host")
                        .withCommand("-host", "127.0.0.1", "-port", Integer.toString(port));
        container.start();
        return new ToxiproxyServer(image, port, container::close);
    }
}
