package io.tamada.node.etcd;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// Lists the addresses of the network interfaces of this machine or container, except loopback and
/// link-local addresses.
final class OwnAddresses {

    private OwnAddresses() {}

    /// @param host the address at which other nodes reach this node. It is the only IPv6 address
    ///     that is included, because temporary IPv6 addresses change daily.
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
