package io.tamada.features.databases.model;

import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.ProblemException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Asks for a database.
///
/// @param owner the role that owns the database; by default a new role `NAME_owner`.
/// @param extensions the extensions to install.
/// @param adopt whether to manage the database if it exists already.
public record DatabaseRequest(
        String name,
        @Nullable String owner,
        @Nullable List<String> extensions,
        @Nullable Boolean adopt) {

    private static final int MAX_EXTENSIONS = 100;

    public List<String> extensionNames() {
        return extensions == null ? List.of() : extensions;
    }

    /// Returns this request.
    ///
    /// @throws ProblemException if a name is invalid.
    public DatabaseRequest checked() {
        var _ = NameRule.checkDatabase(name);
        if (owner != null) {
            var _ = NameRule.check("owner", owner);
        }
        if (extensionNames().size() > MAX_EXTENSIONS) {
            throw ProblemException.invalidRequest(
                    "extensions: found %d, expected at most %d"
                            .formatted(extensionNames().size(), MAX_EXTENSIONS));
        }
        for (String extension : extensionNames()) {
            var _ = NameRule.check("extension", Objects.requireNonNullElse(extension, ""));
        }
        return this;
    }

    /// Parses an item of `tamada.databases`. Returns null if the item is invalid.
    public static @Nullable DatabaseRequest declared(String json) {
        JsonNode item = ApiJson.parse(json);
        JsonNode name = item.isObject() ? item.path("name") : item;
        JsonNode owner = item.path("owner");
        JsonNode listed = item.path("extensions");
        boolean hasKnownKeys =
                item.propertyStream()
                        .allMatch(
                                it -> Set.of("name", "owner", "extensions").contains(it.getKey()));
        if (!hasKnownKeys || !(name.isString() || name.isIntegralNumber()) || listed.isObject()) {
            return null;
        }
        List<String> extensions =
                listed.isString()
                        ? Stream.of(listed.asString("").split(",", -1)).map(String::strip).toList()
                        : listed.valueStream().map(it -> it.asString("")).toList();
        try {
            return new DatabaseRequest(
                            name.asString(""),
                            owner.isMissingNode() || owner.isNull() ? null : owner.asString(""),
                            extensions,
                            true)
                    .checked();
        } catch (ProblemException _) {
            return null;
        }
    }
}
