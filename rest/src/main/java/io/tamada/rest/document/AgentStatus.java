package io.tamada.rest.document;

import static io.tamada.rest.document.Fields.lowerCase;
import static io.tamada.rest.document.Fields.positiveOrAbsent;
import static io.tamada.rest.document.Fields.trueOrAbsent;
import static io.tamada.rest.document.Fields.unlessEmpty;

import io.tamada.core.cluster.PauseNote;
import io.tamada.core.decision.Decision;
import io.tamada.core.fencing.FencingStatus;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.postgres.ClientAdmission;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.Storage;
import io.tamada.rest.health.HealthVerdict;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The state of the agent that responds. Tamada adds it to Patroni's documents as `tamada`.
///
/// @param version the version of Tamada.
/// @param member the name of this member.
/// @param unhealthy why the health check has failed.
/// @param replaysOwnWal present while a standby still replays the WAL that it had at its start.
/// @param replayWait why WAL replay is deliberately waiting.
/// @param promotes true while the server is being promoted.
/// @param rule the latest decision of the HA loop.
/// @param pause the reason and the end of maintenance mode, if either was given.
/// @param whyNot why this member is not eligible as the leader.
/// @param guard the state of the guard.
/// @param watchdog the state of the kernel watchdog.
/// @param storage the free disk space, and any storage failure.
/// @param loginFailure why new clients cannot log in.
/// @param slots the replication slots of the local server.
/// @param rejoin present while this member is rejoining the cluster.
/// @param clientGateShut true while the primary blocks client connections.
/// @param replication the lag of each connected standby.
/// @param storeFailure why etcd is unreachable.
public record AgentStatus(
        String version,
        String member,
        @Nullable String unhealthy,
        @Nullable OwnWalReplay replaysOwnWal,
        @Nullable String replayWait,
        @Nullable Boolean promotes,
        @Nullable RuleStatus rule,
        @Nullable PauseStatus pause,
        @Nullable String whyNot,
        @Nullable FencingLayerStatus guard,
        @Nullable FencingLayerStatus watchdog,
        @Nullable StorageStatus storage,
        @Nullable String loginFailure,
        @Nullable List<SlotStatus> slots,
        @Nullable RejoinStatus rejoin,
        @Nullable Boolean clientGateShut,
        @Nullable List<ReplicationLagStatus> replication,
        @Nullable String storeFailure) {

    /// The progress of a standby through its own WAL.
    ///
    /// @param reached the replayed position. A member that is behind it does not become the leader.
    public record OwnWalReplay(long reached) {}

    /// A decision of the HA loop.
    ///
    /// @param code the rule code.
    /// @param sentence the message of the rule.
    /// @param because the facts that made the rule apply.
    public record RuleStatus(String code, String sentence, String because) {}

    /// The reason for maintenance mode, and the time at which it ends.
    public record PauseStatus(@Nullable String reason, @Nullable String until) {

        static @Nullable PauseStatus of(PauseNote note) {
            return note.equals(PauseNote.NONE)
                    ? null
                    : new PauseStatus(note.reason(), note.until());
        }
    }

    /// The state of the guard or of the watchdog.
    ///
    /// @param mode `off`, `automatic` or `required`.
    /// @param state `off`, `ready`, `armed`, `fired` or `unavailable`.
    /// @param reason why the layer is unavailable.
    /// @param kills the number of processes that the layer has killed.
    /// @param repairs the number of times that the layer had to be restarted.
    public record FencingLayerStatus(
            String mode,
            String state,
            @Nullable String reason,
            @Nullable Long kills,
            @Nullable Long repairs) {

        static FencingLayerStatus of(FencingStatus.Layer layer) {
            return new FencingLayerStatus(
                    lowerCase(layer.mode()),
                    lowerCase(layer.state()),
                    layer.reason(),
                    positiveOrAbsent(layer.kills()),
                    positiveOrAbsent(layer.repairs()));
        }
    }

    /// The file systems of the data directory and of the WAL.
    ///
    /// @param trouble what is wrong with the storage.
    /// @param freeBytes the free space on the file system of the data directory.
    /// @param totalBytes the size of that file system.
    /// @param walFreeBytes the free space for the WAL, if the WAL is on another file system.
    /// @param walTotalBytes the size of the WAL's file system.
    public record StorageStatus(
            @Nullable String trouble,
            @Nullable Long freeBytes,
            @Nullable Long totalBytes,
            @Nullable Long walFreeBytes,
            @Nullable Long walTotalBytes) {

        static @Nullable StorageStatus of(Storage storage) {
            if (storage.equals(Storage.UNPROBED)) {
                return null;
            }
            return new StorageStatus(
                    storage.problem(),
                    storage.data() == null ? null : storage.data().freeBytes(),
                    storage.data() == null ? null : storage.data().totalBytes(),
                    storage.wal() == null ? null : storage.wal().freeBytes(),
                    storage.wal() == null ? null : storage.wal().totalBytes());
        }
    }

    /// @param snapshot null before the first cycle of the HA loop.
    /// @param status a recent response of PostgreSQL; null if the document does not describe the
    ///     server.
    static AgentStatus of(
            DocumentHeader header,
            @Nullable Snapshot snapshot,
            @Nullable ServerStatus status,
            HealthVerdict verdict) {
        var server = snapshot == null ? null : snapshot.postgres();
        ServerStatus observed = server == null ? null : server.status();
        return new AgentStatus(
                header.productVersion(),
                header.member().value(),
                verdict.isHealthy() ? null : verdict.message(),
                status != null && status.replaysOwn()
                        ? new OwnWalReplay(status.position().value())
                        : null,
                status != null && status.replayWaitsOnPurpose()
                        ? lowerCase(status.replayWait())
                        : null,
                trueOrAbsent(
                        status != null
                                && status.inRecovery()
                                && server != null
                                && server.mayBePrimary()),
                snapshot == null ? null : rule(snapshot.decision()),
                snapshot != null && snapshot.config().pause()
                        ? PauseStatus.of(snapshot.config().pauseNote())
                        : null,
                snapshot == null ? null : snapshot.whyNot(),
                snapshot == null ? null : FencingLayerStatus.of(snapshot.fencing().guard()),
                snapshot == null ? null : FencingLayerStatus.of(snapshot.fencing().watchdog()),
                server == null ? null : StorageStatus.of(server.storage()),
                server == null || server.loginFailure() == null
                        ? null
                        : server.loginFailure().reason(),
                observed == null ? null : unlessEmpty(SlotStatus.of(observed)),
                snapshot == null ? null : RejoinStatus.ofThisMember(snapshot),
                trueOrAbsent(
                        observed != null
                                && observed.synchronous().admission() == ClientAdmission.SHUT),
                observed == null ? null : unlessEmpty(ReplicationLagStatus.of(observed)),
                snapshot == null ? null : snapshot.storeFailure());
    }

    private static RuleStatus rule(Decision decision) {
        return new RuleStatus(
                decision.rule().code(), decision.rule().message(), decision.because());
    }
}
