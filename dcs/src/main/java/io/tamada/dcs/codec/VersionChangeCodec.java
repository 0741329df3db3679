package io.tamada.dcs.codec;

import io.tamada.core.cluster.SystemIdentifier;
import io.tamada.core.cluster.VersionChange;
import io.tamada.core.member.MemberName;
import io.tamada.core.wal.Lsn;
import io.tamada.dcs.kv.Bytes;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/// The value of the key `tamada/upgrade`.
public final class VersionChangeCodec {

    private VersionChangeCodec() {}

    public static Bytes encode(VersionChange change) {
        ObjectNode json = DcsJson.object();
        json.put("system", change.system().value());
        json.put("major", change.major());
        json.put("source", change.source().value());
        json.put("former_system", change.formerSystem().value());
        json.put("former_major", change.formerMajor());
        json.put("former_end", change.formerEnd().toString());
        json.put("time_ms", change.epochMillis());
        MemberName keeper = change.keeper();
        if (keeper != null) {
            json.put("keeper", keeper.value());
        }
        return DcsJson.write(json);
    }

    /// Returns null if the value is not such a record.
    static @Nullable VersionChange decode(Bytes value) {
        ObjectNode json = DcsJson.parseObject(value);
        if (json == null) {
            return null;
        }
        String keeper = DcsJson.scalar(json, "keeper");
        try {
            return new VersionChange(
                    new SystemIdentifier(json.path("system").asString("")),
                    json.path("major").asInt(0),
                    new MemberName(json.path("source").asString("")),
                    new SystemIdentifier(json.path("former_system").asString("")),
                    json.path("former_major").asInt(0),
                    Lsn.parse(json.path("former_end").asString("")),
                    keeper == null ? null : new MemberName(keeper),
                    json.path("time_ms").asLong(0));
        } catch (IllegalArgumentException _) {
            return null;
        }
    }
}
