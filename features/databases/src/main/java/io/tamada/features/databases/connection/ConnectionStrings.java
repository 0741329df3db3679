package io.tamada.features.databases.connection;

import io.tamada.core.net.HostPort;
import io.tamada.features.databases.connection.ClientRoutes.ClientRoute;
import io.tamada.features.databases.model.ConnectionVariable;
import io.tamada.platform.http.UrlText;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Composes the URLs and variables of a credential.
public record ConnectionStrings(ClientRoutes routes, ClientTls tls) {

    /// Without a timeout, a machine that is powered off blocks every new connection for minutes.
    private static final String CONNECT_TIMEOUT_SECONDS = "3";

    /// Part of the note that a user no longer needs after naming a driver.
    public static final String DRIVER_ADVICE = "--for DRIVER";

    /// A login with its password in clear text.
    public record PlainLogin(String user, String password) {

        @Override
        public String toString() {
            return user;
        }
    }

    /// @param writer null for a read-only attachment.
    /// @param tcpTimeouts whether the URLs for the application get the TCP parameters of libpq.
    public ConnectionDocument document(
            String database,
            String prefix,
            @Nullable PlainLogin writer,
            PlainLogin reader,
            boolean tcpTimeouts) {
        PlainLogin main = writer == null ? reader : writer;
        ClientRoute route = writer == null ? routes.read() : routes.write();
        ClientRoute direct = writer == null ? routes.directForReaders() : routes.direct();
        Map<ConnectionVariable, String> values = new EnumMap<>(ConnectionVariable.class);
        values.put(ConnectionVariable.URL, url(database, main, route));
        values.put(ConnectionVariable.READ_ONLY_URL, url(database, reader, routes.read()));
        if (tcpTimeouts) {
            values.replaceAll((_, url) -> LibpqUrl.withTimeouts(url, routes.namesOnlyNode()));
        }
        values.put(
                ConnectionVariable.DIRECT_URL,
                LibpqUrl.withTimeouts(url(database, main, direct), /* isPatient= */ true));
        values.put(ConnectionVariable.HOST, route.single().host());
        values.put(ConnectionVariable.PORT, Integer.toString(route.single().port()));
        values.put(ConnectionVariable.HOSTS, hosts(route));
        values.put(ConnectionVariable.NAME, database);
        values.put(ConnectionVariable.USER, main.user());
        values.put(ConnectionVariable.PASSWORD, main.password());
        values.put(ConnectionVariable.SSLMODE, tls.mode());
        if (tls.caFile() != null) {
            values.put(ConnectionVariable.SSLROOTCERT, tls.caFile());
        }
        Map<String, String> variables = new LinkedHashMap<>();
        values.forEach((variable, value) -> variables.put(variable.nameWith(prefix), value));
        Map<String, String> jdbc = new LinkedHashMap<>();
        jdbc.put(ConnectionVariable.URL.nameWith(prefix), jdbcUrl(database, main, route));
        jdbc.put(
                ConnectionVariable.READ_ONLY_URL.nameWith(prefix),
                jdbcUrl(database, reader, routes.read()));
        jdbc.put(ConnectionVariable.DIRECT_URL.nameWith(prefix), jdbcUrl(database, main, direct));
        List<String> notes = new ArrayList<>(List.of(tls.note()));
        notes.add(
                "%s, run tamada db url %s %s."
                        .formatted(
                                tcpTimeouts
                                        ? "The URLs are for libpq, and for psycopg from 3.1.13 on. For an earlier psycopg, JDBC, node-postgres, asyncpg or pgx"
                                        : "These URLs do not notice a machine that has lost power. For one that does",
                                database,
                                DRIVER_ADVICE));
        if (route.hosts().size() > 1 && route.kind() != ClientRoutes.RouteKind.PROXY) {
            notes.add(singleHostNote(prefix, route));
        }
        var plain = new ConnectionDocument(variables, jdbc, null, tls.caCertificate(), notes);
        Map<String, String> drivers = new LinkedHashMap<>();
        for (ClientDriver driver : ClientDriver.values()) {
            drivers.put(
                    driver.label(), driver.example(plain, ConnectionVariable.URL.nameWith(prefix)));
        }
        return new ConnectionDocument(variables, jdbc, drivers, tls.caCertificate(), notes);
    }

    private static String singleHostNote(String prefix, ClientRoute route) {
        return (route.kind() == ClientRoutes.RouteKind.POOLERS
                                ? "%s follows a failover, but only while that node is up."
                                : "%s is one node, and does not follow a failover.")
                        .formatted(ConnectionVariable.HOST.nameWith(prefix))
                + " With a driver that accepts only one host, try each host of %s, or give the cluster one address."
                        .formatted(ConnectionVariable.HOSTS.nameWith(prefix));
    }

    private String url(String database, PlainLogin login, ClientRoute route) {
        List<String> parameters = new ArrayList<>();
        switch (route.choice()) {
            case PRIMARY -> parameters.add("target_session_attrs=read-write");
            case PREFER_STANDBY -> parameters.add("target_session_attrs=prefer-standby");
            case ANY -> {}
        }
        parameters.add("connect_timeout=" + CONNECT_TIMEOUT_SECONDS);
        return "postgresql://%s:%s@%s/%s?%s"
                .formatted(
                        login.user(), login.password(), hosts(route), database, query(parameters));
    }

    private String jdbcUrl(String database, PlainLogin login, ClientRoute route) {
        List<String> parameters =
                new ArrayList<>(List.of("user=" + login.user(), "password=" + login.password()));
        switch (route.choice()) {
            case PRIMARY -> parameters.add("targetServerType=primary");
            case PREFER_STANDBY -> parameters.add("targetServerType=preferSecondary");
            case ANY -> {}
        }
        parameters.add("connectTimeout=" + CONNECT_TIMEOUT_SECONDS);
        if (route.kind() == ClientRoutes.RouteKind.POOLERS) {
            // PgBouncer before 1.21 does not support named prepared statements.
            parameters.add("prepareThreshold=0");
        }
        return "jdbc:postgresql://%s/%s?%s".formatted(hosts(route), database, query(parameters));
    }

    private String query(List<String> parameters) {
        return String.join("&", parameters)
                + "&sslmode="
                + tls.mode()
                + (tls.caFile() == null ? "" : "&sslrootcert=" + UrlText.path(tls.caFile()));
    }

    private static String hosts(ClientRoute route) {
        return route.hosts().stream().map(HostPort::toString).collect(Collectors.joining(","));
    }
}
