package io.tamada.cli.haproxy;

import io.tamada.command.cluster.ReportedCluster;
import io.tamada.haproxy.ProxyMember;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Converts the members of `GET /cluster` into servers of HAProxy.
final class ProxyMembers {

    private ProxyMembers() {}

    /// @return null if the member has not published its addresses yet.
    /// @throws IllegalArgumentException if HAProxy cannot use the member's name or address.
    static @Nullable ProxyMember of(
            ReportedCluster.ReportedMember member, Consumer<String> warnings) {
        if (member.host().isEmpty() || member.apiUrl().isEmpty()) {
            warnings.accept("member " + member.name() + " has no address yet and is left out");
            return null;
        }
        if (!member.restHost().replaceAll("[\\[\\]]", "").equals(member.host())) {
            warnings.accept(
                    ("member %s: HAProxy will send health checks to its PostgreSQL host %s,"
                                    + " not to its REST API host %s")
                            .formatted(member.name(), member.host(), member.restHost()));
        }
        return new ProxyMember(
                member.name(),
                member.host(),
                member.port(),
                member.restPort(),
                member.poolerPort());
    }
}
