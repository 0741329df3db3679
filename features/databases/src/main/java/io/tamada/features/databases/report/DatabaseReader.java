package io.tamada.features.databases.report;

import io.tamada.dcs.secret.SecretStoreException;
import io.tamada.features.databases.catalog.DisabledOwner;
import io.tamada.features.databases.change.ChangeSession;
import io.tamada.features.databases.connection.ConnectionDocument;
import io.tamada.features.databases.connection.ConnectionStrings;
import io.tamada.features.databases.model.Attachment;
import io.tamada.features.databases.model.CatalogSite;
import io.tamada.features.databases.model.ConnectionVariable;
import io.tamada.features.databases.model.Credential;
import io.tamada.features.databases.model.ManagedDatabase;
import io.tamada.features.databases.model.NameRule;
import io.tamada.features.databases.report.DatabaseDetails.LoginClient;
import io.tamada.features.databases.report.DatabaseDetails.LoginDetails;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import io.tamada.rest.api.ProblemException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Reads the state of the databases. It needs one connection, however many databases there are.
public final class DatabaseReader {

    private static final String DATABASES =
            """
            SELECT datname, pg_get_userbyid(datdba), coalesce(pg_database_size(d.oid), 0), coalesce(sessions, 0), datistemplate
              FROM pg_database d
              LEFT JOIN (SELECT datid, count(*) AS sessions FROM pg_stat_activity
                          WHERE backend_type = 'client backend' AND usename NOT IN ('tamada_pooler')
                            AND application_name <> 'tamada' GROUP BY datid) a ON a.datid = d.oid
             WHERE datname <> 'postgres' AND
            """;

    private final ChangeSession session;

    public DatabaseReader(ChangeSession session) {
        this.session = session;
    }

    public DatabaseSummary.DatabaseList list() throws SqlFailure {
        return new DatabaseSummary.DatabaseList(
                summaries(session.catalog().all(), "true"), List.of());
    }

    /// @param member the name of this member.
    public DatabaseDetails show(String name, String member) throws SqlFailure {
        ManagedDatabase database = session.catalog().get(name);
        String query =
                """
                SELECT usename, coalesce(host(client_addr), 'local'), application_name, count(*)
                  FROM pg_stat_activity WHERE usename IN %s GROUP BY 1, 2, 3 ORDER BY 1, 2, 3 LIMIT 200
                """
                        .formatted(ChangeSession.list(database.loginRoles()));
        Map<String, List<SqlRow>> clients = new TreeMap<>(session.site().queryStandbys(query));
        clients.put(member, session.sql().rows(query));
        List<LoginDetails> logins = new ArrayList<>();
        for (Credential credential : database.credentials()) {
            for (Credential.LoginPair pair : credential.logins()) {
                logins.add(login(credential, pair, pair.current(), clients));
                if (pair.previous() != null) {
                    logins.add(login(credential, pair, pair.previous(), clients));
                }
            }
        }
        return new DatabaseDetails(
                summaries(List.of(database), "datname = " + SqlSession.literal(name)).getFirst(),
                database.createdAt(),
                database.adopted(),
                session.site().settings().declares(name),
                logins,
                database.drop() == null ? null : DatabaseDetails.DropStatus.of(database.drop()));
    }

    /// Returns the variables of the credentials.
    public ConnectionDocument connection(
            ManagedDatabase database, List<Credential> credentials, ConnectionStrings strings)
            throws SqlFailure, SecretStoreException {
        List<ConnectionDocument> documents = new ArrayList<>();
        for (Credential credential : credentials) {
            documents.add(
                    strings.document(
                            database.name(),
                            credential.prefix(),
                            credential.writer() == null
                                    ? null
                                    : plain(database, credential.writer()),
                            plain(database, credential.reader()),
                            Objects.requireNonNullElse(credential.tcpTimeouts(), false)));
        }
        ConnectionDocument all = documents.stream().reduce(ConnectionDocument::plus).orElseThrow();
        for (SharedOwner shared : SharedOwner.findAmong(session.sql(), List.of(database))) {
            all =
                    all.noting(
                            List.of(
                                    "%s. To separate them, %s."
                                            .formatted(shared.problem(), SharedOwner.REMEDY)));
        }
        boolean isOpenToAll =
                session.sql()
                        .finds(
                                "SELECT FROM pg_database WHERE datname = ? AND has_database_privilege('public', oid, 'CONNECT')",
                                database.name());
        return isOpenToAll
                ? all.noting(
                        List.of(
                                "Every role can connect to the database %s, including the logins of other applications. To prevent that: REVOKE CONNECT ON DATABASE %s FROM PUBLIC"
                                        .formatted(
                                                database.name(),
                                                SqlSession.identifier(database.name()))))
                : all;
    }

