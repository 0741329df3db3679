package io.tamada.features.databases;

import io.micronaut.http.HttpRequest;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Delete;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.annotation.QueryValue;
import io.tamada.features.api.RunningFeatures;
import io.tamada.features.databases.change.ChangeSession.SessionWork;
import io.tamada.features.databases.change.CredentialChanges;
import io.tamada.features.databases.connection.ConnectionDocument;
import io.tamada.features.databases.model.AttachmentRequest;
import io.tamada.features.databases.model.Credential;
import io.tamada.features.databases.model.ManagedDatabase;
import io.tamada.features.databases.model.NameRule;
import io.tamada.features.databases.model.QueryString;
import io.tamada.features.databases.report.DatabaseDetails;
import io.tamada.features.databases.report.DatabaseReader;
import io.tamada.features.databases.report.RotationRequest;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.AccessRole;
import io.tamada.rest.api.Caller;
import io.tamada.rest.api.RequiresAccess;
import io.tamada.rest.api.RequiresRole;
import io.tamada.rest.api.RevealsPassword;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Manages the logins of databases, and the variables with which applications use them.
@Controller("/v1")
@RequiresAccess(AccessLevel.AUTHENTICATED)
final class CredentialController {

    private final DatabaseRequests requests;

    CredentialController(RunningFeatures features) {
        this.requests = new DatabaseRequests(features);
    }

    /// Returns the variables of a database, including its passwords.
    ///
    /// @param application returns those of this application's attachments instead.
    /// @param prefix returns only those of the application's attachment with this prefix.
    /// @param cluster the cluster of the database. A host cluster finds it by default.
    /// @param caFile the path of the CA certificate on the application's machine.
    @Get("/databases/{name}/variables")
    @RequiresRole(AccessRole.ADMIN)
    @RevealsPassword
    ConnectionDocument getDatabaseVariables(
            Caller caller,
            HttpRequest<?> http,
            String name,
            @QueryValue("application") @Nullable String application,
            @QueryValue("prefix") @Nullable String prefix,
            @QueryValue("cluster") @Nullable String cluster,
            @QueryValue("ca_file") @Nullable String caFile) {
        var call = new DatabaseCall(caller, http, cluster, null);
        DatabaseRequests.VariablesWork work =
                (session, strings) -> {
                    ManagedDatabase database = session.catalog().get(name).requireUsable();
                    Credential own = database.ownCredential();
                    List<Credential> credentials =
                            application == null
                                    ? List.of(
                                            requests.feature().isStandbyCluster()
                                                    ? own.withWriter(null)
                                                    : own)
                                    : CredentialChanges.attachments(
                                            database,
                                            application,
                                            prefix,
                                            session.site().identity()::owns);
                    return new DatabaseReader(session).connection(database, credentials, strings);
                };
        return requests.routeRead(
                call, name, ConnectionDocument.class, requests.variables(call, caFile, work));
    }

    /// Returns the variables of all attachments of an application, including their passwords.
    ///
    /// @param cluster returns only the variables from this cluster. By default, a host cluster
    ///     includes those from all its dedicated clusters.
    /// @param caFile the path of the CA certificate on the application's machine.
    @Get("/applications/{application}/variables")
    @RequiresRole(AccessRole.ADMIN)
    @RevealsPassword
    ConnectionDocument getApplicationVariables(
            Caller caller,
            HttpRequest<?> http,
            String application,
            @QueryValue("cluster") @Nullable String cluster,
            @QueryValue("ca_file") @Nullable String caFile) {
        var call = new DatabaseCall(caller, http, cluster, null);
        var _ = NameRule.check("application", application);
        DatabaseRequests.VariablesWork work =
                (session, strings) -> new DatabaseReader(session).variables(application, strings);
        Supplier<ConnectionDocument> local =
                () ->
                        requests.read(
                                call,
                                ConnectionDocument.class,
                                requests.variables(call, caFile, work));
        HostDatabases all = requests.router().open(cluster);
        if (all == null) {
            return local.get();
        }
        Function<String, ConnectionDocument> from =
                it ->
                        it.equals(requests.router().own())
                                ? local.get()
                                : requests.router().relay(all, it, call, ConnectionDocument.class);
        return cluster == null
                ? requests.feature()
                        .onLeader(
                                call,
                                ConnectionDocument.class,
                                () ->
                                        Objects.requireNonNullElseGet(
                                                all.variablesOf(application, from), local))
                : from.apply(cluster);
    }

