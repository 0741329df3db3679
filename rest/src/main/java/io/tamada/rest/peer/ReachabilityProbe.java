package io.tamada.rest.peer;

import io.tamada.core.membership.NodeAddress;
import io.tamada.platform.runtime.Deadline;
import io.tamada.platform.runtime.RequestThread;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerArray;

/// Whether anything at all answers where a node is said to be: a connection, no more.
///
/// That nobody answers is evidence against a node, so it has to be the node's silence and not a
/// lack of ours: a network that is down here says nothing. Nor does a name that is not found,
/// unless others' names are found at the same time; a container's name goes with the container.
final class ReachabilityProbe {

    /// Connections being tried, abandoned ones included.
    private static final int MAX_CONCURRENT = 256;

    private static final int UNREACHABLE = 0;
    private static final int REACHABLE = 1;
    private static final int NOT_TRIED = 2;

    /// How a name becomes an address.
    interface HostResolver {
        InetAddress find(String host) throws UnknownHostException;
    }

    private final HostResolver names;
    private final Semaphore free = new Semaphore(MAX_CONCURRENT);

    ReachabilityProbe(HostResolver names) {
        this.names = names;
    }

    /// Those of the addresses that accept a connection on none of their ports.
    ///
    /// @param findsNames whether names of others are found now.
    List<NodeAddress> among(List<NodeAddress> addresses, boolean findsNames, Duration timeout) {
        Deadline deadline = Deadline.after(timeout);
        int portCount = 4;
        AtomicIntegerArray verdicts = new AtomicIntegerArray(addresses.size() * portCount);
        CountDownLatch open = new CountDownLatch(verdicts.length());
        for (int i = 0; i < verdicts.length(); i++) {
            // Until it is known: a lookup that does not come back has tried nothing.
            verdicts.set(i, NOT_TRIED);
            int slot = i;
            NodeAddress address = addresses.get(i / portCount);
            int port = ports(address)[i % portCount];
            if (!free.tryAcquire()) {
                open.countDown();
                continue;
            }
            Runnable attempt =
                    () -> {
                        try {
                            verdicts.set(slot, verdict(address.host(), port, findsNames, deadline));
                        } finally {
                            free.release();
                            open.countDown();
                        }
                    };
            try {
                RequestThread.start("knock-" + address.host(), attempt);
            } catch (IOException _) {
                // The port is reported as not tried.
                free.release();
                open.countDown();
            }
        }
        await(open, deadline);
        List<NodeAddress> silent = new ArrayList<>();
        for (int i = 0; i < addresses.size(); i++) {
            int worst = UNREACHABLE;
            for (int port = 0; port < portCount; port++) {
                worst = Math.max(worst, verdicts.get(i * portCount + port));
            }
            if (worst == UNREACHABLE) {
                silent.add(addresses.get(i));
            }
        }
        return silent;
    }

    private static int[] ports(NodeAddress address) {
        return new int[] {
            address.apiPort(),
            address.postgresPort(),
            address.etcdClientPort(),
            address.etcdPeerPort()
        };
    }

    private int verdict(String host, int port, boolean findsNames, Deadline deadline) {
        try (Socket socket = new Socket()) {
            InetAddress found = names.find(host);
            long millis = deadline.remaining().toMillis();
            if (millis <= 0) {
                return NOT_TRIED;
            }
            // A little less than there is, so that the verdict is there in time.
            int limit = (int) Math.max(1, millis * 9 / 10);
            socket.connect(new InetSocketAddress(found, port), limit);
            return REACHABLE;
        } catch (SocketTimeoutException | ConnectException | NoRouteToHostException nobody) {
            return isOurs(nobody) ? NOT_TRIED : UNREACHABLE;
        } catch (UnknownHostException unnamed) {
            return findsNames ? UNREACHABLE : NOT_TRIED;
        } catch (IOException ours) {
            return NOT_TRIED;
        }
    }

    /// The kernel says so when this machine has no way out.
    private static boolean isOurs(IOException failure) {
        String text = String.valueOf(failure.getMessage());
        return text.contains("Network is unreachable") || text.contains("Network is down");
    }

    private static void await(CountDownLatch open, Deadline deadline) {
        try {
            boolean _ = open.await(deadline.remaining().toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
