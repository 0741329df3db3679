package io.tamada.node;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Comparator;

/// The best guess at where others reach this machine, until the node has met itself.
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
