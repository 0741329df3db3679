package io.tamada.features.pooler;

import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.net.HostPort;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The poolers to which PgBouncer forwards cancel requests.
///
/// A cancel request arrives on a connection of its own, which a load balancer may send to any node.
/// Its key contains the id of the pooler that has the client.
///
/// @param ownId 0 before the first update.
/// @param addresses the addresses of the other poolers, by their ids.
record CancelPeers(int ownId, SortedMap<Integer, HostPort> addresses) {

    static final CancelPeers NONE = new CancelPeers(0, new TreeMap<>());

    private static final int MAX_ID = 16_383;

    /// A member whose key has expired stays in the list, so that its failure causes no reload.
    CancelPeers updated(List<Member> members, MemberName self, PoolerAccess access) {
        Map<MemberName, Integer> ids = ids(members, self);
        SortedMap<Integer, HostPort> next = new TreeMap<>(addresses);
        for (Member member : members) {
            // The proxy_url of a Patroni member is not a pooler of this cluster.
            HostPort pooler =
                    member.isTamada() && member.proxyUrl() != null
                            ? HostPort.ofUrl(member.proxyUrl(), 0)
                            : null;
            if (pooler != null) {
                int port = pooler.port() + (access == PoolerAccess.READ_ONLY ? 1 : 0);
                next.put(ids.getOrDefault(member.name(), 0), new HostPort(pooler.host(), port));
            }
        }
        int own = ids.getOrDefault(self, 0);
        next.remove(own);
        return new CancelPeers(own, next);
    }

    /// Ids are derived from names, so all nodes agree on them and they survive changes of
    /// membership. All releases have to derive the same ids.
    private static Map<MemberName, Integer> ids(List<Member> members, MemberName self) {
        Map<MemberName, Integer> ids = new HashMap<>();
        for (MemberName name :
                Stream.concat(members.stream().map(Member::name), Stream.of(self))
                        .distinct()
                        .sorted()
                        .toList()) {
            int id = Math.floorMod(name.value().hashCode(), MAX_ID) + 1;
            while (ids.containsValue(id)) {
                id = id % MAX_ID + 1;
            }
            ids.put(name, id);
        }
        return ids;
    }
}
