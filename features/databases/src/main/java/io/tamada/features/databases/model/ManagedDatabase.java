package io.tamada.features.databases.model;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.tamada.rest.api.ProblemException;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The catalog's record of one database. It is stored as JSON.
///
/// @param version the version of the record's format.
/// @param owner the role that owns the database and its objects.
/// @param reader the role that may read the objects of the owner.
/// @param createdOwner whether the owner role is dropped with the database.
/// @param adopted whether the database existed before Tamada managed it.
/// @param ready whether the database has been created and its privileges have been granted.
/// @param credentials the database's own credentials, followed by those of the attachments.
/// @param drop null unless the database is disabled.
/// @param dedicated whether the cluster was created for this database.
/// @param importName the import that fills the database, or has filled it; null if there was none.
@RecordBuilder
public record ManagedDatabase(
        int version,
        String name,
        String owner,
        String reader,
        boolean createdOwner,
        boolean adopted,
        boolean ready,
        Instant createdAt,
        List<Credential> credentials,
        @Nullable PendingDrop drop,
        boolean dedicated,
        @Nullable String importName)
        implements ManagedDatabaseBuilder.With {

    public static final int VERSION = 1;

    /// The version of a record during an import. Earlier releases refuse to change such a record,
    /// and so cannot declare the database complete.
    public static final int IMPORT_VERSION = 2;

    public boolean isImporting() {
        return importName != null && !ready;
    }

    public Credential ownCredential() {
        return credentials.getFirst();
    }

    public List<Credential> attachments() {
        return credentials.subList(1, credentials.size());
    }

    public List<Credential> attachmentsOf(String application) {
        return attachments().stream().filter(it -> application.equals(it.application())).toList();
    }

    public List<String> applications() {
        return attachments().stream()
                .map(it -> Objects.requireNonNull(it.application()))
                .distinct()
                .sorted()
                .toList();
    }

    /// Returns the names of all login roles, including those that a rotation has replaced.
    public List<String> loginRoles() {
        return credentials.stream().flatMap(it -> it.roles().stream()).toList();
    }

    /// @throws ProblemException if the database is disabled or incomplete.
    public ManagedDatabase requireUsable() {
        if (drop != null) {
            throw new ProblemException(
                    409,
                    "database_disabled",
                    "The database %1$s is disabled, and is about to be dropped. To keep it, run tamada db undrop %1$s."
                            .formatted(name));
        } else if (isImporting()) {
            throw new ProblemException(
                    409,
                    "database_importing",
                    "The database %1$s cannot be used until its import has finished. Run tamada db import status %1$s."
                            .formatted(name));
        } else if (!ready) {
            throw new ProblemException(
                    409,
                    "database_incomplete",
                    "The creation of the database %1$s has not finished. Run tamada db create %1$s again."
                            .formatted(name));
        }
        return this;
    }
}
