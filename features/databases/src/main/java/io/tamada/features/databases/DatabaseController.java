package io.tamada.features.databases;

import io.micronaut.http.HttpRequest;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Delete;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.annotation.QueryValue;
import io.tamada.core.time.Durations;
import io.tamada.dcs.secret.SecretStoreException;
import io.tamada.features.api.RunningFeatures;
import io.tamada.features.databases.change.CatalogTransfer;
import io.tamada.features.databases.change.ChangeSession;
import io.tamada.features.databases.change.ChangeSession.SessionWork;
import io.tamada.features.databases.change.CredentialChanges;
import io.tamada.features.databases.change.DatabaseCreator;
import io.tamada.features.databases.change.DatabaseReconciliation;
import io.tamada.features.databases.change.DatabaseRemover;
import io.tamada.features.databases.connection.ConnectionDocument;
import io.tamada.features.databases.connection.ConnectionStrings;
import io.tamada.features.databases.model.AttachmentRequest;
import io.tamada.features.databases.model.Credential;
import io.tamada.features.databases.model.DatabaseRequest;
import io.tamada.features.databases.model.ManagedDatabase;
import io.tamada.features.databases.model.NameRule;
import io.tamada.features.databases.model.PendingDrop;
import io.tamada.features.databases.model.QueryString;
import io.tamada.features.databases.report.DatabaseDetails;
import io.tamada.features.databases.report.DatabaseDetails.DropStatus;
import io.tamada.features.databases.report.DatabaseReader;
import io.tamada.features.databases.report.DatabaseSummary.DatabaseList;
import io.tamada.features.databases.report.DropRequest;
import io.tamada.features.databases.report.RotationRequest;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.AccessRole;
import io.tamada.rest.api.Caller;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.RequiresAccess;
import io.tamada.rest.api.RequiresRole;
import io.tamada.rest.api.RevealsPassword;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Manages databases and attachments. Every member accepts these requests, and passes them on to
/// the leader. A host cluster also serves the databases of its dedicated clusters.
@Controller("/v1")
@RequiresAccess(AccessLevel.AUTHENTICATED)
final class DatabaseController {

    private static final Duration MAX_DURATION = Duration.ofDays(365);

    /// @param operation the ID of the operation of the host; absent to withdraw the permission.
    record RemovalPermit(@Nullable String operation) {}

    private interface VariablesWork {
        ConnectionDocument run(ChangeSession session, ConnectionStrings strings)
                throws SqlFailure, SecretStoreException;
    }

    private final RunningFeatures features;

