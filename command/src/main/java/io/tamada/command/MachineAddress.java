package io.tamada.command;

import io.tamada.config.AgentSettings;
import io.tamada.core.net.HostPort;
import java.util.Objects;

/// Chooses the address of a machine's nodes of the dedicated clusters.
public final class MachineAddress {

    private MachineAddress() {}

    /// Returns the address for the machine whose node of the host cluster has this REST API.
    ///
    /// The nodes of the demo share the address 127.0.0.1, have no TLS, and differ in their ports.
    /// The nodes of a dedicated cluster all have the same ports, so each gets a loopback address
    /// that is derived from the port of its host.
    public static String of(String apiUrl) {
        HostPort api = Objects.requireNonNull(HostPort.ofUrl(apiUrl, 0), apiUrl);
        return apiUrl.startsWith("http://127.0.0.1:")
                ? "127.1.%d.%d".formatted(api.port() / 256, api.port() % 256)
                : api.host();
    }

    public static String of(AgentSettings host) {
        return of(Objects.requireNonNull(MemberApi.of(host).apiUrl()));
    }
}
