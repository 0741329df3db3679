package io.tamada.rest.document;

import com.fasterxml.jackson.core.JsonGenerator;
import io.tamada.core.postgres.ClientGate;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.ServerStatus.ReplicationConnection;
import io.tamada.core.wal.Lsn;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// How far each connected standby is, as its upstream sees it: in bytes, and in seconds where
/// that is known.
final class ReplicationPart {

    private ReplicationPart() {}

    /// Writes nothing for a server that does not answer or has no standbys and no gate.
    static void write(JsonGenerator json, @Nullable ServerStatus status) throws IOException {
        if (status == null) {
            return;
        }
        if (status.synchronous().gate() == ClientGate.SHUT) {
            json.writeBooleanField("client_gate_shut", true);
        }
        if (status.replication().isEmpty()) {
            return;
        }
        json.writeArrayFieldStart("replication");
        for (ReplicationConnection standby : status.replication()) {
            json.writeStartObject();
            json.writeStringField("application_name", standby.applicationName());
            json.writeStringField("state", standby.state());
            json.writeStringField("sync_state", standby.syncState());
            for (Map.Entry<String, Stage> stage : stages(standby, status.position()).entrySet()) {
                Lsn reached = stage.getValue().reached();
                Duration lag = stage.getValue().lag();
                if (reached != null) {
                    json.writeNumberField(
                            stage.getKey() + "_lag_bytes",
                            Math.max(0, status.position().bytesSince(reached)));
                }
                if (lag != null) {
                    json.writeNumberField(stage.getKey() + "_lag_seconds", seconds(lag));
                }
            }
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    record Stage(@Nullable Lsn reached, @Nullable Duration lag) {}

    /// The stages through which WAL passes on a standby, in that order.
    ///
    /// @param position the WAL position of the server that the standby streams from.
    static Map<String, Stage> stages(ReplicationConnection standby, Lsn position) {
        Map<String, Stage> stages = new LinkedHashMap<>();
        stages.put("write", stage(standby.written(), standby.lag().write(), position));
        stages.put("flush", stage(standby.flushed(), standby.lag().flush(), position));
        stages.put("replay", stage(standby.replayed(), standby.lag().replay(), position));
        return stages;
    }

    /// PostgreSQL clears the lag of an idle standby. That lag is zero if the standby has confirmed
    /// all WAL, and unknown otherwise.
    private static Stage stage(@Nullable Lsn reached, @Nullable Duration lag, Lsn position) {
        boolean caughtUp = reached != null && !reached.isBefore(position);
        return new Stage(reached, lag == null && caughtUp ? Duration.ZERO : lag);
    }

    static double seconds(Duration lag) {
        return lag.toNanos() / 1e9;
    }
}
