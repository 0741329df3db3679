package io.tamada.features.databases.change;

import io.tamada.core.cluster.EventKind;
import io.tamada.features.api.link.ChangeoverSettings;
import io.tamada.features.databases.catalog.KeyVault;
import io.tamada.features.databases.catalog.SqlRunner;
import io.tamada.features.databases.model.CatalogSite;
import io.tamada.features.databases.model.DatabaseSettings;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What a change needs from the leader's agent.
public interface PrimarySite {

    /// The state of the backup that precedes a drop.
    sealed interface BackupProgress {
        record Running() implements BackupProgress {}

        record Complete() implements BackupProgress {}

        record Failed(String reason) implements BackupProgress {}
    }

    SqlRunner connect(String database) throws SqlFailure;

    /// Opens a session that starts with the search path that the scripts of extensions expect.
    default SqlRunner connectForExtensions(String database) throws SqlFailure {
        return connect(database);
    }

    KeyVault vault();

    /// Runs a query on each standby that is reachable, and returns the rows by member.
    Map<String, List<SqlRow>> queryStandbys(String query);

    /// Returns the roles with which the agents connect.
    Set<String> agentRoles();

    DatabaseSettings settings();

    CatalogSite identity();

    ChangeoverSettings changeover();

    boolean hasBackups();

    /// Whether an operation is importing the database. A restored cluster can have the record of an
    /// import without that operation.
    boolean hasActiveImport(String database);

    /// Returns the ID of the new operation, or null if another operation has to finish first.
    ///
    /// @throws ProblemException if no backup can be taken.
    @Nullable String startBackup(String note, String actor);

    BackupProgress backupProgress(String operation);

    /// @param text one line without a secret.
    void event(EventKind kind, String text, String actor);

    Instant now();
}
