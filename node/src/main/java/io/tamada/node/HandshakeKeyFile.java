package io.tamada.node;

import io.tamada.node.etcd.NodeCertificates;
import io.tamada.platform.files.DurableFiles;
import io.tamada.rest.greeting.HandshakeKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;

/// Caches the key for discovery handshakes next to the node's certificates. Deriving the key is
/// deliberately slow, and an agent that restarts next to a running primary must renew its lease in
/// time.
final class HandshakeKeyFile {

    private HandshakeKeyFile() {}

    /// @param mark a value derived from the current secret, so that a changed secret invalidates
    ///     the cached key.
    /// @param host the address of this node, in case a certificate has to be issued.
    static HandshakeKey read(NodeCertificates certificates, String mark, String host)
            throws IOException, InterruptedException {
        Path file = certificates.identity().resolveSibling("greeting.key");
        String known = DurableFiles.readOrNull(file);
        if (known != null && Files.exists(certificates.identity())) {
            String[] parts = known.strip().split(" ", 2);
            if (parts.length == 2 && parts[0].equals(mark) && parts[1].matches("[0-9a-f]{64}")) {
                return new HandshakeKey(HexFormat.of().parseHex(parts[1]));
            }
        }
        certificates.renew(List.of(host));
        byte[] made = certificates.keyFor("greeting");
        DurableFiles.replace(file, mark + " " + HexFormat.of().formatHex(made) + "\n");
        return new HandshakeKey(made);
    }
}
