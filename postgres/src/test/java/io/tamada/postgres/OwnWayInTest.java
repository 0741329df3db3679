package io.tamada.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterConfig.PostgresSection;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.StopMode;
import io.tamada.core.time.Monotonic;
import io.tamada.platform.os.PosixClock;
import io.tamada.postgres.settings.InstanceSettings.DatabaseRole;
import io.tamada.postgres.settings.InstanceSettings.DatabaseRoles;
import io.tamada.postgres.settings.InstanceSettings.LocalAccess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The agent comes into its own server whatever users have set for themselves.
@Unprivileged
@Tag("slow")
class OwnWayInTest {

    private static final List<String> FOR_USERS =
            List.of(
                    "default_transaction_isolation TO 'serializable'",
                    "default_transaction_read_only TO on",
                    "statement_timeout TO '1ms'",
                    "lock_timeout TO '1ms'",
                    "idle_session_timeout TO '5ms'",
                    "search_path TO public, pg_catalog",
                    "datestyle TO 'German'",
                    "role TO 'pg_monitor'");

    @TempDir Path root;

    @Test
    void whatUsersSetForTheirSessionsDoesNotHoldForTheAgents() throws Exception {
        try (TestInstance primary = new TestInstance(root, "node-a");
                TestInstance standby = new TestInstance(root, "node-b")) {
            primary.bootstrap();
            makeAnotherSuperuser(primary);
            try (Connection connection = primary.connect();
                    Statement statement = connection.createStatement()) {
                statement.execute(
                        "CREATE FUNCTION public.equal(name, name) RETURNS boolean LANGUAGE sql"
                                + " AS 'SELECT false'");
                statement.execute(
                        "CREATE OPERATOR public.= (FUNCTION = public.equal, LEFTARG = name,"
                                + " RIGHTARG = name)");
                statement.execute("DROP ROLE replicator");
                for (String setting : FOR_USERS) {
                    statement.execute("ALTER ROLE postgres SET " + setting);
                    if (!setting.startsWith("role")) {
                        statement.execute("ALTER DATABASE postgres SET " + setting);
                    }
                }
            }
            assertThat(reconnected(primary).inRecovery()).isFalse();
            primary.succeed(new PostgresCommand.Provision());
            standby.join(primary);
            assertThat(reconnected(standby).inRecovery()).isTrue();

            asAnother(primary, "ALTER DATABASE postgres ALLOW_CONNECTIONS false");
            assertThat(reconnected(primary).inRecovery()).isFalse();
            asAnother(primary, "ALTER DATABASE postgres ALLOW_CONNECTIONS true");

            // With this nobody else gets in.
            asAnother(
                    primary,
                    "ALTER ROLE postgres SET session_preload_libraries TO 'not_installed'");
            assertThatThrownBy(primary::connect).hasMessageContaining("not_installed");
            assertThat(reconnected(primary).inRecovery()).isFalse();
        }
    }

    @Test
    void neitherALostSocketNorAForgetfulHbaShutsTheAgentOut() throws Exception {
        try (TestInstance node =
                new TestInstance(root, "node-a", s -> s.withLocalAccess(LocalAccess.UNIX_SOCKET))) {
            node.bootstrap();
            makeAnotherSuperuser(node);
            Files.delete(root.resolve(".s.PGSQL." + node.settings.listen().port()));
            reconnected(node);

            node.control.configure(hba("host app app 10.0.0.0/8 scram-sha-256"));
            node.await(_ -> isLockedOut(node));
            node.succeed(new PostgresCommand.Stop(StopMode.FAST));
            node.succeed(new PostgresCommand.StartAsPrimary());
            assertThat(isLockedOut(node)).as("the agent alone is let in").isTrue();

            // Without a password there is no way of its own, but a better file always helps.
            DatabaseRoles roles = node.settings.roles();
            DatabaseRoles bare =
                    new DatabaseRoles(
                            DatabaseRole.of("postgres", null), roles.replication(), roles.rewind());
            try (TestInstance next = node.successor(TestInstance.roles(bare))) {
                next.control.configure(hba("host app app 10.0.0.0/8 scram-sha-256"));
                assertThat(next.control.observe().status()).isNull();
                next.control.configure(hba("local all all trust", "host all all samehost trust"));
                next.awaitStatus(status -> !status.inRecovery());
            }
        }
    }

    private static void makeAnotherSuperuser(TestInstance node) throws SQLException {
        node.query("CREATE ROLE dba SUPERUSER LOGIN PASSWORD 'dba'");
    }

    private static void asAnother(TestInstance node, String sql) throws SQLException {
        String template = "jdbc:postgresql://127.0.0.1:" + node.settings.listen().port();
        try (Connection connection =
                        DriverManager.getConnection(template + "/template1", "dba", "dba");
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    /// What the server says to a session that the agent has opened since.
    private static ServerStatus reconnected(TestInstance node) throws Exception {
        asAnother(
                node,
                "SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_activity"
                        + " WHERE application_name = 'tamada'");
        Monotonic ended = new PosixClock().now();
        return node.awaitStatus(status -> status.askedAt().compareTo(ended) > 0);
    }

    private static boolean isLockedOut(TestInstance node) {
        try (Connection connection = node.connect()) {
            return connection.isClosed();
        } catch (SQLException refused) {
            return Objects.requireNonNull(refused.getMessage()).contains("no pg_hba.conf entry");
        }
    }

    private static ClusterConfig hba(String... lines) {
        return ClusterConfig.DEFAULTS.withPostgres(
                PostgresSection.DEFAULTS.withUsePgRewind(true).withHba(List.of(lines)));
    }
}
