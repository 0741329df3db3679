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
import io.tamada.features.databases.model.PendingDrop;
import io.tamada.features.databases.report.DatabaseDetails;
import io.tamada.features.databases.report.DatabaseDetails.DropStatus;
import io.tamada.features.databases.report.DatabaseReader;
import io.tamada.features.databases.report.DatabaseSummary.DatabaseList;
import io.tamada.features.databases.report.DropRequest;
import io.tamada.features.databases.report.RotationRequest;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.Caller;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.RequiresAccess;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Manages databases and attachments. Every member accepts these requests, and passes them on to
/// the leader.
@Controller("/v1")
@RequiresAccess(AccessLevel.AUTHENTICATED)
final class DatabaseController {

    private static final Duration MAX_DURATION = Duration.ofDays(365);

    private interface VariablesWork {
        ConnectionDocument run(ChangeSession session, ConnectionStrings strings)
                throws SqlFailure, SecretStoreException;
    }

    private final RunningFeatures features;

    DatabaseController(RunningFeatures features) {
        this.features = features;
    }

    /// Lists the databases with their size, their connections and the attached applications.
    @Get("/databases")
    DatabaseList listDatabases(Caller caller, HttpRequest<?> http) {
        return read(caller, http, DatabaseList.class, it -> new DatabaseReader(it).list());
    }

    /// Creates or adopts a database, and returns its variables. Repeating the request changes
    /// nothing.
    ///
    /// @param caFile the path of the CA certificate on the application's machine.
    @Post("/databases")
    ConnectionDocument createDatabase(
            Caller caller,
            HttpRequest<?> http,
            @Body DatabaseRequest request,
            @QueryValue("ca_file") @Nullable String caFile) {
        VariablesWork work =
                (session, strings) -> {
                    ManagedDatabase database = new DatabaseCreator(session).create(request);
                    return new DatabaseReader(session)
                            .connection(database, List.of(database.ownCredential()), strings);
                };
        return change(caller, http, request, ConnectionDocument.class, variables(caFile, work));
    }

    /// Shows a database, its logins, and the clients that use them.
    @Get("/databases/{name}")
    DatabaseDetails showDatabase(Caller caller, HttpRequest<?> http, String name) {
        return read(caller, http, DatabaseDetails.class, it -> show(it, name));
    }

    /// Returns the variables of a database, including its passwords.
    ///
    /// @param application returns those of this application's attachment instead.
    /// @param caFile the path of the CA certificate on the application's machine.
    @Get("/databases/{name}/variables")
    ConnectionDocument getDatabaseVariables(
            Caller caller,
            HttpRequest<?> http,
            String name,
            @QueryValue("application") @Nullable String application,
            @QueryValue("ca_file") @Nullable String caFile) {
        VariablesWork work =
                (session, strings) -> {
                    ManagedDatabase database = session.catalog().get(name).requireUsable();
                    List<Credential> credentials =
                            application == null
                                    ? List.of(database.ownCredential())
                                    : CredentialChanges.attachments(database, application, null);
                    return new DatabaseReader(session).connection(database, credentials, strings);
                };
        return read(caller, http, ConnectionDocument.class, variables(caFile, work));
    }

    /// Returns the variables of all attachments of an application, including their passwords.
    ///
    /// @param caFile the path of the CA certificate on the application's machine.
    @Get("/applications/{application}/variables")
    ConnectionDocument getApplicationVariables(
            Caller caller,
            HttpRequest<?> http,
            String application,
            @QueryValue("ca_file") @Nullable String caFile) {
        VariablesWork work =
                (session, strings) -> new DatabaseReader(session).variables(application, strings);
        return read(caller, http, ConnectionDocument.class, variables(caFile, work));
    }

