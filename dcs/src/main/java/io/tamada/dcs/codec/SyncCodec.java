package io.tamada.dcs.codec;

import io.tamada.core.cluster.SyncState;
import io.tamada.dcs.kv.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/// The value of the `sync` key.
public final class SyncCodec {

    private SyncCodec() {}

    public static Bytes encode(SyncState state) {
        List<String> sorted = new ArrayList<>(state.standbys());
        sorted.sort(null);
        ObjectNode json = DcsJson.object();
        json.put("leader", state.leader());
        json.put("sync_standby", sorted.isEmpty() ? null : String.join(",", sorted));
        json.put("quorum", state.quorum());
        return DcsJson.write(json);
    }

    /// Null when the value is not a synchronous state. One without a leader says that there is
    /// none.
    static RequestCodec.@Nullable DecodedRequest<SyncState> decode(Bytes value) {
        ObjectNode json = RequestCodec.objectOrNothing(value);
        if (json == null) {
            return null;
        }
        String leader = RequestCodec.nonEmpty(DcsJson.scalar(json, "leader"));
        if (leader == null) {
            return new RequestCodec.DecodedRequest<>(null);
        }
        List<String> standbys = new ArrayList<>();
        String names = DcsJson.scalar(json, "sync_standby");
        if (names != null) {
            for (String name : names.split(",", -1)) {
                if (!name.isBlank()) {
                    standbys.add(name.strip());
                }
            }
        }
        Long quorum = DcsJson.longValue(json, "quorum");
        int votes = quorum == null ? 0 : Math.clamp(quorum.longValue(), 0, Integer.MAX_VALUE);
        return new RequestCodec.DecodedRequest<>(new SyncState(leader, standbys, votes));
    }
}
