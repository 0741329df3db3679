package io.tamada.dcs.codec;

import io.tamada.core.cluster.RestoreBarrier;
import io.tamada.core.cluster.SystemIdentifier;
import io.tamada.core.wal.Timeline;
import io.tamada.dcs.kv.Bytes;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/// The value of the key `tamada/restore`.
public final class RestoreBarrierCodec {

    private RestoreBarrierCodec() {}

    public static Bytes encode(
            SystemIdentifier system, Timeline minimumTimeline, @Nullable String stoppedBy) {
        ObjectNode json = DcsJson.object();
        json.put("system", system.value());
        json.put("minimum_timeline", minimumTimeline.id());
        if (stoppedBy != null) {
            json.put("stopped_by", stoppedBy);
        }
        return DcsJson.write(json);
    }

    /// Returns a barrier without a revision, or null if the value is not a barrier.
    static @Nullable RestoreBarrier decode(Bytes value) {
        ObjectNode json = DcsJson.parseObject(value);
        String system = json == null ? null : DcsJson.scalar(json, "system");
        if (json == null || system == null) {
            return null;
        }
        try {
            return new RestoreBarrier(
                    new SystemIdentifier(system),
                    new Timeline(json.path("minimum_timeline").asInt(0)),
                    DcsJson.scalar(json, "stopped_by"),
                    0);
        } catch (IllegalArgumentException _) {
            return null;
        }
    }
}
