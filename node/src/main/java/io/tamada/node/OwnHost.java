package io.tamada.node;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Comparator;

/// Guesses the address at which other nodes reach this machine. The guess is used until a discovery
/// handshake with the node itself confirms an address.
public final class OwnHost {

    private OwnHost() {}

    public static String guess() {
        try {
            return NetworkInterface.networkInterfaces()
                    .filter(OwnHost::isUp)
                    .flatMap(NetworkInterface::inetAddresses)
                    .filter(address -> address instanceof Inet4Address)
                    .filter(address -> !address.isLoopbackAddress())
                    .filter(address -> !address.isLinkLocalAddress())
                    .map(InetAddress::getHostAddress)
                    .min(Comparator.naturalOrder())
                    .orElse("127.0.0.1");
        } catch (SocketException unknown) {
            return "127.0.0.1";
        }
    }

    private static boolean isUp(NetworkInterface face) {
        try {
            return face.isUp();
        } catch (SocketException unknown) {
            return false;
        }
    }
}
