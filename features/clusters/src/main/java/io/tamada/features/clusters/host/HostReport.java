package io.tamada.features.clusters.host;

import io.tamada.command.ApiResult;
import io.tamada.core.member.Member;
import io.tamada.features.clusters.shared.HostedClusters;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Whether one machine can run a node of a dedicated cluster, and which nodes it has.
///
/// @param obstacle why the machine cannot take a new cluster.
/// @param hostVersion the major version of the host cluster.
/// @param versions the major versions of PostgreSQL that are installed.
/// @param memoryMb the memory of the machine.
/// @param freeBytes the free space on the disk of the dedicated clusters.
/// @param enforcesLimits whether a new node gets a systemd unit.
/// @param freePort the first port of the first free block from the requested one; 0 if none is
///     free.
/// @param clusterIds the IDs of the clusters for which the machine has files.
/// @param problems why a node could not be started or removed, by the ID of its cluster.
/// @param format the latest version of the list of clusters that the agent can read; 0 means 1.
public record HostReport(
        @Nullable String obstacle,
        int hostVersion,
        List<Integer> versions,
        long memoryMb,
        long freeBytes,
        boolean enforcesLimits,
        int freePort,
        List<String> clusterIds,
        Map<String, String> problems,
        int format) {

    static final String PATH = "/v1/cluster-host";

    /// Asks the running members of the host cluster. A member that does not respond, or that does
    /// not support dedicated clusters, is missing from the result.
    ///
    /// @param query the parameters of the request, beginning with `?`; empty for none.
    public static SortedMap<String, HostReport> collect(HostMachine host, String query)
            throws IOException {
        NodeAccess access = host.nodeAt(host.file());
        var request = HostedClusters.RelayedRequest.get(PATH + query);
        SortedMap<String, HostReport> reports = new TreeMap<>();
        for (Member member : host.view().members()) {
            if (access.call(member, request, NodeAccess.TIMEOUT, HostReport.class)
                    instanceof ApiResult.Succeeded(HostReport report)) {
                reports.put(member.name().value(), report);
            }
        }
        return reports;
    }
}
