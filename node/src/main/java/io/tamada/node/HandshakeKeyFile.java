package io.tamada.node;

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

    /// @param host the address of this node, in case a certificate has to be issued.
    static HandshakeKey read(NodeSecret secret, String host)
            throws IOException, InterruptedException {
        String known = DurableFiles.readOrNull(file(secret));
        if (known != null && Files.exists(secret.certificates().identity())) {
            String[] parts = known.strip().split(" ", 2);
            if (parts.length == 2
                    && parts[0].equals(mark(secret))
                    && parts[1].matches("[0-9a-f]{64}")) {
                return new HandshakeKey(HexFormat.of().parseHex(parts[1]));
            }
        }
        boolean _ = secret.certificates().renew(List.of(host));
        return new HandshakeKey(store(secret).getFirst());
    }

    /// Gives a key that is in use the values of the present secrets.
    static void update(NodeSecret secret, HandshakeKey key) throws IOException {
        key.replace(store(secret));
    }

    private static List<byte[]> store(NodeSecret secret) throws IOException {
        List<byte[]> keys = secret.certificates().keysFor("greeting");
        String line = mark(secret) + " " + HexFormat.of().formatHex(keys.getFirst()) + "\n";
        boolean _ = DurableFiles.replace(file(secret), line);
        return keys;
    }

    private static Path file(NodeSecret secret) {
        return secret.certificates().identity().resolveSibling("greeting.key");
    }

    /// The mark invalidates the cached key when the secret changes.
    private static String mark(NodeSecret secret) {
        return secret.current().derived("mark").reveal();
    }
}
