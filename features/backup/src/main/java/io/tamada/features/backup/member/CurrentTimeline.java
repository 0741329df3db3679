package io.tamada.features.backup.member;

import io.tamada.core.cluster.VersionChange;
import io.tamada.core.member.Member;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.wal.Timeline;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.backup.catalog.Catalog;

/// Determines the timeline along which the cluster's present state is recovered.
public record CurrentTimeline(MemberServer localServer, ClusterAccess cluster) {

    /// Returns the timeline of the primary or, without one, the newest timeline in the archive.
    /// The latter also applies until a repository has learned of a change of the major version,
    /// because the timelines of two versions are unrelated.
    public int of(Catalog catalog) {
        VersionChange change = cluster.lastView().versionChange();
        if (change != null && change.formerSystem().value().equals(catalog.systemId())) {
            return catalog.newestTimeline();
        }
        ServerStatus status = localServer.status();
        if (status != null && !status.inRecovery()) {
            return status.timeline().id();
        }
        Member leader = cluster.lastView().leaderMember();
        Timeline timeline = leader == null ? null : leader.timeline();
        return timeline == null ? catalog.newestTimeline() : timeline.id();
    }
}
