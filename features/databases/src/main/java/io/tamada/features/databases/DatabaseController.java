package io.tamada.features.databases;

import io.micronaut.http.HttpRequest;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.annotation.QueryValue;
import io.tamada.features.api.RunningFeatures;
import io.tamada.features.databases.change.CatalogTransfer;
import io.tamada.features.databases.change.ChangeSession.SessionWork;
import io.tamada.features.databases.change.DatabaseCreator;
import io.tamada.features.databases.change.DatabaseRemover;
import io.tamada.features.databases.connection.ConnectionDocument;
import io.tamada.features.databases.model.DatabaseRequest;
import io.tamada.features.databases.model.ManagedDatabase;
import io.tamada.features.databases.model.NameRule;
import io.tamada.features.databases.report.DatabaseDetails;
import io.tamada.features.databases.report.DatabaseReader;
import io.tamada.features.databases.report.DatabaseSummary.DatabaseList;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.AccessRole;
import io.tamada.rest.api.Caller;
import io.tamada.rest.api.RequiresAccess;
import io.tamada.rest.api.RequiresRole;
import io.tamada.rest.api.RevealsPassword;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Creates and describes databases, and serves the operations that move or destroy them.
@Controller("/v1")
@RequiresAccess(AccessLevel.AUTHENTICATED)
final class DatabaseController {

    /// @param operation the ID of the operation of the host; absent to withdraw the permission.
    record RemovalPermit(@Nullable String operation) {}

    private final DatabaseRequests requests;

    DatabaseController(RunningFeatures features) {
        this.requests = new DatabaseRequests(features);
    }

    /// Lists the databases with their size, their connections and the attached applications.
    ///
    /// @param cluster the name of a dedicated cluster, or `*` for this cluster and all its
    ///     dedicated clusters. The default is this cluster.
    @Get("/databases")
    @RequiresRole(AccessRole.VIEWER)
    DatabaseList listDatabases(
            Caller caller, HttpRequest<?> http, @QueryValue("cluster") @Nullable String cluster) {
        var call = new DatabaseCall(caller, http, cluster, null);
        boolean wantsAll = "*".equals(cluster);
        HostDatabases all =
                cluster == null ? null : requests.router().open(wantsAll ? null : cluster);
        if (all == null || cluster == null) {
            return requests.read(call, DatabaseList.class, it -> new DatabaseReader(it).list());
        }
        return wantsAll
                ? all.list()
                : requests.router().relay(all, cluster, call, DatabaseList.class);
    }

    /// Creates or adopts a database, and returns its variables. Repeating the request changes
    /// nothing.
    ///
    /// @param cluster the cluster of the database. A host cluster finds it by default.
    /// @param caFile the path of the CA certificate on the application's machine.
    /// @param dedicated `true` records that the cluster was created for the database. The operation
    ///     `create-dedicated-database` sends this parameter.
    @Post("/databases")
    @RevealsPassword
    @RequiresRole(AccessRole.ADMIN)
    ConnectionDocument createDatabase(
            Caller caller,
            HttpRequest<?> http,
            @Body DatabaseRequest request,
            @QueryValue("cluster") @Nullable String cluster,
            @QueryValue("ca_file") @Nullable String caFile,
            @QueryValue("dedicated") @Nullable String dedicated) {
        var call = new DatabaseCall(caller, http, cluster, request);
        DatabaseRequests.VariablesWork work =
                (session, strings) -> {
                    var creator = new DatabaseCreator(session);
                    ManagedDatabase database = creator.create(request);
                    if ("true".equals(dedicated)) {
                        creator.dedicate(database);
                    }
                    return new DatabaseReader(session)
                            .connection(database, List.of(database.ownCredential()), strings);
                };
        return requests.routeChange(
                call,
                request.name(),
                ConnectionDocument.class,
                requests.variables(call, caFile, work));
    }

    /// Shows a database, its logins, and the clients that use them.
    ///
    /// @param cluster the cluster of the database. A host cluster finds it by default.
    @Get("/databases/{name}")
    @RequiresRole(AccessRole.VIEWER)
    DatabaseDetails showDatabase(
            Caller caller,
            HttpRequest<?> http,
            String name,
            @QueryValue("cluster") @Nullable String cluster) {
        return requests.routeRead(
                new DatabaseCall(caller, http, cluster, null),
                name,
                DatabaseDetails.class,
                it -> requests.show(it, name));
    }

    /// Lets the host destroy the cluster of a dedicated database whose drop is due. The operation
    /// `drop-dedicated-database` uses this request.
    @Post("/databases/{name}/removal")
    @RequiresRole(AccessRole.ADMIN)
    DatabaseDetails permitClusterRemoval(
            Caller caller, HttpRequest<?> http, String name, @Body RemovalPermit request) {
        String operation =
                request.operation() == null
                        ? null
                        : NameRule.check("operation", request.operation());
        SessionWork<DatabaseDetails> work =
                session -> {
                    new DatabaseRemover(session).permitRemoval(name, operation);
                    return requests.show(session, name);
                };
        return requests.change(
                new DatabaseCall(caller, http, null, request), DatabaseDetails.class, work);
    }

    /// Records that the databases have moved to another cluster. The operations of a changeover use
    /// this request.
    @Post("/databases/-/transfer")
    @RequiresRole(AccessRole.ADMIN)
    DatabaseList transferDatabases(
            Caller caller, HttpRequest<?> http, @Body CatalogTransfer.TransferRequest request) {
        SessionWork<DatabaseList> work =
                session -> {
                    new CatalogTransfer(session).apply(request);
                    return new DatabaseReader(session).list();
                };
        var call = new DatabaseCall(caller, http, null, request);
        return requests.feature()
                .onLeader(
                        call,
                        DatabaseList.class,
                        () -> requests.feature().service().exclusively(call.actor(), work));
    }
}
