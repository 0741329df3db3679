package io.tamada.haproxy;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The totals of one backend of a running HAProxy.
///
/// @param activeServers the number of servers that pass their health check.
/// @param sessions the number of clients.
public record BackendLoad(int activeServers, int sessions) {

    /// Reads the output of `show stat`. Returns null if it has no row for the backend.
    static @Nullable BackendLoad parse(String statistics, ProxyBackend backend) {
        List<List<String>> rows =
                statistics.strip().lines().map(line -> List.of(line.split(",", -1))).toList();
        for (List<String> row : rows) {
            int active = rows.getFirst().indexOf("act");
            int sessions = rows.getFirst().indexOf("scur");
            if (Math.min(active, sessions) > 1
                    && row.size() > Math.max(active, sessions)
                    && row.subList(0, 2).equals(List.of(backend.label(), "BACKEND"))) {
                return new BackendLoad(
                        Integer.parseInt(row.get(active)), Integer.parseInt(row.get(sessions)));
            }
        }
        return null;
    }
}