    /// Gives an application its own logins, and returns its new variables. Repeating the request
    /// changes nothing.
    ///
    /// @param caFile the path of the CA certificate on the application's machine.
    @Post("/databases/{name}/attachments")
    ConnectionDocument attachDatabase(
            Caller caller,
            HttpRequest<?> http,
            String name,
            @Body AttachmentRequest request,
            @QueryValue("ca_file") @Nullable String caFile) {
        VariablesWork work =
                (session, strings) -> {
                    Credential attached = new CredentialChanges(session).attach(name, request);
                    return new DatabaseReader(session)
                            .connection(session.catalog().get(name), List.of(attached), strings);
                };
        return change(caller, http, request, ConnectionDocument.class, variables(caFile, work));
    }

    /// Revokes the logins of an application, and ends its sessions.
    ///
    /// @param prefix removes only the attachment with this prefix.
    @Delete("/databases/{name}/attachments/{application}")
    DatabaseDetails detachDatabase(
            Caller caller,
            HttpRequest<?> http,
            String name,
            String application,
            @QueryValue("prefix") @Nullable String prefix) {
        SessionWork<DatabaseDetails> work =
                session -> {
                    new CredentialChanges(session).detach(name, application, prefix);
                    return show(session, name);
                };
        return change(caller, http, null, DatabaseDetails.class, work);
    }

    /// Switches a database to new logins, or ends the grace period of the previous ones.
    @Post("/databases/{name}/rotate")
    DatabaseDetails rotateDatabase(
            Caller caller, HttpRequest<?> http, String name, @Body RotationRequest request) {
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
        return change(caller, http, request, DatabaseDetails.class, work);
    }

    /// Disables a database. The leader drops it after a backup and the delay.
    @Post("/databases/{name}/drop")
    DropStatus dropDatabase(
            Caller caller, HttpRequest<?> http, String name, @Body DropRequest request) {
        Duration delay = duration("delay", request.delay(), PendingDrop.DEFAULT_DELAY);
        SessionWork<DropStatus> work =
                session -> {
                    DatabaseReconciliation term = feature().reconciler().term();
                    if (term != null) {
                        term.postponeOverdueOnce(session);
                    }
                    var remover = new DatabaseRemover(session);
                    ManagedDatabase disabled =
                            remover.disable(name, delay, !Boolean.FALSE.equals(request.backup()));
                    PendingDrop pending = remover.advance(disabled);
                    return pending == null
                            ? new DropStatus(DropStatus.DROPPED, session.site().now(), null, null)
                            : DropStatus.of(pending);
                };
        return change(caller, http, request, DropStatus.class, work);
    }

    /// Enables a disabled database, and cancels its drop.
    @Post("/databases/{name}/undrop")
    DatabaseDetails undropDatabase(Caller caller, HttpRequest<?> http, String name) {
        SessionWork<DatabaseDetails> work =
                session -> {
                    new DatabaseRemover(session).enable(name);
                    return show(session, name);
                };
        return change(caller, http, Map.of(), DatabaseDetails.class, work);
    }

    private DatabaseDetails show(ChangeSession session, String name) throws SqlFailure {
        return new DatabaseReader(session).show(name, feature().member());
    }

    /// The addresses and the path are checked before the work changes anything.
    private SessionWork<ConnectionDocument> variables(@Nullable String caFile, VariablesWork work) {
        return session -> {
            LeaderService service = feature().service();
            ConnectionStrings strings = service.strings(session, caFile);
            return work.run(session, strings).noting(service.warnings(strings));
        };
    }

    private <T> T read(Caller caller, HttpRequest<?> http, Class<T> type, SessionWork<T> work) {
        DatabasesFeature feature = feature();
        return feature.onLeader(
                caller, http, null, type, () -> feature.service().read(caller.actor(), work));
    }

    private <T> T change(
            Caller caller,
            HttpRequest<?> http,
            @Nullable Object body,
            Class<T> type,
            SessionWork<T> work) {
        DatabasesFeature feature = feature();
        return feature.onLeader(
                caller,
                http,
                body,
                type,
                () -> {
                    try {
                        return feature.service().change(caller.actor(), work);
                    } finally {
                        feature.reconciler().wake();
                    }
                });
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
