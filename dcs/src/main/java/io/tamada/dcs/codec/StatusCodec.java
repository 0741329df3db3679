package io.tamada.dcs.codec;

import io.tamada.core.cluster.ClusterStatus;
import io.tamada.core.cluster.RecordedSites;
import io.tamada.core.wal.Lsn;
import io.tamada.dcs.kv.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// The value of the `status` key.
public final class StatusCodec {

    private static final String CURRENT_SITE = "current_site";
    private static final String HOLDERS = "synchronous_sites";

    private StatusCodec() {}

    public static Bytes encode(ClusterStatus status) {
        ObjectNode json = DcsJson.object();
        json.put("optime", status.optime().value());
        if (!status.slots().isEmpty()) {
            ObjectNode slots = json.putObject("slots");
            for (Map.Entry<String, Lsn> slot : status.slots().entrySet()) {
                slots.put(slot.getKey(), slot.getValue().value());
            }
        }
        if (!status.retainSlots().isEmpty()) {
            ArrayNode retain = json.putArray("retain_slots");
            for (String slot : status.retainSlots()) {
                retain.add(slot);
            }
        }
        if (status.sites().current() != null) {
            json.put(CURRENT_SITE, status.sites().current());
        }
        CollationCodec.put(json, status.collations());
        if (!status.sites().holders().isEmpty()) {
            status.sites()
                    .holders()
                    .forEach(json.withObjectProperty("tamada").putObject(HOLDERS)::put);
        }
        return DcsJson.write(json);
    }

    /// The status, or null when the value is not one. Single slots that make no sense are left
    /// out.
    public static @Nullable ClusterStatus decode(Bytes value) {
        ObjectNode json = DcsJson.parseObject(value);
        if (json == null) {
            return null;
        }
        Long optime = DcsJson.longValue(json, "optime");
        SortedMap<String, Lsn> slots = new TreeMap<>();
        if (json.get("slots") instanceof ObjectNode all) {
            for (Map.Entry<String, JsonNode> slot : all.properties()) {
                Long position = DcsJson.longValue(slot.getValue());
                if (position != null) {
                    slots.put(slot.getKey(), new Lsn(position));
                }
            }
        }
        List<String> retain = new ArrayList<>();
        if (json.get("retain_slots") instanceof ArrayNode all) {
            for (JsonNode slot : all) {
                if (slot.isString()) {
                    retain.add(slot.stringValue(null));
                }
            }
        }
        return new ClusterStatus(
                optime == null ? Lsn.ZERO : new Lsn(optime),
                slots,
                retain,
                CollationCodec.read(json),
                sites(json));
    }

    private static RecordedSites sites(ObjectNode json) {
        SortedMap<String, String> holders = new TreeMap<>();
        for (Map.Entry<String, JsonNode> holder : json.path("tamada").path(HOLDERS).properties()) {
            if (holder.getValue().isString()) {
                holders.put(holder.getKey(), holder.getValue().stringValue(null));
            }
        }
        return new RecordedSites(
                RequestCodec.nonEmpty(DcsJson.scalar(json, CURRENT_SITE)), holders);
    }

    /// The value of the `optime/leader` key, which leaders before Patroni 2.1 write.
    static @Nullable ClusterStatus decodeLegacyOptime(Bytes value) {
        String text = value.text();
        return text.matches("[0-9]{1,18}")
                ? new ClusterStatus(new Lsn(Long.parseLong(text)), new TreeMap<>(), List.of())
                : null;
    }
}
