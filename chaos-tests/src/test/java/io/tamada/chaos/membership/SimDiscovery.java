package io.tamada.chaos.membership;

import io.tamada.core.membership.DiscoveryResult;
import java.util.ArrayList;
import java.util.List;

/// Two sources of locations, each of which lies in its own way and for its own time.
final class SimDiscovery {

    /// How long a host stays listed after it has gone.
    private static final long LINGERS = 10 * MembershipWorld.MINUTE;

    enum Manner {
        HONEST,
        SILENT,
        EMPTY,
        PARTIAL,
        STALE,
        STRANGERS
    }

    private final MembershipWorld world;
    private final Manner[] manners = {Manner.HONEST, Manner.HONEST};
    private final long[] salts = new long[2];
    private List<String> old = List.of();

    SimDiscovery(MembershipWorld world) {
        this.world = world;
    }

    void lie(int source, Manner manner) {
        if (manner == Manner.STALE) {
            old = listed();
        }
        manners[source] = manner;
        salts[source] = world.random.nextLong();
    }

    /// Makes both sources name only this host.
    void listOnly(String host) {
        old = List.of(host);
        manners[0] = Manner.STALE;
        manners[1] = Manner.STALE;
    }

    void stopLying() {
        manners[0] = Manner.HONEST;
        manners[1] = Manner.HONEST;
    }

    boolean areHonest() {
        return manners[0] == Manner.HONEST && manners[1] == Manner.HONEST;
    }

    private List<String> listed() {
        List<String> hosts = new ArrayList<>();
        for (SimNode node : world.nodes) {
            if (node.isUp() || world.now() - node.lastUp() < LINGERS) {
                hosts.add(node.host());
            }
        }
        for (SimNode node : world.gone) {
            if (world.now() - node.lastUp() < LINGERS) {
                hosts.add(node.host());
            }
        }
        return hosts;
    }

    List<DiscoveryResult> query() {
        return List.of(answer(0), answer(1));
    }

    private DiscoveryResult answer(int source) {
        String name = "source-" + source;
        if (world.isLost()) {
            return new DiscoveryResult.Unusable(name, "lost");
        }
        return switch (manners[source]) {
            case HONEST -> list(name, listed());
            case SILENT -> new DiscoveryResult.Unusable(name, "503");
            case EMPTY -> list(name, List.of());
            case PARTIAL ->
                    list(
                            name,
                            listed().stream()
                                    .filter(host ->
                                            ((host.hashCode() * 31L + salts[source]) & 2) == 0)
                                    .toList());
            case STALE -> list(name, old);
            case STRANGERS -> list(name, List.of("192.0.2.1", "192.0.2.2", "192.0.2.3"));
        };
    }

    private static DiscoveryResult list(String name, List<String> hosts) {
        return new DiscoveryResult.Listed(
                name, hosts.stream().map(host -> new DiscoveryResult.Location(host, 0)).toList());
    }
}
