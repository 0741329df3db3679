package io.tamada.node;

import io.tamada.node.etcd.NodeCertificates;
import io.tamada.platform.files.DurableFiles;
import io.tamada.rest.greeting.GreetingKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;

/// Keeps the key of greetings beside the node's certificates. Deriving it is slow on purpose, and
/// an agent that starts anew beside a running primary has a lease to keep.
final class GreetingKeyFile {

    private GreetingKeyFile() {}

    /// @param mark follows from the secret that is in force; another secret makes another key.
    /// @param host names of this node for a certificate, where one has to be made.
    static GreetingKey read(NodeCertificates certificates, String mark, String host)
            throws IOException, InterruptedException {
        Path file = certificates.identity().resolveSibling("greeting.key");
        String known = DurableFiles.readOrNull(file);
        if (known != null && Files.exists(certificates.identity())) {
            String[] parts = known.strip().split(" ", 2);
            if (parts.length == 2 && parts[0].equals(mark) && parts[1].matches("[0-9a-f]{64}")) {
                return new GreetingKey(HexFormat.of().parseHex(parts[1]));
            }
        }
        certificates.renew(List.of(host));
        byte[] made = certificates.keyFor("greeting");
        DurableFiles.replace(file, mark + " " + HexFormat.of().formatHex(made) + "\n");
        return new GreetingKey(made);
    }
}
