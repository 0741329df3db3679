package io.tamada.chaos.cluster.backup;

import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.Launched;
import io.tamada.platform.os.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assumptions;

/// An S3 server with TLS on the loopback interface. Its objects are plain files, which a test can
/// inspect. A test that uses it is skipped unless rclone 1.65 or later is in `PATH`.
public final class TestS3 implements AutoCloseable {

    public static final String KEY = "test-access-key";
    public static final String SECRET = "test-secret-key";
    public static final String LOCATION = "s3://backups/tamada";

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Path directory;
    private final int port = FreePorts.next();
    private @Nullable Launched server;

    /// Starts the server with its files below the given directory.
    public TestS3(Path parent) {
        directory = parent.resolve("s3");
        Assumptions.assumeTrue(isAvailable(parent), "rclone 1.65 or later is not installed");
        run(parent, "mkdir -p s3/data/backups");
        createCertificate(directory);
        start();
    }

    /// Writes `cert.pem` and `key.pem` for the host name `localhost`.
    static void createCertificate(Path directory) {
        run(
                directory,
                "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2"
                        + " -subj /CN=localhost -addext subjectAltName=DNS:localhost"
                        + " -keyout key.pem -out cert.pem && chmod a+rx . && chmod a+r cert.pem");
    }

    private static boolean isAvailable(Path directory) {
        return run(directory, "rclone serve s3 --help 2>&1 || true").contains("--auth-key");
    }

    private static String run(Path directory, String script) {
        return Launched.run(Launched.As.CALLER, directory, TIMEOUT, List.of("sh", "-c", script));
    }

    /// Starts the server again after [#close].
    public void start() {
        start(SECRET);
    }

    /// Starts the server again, and lets it accept only this secret key.
    public void start(String secret) {
        String line =
                "rclone serve s3 data --config /dev/null --addr 127.0.0.1:%d --cert cert.pem --key key.pem --auth-key %s,%s"
                        .formatted(port, KEY, secret);
        server =
                Launched.start(
                        Launched.As.CALLER,
                        directory,
                        directory.resolve("rclone.log"),
                        Map.of(),
                        List.of(line.split(" ", -1)));
        Await.until("the S3 server", TIMEOUT, this::isListening, process()::output);
    }

    private boolean isListening() {
        try (var _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /// Returns the server's process, which a test can freeze.
    public Launched process() {
        return Objects.requireNonNull(server);
    }

    /// Returns the directory that holds the objects below [#LOCATION].
    public Path files() {
        return directory.resolve("data/backups/tamada");
    }

    public int port() {
        return port;
    }

    /// Returns the `--s3-` options of a command.
    public List<String> options() {
        return List.of(
                "--s3-endpoint=localhost:" + port, "--s3-ca-file=" + directory.resolve("cert.pem"));
    }

    /// Restarts the server with another secret key.
    public void restart(String secret) throws IOException {
        close();
        start(secret);
    }

    @Override
    public void close() {
        process().kill();
    }
}
