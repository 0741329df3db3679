package io.tamada.features.address.shared;

import io.tamada.features.api.ClientPorts;
import org.jspecify.annotations.Nullable;

/// Implemented by the feature that gives the cluster one address.
public interface SharedAddress {

    /// @param directPort reaches the primary without a pooler; zero if the address has no such
    ///     port.
    record AddressRoute(String host, ClientPorts ports, int directPort) {}

    /// Returns null if the cluster has no such address, or if no node has been able to serve it.
    @Nullable AddressRoute route();
}
