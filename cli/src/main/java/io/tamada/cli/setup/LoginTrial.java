package io.tamada.cli.setup;

import io.tamada.command.ClusterAccount;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.Obstacles;
import io.tamada.command.OperatorIdentity;
import io.tamada.config.AgentSettings;
import io.tamada.config.NodeDirectory;
import io.tamada.config.Secret;
import io.tamada.core.net.HostPort;
import io.tamada.platform.http.WebRequests;
import io.tamada.postgres.MemberQuery;
import io.tamada.postgres.RemoteLogin;
import io.tamada.postgres.RemoteLogin.LoginResult;
import io.tamada.rest.RestServerSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Logs in to the running cluster as the joining node will.
///
/// @param major the major version of PostgreSQL on this machine; zero if it is unknown.
record LoginTrial(RunningCluster cluster, CaCertificate ca, int major, Obstacles obstacles) {

    private static final int UNAUTHORIZED = 401;

    /// Returns the accounts whose password the cluster rejects.
    ///
    /// @throws CommandException if the node cannot join for another reason.
    List<ClusterAccount> rejected(AgentSettings settings) throws CommandException {
        List<ClusterAccount> rejected = new ArrayList<>();
        HostPort server = cluster.runningServer();
        if (server == null) {
            obstacles.warn(
                    "the PostgreSQL passwords were not tested, because no server of the cluster is running");
        } else {
            for (ClusterAccount account :
                    List.of(ClusterAccount.SUPERUSER, ClusterAccount.REPLICATION)) {
                if (serverRejects(server, account, settings)) {
                    rejected.add(account);
                }
            }
        }
        if (apiRejects(settings)) {
            rejected.add(ClusterAccount.RESTAPI);
        }
        return rejected;
    }

    static CommandException refusal(List<ClusterAccount> rejected, AgentSettings settings) {
        StringBuilder text = new StringBuilder();
        for (ClusterAccount account : rejected) {
            text.append(
                    "%s: found a password that the cluster rejects for %s, expected %s of a running node%n"
                            .formatted(account.option, account.user(settings), account.setting));
        }
        text.append(
                "Nothing was changed. `tamada node join-command` on a running node prints a line with the current passwords.");
        return CommandException.usage(text.toString());
    }

    private boolean apiRejects(AgentSettings settings) {
        var login =
                new RestServerSettings.BasicAuth(
                        ClusterAccount.RESTAPI.user(settings),
                        password(ClusterAccount.RESTAPI, settings));
        return RunningCluster.client(ca)
                                .post(
                                        "https://" + cluster.api(),
                                        "/ui/login",
                                        "Basic " + login.encoded(),
                                        OperatorIdentity.name(),
                                        RunningCluster.TIMEOUT)
                        instanceof WebRequests.WebResult.Responded(int status, _)
                && status == UNAUTHORIZED;
    }

    private boolean serverRejects(HostPort server, ClusterAccount account, AgentSettings settings)
            throws CommandException {
        boolean replicates = account == ClusterAccount.REPLICATION;
        switch (RemoteLogin.attempt(
                server, login(account, settings), replicates, RunningCluster.TIMEOUT)) {
            case LoginResult.WrongPassword() -> {
                return true;
            }
            case LoginResult.Accepted(int theirs) -> {
                if (major != 0 && theirs != major) {
                    throw CommandException.invalid(
                            "--bin-dir",
                            "PostgreSQL " + major,
                            "PostgreSQL %d, which the cluster runs".formatted(theirs));
                }
            }
            case LoginResult.Failed(String reason, boolean isTemporary) -> {
                String found =
                        "that the role %s cannot log in at %s (%s)"
                                .formatted(account.user(settings), server, reason);
                // A standby runs without the superuser's remote login, which only pg_rewind needs.
                if (isTemporary || !replicates) {
                    obstacles.warn("a password was not tested: found " + found);
                } else {
                    obstacles.report(
                            CommandException.invalid(
                                    "--join",
                                    found,
                                    "a server that accepts replication connections from this machine; check the"
                                            + " firewall and pg_hba, and restart a server that was taken over"));
                }
            }
        }
        return false;
    }

    private MemberQuery.QueryLogin login(ClusterAccount account, AgentSettings settings) {
        var configured =
                account == ClusterAccount.REPLICATION
                        ? settings.postgresql().replication()
                        : settings.postgresql().superuser();
        Map<String, String> tls = new HashMap<>(configured.tls());
        tls.keySet().retainAll(Set.of("sslmode", "sslrootcert"));
        // The node's own copy of the CA certificate does not exist yet.
        tls.replace(
                "sslrootcert",
                NodeDirectory.of(settings.postgresql().dataDirectory()).caCertificate().toString(),
                ca.files().caCertificate().toString());
        return new MemberQuery.QueryLogin(
                account.user(settings),
                password(account, settings),
                settings.postgresql().database(),
                tls);
    }

    private static String password(ClusterAccount account, AgentSettings settings) {
        Secret password = account.password(settings);
        return password == null ? "" : password.reveal();
    }
}
