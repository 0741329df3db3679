package io.tamada.cli.setup;

import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.NodeFile;
import io.tamada.config.Secret;
import io.tamada.node.etcd.ClusterSecret;
import io.tamada.node.etcd.NodeCertificates;
import io.tamada.platform.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.InstantSource;
import java.util.List;

/// The CA certificate that is derived from a secret, and a client certificate signed by it. Both
/// are in a private temporary directory until this object is closed.
record CaCertificate(Path directory, NodeCertificates files) implements AutoCloseable {

    static CaCertificate derive(Secret secret, String cluster)
            throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory("tamada-setup");
        var key = new ClusterSecret(secret.reveal(), cluster, ClusterSecret.Signatures.P256);
        var ca =
                new CaCertificate(
                        directory, new NodeCertificates(directory, key, InstantSource.system()));
        try {
            boolean _ = ca.files.renew(List.of());
            return ca;
        } catch (IOException | InterruptedException failure) {
            ca.close();
            throw failure;
        }
    }

    String pem() throws IOException {
        return Files.readString(files.caCertificate());
    }

    /// Writes a certificate file that every user can read, whatever the umask is.
    static void publish(Path file, String pem) throws CommandException, IOException {
        NodeFile.write(file, pem, null);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    }

    @Override
    public void close() throws IOException {
        DurableFiles.deleteTree(directory);
    }
}
