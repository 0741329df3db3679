package io.tamada.cli.setup;

import io.tamada.command.ExitCodes;
import io.tamada.command.Operator;
import io.tamada.command.StoreOptions.Failure;
import io.tamada.config.AgentSettings;
import io.tamada.config.NodeDirectory;
import io.tamada.config.Secret;
import io.tamada.core.net.HostPort;
import io.tamada.platform.http.WebQuestions;
import io.tamada.postgres.MemberQuery;
import io.tamada.postgres.RemoteLogin;
import io.tamada.postgres.RemoteLogin.Result;
import io.tamada.rest.RestSettings;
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
        boolean replicates = account == Account.REPLICATION;
        switch (RemoteLogin.attempt(
                server, login(account, settings), replicates, RunningCluster.TIMEOUT)) {
            case Result.WrongPassword() -> {
                return true;
            }
            case Result.Accepted(int theirs) -> {
                if (major != 0 && theirs != major) {
                    throw Questions.wrong(
                            "--bin-dir",
                            "PostgreSQL " + major,
                            "PostgreSQL %d, which the cluster runs".formatted(theirs));
                }
            }
            case Result.Failed(String reason, boolean isTemporary) -> {
                String found =
                        "that the role %s cannot log in at %s (%s)"
                                .formatted(account.user(settings), server, reason);
                // A standby runs without the superuser's remote login, which only pg_rewind needs.
                if (isTemporary || !replicates) {
                    obstacles.warn("a password was not tested: found " + found);
                } else {
                    obstacles.report(
                            Questions.wrong(
                                    "--join",
                                    found,
                                    "a server that accepts replication connections from this machine; check the"
                                            + " firewall and pg_hba, and restart a server that was taken over"));
                }
            }
        }
        return false;
    }

    private MemberQuery.Login login(Account account, AgentSettings settings) {
        var configured =
                account == Account.REPLICATION
                        ? settings.postgresql().replication()
                        : settings.postgresql().superuser();
        Map<String, String> tls = new HashMap<>(configured.tls());
        tls.keySet().retainAll(Set.of("sslmode", "sslrootcert"));
        // The node's own copy of the CA certificate does not exist yet.
        tls.replace(
                "sslrootcert",
                NodeDirectory.of(settings.postgresql().dataDirectory()).authority().toString(),
                ca.files().authority().toString());
        return new MemberQuery.Login(
                account.user(settings),
                password(account, settings),
                settings.postgresql().database(),
                tls);
    }

    private static String password(Account account, AgentSettings settings) {
        Secret password = account.password(settings);
        return password == null ? "" : password.reveal();
    }
}
