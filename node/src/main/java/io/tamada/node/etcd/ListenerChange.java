package io.tamada.node.etcd;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides whether etcd has to be restarted because the addresses of the machine have changed. A
/// restart of the only voter can fence the primary, and container bridges and virtual IP addresses
/// come and go frequently. A removed address alone is no reason, because its listener works again
/// when the address returns.
final class ListenerChange {

    private ListenerChange() {}

    /// Returns the reason for a restart, or null.
    ///
    /// @param present the client URLs on which etcd listens, which include one on the loopback
    ///     interface.
    /// @param possible those on which it would listen now.
    /// @param advertised may have a name instead of an address.
    static @Nullable String of(List<String> present, List<String> possible, String advertised) {
        if (present.contains(advertised) || present.containsAll(possible)) {
            return null;
        }
        if (possible.contains(advertised) || present.size() == 1) {
            return "it does not listen on the node's address, which this machine has again";
        }
        return possible.containsAll(present)
                ? null
                : "an address that it listens on was replaced by another one";
    }
}
