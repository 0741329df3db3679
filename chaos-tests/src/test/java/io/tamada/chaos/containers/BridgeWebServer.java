package io.tamada.chaos.containers;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.SimpleFileServer;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.file.Path;
import java.util.Objects;

/// Serves a directory to the containers on Docker's default network.
final class BridgeWebServer implements AutoCloseable {

    private final HttpServer server;

    BridgeWebServer(Path directory) throws IOException {
        // Docker does not report the gateway of this network after its first start.
        InetAddress gateway =
                Objects.requireNonNull(NetworkInterface.getByName("docker0"), "docker0 is missing")
                        .inetAddresses()
                        .filter(Inet4Address.class::isInstance)
                        .findFirst()
                        .orElseThrow();
        server =
                SimpleFileServer.createFileServer(
                        new InetSocketAddress(gateway, 0),
                        directory,
                        SimpleFileServer.OutputLevel.NONE);
        server.start();
    }

    String url() {
        InetSocketAddress address = server.getAddress();
        return "http://" + address.getAddress().getHostAddress() + ":" + address.getPort();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
