package io.tamada.features.imports.model;

/// The replica identity that a table of the source had before the import changed it.
///
/// @param oid finds the table after it has been renamed.
/// @param isNothing true for `NOTHING`, and false for `DEFAULT`.
public record FormerIdentity(long oid, boolean isNothing) {

    /// Returns the statement that gives the table this identity.
    public String reversal(String table) {
        return "ALTER TABLE IF EXISTS ONLY %s REPLICA IDENTITY %s"
                .formatted(table, isNothing ? "NOTHING" : "DEFAULT");
    }
}
