package io.tamada.cli.haproxy;

import io.tamada.haproxy.ProxyMember;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The members that HAProxy should have. A member is added as soon as the cluster lists it. Because
/// a removal terminates sessions, a member is removed only if the leader has not listed it for some
/// time, or if another member has taken its address.
final class KnownMembers {

    /// Members write their keys again within this time after etcd has lost them.
    static final Duration REMOVAL_DELAY = Duration.ofSeconds(30);

    /// @param server with an IP address as its host.
    /// @param api the root of the member's REST API.
    record KnownMember(ProxyMember server, URI api) {}

    private final SortedMap<String, KnownMember> entries = new TreeMap<>();
    private final Map<String, Duration> absentSince = new HashMap<>();

    KnownMembers(List<KnownMember> initial) {
        initial.forEach(entry -> entries.put(entry.server().name(), entry));
    }

    /// @param isFromLeader whether the leader itself has reported the list.
    /// @param now the reading of a monotonic clock.
    void update(List<KnownMember> listed, boolean isFromLeader, Duration now) {
        for (KnownMember entry : List.copyOf(entries.values())) {
            String name = entry.server().name();
            boolean isListed = listed.stream().anyMatch(one -> one.server().name().equals(name));
            if (isListed || !isFromLeader) {
                absentSince.remove(name);
            }
            if (!isListed
                    && (isReplaced(entry, listed) || (isFromLeader && isOverdue(name, now)))) {
                entries.remove(name);
                absentSince.remove(name);
            }
        }
        listed.forEach(entry -> entries.put(entry.server().name(), entry));
    }

    private boolean isOverdue(String name, Duration now) {
        return now.minus(absentSince.computeIfAbsent(name, _ -> now)).compareTo(REMOVAL_DELAY) >= 0;
    }

    private static boolean isReplaced(KnownMember absent, List<KnownMember> listed) {
        return listed.stream()
                .map(KnownMember::server)
                .anyMatch(server ->
                        server.host().equals(absent.server().host())
                                && server.postgresPort() == absent.server().postgresPort());
    }

    @Nullable KnownMember named(String name) {
        return entries.get(name);
    }

    List<KnownMember> entries() {
        return List.copyOf(entries.values());
    }

    List<ProxyMember> servers() {
        return entries.values().stream().map(KnownMember::server).toList();
    }
}
