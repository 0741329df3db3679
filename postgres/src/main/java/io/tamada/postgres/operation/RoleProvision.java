package io.tamada.postgres.operation;

import io.tamada.core.postgres.ServerStatus;
import io.tamada.platform.os.PosixKill;
import io.tamada.platform.process.CleanEnvironment;
import io.tamada.platform.process.CommandLine;
import io.tamada.platform.process.Tool;
import io.tamada.postgres.config.ConnInfo;
import io.tamada.postgres.config.LiveConfiguration.ServerRole;
import io.tamada.postgres.config.RewindPrivileges;
import io.tamada.postgres.hooks.CallbackWatch;
import io.tamada.postgres.server.InstanceParts;
import io.tamada.postgres.server.Postmaster;
import io.tamada.postgres.server.Sessions;
import io.tamada.postgres.server.Sessions.SessionKind;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.settings.InstanceSettings.BootstrapUser;
import io.tamada.postgres.settings.InstanceSettings.DatabaseRole;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.core.Utils;

/// Creates the roles that the cluster needs; after our own initdb also the users and the hook of
/// the bootstrap, in Patroni's order. On an adopted instance only what is missing is created, and
/// no password is changed.
public final class RoleProvision {

    private static final Duration RESPONSE_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration HOOK_LIMIT = Duration.ofHours(1);

    /// Keeps statements with passwords out of the server's log, and the bootstrap from waiting
    /// for standbys that do not exist yet.
    private static final List<String> QUIET =
            List.of(
                    "SET synchronous_commit TO local",
                    "SET log_statement TO none",
                    "SET log_min_duration_statement TO -1",
                    "SET log_min_error_statement TO log",
                    "SET log_duration TO off",
                    "SET log_parameter_max_length_on_error TO 0",
                    "SET pg_stat_statements.track_utility TO off");

    private enum ExistingRole {
        ALTERED,
        LEFT
    }

    private final InstanceParts instance;

    public RoleProvision(InstanceParts instance) {
        this.instance = instance;
    }

    public TaskResult run(RunningTask operation) throws IOException, InterruptedException {
        ServerStatus status = instance.monitor().status();
        if (status != null && status.inRecovery()) {
            return new TaskResult.Failed("cannot create roles: the server is not a primary");
        }
        InstanceSettings settings = instance.settings();
        DatabaseRole superuser = settings.roles().superuser();
        boolean bootstrap = instance.state().isBootstrapPending();
        try (Connection connection =
                instance.sessions().local(superuser, SessionKind.ORDINARY, RESPONSE_TIMEOUT)) {
            for (String statement : QUIET) {
                execute(connection, statement);
            }
            operation.progress("creating roles");
            DatabaseRole replication = settings.roles().replication();
            if (bootstrap) {
                // A client that can log in with the new password of the superuser expects that of
                // a copied replication role to work too, even while the hook runs.
                if (exists(connection, replication.name())) {
                    createRole(connection, replication, "REPLICATION", ExistingRole.ALTERED);
                }
                createRole(connection, superuser, "SUPERUSER", ExistingRole.ALTERED);
                String failure = runHook(operation, connection.getCatalog());
                if (failure != null) {
                    return operation.isCancelled()
                            ? TaskResult.CANCELLED
                            : new TaskResult.Failed(failure);
                }
            }
            ExistingRole existing = bootstrap ? ExistingRole.ALTERED : ExistingRole.LEFT;
            createRole(connection, replication, "REPLICATION", existing);
            DatabaseRole rewind = settings.roles().rewind();
            if (rewind != null && !rewind.name().equals(superuser.name())) {
                if (!rewind.name().equals(replication.name())) {
                    createRole(connection, rewind, "", existing);
                }
                allowRewind(connection, rewind);
            }
            if (bootstrap) {
                createUsers(connection);
                endBootstrap();
            }
            return TaskResult.DONE;
        } catch (SQLException failure) {
            return new TaskResult.Failed(
                    Sessions.explain(
                            failure, superuser, "superuser", instance.sessions().localAddress()));
        }
    }

