package io.tamada.features.databases.model;

import org.jspecify.annotations.Nullable;

/// Asks for an attachment of an application to a database.
///
/// @param prefix the beginning of the names of the variables; by default `DATABASE`, or a
///     generated prefix if the application has that one already.
/// @param readOnly whether the application may only read.
public record AttachmentRequest(
        String application, @Nullable String prefix, @Nullable Boolean readOnly) {

    public boolean wantsWriter() {
        return !Boolean.TRUE.equals(readOnly);
    }
}
