package io.tamada.cli.setup;

import io.tamada.agent.settings.AgentSettings;
import io.tamada.agent.settings.NodeDirectory;
import io.tamada.agent.settings.Secret;
import io.tamada.cli.common.ExitCodes;
import io.tamada.cli.common.Operator;
import io.tamada.cli.common.StoreOptions.Failure;
import io.tamada.core.net.HostPort;
import io.tamada.postgres.server.Sessions;
import io.tamada.rest.RestSettings;
import io.tamada.rest.peer.WebQuestions;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Properties;

/// Logs in to the running cluster as the joining node will.
///
/// @param major the major version of PostgreSQL on this machine; zero if it is unknown.
record LoginTrial(RunningCluster cluster, CaCertificate ca, int major, Obstacles obstacles) {

    private static final String INVALID_PASSWORD = "28P01";
    private static final String INVALID_AUTHORIZATION = "28000";
    private static final String CONNECTION_EXCEPTION = "08";
    private static final int UNAUTHORIZED = 401;

    /// Returns the accounts whose password the cluster rejects.
    ///
    /// @throws Failure if the node cannot join for another reason.
    List<Account> rejected(AgentSettings settings) throws Failure {
        List<Account> rejected = new ArrayList<>();
        HostPort server = cluster.runningServer();
        if (server == null) {
            obstacles.warn(
                    "the PostgreSQL passwords were not tested, because no server of the cluster is running");
        } else {
            for (Account account : List.of(Account.SUPERUSER, Account.REPLICATION)) {
                if (serverRejects(server, account, settings)) {
                    rejected.add(account);
                }
            }
        }
        if (apiRejects(settings)) {
            rejected.add(Account.RESTAPI);
        }
        return rejected;
    }

    static Failure refusal(List<Account> rejected, AgentSettings settings) {
        StringBuilder text = new StringBuilder();
        for (Account account : rejected) {
            text.append(
                    "%s: found a password that the cluster rejects for %s, expected %s of a running node%n"
                            .formatted(account.option, account.user(settings), account.setting));
        }
        text.append(
                "Nothing was changed. `tamada join-command` on a running node prints a line with the current passwords.");
        return new Failure(ExitCodes.BAD_CONFIGURATION, text.toString());
    }

    private boolean apiRejects(AgentSettings settings) {
        var login =
                new RestSettings.Login(
                        Account.RESTAPI.user(settings), password(Account.RESTAPI, settings));
        return RunningCluster.client(ca)
                                .post(
                                        "https://" + cluster.api(),
                                        "/ui/login",
                                        "Basic " + login.encoded(),
                                        Operator.name(),
                                        RunningCluster.TIMEOUT)
                        instanceof WebQuestions.Outcome.Said(int status, _)
                && status == UNAUTHORIZED;
    }

    private boolean serverRejects(HostPort server, Account account, AgentSettings settings)
            throws Failure {
        try (Connection connection =
                Sessions.open(
                        server.host(),
                        Integer.toString(server.port()),
                        settings.postgresql().database(),
                        properties(account, settings))) {
            int theirs = connection.getMetaData().getDatabaseMajorVersion();
            if (account == Account.REPLICATION && major != 0 && theirs != major) {
                throw Questions.wrong(
                        "--bin-dir",
                        "PostgreSQL " + major,
                        "PostgreSQL %d, which the cluster runs".formatted(theirs));
            }
            return false;
        } catch (SQLException failure) {
            String state = Objects.requireNonNullElse(failure.getSQLState(), "");
            if (state.equals(INVALID_PASSWORD)) {
                return true;
            }
            String found =
                    "that the role %s cannot log in at %s (%s)"
                            .formatted(
                                    account.user(settings),
                                    server,
                                    String.valueOf(failure.getMessage()).replace('\n', ' '));
            boolean isLasting =
                    state.equals(INVALID_AUTHORIZATION) || state.startsWith(CONNECTION_EXCEPTION);
            // A standby can run without the superuser's login, which only pg_rewind needs remotely.
            if (isLasting && account == Account.REPLICATION) {
                obstacles.report(
                        Questions.wrong(
                                "--join",
                                found,
                                "a server that accepts replication connections from this machine; check the"
                                        + " firewall and pg_hba, and restart a server that was taken over"));
            } else {
                obstacles.warn("a password was not tested: found " + found);
            }
            return false;
        }
    }

    private Properties properties(Account account, AgentSettings settings) {
        Properties properties = new Properties();
        properties.setProperty("user", account.user(settings));
        properties.setProperty("password", password(account, settings));
        properties.setProperty("ApplicationName", "tamada setup");
        properties.setProperty("preferQueryMode", "simple");
        properties.setProperty("gssEncMode", "disable");
        String timeout = Long.toString(RunningCluster.TIMEOUT.toSeconds());
        properties.setProperty("connectTimeout", timeout);
        properties.setProperty("socketTimeout", timeout);
        boolean replicates = account == Account.REPLICATION;
        var login =
                replicates
                        ? settings.postgresql().replication()
                        : settings.postgresql().superuser();
        properties.setProperty("sslmode", login.tls().getOrDefault("sslmode", "prefer"));
        // The node's own copy of the CA certificate does not exist yet.
        String root = login.tls().get("sslrootcert");
        if (root != null) {
            String own =
                    NodeDirectory.of(settings.postgresql().dataDirectory()).authority().toString();
            properties.setProperty(
                    "sslrootcert", root.equals(own) ? ca.files().authority().toString() : root);
        }
        if (replicates) {
            properties.setProperty("replication", "true");
            properties.setProperty("assumeMinServerVersion", "13");
        }
        return properties;
    }

    private static String password(Account account, AgentSettings settings) {
        Secret password = account.password(settings);
        return password == null ? "" : password.reveal();
    }
}
