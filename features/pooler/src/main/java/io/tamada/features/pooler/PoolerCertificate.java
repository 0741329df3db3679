package io.tamada.features.pooler;

import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.os.FileFailure;
import io.tamada.platform.tls.FileBackedValue;
import io.tamada.platform.tls.PemFiles;
import io.tamada.platform.tls.TlsFileException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.RSAKey;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.X509KeyManager;
import org.jspecify.annotations.Nullable;

/// The poolers' copy of the server's certificate and key.
///
/// The two files of the server may be replaced at different moments. The copy changes only when
/// they match, so PgBouncer can be reloaded or restarted at any time.
final class PoolerCertificate {

    private static final Pattern KEY =
            Pattern.compile(
                    "(?s)-----BEGIN [A-Z ]*PRIVATE KEY-----.*?-----END [A-Z ]*PRIVATE KEY-----");

    private final Path copy;
    private List<String> copied = List.of();

    PoolerCertificate(Path copy) {
        this.copy = copy;
    }

    /// Holds the certificate chain and the key.
    Path file() {
        return copy;
    }

    /// @return why the poolers keep the previous certificate, or null if the copy is current.
    /// @throws IOException if there is no copy, and none can be made.
    @Nullable String refresh(Path certificate, Path key) throws IOException {
        List<String> stamps = FileBackedValue.stamps(Arrays.asList(certificate, key, copy));
        if (stamps.equals(copied)) {
            return null;
        }
        String problem;
        try {
            String content = content(certificate, key);
            problem = problem(certificate, key);
            if (!content.equals(content(certificate, key))) {
                problem = certificate + " is being replaced";
            }
            // Without a usable copy PgBouncer gets the files anyway. It reads more kinds of keys.
            if (problem == null || problem(copy, copy) != null) {
                Files.createDirectories(Objects.requireNonNull(copy.getParent()));
                var _ = DurableFiles.replace(copy, content);
                copied = stamps;
                return null;
            }
        } catch (IOException failure) {
            if (!Files.exists(copy)) {
                throw failure;
            }
            problem = FileFailure.text(failure);
        }
        return "the poolers still present the previous certificate: " + problem;
    }

    private static String content(Path certificate, Path key) throws IOException {
        Matcher block = KEY.matcher(read(key));
        return KEY.matcher(read(certificate)).replaceAll("")
                + "\n"
                + (block.find() ? block.group() : "")
                + "\n";
    }

    private static String read(Path file) throws IOException {
        return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    }

    private static @Nullable String problem(Path certificate, Path key) {
        try {
            X509KeyManager identity = (X509KeyManager) PemFiles.identity(certificate, key, null)[0];
            PublicKey certified = PemFiles.certificates(certificate).getFirst().getPublicKey();
            String[] aliases = identity.getServerAliases(certified.getAlgorithm(), null);
            return aliases != null && match(identity.getPrivateKey(aliases[0]), certified)
                    ? null
                    : "the key %s does not belong to the certificate %s"
                            .formatted(key, certificate);
        } catch (TlsFileException | GeneralSecurityException unusable) {
            return unusable.getMessage();
        }
    }

    private static boolean match(PrivateKey key, PublicKey certified)
            throws GeneralSecurityException {
        if (key instanceof RSAKey ours && certified instanceof RSAKey theirs) {
            return ours.getModulus().equals(theirs.getModulus());
        }
        Signature signature =
                Signature.getInstance(
                        key.getAlgorithm().equals("EC") ? "SHA256withECDSA" : key.getAlgorithm());
        signature.initSign(key);
        byte[] signed = signature.sign();
        signature.initVerify(certified);
        return signature.verify(signed);
    }
}