    /// Returns the variables of all attachments of an application.
    public ConnectionDocument variables(String application, ConnectionStrings strings)
            throws SqlFailure, SecretStoreException {
        List<ConnectionDocument> documents = new ArrayList<>();
        var _ = NameRule.check("application", application);
        for (ManagedDatabase database : session.catalog().all()) {
            List<Credential> attached =
                    database.attachmentsOf(application).stream()
                            .filter(session.site().identity()::owns)
                            .toList();
            if (!attached.isEmpty()) {
                documents.add(connection(database, attached, strings));
            }
        }
        return documents.stream()
                .reduce(ConnectionDocument::plus)
                .orElseThrow(() ->
                        new ProblemException(
                                404,
                                "application_not_found",
                                "The application %1$s is attached to no database. Run tamada db attach DATABASE --app %1$s."
                                        .formatted(application)));
    }

    private ConnectionStrings.PlainLogin plain(ManagedDatabase database, Credential.LoginPair login)
            throws SqlFailure, SecretStoreException {
        String password = session.cipher().decrypt(login.current(), login.password());
        if (password == null) {
            throw new ProblemException(
                    409,
                    "password_unreadable",
                    "The password of %s still works, but cannot be printed, because it was encrypted when the cluster had another secret. To get new passwords, run tamada db rotate %s."
                            .formatted(login.current(), database.name()));
        }
        return new ConnectionStrings.PlainLogin(login.current(), password);
    }

    private LoginDetails login(
            Credential credential,
            Credential.LoginPair pair,
            String role,
            Map<String, List<SqlRow>> rowsByMember) {
        List<LoginClient> clients = new ArrayList<>();
        rowsByMember.forEach((member, rows) ->
                rows.stream()
                        .filter(row -> row.text(1).equals(role))
                        .map(row ->
                                new LoginClient(
                                        member, row.text(2), row.text(3), (int) row.number(4)))
                        .forEach(clients::add));
        boolean isCurrent = role.equals(pair.current());
        String earlier = credential.isInGracePeriod(session.site().now()) ? "previous" : "expired";
        return new LoginDetails(
                role,
                credential.application(),
                (pair.equals(credential.main())
                                ? ConnectionVariable.URL
                                : ConnectionVariable.READ_ONLY_URL)
                        .nameWith(credential.prefix()),
                pair.equals(credential.reader()),
                isCurrent ? "current" : earlier,
                isCurrent ? null : credential.previousValidUntil(),
                clients);
    }

    private List<DatabaseSummary> summaries(List<ManagedDatabase> managed, String condition)
            throws SqlFailure {
        SortedMap<String, DatabaseSummary> summaries = new TreeMap<>();
        CatalogSite site = session.site().identity();
        boolean isReplaced = session.site().changeover().isReplaced();
        Set<String> names = managed.stream().map(ManagedDatabase::name).collect(Collectors.toSet());
        for (SqlRow row : session.sql().rows(DATABASES + condition)) {
            // An owner can declare its database a template.
            if (row.isTrue(5) && !names.contains(row.text(1))) {
                continue;
            }
            summaries.put(
                    row.text(1),
                    new DatabaseSummary(
                            row.text(1),
                            row.text(2),
                            isReplaced ? "replaced" : "unmanaged",
                            row.number(3),
                            (int) row.number(4),
                            List.of(),
                            null,
                            site.cluster(),
                            List.of(),
                            List.of(),
                            /* dedicated= */ false,
                            /* copy= */ isReplaced));
        }
        for (ManagedDatabase database : managed) {
            DatabaseSummary present = summaries.get(database.name());
            List<Attachment> others =
                    database.attachments().stream()
                            .filter(it -> it.cluster() != null && !site.owns(it))
                            .map(it ->
                                    Attachment.of(
                                            it,
                                            database.name(),
                                            Objects.requireNonNull(it.cluster())))
                            .toList();
            boolean isOwn = site.owns(database.ownCredential());
            summaries.put(
                    database.name(),
                    new DatabaseSummary(
                                    database.name(),
                                    present == null || present.owner().equals(DisabledOwner.NAME)
                                            ? database.owner()
                                            : present.owner(),
                                    isReplaced ? "replaced" : state(database, present != null),
                                    present == null ? 0 : present.sizeBytes(),
                                    present == null ? 0 : present.connections(),
                                    List.of(),
                                    database.drop() == null ? null : database.drop().at(),
                                    site.cluster(),
                                    List.of(),
                                    others,
                                    database.dedicated() && isOwn,
                                    !isOwn)
                            .attachedTo(site.attachments(database)));
        }
        return List.copyOf(summaries.values());
    }

    private static String state(ManagedDatabase database, boolean exists) {
        if (database.drop() != null) {
            return "disabled";
        } else if (!database.ready()) {
            return database.isImporting() ? "importing" : "creating";
        }
        return exists ? "ready" : "missing";
    }
}
