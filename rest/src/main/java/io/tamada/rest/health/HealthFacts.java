package io.tamada.rest.health;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.cluster.SynchronousMode;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberState;
import io.tamada.core.member.MemberTags;
import io.tamada.core.postgres.ClientAccess;
import io.tamada.core.postgres.ProbeResultHolder;
import io.tamada.core.postgres.ProbeResultHolder.ProbeReading;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.time.Monotonic;
import org.jspecify.annotations.Nullable;

/// All that a health check may know, at the moment of the request.
///
/// @param snapshot what the loop knew after its last tick; null before the first.
/// @param reading the status probe's latest reading; null before the first.
/// @param access what new clients experience.
/// @param covered whether the write deadline covers `now`.
/// @param startedAt when the agent last confirmed that its start is making progress.
public record HealthFacts(
        MemberName self,
        MemberTags tags,
        @Nullable Snapshot snapshot,
        @Nullable ProbeReading reading,
        ClientAccess access,
        LeaseCover covered,
        Monotonic now,
        Monotonic startedAt) {

    /// Whether this member may write at the moment of the request.
    public enum LeaseCover {
        MAY_WRITE,
        MAY_NOT_WRITE
    }

    /// How this member takes part in synchronous replication.
    public enum SyncRole {
        ASYNC,
        SYNC,
        QUORUM
    }

    public HealthFacts withReading(ProbeReading other) {
        return new HealthFacts(self, tags, snapshot, other, access, covered, now, startedAt);
    }

    public boolean leads() {
        return covered == LeaseCover.MAY_WRITE;
    }

    public boolean standbyCluster() {
        return snapshot != null && snapshot.config().standbyCluster();
    }

    public @Nullable ClusterView view() {
        return snapshot == null ? null : snapshot.view();
    }

    /// PostgreSQL's answer, if it is running and the answer is recent; null otherwise.
    public @Nullable ServerStatus recentStatus() {
        return recentStatus(reading, now);
    }

    /// The status that health checks go by: a recent answer, or the last one while the server is
    /// known to serve clients although the agent cannot query it. Null while every login fails.
    @Nullable ServerStatus statusForClients() {
        if (access.failure() != null) {
            return null;
        }
        ServerStatus recent = recentStatus();
        return recent == null ? access.confirmedStatus(now) : recent;
    }

    /// The verdict when there is no [#statusForClients].
    HealthVerdict whyNoStatus() {
        return access.failure() == null
                ? HealthVerdict.NO_RECENT_ANSWER
                : HealthVerdict.LOGINS_FAIL;
    }

    /// The reading's status, or null when it is too old, or not of a running server.
    public static @Nullable ServerStatus recentStatus(
            @Nullable ProbeReading reading, Monotonic now) {
        return reading != null
                        && reading.state() == MemberState.RUNNING
                        && now.isBefore(reading.askedAt().plus(ProbeResultHolder.FRESH))
                ? reading.status()
                : null;
    }

    /// `streaming` or `in archive recovery`, in Patroni's words; null when it is neither.
    public static @Nullable String replicationState(ServerStatus status, @Nullable Member self) {
        if (!status.inRecovery()) {
            return null;
        }
        if (status.streaming()) {
            return Member.STREAMING;
        }
        return self != null && Member.IN_ARCHIVE_RECOVERY.equals(self.replicationState())
                ? self.replicationState()
                : null;
    }

    /// What the `sync` key makes of the named standby. Names are compared without regard to case,
    /// as PostgreSQL compares them in `synchronous_standby_names`.
    public static SyncRole syncRole(Snapshot snapshot, MemberName name) {
        SynchronousMode mode = snapshot.config().synchronous().mode();
        ClusterView view = snapshot.view();
        if (mode == SynchronousMode.OFF || view == null || view.sync() == null) {
            return SyncRole.ASYNC;
        }
        SyncState sync = view.sync();
        for (String standby : sync.standbys()) {
            if (standby.equalsIgnoreCase(name.value())) {
                return mode == SynchronousMode.QUORUM ? SyncRole.QUORUM : SyncRole.SYNC;
            }
        }
        return SyncRole.ASYNC;
    }
}
