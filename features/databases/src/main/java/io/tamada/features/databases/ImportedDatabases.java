package io.tamada.features.databases;

import io.tamada.core.cluster.EventKind;
import io.tamada.features.databases.change.ChangeSession;
import io.tamada.features.databases.change.DatabaseCreator;
import io.tamada.features.databases.change.DatabaseReconciliation.ChangeRunner;
import io.tamada.features.databases.change.DatabaseRemover;
import io.tamada.features.databases.change.PrimarySite;
import io.tamada.features.databases.model.Credential;
import io.tamada.features.databases.model.ManagedDatabase;
import io.tamada.features.databases.shared.ImportTargets;
import io.tamada.features.databases.shared.ImportTargets.ImportTarget;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Creates, opens and discards the databases of imports.
///
/// @param reader runs work that changes nothing, without waiting for other changes.
public record ImportedDatabases(PrimarySite site, ChangeRunner reader, ChangeRunner changer)
        implements ImportTargets {

    private static @Nullable ManagedDatabase recordOf(
            ChangeSession session, String name, String importName) throws SqlFailure {
        ManagedDatabase database = session.catalog().find(name);
        return database != null && importName.equals(database.importName()) ? database : null;
    }

    @Override
    public @Nullable String obstacle(String name) {
        if (site.changeover().target() != null) {
            return "the cluster takes part in a changeover";
        } else if (site.settings().declares(name)) {
            return "the database %s is listed in tamada.databases".formatted(name);
        }
        boolean exists = reader.change(session -> session.catalog().isTaken(name));
        return exists ? "the database %s exists already".formatted(name) : null;
    }

    @Override
    public @Nullable ImportTarget find(String name, String importName) {
        return reader.<Optional<ImportTarget>>change(
                        session -> {
                            ManagedDatabase database = recordOf(session, name, importName);
                            if (database == null) {
                                return Optional.empty();
                            }
                            Credential.LoginPair login = database.ownCredential().main();
                            String password =
                                    session.cipher().decrypt(login.current(), login.password());
                            return Optional.of(
                                    new ImportTarget(
                                            database.owner(),
                                            database.reader(),
                                            login.current(),
                                            Objects.requireNonNullElse(password, ""),
                                            database.ready()));
                        })
                .orElse(null);
    }

    @Override
    public void create(String name, String importName, String options) {
        var _ =
                changer.change(session -> {
                    new DatabaseCreator(session).createForImport(name, importName, options);
                    return true;
                });
    }

    @Override
    public void open(String name, String importName, String actor) {
        var _ =
                changer.change(session -> {
                    ManagedDatabase database = recordOf(session, name, importName);
                    if (database != null && database.isImporting()) {
                        session.catalog()
                                .save(
                                        database.withReady(true)
                                                .withVersion(ManagedDatabase.VERSION),
                                        List.of(
                                                "ALTER ROLE %s NOBYPASSRLS"
                                                        .formatted(
                                                                SqlSession.identifier(
                                                                        database.owner()))));
                        site.event(
                                EventKind.DATABASE_CREATED,
                                "The database %s has been imported.".formatted(name),
                                actor);
                    }
                    return true;
                });
    }

    @Override
    public void discard(String name, String importName) {
        var _ =
                changer.change(session -> {
                    ManagedDatabase database = recordOf(session, name, importName);
                    if (database != null && database.isImporting()) {
                        new DatabaseRemover(session).dropNow(database);
                    }
                    return true;
                });
    }

    @Override
    public Map<String, List<SqlRow>> queryStandbys(String query) {
        return site.queryStandbys(query);
    }
}