    /// Gives an application its own logins, and returns its new variables. Repeating the request
    /// changes nothing.
    ///
    /// @param cluster the cluster of the database, or a follower of that cluster. A host cluster
    ///     finds the former by default.
    /// @param caFile the path of the CA certificate on the application's machine.
    /// @param follower the follower that gets the attachment. The members send this parameter.
    @Post("/databases/{name}/attachments")
    @RevealsPassword
    @RequiresRole(AccessRole.ADMIN)
    ConnectionDocument attachDatabase(
            Caller caller,
            HttpRequest<?> http,
            String name,
            @Body AttachmentRequest request,
            @QueryValue("cluster") @Nullable String cluster,
            @QueryValue("ca_file") @Nullable String caFile,
            @QueryValue("follower") @Nullable String follower) {
        var call = new DatabaseCall(caller, http, cluster, request);
        BiFunction<AttachmentRequest, @Nullable String, ConnectionDocument> local =
                (checked, place) ->
                        requests.change(
                                call,
                                ConnectionDocument.class,
                                requests.variables(call, caFile, attachment(name, checked, place)));
        if (requests.router().open() != null) {
            return requests.feature()
                    .onLeader(
                            call,
                            ConnectionDocument.class,
                            () -> requests.router().attach(call, name, request, local));
        }
        return requests.router()
                .route(
                        call,
                        name,
                        ConnectionDocument.class,
                        () ->
                                local.apply(
                                        request,
                                        follower == null
                                                ? null
                                                : NameRule.check("follower", follower)));
    }

    /// Revokes the logins of an application, and ends its sessions.
    ///
    /// @param prefix removes only the attachment with this prefix.
    /// @param cluster the cluster of the database, which a host cluster finds by default. With a
    ///     follower, only the attachments to that follower are removed.
    /// @param follower the follower whose attachments are removed. The members send this parameter.
    @Delete("/databases/{name}/attachments/{application}")
    @RequiresRole(AccessRole.ADMIN)
    DatabaseDetails detachDatabase(
            Caller caller,
            HttpRequest<?> http,
            String name,
            String application,
            @QueryValue("prefix") @Nullable String prefix,
            @QueryValue("cluster") @Nullable String cluster,
            @QueryValue("follower") @Nullable String follower) {
        var call = new DatabaseCall(caller, http, cluster, null);
        HostDatabases all = cluster == null ? null : requests.router().open(cluster);
        if (all != null && cluster != null && all.sourceOf(cluster) != null) {
            return all.send(
                    all.originOf(cluster),
                    "DELETE",
                    QueryString.with(call.path(), "follower", cluster),
                    null,
                    call.actor(),
                    DatabaseDetails.class);
        }
        SessionWork<DatabaseDetails> work =
                session -> {
                    new CredentialChanges(session).detach(name, application, prefix, follower);
                    return requests.show(session, name);
                };
        return requests.routeChange(call, name, DatabaseDetails.class, work);
    }

    /// Switches a database to new logins, or ends the grace period of the previous ones.
    ///
    /// @param cluster the cluster of the database. A host cluster finds it by default.
    @Post("/databases/{name}/rotate")
    @RequiresRole(AccessRole.ADMIN)
    DatabaseDetails rotateDatabase(
            Caller caller,
            HttpRequest<?> http,
            String name,
            @Body RotationRequest request,
            @QueryValue("cluster") @Nullable String cluster) {
        Duration grace =
                DatabaseRequests.duration(
                        "grace", request.grace(), CredentialChanges.DEFAULT_GRACE);
        SessionWork<DatabaseDetails> work =
                session -> {
                    var changes = new CredentialChanges(session);
                    if (Boolean.TRUE.equals(request.finish())) {
                        changes.finishRotation(name, request.application());
                    } else {
                        boolean force = Boolean.TRUE.equals(request.force());
                        changes.rotate(name, request.application(), grace, force);
                    }
                    return requests.show(session, name);
                };
        return requests.routeChange(
                new DatabaseCall(caller, http, cluster, request),
                name,
                DatabaseDetails.class,
                work);
    }

    private static DatabaseRequests.VariablesWork attachment(
            String name, AttachmentRequest request, @Nullable String follower) {
        return (session, strings) -> {
            Credential attached = new CredentialChanges(session).attach(name, request, follower);
            return new DatabaseReader(session)
                    .connection(session.catalog().get(name), List.of(attached), strings);
        };
    }
}
