package io.tamada.platform.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.interfaces.ECPrivateKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class PemFilesTest {

    @TempDir private Path directory;

    @BeforeEach
    void keys() throws Exception {
        openssl("genpkey", "-algorithm", "RSA", "-out", "plain.key");
    }

    private void openssl(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("openssl"));
        Collections.addAll(command, arguments);
        Process process =
                new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(directory.resolve("openssl.log").toFile())
                        .start();
        assertThat(process.waitFor()).as("%s", command).isZero();
    }

    private PrivateKey key(String file, @Nullable String password) throws TlsFileException {
        return PemFiles.privateKey(directory.resolve(file), password);
    }

    private void refused(String file, @Nullable String password, String words) {
        assertThatExceptionOfType(TlsFileException.class)
                .isThrownBy(() -> key(file, password))
                .withMessageStartingWith(directory.resolve(file).toString())
                .withMessageContaining(words);
    }

    @Test
    void theOlderRsaFormIsTheSameKey() throws Exception {
        openssl("rsa", "-in", "plain.key", "-traditional", "-out", "pkcs1.key");
        assertThat(Files.readString(directory.resolve("pkcs1.key")))
                .contains("BEGIN RSA PRIVATE KEY");
        assertThat(key("pkcs1.key", null)).isEqualTo(key("plain.key", null));
    }

    @Test
    void theOlderEllipticFormIsTheSameKey() throws Exception {
        openssl("ecparam", "-name", "prime256v1", "-genkey", "-out", "sec1.key");
        openssl("pkcs8", "-topk8", "-nocrypt", "-in", "sec1.key", "-out", "ec.key");
        assertThat(Files.readString(directory.resolve("sec1.key")))
                .contains("BEGIN EC PRIVATE KEY");
        ECPrivateKey older = (ECPrivateKey) key("sec1.key", null);
        ECPrivateKey newer = (ECPrivateKey) key("ec.key", null);
        assertThat(older.getS()).isEqualTo(newer.getS());
        assertThat(older.getParams().getOrder()).isEqualTo(newer.getParams().getOrder());
    }

    @ParameterizedTest
    @CsvSource({"RSA-PSS, RSASSA-PSS", "ED25519, EdDSA"})
    void otherAlgorithmsAreRead(String openssl, String java) throws Exception {
        openssl("genpkey", "-algorithm", openssl, "-out", "other.key");
        assertThat(key("other.key", null).getAlgorithm()).isEqualTo(java);
    }

    @Test
    void theBinaryFormIsTheSameKey() throws Exception {
        openssl(
                "pkcs8",
                "-topk8",
                "-nocrypt",
                "-in",
                "plain.key",
                "-outform",
                "DER",
                "-out",
                "plain.pk8");
        assertThat(key("plain.pk8", null)).isEqualTo(key("plain.key", null));
        openssl(
                "pkcs8",
                "-topk8",
                "-in",
                "plain.key",
                "-outform",
                "DER",
                "-out",
                "locked.pk8",
                "-passout",
                "pass:open sesame");
        assertThat(key("locked.pk8", "open sesame")).isEqualTo(key("plain.key", null));
        refused("locked.pk8", null, "cannot be read");
    }

    @Test
    void anEncryptedKeyOpensWithItsPasswordOnly() throws Exception {
        openssl(
                "pkcs8",
                "-topk8",
                "-in",
                "plain.key",
                "-out",
                "locked.key",
                "-passout",
                "pass:open sesame");
        assertThat(key("locked.key", "open sesame")).isEqualTo(key("plain.key", null));
        refused("locked.key", "wrong", "cannot be decrypted with the given password");
        refused("locked.key", null, "is encrypted and no password is given");
    }

    @Test
    void whatCannotBeReadIsNamed() throws IOException {
        Files.writeString(directory.resolve("empty.key"), "nothing here\n");
        Files.writeString(
                directory.resolve("damaged.key"),
                """
                -----BEGIN EC PRIVATE KEY-----
                MHcCAQEE
                -----END EC PRIVATE KEY-----
                """);
        refused("absent.key", null, "no such file");
        refused("empty.key", null, "no PEM private key");
        refused("damaged.key", null, "the key");
    }
}
