package io.tamada.features.databases;

import io.micronaut.http.HttpRequest;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.annotation.QueryValue;
import io.tamada.dcs.secret.SecretStoreException;
import io.tamada.features.api.RunningFeatures;
import io.tamada.features.databases.change.ChangeSession;
import io.tamada.features.databases.change.ChangeSession.SessionWork;
import io.tamada.features.databases.change.DatabaseReconciliation;
import io.tamada.features.databases.change.DatabaseRemover;
import io.tamada.features.databases.model.ManagedDatabase;
import io.tamada.features.databases.model.PendingDrop;
import io.tamada.features.databases.report.DatabaseDetails;
import io.tamada.features.databases.report.DatabaseDetails.DropStatus;
import io.tamada.features.databases.report.DropRequest;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.AccessRole;
import io.tamada.rest.api.Caller;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.RequiresAccess;
import io.tamada.rest.api.RequiresRole;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Begins and cancels the drop of a database.
@Controller("/v1")
@RequiresAccess(AccessLevel.AUTHENTICATED)
final class DatabaseDropController {

    private final DatabaseRequests requests;

    DatabaseDropController(RunningFeatures features) {
        this.requests = new DatabaseRequests(features);
    }

    /// Disables a database. The leader drops it after a backup and the delay. For a dedicated
    /// database, the host then destroys its cluster.
    ///
    /// @param cluster the cluster of the database. A host cluster finds it by default.
    @Post("/databases/{name}/drop")
    @RequiresRole(AccessRole.ADMIN)
    DropStatus dropDatabase(
            Caller caller,
            HttpRequest<?> http,
            String name,
            @Body DropRequest request,
            @QueryValue("cluster") @Nullable String cluster) {
        var call = new DatabaseCall(caller, http, cluster, request);
        Duration delay =
                DatabaseRequests.duration("delay", request.delay(), PendingDrop.DEFAULT_DELAY);
        HostDatabases all = requests.router().open(cluster);
        String other = all == null ? null : ClusterRouter.clusterOf(all, call, name);
        if (all != null && other != null) {
            // The other cluster would refuse the name of the host.
            DropRequest relayed =
                    requests.router().own().equals(request.confirm())
                            ? new DropRequest(request.delay(), request.backup(), null)
                            : request;
            return requests.feature()
                    .drops()
                    .startIfDue(
                            other,
                            name,
                            requests.router()
                                    .relay(
                                            all,
                                            other,
                                            new DatabaseCall(caller, http, cluster, relayed),
                                            DropStatus.class),
                            call.actor());
        }
        return requests.change(
                call, DropStatus.class, session -> disable(session, name, request, delay));
    }

    /// Enables a disabled database, and cancels its drop.
    ///
    /// @param cluster the cluster of the database. A host cluster finds it by default.
    @Post("/databases/{name}/undrop")
    @RequiresRole(AccessRole.ADMIN)
    DatabaseDetails undropDatabase(
            Caller caller,
            HttpRequest<?> http,
            String name,
            @QueryValue("cluster") @Nullable String cluster) {
        SessionWork<DatabaseDetails> work =
                session -> {
                    new DatabaseRemover(session).enable(name);
                    return requests.show(session, name);
                };
        return requests.routeChange(
                new DatabaseCall(caller, http, cluster, Map.of()),
                name,
                DatabaseDetails.class,
                work);
    }

    private DropStatus disable(
            ChangeSession session, String name, DropRequest request, Duration delay)
            throws SqlFailure, SecretStoreException {
        var remover = new DatabaseRemover(session);
        String own = session.site().identity().cluster();
        if (remover.removesCluster(session.catalog().get(name)) && !own.equals(request.confirm())) {
            throw new ProblemException(
                    409,
                    DropRequest.CONFIRMATION_REQUIRED,
                    "Dropping the database %s destroys the cluster %s. Confirm this with the name of the cluster."
                            .formatted(name, own));
        }
        DropRequest.checkConfirmation(request.confirm(), name, List.of(own));
        DatabaseReconciliation term = requests.feature().reconciler().term();
        if (term != null) {
            term.postponeOverdueOnce(session);
        }
        ManagedDatabase disabled =
                remover.disable(name, delay, !Boolean.FALSE.equals(request.backup()));
        PendingDrop pending = remover.advance(disabled);
        return pending == null
                ? DropStatus.dropped(session.site().now(), null)
                : DropStatus.of(pending);
    }
}
