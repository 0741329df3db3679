package io.tamada.features.imports.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Says which roles of the source the two roles of the new database stand for.
///
/// @param application the role as which the application logs in; null if a dump does not show it.
/// @param reader the role for which the read-only logins stand; null if there is none.
/// @param named the roles that policies name.
/// @param ofApplication those of them whose policies apply to the application.
/// @param ofReader those of them whose policies apply to the reader.
/// @param isOwner whether a dump names the application as the owner of tables.
public record ImportRoles(
        @Nullable String application,
        @Nullable String reader,
        List<String> named,
        List<String> ofApplication,
        List<String> ofReader,
        boolean isOwner) {

    public static final ImportRoles NONE =
            new ImportRoles(null, null, List.of(), List.of(), List.of(), false);
}
