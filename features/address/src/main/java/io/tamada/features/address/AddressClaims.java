package io.tamada.features.address;

import io.tamada.features.api.ClientPorts;
import java.util.Collections;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// What etcd says about the address.
///
/// @param holder null if no node has it.
/// @param revision that of the holder's key; zero if there is none.
/// @param candidates the nodes that could hold it, by name.
record AddressClaims(
        @Nullable AddressHolder holder,
        long revision,
        SortedMap<String, AddressCandidate> candidates) {

    static final AddressClaims NONE = new AddressClaims(null, 0, Collections.emptySortedMap());

    /// @param provisional whether the node took the address as the primary, for lack of another
    ///     node.
    record AddressHolder(String name, boolean provisional) {}

    /// @param directPort that of its HAProxy to the primary, or zero.
    record AddressCandidate(boolean primary, ClientPorts ports, int directPort) {

        /// Is higher for a node that serves more of the printed URLs.
        int rank() {
            return (ports.writable() ? 2 : 0) + (directPort == 0 ? 0 : 1);
        }
    }

    /// Whether another candidate serves more than this one.
    boolean outranks(String name) {
        AddressCandidate own = candidates.get(name);
        return own != null && candidates.values().stream().anyMatch(it -> it.rank() > own.rank());
    }

    boolean isHeldBy(String name) {
        return holder != null && holder.name().equals(name);
    }
}
