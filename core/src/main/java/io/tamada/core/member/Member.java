package io.tamada.core.member;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A member as it has published itself in the store.
///
/// @param connUrl PostgreSQL URL of the instance, without a password.
/// @param apiUrl URL of its REST API's status document.
/// @param version dotted integers that other agents compare (Patroni's own, or the Patroni
///     version that a Tamada speaks like).
/// @param identity set by Tamada only: an id of this installation, kept beside the data
///     directory, that tells two agents of the same name apart.
/// @param walLocation primary: flushed position; standby: the higher of received and replayed.
/// @param whyNot why it says that it may not lead, in words for an operator; null when it says
///     nothing. Set by Tamada only.
/// @param checkpointAfterPromote false from promotion until the first checkpoint: rewinding from
///     this member must wait so long.
/// @param scheduledRestart a restart of its server to come, as JSON; null for none.
/// @param proxyUrl URL of a connection pool in front of the instance; null for none. For whoever
///     reads the member keys; the agents themselves do not use it.
/// @param usableSlots the permanent logical slots that it could serve as the primary; null if it
///     does not say. Set by Tamada only.
/// @param rejoin where it stands on its way back; null when it is not on one. Set by Tamada only.
/// @param takeover how its agent takes part in fast failover.
/// @param collations the versions that its running server uses. Set by Tamada only.
/// @param site the data center, zone or region of its machine; null if it has none.
@RecordBuilder
public record Member(
        MemberName name,
        String connUrl,
        String apiUrl,
        MemberState state,
        MemberRole role,
        String version,
        @Nullable String identity,
        @Nullable String whyNot,
        @Nullable Timeline timeline,
        @Nullable Lsn walLocation,
        @Nullable Lsn receivedLocation,
        @Nullable Lsn replayedLocation,
        @Nullable String replicationState,
        MemberTags tags,
        boolean checkpointAfterPromote,
        PendingRestart restart,
        boolean pause,
        @Nullable RejoinNote rejoin,
        @Nullable String scheduledRestart,
        @Nullable List<String> usableSlots,
        @Nullable String proxyUrl,
        TakeoverSupport takeover,
        CollationVersions collations,
        @Nullable String site)
        implements MemberBuilder.With {

    /// Patroni's words for how a standby replicates.
    public static final String STREAMING = "streaming";

    public static final String IN_ARCHIVE_RECOVERY = "in archive recovery";

    /// A member of which no more is known than where to ask it.
    public static Member at(MemberName name, String apiUrl) {
        return new Member(
                name,
                "",
                apiUrl,
                MemberState.STOPPED,
                MemberRole.UNINITIALIZED,
                "",
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                MemberTags.NONE,
                true,
                PendingRestart.NONE,
                false,
                null,
                null,
                null,
                null,
                TakeoverSupport.NONE,
                CollationVersions.UNKNOWN,
                null);
    }

    public boolean pendingRestart() {
        return restart.needed();
    }

    /// By its own word. Older agents of Patroni do not say, and are believed.
    public boolean reportsStreaming() {
        return isStreaming() || (replicationState == null && !isTamada());
    }

    /// Whether its record says that it streams.
    public boolean isStreaming() {
        return STREAMING.equals(replicationState);
    }

    /// Whether its agent has stopped trying to rejoin the cluster, and waits for an operator.
    public boolean hasGivenUpRejoining() {
        return rejoin != null && rejoin.step() == RejoinStep.STOPPED;
    }

    /// Whether its agent obeys the `quorum` in the `sync` key: every Tamada does, Patroni since
    /// 4.0. One below takes whoever is listed for a standby that has everything.
    public boolean knowsQuorum() {
        int point = version.indexOf('.');
        String major = point < 0 ? version : version.substring(0, point);
        return isTamada() || !major.matches("[0-3]");
    }

    /// Whether a Tamada runs this member; a Patroni publishes no identity.
    public boolean isTamada() {
        return identity != null;
    }

    public boolean fastFailover() {
        return takeover != TakeoverSupport.NONE;
    }
}
