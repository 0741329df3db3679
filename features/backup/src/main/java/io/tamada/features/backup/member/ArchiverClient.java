package io.tamada.features.backup.member;

import io.tamada.core.member.Member;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.backup.catalog.ArchivedPosition;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.report.ArchiverStatus;
import io.tamada.rest.api.UnavailableException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Asks the primary how far it has archived its WAL to one repository.
public record ArchiverClient(ClusterAccess cluster, RepositoryNumber number) {

    /// Returns how far the leader has archived its WAL without a gap, or null if that is unknown.
    public @Nullable ArchivedPosition archivedPosition() {
        Member leader = cluster.lastView().leaderMember();
        Timeline timeline = leader == null ? null : leader.timeline();
        if (timeline == null) {
            return null;
        }
        ArchiverStatus status = statusOf(leader);
        String lsn = status == null ? null : status.archivedLsn();
        return lsn == null ? null : new ArchivedPosition(timeline.id(), Lsn.parse(lsn));
    }

    /// Asks the leader for the state of its archiving.
    ///
    /// @return null if there is no leader, or if it is unreachable.
    public @Nullable ArchiverStatus statusOf(@Nullable Member leader) {
        try {
            return leader == null
                    ? null
                    : cluster.members()
                            .get(leader, number.path(ArchiverStatus.PATH), ArchiverStatus.class);
        } catch (UnavailableException _) {
            return null;
        }
    }

    /// Returns null if there is no leader, or if it is unreachable.
    public @Nullable ArchiverStatus statusOfLeader() {
        return statusOf(cluster.lastView().leaderMember());
    }

    /// Returns the leader's status without a request if this member is the leader, or none is.
    ///
    /// @param own returns the status of this member.
    public @Nullable ArchiverStatus statusOfLeader(Supplier<@Nullable ArchiverStatus> own) {
        Member leader = cluster.lastView().leaderMember();
        return leader == null || leader.name().value().equals(cluster.name())
                ? own.get()
                : statusOf(leader);
    }
}
