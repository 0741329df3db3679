package io.tamada.features.databases.change;

import io.tamada.core.cluster.EventKind;
import io.tamada.dcs.secret.SecretStoreException;
import io.tamada.features.databases.model.CatalogSite;
import io.tamada.features.databases.model.ManagedDatabase;
import io.tamada.postgres.sql.SqlFailure;
import java.util.List;

/// Updates the catalog for a changeover, in which the databases move to another cluster.
public final class CatalogTransfer {

    /// @param from the cluster that has had the databases.
    /// @param fromHost whether that cluster is the host cluster.
    /// @param to the cluster that has the databases now.
    /// @param forget whether to remove the records and the roles of the databases that have moved
    ///     and no longer exist here.
    public record TransferRequest(String from, boolean fromHost, String to, boolean forget) {}

    private final ChangeSession session;

    public CatalogTransfer(ChangeSession session) {
        this.session = session;
    }

    /// The change can be repeated.
    public void apply(TransferRequest request) throws SqlFailure, SecretStoreException {
        var from = new CatalogSite(request.from(), !request.fromHost());
        session.cipher().refreshCopies();
        for (ManagedDatabase database : session.catalog().all()) {
            ManagedDatabase moved =
                    database.withCredentials(
                            database.credentials().stream()
                                    .map(it -> from.owns(it) ? it.withCluster(request.to()) : it)
                                    .toList());
            if (!moved.equals(database)) {
                session.catalog().save(moved, List.of());
                if (session.site().identity().cluster().equals(request.to())) {
                    session.event(
                            EventKind.DATABASE_VARIABLES_CHANGED,
                            "The database %s has moved to the cluster %s, which changes its variables and those of its applications."
                                    .formatted(database.name(), request.to()));
                }
            }
            if (request.forget()
                    && !session.sql()
                            .finds("SELECT FROM pg_database WHERE datname = ?", database.name())) {
                new DatabaseRemover(session).dropNow(moved);
            }
        }
    }
}
