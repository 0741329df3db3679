package io.tamada.features.databases.connection;

import io.tamada.features.databases.model.ConnectionVariable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The drivers for which Tamada prints a URL, or code if no URL can make the driver find the
/// primary. No URL suits them all: node-postgres takes one host, and asyncpg and pgx send
/// parameters that they do not know to the server.
public enum ClientDriver {
    LIBPQ,
    PSYCOPG,
    JDBC,
    NODE_POSTGRES,
    ASYNCPG,
    PGX,
    /// The code for pgx has a name of its own, because scripts expect a URL for [#PGX].
    PGXPOOL;

    /// asyncpg knows the second one only from 0.28 on.
    private static final String UNKNOWN_TO_ASYNCPG = "connect_timeout|target_session_attrs";

    private static final String UNPREPARED = "&prepareThreshold=0";

    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// Accepts the labels in either case, with hyphens or underscores, and other usual names.
    public static @Nullable ClientDriver named(String text) {
        String name = text.strip().toLowerCase(Locale.ROOT).replace('_', '-');
        return switch (name) {
            case "psql", "psycopg2" -> LIBPQ;
            case "psycopg3" -> PSYCOPG;
            case "hikari", "hikaricp", "pgjdbc" -> JDBC;
            case "node", "pg" -> NODE_POSTGRES;
            default ->
                    Stream.of(values())
                            .filter(it -> it.label().equals(name))
                            .findFirst()
                            .orElse(null);
        };
    }

    private static boolean isDirect(ConnectionDocument document, String variable) {
        return !document.reserves(variable);
    }

    private static boolean isPatient(ConnectionDocument document, String variable) {
        return isDirect(document, variable)
                || LibpqUrl.parse(Objects.requireNonNull(document.variables().get(variable)))
                        .isPatient();
    }

    /// A proxy may route to the poolers, and then has other hosts than the direct URL.
    private static boolean mayBePooled(ConnectionDocument document, String variable) {
        String direct =
                document.variables()
                        .get(
                                ConnectionVariable.directUrlOf(
                                        variable, document.variables().keySet()));
        return !isDirect(document, variable)
                && (direct == null
                        || !LibpqUrl.parse(direct)
                                .hosts()
                                .equals(plain(document, variable).hosts()));
    }

    private static LibpqUrl plain(ConnectionDocument document, String variable) {
        return LibpqUrl.parse(Objects.requireNonNull(document.variables().get(variable)))
                .withoutTimeouts();
    }

    /// Returns the variable's URL for this driver, or null if the driver needs code.
    public @Nullable String url(ConnectionDocument document, String variable) {
        LibpqUrl url = plain(document, variable);
        boolean isPooled = mayBePooled(document, variable);
        String jdbc = Objects.requireNonNull(document.jdbcUrls().get(variable));
        boolean isSingle = url.hosts().size() == 1;
        return switch (this) {
            case LIBPQ -> LibpqUrl.withTimeouts(url.text(), isPatient(document, variable));
            case PSYCOPG -> isSingle ? LIBPQ.url(document, variable) : null;
            // PgBouncer before 1.21 does not support named prepared statements.
            case PGX -> url.text() + (isPooled ? "&default_query_exec_mode=cache_describe" : "");
            case JDBC ->
                    jdbc
                            + (isPooled && !jdbc.contains(UNPREPARED) ? UNPREPARED : "")
                            + "&tcpKeepAlive=true"
                            + (isPatient(document, variable) ? JdbcJar.PATIENT : "");
            case NODE_POSTGRES -> isSingle ? url.text() : null;
            case PGXPOOL -> null;
            case ASYNCPG -> isSingle && !isPooled ? url.without(UNKNOWN_TO_ASYNCPG).text() : null;
        };
    }

    public String urlOrExample(ConnectionDocument document, String variable) {
        return Objects.requireNonNullElseGet(
                url(document, variable), () -> example(document, variable));
    }

    /// Returns code that connects, or the URL for a driver that needs nothing else.
    public String example(ConnectionDocument document, String variable) {
        LibpqUrl url = plain(document, variable);
        int timeoutMillis = LibpqUrl.timeoutMillis(isPatient(document, variable));
        return switch (this) {
            case LIBPQ, JDBC, PGX -> Objects.requireNonNull(url(document, variable));
            case PSYCOPG ->
                    DriverCode.psycopg(
                            url.singles().stream()
                                    .map(single ->
                                            LibpqUrl.withTimeouts(
                                                    single, isPatient(document, variable)))
                                    .toList(),
                            mayBePooled(document, variable) ? ", prepare_threshold=None" : "");
            case NODE_POSTGRES -> DriverCode.nodePostgres(url, timeoutMillis);
            case PGXPOOL -> DriverCode.pgxpool(PGX.example(document, variable), timeoutMillis);
            case ASYNCPG ->
                    DriverCode.asyncpg(
                            url.without(UNKNOWN_TO_ASYNCPG),
                            url.needsPrimary(),
                            mayBePooled(document, variable) ? 0 : 100,
                            timeoutMillis);
        };
    }

    /// Returns what the user of [#urlOrExample] has to know.
    public List<String> notes(ConnectionDocument document, String variable) {
        List<String> notes = new ArrayList<>();
        boolean isPooled = mayBePooled(document, variable);
        boolean isUrl = url(document, variable) != null;
        switch (this) {
            case JDBC -> notes.add(JdbcJar.note());
            case NODE_POSTGRES -> {
                if (isUrl) {
                    notes.add(
                            "Also pass keepAlive: true and keepAliveInitialDelayMillis: 1000, so that the driver notices at once when the address moves.");
                }
                if (isPooled) {
                    notes.add("With PgBouncer before 1.21, give no query a name.");
                }
            }
            case PSYCOPG -> {
                if (isUrl && isPooled) {
                    notes.add(
                            "With PgBouncer before 1.21, also pass prepare_threshold=None to psycopg 3.");
                }
            }
            case PGX ->
                    notes.add(
                            "With this URL alone, pgx can wait many minutes for a machine that has lost power. For code that notices it within seconds, run tamada db url DATABASE --for pgxpool.");
            case LIBPQ, ASYNCPG, PGXPOOL -> {}
        }
        if (isUrl && (this == NODE_POSTGRES || this == ASYNCPG)) {
            notes.add(
                    "If the address is a Kubernetes service or a load balancer that keeps the connections of a failed machine open, the driver can wait many minutes with this URL. For code that notices the failure within seconds, run tamada db url DATABASE --for %s --code."
                            .formatted(label()));
        }
        return notes;
    }

    /// Returns the advice for an application that accepts only a URL; empty if the cluster has one
    /// address.
    public static List<String> proxyNotes(ConnectionDocument document, String variable) {
        return plain(document, variable).hosts().size() == 1
                ? List.of()
                : List.of(
                        "If the application cannot be changed, or its driver accepts only one host, run HAProxy on the application's machine, and connect to that. See tamada config haproxy --help.");
    }
}
