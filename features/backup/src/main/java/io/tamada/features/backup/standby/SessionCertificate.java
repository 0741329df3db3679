package io.tamada.features.backup.standby;

import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.process.ShortCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

/// The TLS files of one side of one backup. The private key never leaves the directory.
record SessionCertificate(Path directory) {

    /// The common name of both sides. Only the certificate that the other side has sent is trusted,
    /// so the name does not have to identify a member.
    static final String NAME = "tamada-backup";

    /// Of the commands of `openssl`, only `ca` can set the start of the validity in every version.
    /// The dates are fixed, so that the clocks of the two members do not have to agree.
    private static final String SCRIPT =
            """
            set -e
            umask 077
            cd "$1"
            cat >openssl.conf
            : >index
            echo 01 >serial
            openssl req -new -config openssl.conf -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout own.key -out own.csr
            openssl ca -config openssl.conf -batch -notext -selfsign -keyfile own.key -in own.csr -out own.pem \\
                -startdate 20200101000000Z -enddate 21000101000000Z
            """;

    private static String configuration(String names) {
        return """
        [req]
        prompt = no
        distinguished_name = subject
        [subject]
        commonName = %s
        organizationalUnitName = %s
        [ca]
        default_ca = session
        [session]
        database = index
        new_certs_dir = .
        serial = serial
        default_md = sha256
        policy = policy
        x509_extensions = extensions
        [policy]
        commonName = supplied
        organizationalUnitName = supplied
        [extensions]
        subjectAltName = %s
        """
                .formatted(NAME, UUID.randomUUID(), names);
    }

    /// Replaces the directory with one that has a new key and its certificate.
    ///
    /// @param host the name or address under which the other side reaches this one.
    static SessionCertificate create(Path directory, String host) throws IOException {
        DurableFiles.deleteTree(directory);
        Files.createDirectories(directory, DurableFiles.PRIVATE_DIRECTORY);
        // Older versions of pgBackRest compare even an address with the DNS names.
        String names = "DNS:" + host + (host.matches("[\\d.]+|.*:.*") ? ", IP:" + host : "");
        String _ =
                ShortCommand.run(
                        List.of("sh", "-c", SCRIPT, "sh", directory.toString()),
                        configuration(names));
        return new SessionCertificate(directory);
    }

    /// Returns the own certificate in PEM format.
    String text() throws IOException {
        return Files.readString(directory.resolve("own.pem"));
    }

    /// Trusts the other side's certificate, and returns the options that name the files.
    ///
    /// @param prefix the beginning of each option, such as `--tls-server`.
    List<String> optionsTrusting(String certificate, String prefix) throws IOException {
        return List.of(
                prefix
                        + "-ca-file="
                        + Files.writeString(directory.resolve("peer.pem"), certificate),
                prefix + "-cert-file=" + directory.resolve("own.pem"),
                prefix + "-key-file=" + directory.resolve("own.key"));
    }
}
