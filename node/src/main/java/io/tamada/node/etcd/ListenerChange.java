package io.tamada.node.etcd;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides whether etcd has to be restarted because the addresses of the machine have changed. Most
/// new addresses are no reason, because container bridges are created and removed frequently.
final class ListenerChange {

    private ListenerChange() {}

    /// Returns the reason for a restart, or null.
    ///
    /// @param present the client URLs on which etcd listens, which include one on the loopback
    ///     interface.
    /// @param possible those on which it would listen now.
    /// @param advertised may have a name instead of an address.
    static @Nullable String of(List<String> present, List<String> possible, String advertised) {
        if (!possible.containsAll(present)) {
            return "an address that it listens on was removed from this machine";
        }
        boolean lacksOwn = possible.contains(advertised) && !present.contains(advertised);
        return lacksOwn || (present.size() == 1 && possible.size() > 1)
                ? "it does not listen on the node's address, which this machine has again"
                : null;
    }
}
