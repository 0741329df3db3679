package io.tamada.dcs.codec;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tamada.core.member.CollationVersions;
import org.jspecify.annotations.Nullable;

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
        return value.isTextual() && value.textValue().matches("[\\w.-]{1,40}")
                ? value.textValue()
                : null;
    }
}
