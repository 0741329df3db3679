package io.tamada.node.etcd;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// The addresses of this machine's interfaces, or of the container's, the loopback ones left out.
final class OwnAddresses {

    private OwnAddresses() {}

    /// @param host where others reach this node: of the IPv6 addresses only this one counts,
    ///     because others of them change by the day.
    static List<String> all(String host) {
        List<String> addresses = new ArrayList<>();
        try {
            for (NetworkInterface device :
                    Collections.list(NetworkInterface.getNetworkInterfaces())) {
                for (InetAddress address : Collections.list(device.getInetAddresses())) {
                    if (address.isLoopbackAddress() || address.isLinkLocalAddress()) {
                        continue;
                    }
                    if (address instanceof Inet4Address) {
                        addresses.add(address.getHostAddress());
                    } else if (host.indexOf(':') >= 0
                            && address.equals(InetAddress.getByName(host))) {
                        addresses.add(host);
                    }
                }
            }
        } catch (SocketException | UnknownHostException none) {
            return List.of();
        }
        Collections.sort(addresses);
        return List.copyOf(addresses);
    }
}
