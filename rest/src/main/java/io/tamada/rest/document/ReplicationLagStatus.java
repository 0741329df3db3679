package io.tamada.rest.document;

import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.wal.Lsn;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The lag of a connected standby as its upstream server sees it. An unknown value is absent.
public record ReplicationLagStatus(
        String applicationName,
        String state,
        String syncState,
        @Nullable Long writeLagBytes,
        @Nullable Double writeLagSeconds,
        @Nullable Long flushLagBytes,
        @Nullable Double flushLagSeconds,
        @Nullable Long replayLagBytes,
        @Nullable Double replayLagSeconds) {

    static List<ReplicationLagStatus> of(ServerStatus status) {
        return status.replication().stream()
                .map(standby -> of(standby, status.position()))
                .toList();
    }

    static ReplicationLagStatus of(ServerStatus.ReplicationConnection standby, Lsn position) {
        return new ReplicationLagStatus(
                standby.applicationName(),
                standby.state(),
                standby.syncState(),
                bytes(standby.written(), position),
                seconds(standby.lag().write(), standby.written(), position),
                bytes(standby.flushed(), position),
                seconds(standby.lag().flush(), standby.flushed(), position),
                bytes(standby.replayed(), position),
                seconds(standby.lag().replay(), standby.replayed(), position));
    }

    /// Returns the known lags, in the order in which WAL passes through the stages.
    Map<String, Double> secondsByStage() {
        Map<String, Double> stages = new LinkedHashMap<>();
        if (writeLagSeconds != null) {
            stages.put("write", writeLagSeconds);
        }
        if (flushLagSeconds != null) {
            stages.put("flush", flushLagSeconds);
        }
        if (replayLagSeconds != null) {
            stages.put("replay", replayLagSeconds);
        }
        return stages;
    }

    private static @Nullable Long bytes(@Nullable Lsn reached, Lsn position) {
        return reached == null ? null : Math.max(0, position.bytesSince(reached));
    }

    /// PostgreSQL clears the lag of an idle standby. That lag is zero if the standby has confirmed
    /// all WAL, and unknown otherwise.
    private static @Nullable Double seconds(
            @Nullable Duration lag, @Nullable Lsn reached, Lsn position) {
        if (lag != null) {
            return lag.toNanos() / 1e9;
        }
        return reached != null && !reached.isBefore(position) ? 0.0 : null;
    }
}
