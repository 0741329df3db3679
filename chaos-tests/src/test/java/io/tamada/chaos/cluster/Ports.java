package io.tamada.chaos.cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/// Free loopback ports below the range from which the kernel takes ports for outgoing
/// connections: a server that restarts must find its port free again.
public final class Ports {

    private static final int LOWEST = 15_000;
    private static final int HIGHEST = 32_000;
    private static final int MAX_TRIES = 1_000;
    private static final Set<Integer> GIVEN = new HashSet<>();

    private Ports() {}

    public static synchronized int free() {
        for (int tries = 0; tries < MAX_TRIES; tries++) {
            int port = ThreadLocalRandom.current().nextInt(LOWEST, HIGHEST);
            if (take(port)) {
                return port;
            }
        }
        throw new IllegalStateException("no free port after " + MAX_TRIES + " tries");
    }

    /// The first of two in a row.
    public static synchronized int pair() {
        int first = free();
        return take(first + 1) ? first : pair();
    }

    private static boolean take(int port) {
        try (ServerSocket probe = new ServerSocket()) {
            probe.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return GIVEN.add(port);
        } catch (IOException somebodyHasIt) {
            return false;
        }
    }
}