    /// Creates one of the agent's own roles, or resets its password.
    public static void provide(Connection connection, DatabaseRole role, String attributes)
            throws SQLException {
        execute(connection, String.join(";", QUIET));
        createRole(connection, role, attributes, ExistingRole.ALTERED);
    }

    private void endBootstrap() throws IOException, InterruptedException {
        instance.state().bootstrapDone();
        Postmaster postmaster = instance.monitor().postmaster();
        if (instance.configuration().write(ServerRole.PRIMARY).changed() && postmaster != null) {
            postmaster.signal(PosixKill.SIGHUP);
        }
        ServerStatus status = instance.monitor().status();
        if (status != null) {
            instance.callbacks()
                    .answers(status.postmasterStart(), CallbackWatch.CallbackRole.PRIMARY);
        }
    }

    private static void allowRewind(Connection connection, DatabaseRole rewind)
            throws SQLException {
        for (String grant : RewindPrivileges.grants(rewind)) {
            execute(connection, grant);
        }
    }

    private void createUsers(Connection connection) throws SQLException {
        for (BootstrapUser user : instance.settings().bootstrap().users()) {
            createRole(
                    connection,
                    DatabaseRole.of(user.name(), user.password()),
                    String.join(" ", user.options()).toUpperCase(Locale.ROOT),
                    ExistingRole.ALTERED);
        }
    }

    private static void createRole(
            Connection connection, DatabaseRole role, String attributes, ExistingRole existing)
            throws SQLException {
        boolean exists = exists(connection, role.name());
        if (exists && existing == ExistingRole.LEFT) {
            return;
        }
        List<String> words = new ArrayList<>(List.of(attributes.split("\\s+", -1)));
        if (!words.contains("LOGIN") && !words.contains("NOLOGIN")) {
            words.add("LOGIN");
        }
        execute(
                connection,
                (exists ? "ALTER" : "CREATE")
                        + " ROLE "
                        + identifier(role.name())
                        + " WITH "
                        + String.join(" ", words));
        if (role.password() != null) {
            // The driver sends a verifier, in the form that password_encryption asks for.
            connection
                    .unwrap(PGConnection.class)
                    .alterUserPassword(role.name(), role.password().toCharArray(), null);
        }
    }

    private static boolean exists(Connection connection, String role) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows =
                        statement.executeQuery(
                                "SELECT FROM pg_catalog.pg_roles WHERE rolname = "
                                        + literal(role))) {
            return rows.next();
        }
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static String identifier(String name) throws SQLException {
        StringBuilder text = new StringBuilder();
        return Utils.escapeIdentifier(text, name).toString();
    }

    private static String literal(String value) throws SQLException {
        StringBuilder text = new StringBuilder("'");
        return Utils.escapeLiteral(text, value, true).append('\'').toString();
    }

    /// Runs the user's command with a keyword/value connection string as its last argument, as
    /// Patroni does.
    ///
    /// @param database an existing database.
    /// @return why the command failed, or null.
    private @Nullable String runHook(RunningTask operation, String database)
            throws IOException, InterruptedException {
        InstanceSettings settings = instance.settings();
        String hook = settings.bootstrap().postBootstrap();
        if (hook == null || hook.isBlank()) {
            return null;
        }
        operation.progress("running post_bootstrap");
        List<String> command = new ArrayList<>(CommandLine.split(hook));
        command.add(
                ConnInfo.forTool(
                        instance.sessions().localPlace(),
                        instance.forTools(settings.roles().superuser()),
                        null,
                        database));
        Path passfile = instance.passfile();
        Map<String, String> environment = CleanEnvironment.forServer();
        environment.put("PGPASSFILE", passfile.toString());
        environment.put("PGOPTIONS", "-c synchronous_commit=local -c statement_timeout=0");
        Tool.ToolResult result =
                operation.finish(
                        Tool.ofUser(
                                command, environment, instance.state().toolLog("post_bootstrap")),
                        HOOK_LIMIT);
        return result.succeeded()
                ? null
                : "post_bootstrap failed with exit code "
                        + result.exitCode()
                        + ": "
                        + result.lastLines();
    }
}
