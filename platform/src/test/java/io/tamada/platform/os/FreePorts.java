package io.tamada.platform.os;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntSupplier;

/// Reserves TCP ports for servers that a test starts later, or stops and starts again.
///
/// A port that the kernel has chosen is unsuitable for that, because the kernel may assign it to
/// any other socket once it is closed. These ports are below the range from which it chooses.
public final class FreePorts {

    /// Dedicated clusters choose their own ports from 20000, and know nothing of reservations.
    private static final int LOWEST = 21_000;

    private static final int HIGHEST = 32_000;
    private static final int MAX_TRIES = 1_000;

    /// The blocks lie below the ports that dedicated clusters choose by default.
    private static final int FIRST_BLOCK = 13_000;

    private static final int BLOCKS = 70;
    private static final int BLOCK_SIZE = 100;

    /// The UDP port of the same number stays bound until the JVM exits. It does not hinder the
    /// server, and it keeps the tests in this JVM and in others from reserving the port again.
    private static final List<DatagramSocket> RESERVATIONS = new ArrayList<>();

    private FreePorts() {}

    public static int next() {
        return consecutive(1);
    }

    /// Reserves two consecutive ports, and returns the first.
    public static int pair() {
        return consecutive(2);
    }

    /// Reserves 100 consecutive ports, and returns the first. Blocks do not overlap, so the
    /// reservation of that port covers the others.
    public static int block() {
        return consecutive(
                1, () -> FIRST_BLOCK + BLOCK_SIZE * ThreadLocalRandom.current().nextInt(BLOCKS));
    }

    private static int consecutive(int count) {
        return consecutive(count, () -> ThreadLocalRandom.current().nextInt(LOWEST, HIGHEST));
    }

    private static synchronized int consecutive(int count, IntSupplier candidates) {
        for (int tries = 0; tries < MAX_TRIES; tries++) {
            int first = candidates.getAsInt();
            int reserved = 0;
            while (reserved < count && reserve(first + reserved)) {
                reserved++;
            }
            if (reserved == count) {
                return first;
            }
        }
        throw new IllegalStateException("found no free port in " + MAX_TRIES + " tries");
    }

    private static boolean reserve(int port) {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try {
            RESERVATIONS.add(new DatagramSocket(port, loopback));
            new ServerSocket(port, 1, loopback).close();
            return true;
        } catch (IOException _) {
            return false;
        }
    }
}
