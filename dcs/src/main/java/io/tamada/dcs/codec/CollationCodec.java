package io.tamada.dcs.codec;

import io.tamada.core.member.CollationVersions;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// The field `tamada.collation_versions` of a member key and of the `status` key. Patroni and
/// earlier releases ignore it.
final class CollationCodec {

    private static final String FIELD = "collation_versions";

    private CollationCodec() {}

    static void put(ObjectNode document, CollationVersions versions) {
        if (versions.isKnown()) {
            document.withObjectProperty("tamada")
                    .putObject(FIELD)
                    .put("libc", versions.libc())
                    .put("icu", versions.icu())
                    .put("architecture", versions.architecture())
                    .removeNulls();
        }
    }

    static CollationVersions read(ObjectNode document) {
        JsonNode versions = document.path("tamada").path(FIELD);
        return new CollationVersions(
                version(versions.path("libc")),
                version(versions.path("icu")),
                version(versions.path("architecture")));
    }

    private static @Nullable String version(JsonNode value) {
        return value.isString() && value.stringValue(null).matches("[\\w.-]{1,40}")
                ? value.stringValue(null)
                : null;
    }
}
