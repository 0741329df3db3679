package io.tamada.demo;

import io.tamada.config.NodePoolerSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;

/// The loopback ports of a demo, which are chosen among the free ones.
///
/// @param rest one port for each node, up to the maximum number of nodes.
/// @param postgres one port for each node, up to the maximum number of nodes.
/// @param pooled the port that HAProxy routes to the poolers. The next port is used too, as it is
///     for each of `poolers`.
/// @param routing the ports of each node's own HAProxy, which `tamada expand` turns on.
/// @param notices a message for each port that differs from its default.
record DemoPorts(
        int write,
        int read,
        int statistics,
        int etcdClient,
        int etcdPeer,
        List<Integer> rest,
        List<Integer> postgres,
        int pooled,
        List<Integer> poolers,
        List<RoutingPorts> routing,
        List<String> notices) {

    private static final int FIRST_REST = 8008;
    private static final int FIRST_POSTGRES = 5442;
    private static final int FIRST_POOLER = 6442;
    private static final int FIRST_ROUTING = 5000;
    private static final int FIRST_STATISTICS = 8405;
    private static final int HIGHEST = 65_535;

    record RoutingPorts(int write, int read, int statistics) {}

    DemoPorts {
        rest = List.copyOf(rest);
        postgres = List.copyOf(postgres);
        notices = List.copyOf(notices);
    }

    /// @param nodes the initial number of nodes; more can be added later.
    static DemoPorts choose(int nodes) throws DemoFailure {
        return choose(nodes, DemoPorts::isFree);
    }

    static DemoPorts choose(int nodes, IntPredicate free) throws DemoFailure {
        var choice = new PortChooser(free);
        int write = choice.of("read-write", 5432);
        int read = choice.of("read-only", 5433);
        int statistics = choice.of("statistics", 8404);
        int client = choice.of("etcd", 2379);
        int peer = choice.of("etcd peer", 2380);
        var rest = new ArrayList<Integer>();
        var postgres = new ArrayList<Integer>();
        var notices = new ArrayList<String>(choice.notices);
        for (int node = 0; node < Demo.MAX_NODES; node++) {
            choice.notices.clear();
            rest.add(choice.of("REST of node" + (node + 1), FIRST_REST + node));
            postgres.add(choice.of("PostgreSQL of node" + (node + 1), FIRST_POSTGRES + node));
            if (node < nodes) {
                notices.addAll(choice.notices);
            }
        }
        int pooled = choice.pair(NodePoolerSettings.DEFAULT_PORT);
        var poolers = new ArrayList<Integer>();
        while (poolers.size() < Demo.MAX_NODES) {
            poolers.add(choice.pair(FIRST_POOLER));
        }
        var routing = new ArrayList<RoutingPorts>();
        while (routing.size() < Demo.MAX_NODES) {
            int first = choice.pair(FIRST_ROUTING);
            routing.add(new RoutingPorts(first, first + 1, choice.of("HAProxy", FIRST_STATISTICS)));
        }
        return new DemoPorts(
                write,
                read,
                statistics,
                client,
                peer,
                rest,
                postgres,
                pooled,
                List.copyOf(poolers),
                List.copyOf(routing),
                notices);
    }

    private static final class PortChooser {
        private final IntPredicate free;
        private final Set<Integer> wanted = new HashSet<>(Set.of(5432, 5433, 8404, 2379, 2380));
        private final Set<Integer> taken = new HashSet<>();
        private final List<String> notices = new ArrayList<>();

        PortChooser(IntPredicate free) {
            this.free = free;
            for (int node = 0; node < Demo.MAX_NODES; node++) {
                wanted.add(FIRST_REST + node);
                wanted.add(FIRST_POSTGRES + node);
            }
        }

        /// Reserves two consecutive ports and returns the first.
        int pair(int port) throws DemoFailure {
            int first = of("a pair of ports", port);
            return of("a pair of ports", first + 1) == first + 1 ? first : pair(first + 2);
        }

        /// Reserves `port` if it is free, or else the next free port that is not the default of
        /// another part of the demo.
        int of(String what, int port) throws DemoFailure {
            int chosen = port;
            while (taken.contains(chosen)
                    || (chosen != port && wanted.contains(chosen))
                    || !free.test(chosen)) {
                chosen++;
                if (chosen > HIGHEST) {
                    throw new DemoFailure(
                            "found no free port for " + what + " at or above " + port);
                }
            }
            taken.add(chosen);
            if (chosen != port) {
                notices.add("port %d is in use: %s is on %d instead".formatted(port, what, chosen));
            }
            return chosen;
        }
    }

    private static boolean isFree(int port) {
        try (var socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException _) {
            return false;
        }
    }
}
