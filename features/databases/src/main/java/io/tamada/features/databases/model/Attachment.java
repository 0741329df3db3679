package io.tamada.features.databases.model;

import java.util.Objects;

/// One attachment of an application. It contains no password.
///
/// @param cluster the cluster whose addresses the variables have.
/// @param prefix the beginning of the names of the variables.
public record Attachment(
        String application, String database, String cluster, String prefix, boolean readOnly) {

    public static Attachment of(Credential credential, String database, String cluster) {
        return new Attachment(
                Objects.requireNonNull(credential.application()),
                database,
                cluster,
                credential.prefix(),
                !credential.hasWriter());
    }
}
