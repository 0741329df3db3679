package io.tamada.platform.http;

import io.tamada.core.net.HostPort;
import org.jspecify.annotations.Nullable;

/// An HTTP proxy. It forwards `http` requests and tunnels `https` requests.
///
/// @param authorization the value of `Proxy-Authorization`; null if the proxy needs no login.
public record WebProxy(HostPort address, @Nullable String authorization) {

    /// Omits the credentials.
    @Override
    public String toString() {
        return address.toString();
    }
}
