package io.tamada.chaos.cluster.backup;

import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.Launched;
import io.tamada.platform.os.FreePorts;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Assumptions;

/// The emulator Azurite with TLS on the loopback interface. A test that uses it is skipped unless
/// `azurite-blob` is in `PATH`.
public final class TestAzure implements AutoCloseable {

    public static final String KEY = "dGhlLWtleS1vZi10aGUtdGVzdC1hY2NvdW50";
    public static final String LOCATION = "azure://testaccount/backups/tamada";

    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final Path directory;
    private final int port = FreePorts.next();
    private final Launched server;

    /// Starts the server with its files below the given directory, and creates the container.
    public TestAzure(Path parent) throws GeneralSecurityException {
        directory = parent.resolve("azure");
        Assumptions.assumeFalse(
                run(parent, "command -v azurite-blob || true").isBlank(),
                "Azurite is not installed");
        run(parent, "mkdir azure");
        TestS3.createCertificate(directory);
        // Without --disableTelemetry, Azurite would contact Microsoft.
        String line =
                "azurite-blob --disableTelemetry --silent --inMemoryPersistence --disableProductStyleUrl --cert cert.pem --key key.pem --blobHost 127.0.0.1 --blobPort "
                        + port;
        String create =
                "curl -fsS --noproxy '*' --cacert cert.pem -X PUT 'https://localhost:%d/testaccount/backups?restype=container&%s'"
                        .formatted(port, signature());
        server =
                Launched.start(
                        Launched.As.CALLER,
                        directory,
                        directory.resolve("azurite.log"),
                        Map.of("AZURITE_ACCOUNTS", "testaccount:" + KEY),
                        List.of(line.split(" ", -1)));
        try {
            Await.until(
                    "Azurite",
                    TIMEOUT,
                    () -> server.output().contains("successfully listens"),
                    server::output);
            run(directory, create);
        } catch (RuntimeException | AssertionError failure) {
            server.kill();
            throw failure;
        }
    }

    private static String run(Path directory, String script) {
        return Launched.run(Launched.As.CALLER, directory, TIMEOUT, List.of("sh", "-c", script));
    }

    /// Returns the token of a shared access signature for the whole account.
    public static String signature() throws GeneralSecurityException {
        String expiry = LocalDate.now(ZoneOffset.UTC).plusDays(2) + "T00:00:00Z";
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(Base64.getDecoder().decode(KEY), "HmacSHA256"));
        byte[] signed =
                mac.doFinal(
                        "testaccount\nrwdlac\nb\nsco\n\n%s\n\nhttps\n2019-12-12\n"
                                .formatted(expiry)
                                .getBytes(StandardCharsets.UTF_8));
        return "sv=2019-12-12&ss=b&srt=sco&sp=rwdlac&se=%s&spr=https&sig=%s"
                .formatted(
                        expiry,
                        URLEncoder.encode(
                                Base64.getEncoder().encodeToString(signed),
                                StandardCharsets.UTF_8));
    }

    /// Returns the `--azure-` options of a command.
    public String options() {
        return "--azure-endpoint localhost:%d --azure-uri-style path --azure-ca-file %s"
                .formatted(port, directory.resolve("cert.pem"));
    }

    @Override
    public void close() {
        server.kill();
    }
}