    DatabaseController(RunningFeatures features) {
        this.features = features;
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
        HostDatabases all = cluster == null ? null : router().open(wantsAll ? null : cluster);
        if (all == null || cluster == null) {
            return read(call, DatabaseList.class, it -> new DatabaseReader(it).list());
        }
        return wantsAll ? all.list() : router().relay(all, cluster, call, DatabaseList.class);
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
        VariablesWork work =
                (session, strings) -> {
                    var creator = new DatabaseCreator(session);
                    ManagedDatabase database = creator.create(request);
                    if ("true".equals(dedicated)) {
                        creator.dedicate(database);
                    }
                    return new DatabaseReader(session)
                            .connection(database, List.of(database.ownCredential()), strings);
                };
        return routeChange(
                call, request.name(), ConnectionDocument.class, variables(call, caFile, work));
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
        return routeRead(
                new DatabaseCall(caller, http, cluster, null),
                name,
                DatabaseDetails.class,
                it -> show(it, name));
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
        VariablesWork work =
                (session, strings) -> {
                    ManagedDatabase database = session.catalog().get(name).requireUsable();
                    Credential own = database.ownCredential();
                    List<Credential> credentials =
                            application == null
                                    ? List.of(
                                            feature().isStandbyCluster()
                                                    ? own.withWriter(null)
                                                    : own)
                                    : CredentialChanges.attachments(
                                            database,
                                            application,
                                            prefix,
                                            session.site().identity()::owns);
                    return new DatabaseReader(session).connection(database, credentials, strings);
                };
        return routeRead(call, name, ConnectionDocument.class, variables(call, caFile, work));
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
        VariablesWork work =
                (session, strings) -> new DatabaseReader(session).variables(application, strings);
        Supplier<ConnectionDocument> local =
                () -> read(call, ConnectionDocument.class, variables(call, caFile, work));
        HostDatabases all = router().open(cluster);
        if (all == null) {
            return local.get();
        }
        Function<String, ConnectionDocument> from =
                it ->
                        it.equals(router().own())
                                ? local.get()
                                : router().relay(all, it, call, ConnectionDocument.class);
        return cluster == null
                ? feature()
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
                (checked, place) -> {
                    VariablesWork work =
                            (session, strings) -> {
                                Credential attached =
                                        new CredentialChanges(session).attach(name, checked, place);
                                return new DatabaseReader(session)
                                        .connection(
                                                session.catalog().get(name),
                                                List.of(attached),
                                                strings);
                            };
                    return change(call, ConnectionDocument.class, variables(call, caFile, work));
                };
        if (router().open() != null) {
            return feature()
                    .onLeader(
                            call,
                            ConnectionDocument.class,
                            () -> router().attach(call, name, request, local));
        }
        return router().route(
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
        HostDatabases all = cluster == null ? null : router().open(cluster);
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
                    return show(session, name);
                };
        return routeChange(call, name, DatabaseDetails.class, work);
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
        Duration grace = duration("grace", request.grace(), CredentialChanges.DEFAULT_GRACE);
        SessionWork<DatabaseDetails> work =
                session -> {
                    var changes = new CredentialChanges(session);
                    if (Boolean.TRUE.equals(request.finish())) {
                        changes.finishRotation(name, request.application());
                    } else {
                        boolean force = Boolean.TRUE.equals(request.force());
                        changes.rotate(name, request.application(), grace, force);
                    }
                    return show(session, name);
                };
        return routeChange(
                new DatabaseCall(caller, http, cluster, request),
                name,
                DatabaseDetails.class,
                work);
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
        Duration delay = duration("delay", request.delay(), PendingDrop.DEFAULT_DELAY);
        HostDatabases all = router().open(cluster);
        String other = all == null ? null : ClusterRouter.clusterOf(all, call, name);
        if (all != null && other != null) {
            // The other cluster would refuse the name of the host.
            DropRequest relayed =
                    router().own().equals(request.confirm())
                            ? new DropRequest(request.delay(), request.backup(), null)
                            : request;
            return feature()
                    .drops()
                    .startIfDue(
                            other,
                            name,
                            router().relay(
                                            all,
                                            other,
                                            new DatabaseCall(caller, http, cluster, relayed),
                                            DropStatus.class),
                            call.actor());
        }
        SessionWork<DropStatus> work =
                session -> {
                    var remover = new DatabaseRemover(session);
                    String own = session.site().identity().cluster();
                    if (remover.removesCluster(session.catalog().get(name))
                            && !own.equals(request.confirm())) {
                        throw new ProblemException(
                                409,
                                DropRequest.CONFIRMATION_REQUIRED,
                                "Dropping the database %s destroys the cluster %s. Confirm this with the name of the cluster."
                                        .formatted(name, own));
                    }
                    DropRequest.checkConfirmation(request.confirm(), name, List.of(own));
                    DatabaseReconciliation term = feature().reconciler().term();
                    if (term != null) {
                        term.postponeOverdueOnce(session);
                    }
                    ManagedDatabase disabled =
                            remover.disable(name, delay, !Boolean.FALSE.equals(request.backup()));
                    PendingDrop pending = remover.advance(disabled);
                    return pending == null
                            ? DropStatus.dropped(session.site().now(), null)
                            : DropStatus.of(pending);
                };
        return change(call, DropStatus.class, work);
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
                    return show(session, name);
                };
        return routeChange(
                new DatabaseCall(caller, http, cluster, Map.of()),
                name,
                DatabaseDetails.class,
                work);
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
                    return show(session, name);
                };
        return change(new DatabaseCall(caller, http, null, request), DatabaseDetails.class, work);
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
        return feature()
                .onLeader(
                        call,
                        DatabaseList.class,
                        () -> feature().service().exclusively(call.actor(), work));
    }

    private DatabaseDetails show(ChangeSession session, String name) throws SqlFailure {
        return new DatabaseReader(session).show(name, feature().member());
    }

    /// The addresses and the path are checked before the work changes anything.
    private SessionWork<ConnectionDocument> variables(
            DatabaseCall call, @Nullable String caFile, VariablesWork work) {
        return session -> {
            LeaderService service = feature().service();
            ConnectionStrings strings = service.strings(session, call.caFile(caFile));
            return work.run(session, strings).noting(service.warnings(strings));
        };
    }

    private <T> T routeRead(DatabaseCall call, String name, Class<T> type, SessionWork<T> work) {
        return router().route(call, name, type, () -> read(call, type, work));
    }

    private <T> T routeChange(DatabaseCall call, String name, Class<T> type, SessionWork<T> work) {
        return router().route(call, name, type, () -> change(call, type, work));
    }

    private <T> T read(DatabaseCall call, Class<T> type, SessionWork<T> work) {
        DatabasesFeature feature = feature();
        Supplier<T> read = () -> feature.service().read(call.actor(), work);
        return feature.isStandbyCluster() ? read.get() : feature.onLeader(call, type, read);
    }

    private <T> T change(DatabaseCall call, Class<T> type, SessionWork<T> work) {
        DatabasesFeature feature = feature();
        return feature.onLeader(
                call,
                type,
                () -> {
                    try {
                        return feature.service().change(call.actor(), work);
                    } finally {
                        feature.reconciler().wake();
                    }
                });
    }

    private ClusterRouter router() {
        return feature().router();
    }

    private DatabasesFeature feature() {
        return features.get(DatabasesFeature.class);
    }

    private static Duration duration(String field, @Nullable String text, Duration usual) {
        Duration parsed = text == null ? usual : Durations.parse(text);
        if (parsed == null || parsed.compareTo(MAX_DURATION) > 0) {
            throw ProblemException.invalidRequest(
                    "%s: found '%.40s', expected a duration of at most 365 days, such as 30min or 24h"
                            .formatted(field, text));
        }
        return parsed;
    }
}
