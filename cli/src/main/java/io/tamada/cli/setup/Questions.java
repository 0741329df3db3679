package io.tamada.cli.setup;

import io.tamada.agent.etcd.ClusterSecret;
import io.tamada.agent.node.OwnHost;
import io.tamada.agent.settings.NewCluster;
import io.tamada.agent.settings.Secret;
import io.tamada.cli.common.Dialogue;
import io.tamada.cli.common.ExitCodes;
import io.tamada.cli.common.StoreOptions.Failure;
import io.tamada.core.net.HostPort;
import io.tamada.postgres.os.UnixUser;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// From options, answers and defaults to a [NodePlan].
///
/// @param dialogue null where nobody is asked.
record Questions(
        SetupOptions options, Map<String, String> environment, @Nullable Dialogue dialogue) {

    private static final String NONE = "none";
    private static final int SECRET_BYTES = 24;
    private static final int HIGHEST_PORT = 65_535;
    private static final int ETCD_PORT = 2379;

    /// @param running the data directory of a server that runs on the port; null for none.
    /// @param isUsed whether that server holds anything.
    NodePlan plan(@Nullable Path running, boolean isUsed) throws Failure {
        checkNumbers();
        String cluster = name("--cluster", answer(options.cluster, "Name of the cluster", "main"));
        String join = answer(options.join, "Other nodes that run already", NONE);
        List<String> others = new ArrayList<>();
        for (String one : join.equalsIgnoreCase(NONE) ? List.<String>of() : items(join)) {
            others.add(host("--join", one));
        }
        Secret secret = secret(others.isEmpty());
        String name =
                name(
                        "--name",
                        answer(
                                options.name,
                                "Name of this node",
                                GenerateConfigCommand.hostName()));
        String address =
                host(
                        "--address",
                        answer(
                                options.address,
                                "Address at which the others reach it",
                                ownAddress(others)));
        // The line that the first node prints has all that must be the same.
        boolean isTold =
                environment.containsKey(SetupOptions.SECRET_VARIABLE) && options.join != null;
        List<HostPort> etcd =
                etcd(
                        isTold && options.etcd == null
                                ? SetupOptions.HERE
                                : answer(
                                        options.etcd,
                                        "etcd: here, looked after by the nodes, or its addresses",
                                        SetupOptions.HERE));
        Path usual = running != null && isUsed && others.isEmpty() ? running : usualData(cluster);
        Path data =
                (options.data != null
                                ? options.data
                                : Path.of(answer(null, "Data directory", usual.toString())))
                        .toAbsolutePath()
                        .normalize();
        boolean takenOver = others.isEmpty() ? data.equals(running) : options.takenOver;
        return new NodePlan(
                cluster,
                name,
                address,
                others,
                etcd,
                data,
                secret,
                superuserPassword(secret, isTold || takenOver),
                takenOver,
                options.pooling
                        || (others.isEmpty()
                                && dialogue != null
                                && dialogue.confirm(
                                        "Pool connections with PgBouncer, on ports 6432 and 6433?")),
                options);
    }

    private void checkNumbers() throws Failure {
        within("--port", options.port, 1, HIGHEST_PORT);
        within("--api-port", options.apiPort, 1, HIGHEST_PORT);
        within("--etcd-port", options.etcdPort, 1, HIGHEST_PORT - 1);
        within("--ttl", options.ttl, NewCluster.SHORTEST_TTL, NewCluster.LONGEST_TTL);
        List<Integer> ports =
                List.of(options.port, options.apiPort, options.etcdPort, options.etcdPort + 1);
        if (Set.copyOf(ports).size() < ports.size()) {
            throw wrong("--port, --api-port, --etcd-port", ports.toString(), "different ports");
        }
    }

    private String answer(@Nullable String given, String question, String usual) throws Failure {
        if (given != null) {
            return given.strip();
        }
        return dialogue == null ? usual : dialogue.ask(question, usual);
    }

    private Secret secret(boolean isFirst) throws Failure {
        String given = environment.getOrDefault(SetupOptions.SECRET_VARIABLE, "").strip();
        if (given.isEmpty() && isFirst) {
            byte[] random = new byte[SECRET_BYTES];
            new SecureRandom().nextBytes(random);
            return new Secret(HexFormat.of().formatHex(random));
        }
        if (given.isEmpty() && dialogue != null) {
            given = dialogue.secret("Secret of the cluster").strip();
        }
        if (given.length() < ClusterSecret.SHORTEST || !given.matches("[\\w+/=.-]*")) {
            throw wrong(
                    SetupOptions.SECRET_VARIABLE,
                    given.length() + " characters",
                    "%d or more letters and digits: tamada.node.secret in the file of another node"
                            .formatted(ClusterSecret.SHORTEST));
        }
        return new Secret(given);
    }

    private Secret superuserPassword(Secret secret, boolean isSettled) throws Failure {
        String given = options.superuserPassword;
        if (given == null
                && !isSettled
                && dialogue != null
                && dialogue.confirm("Choose the superuser's password yourself?")) {
            given = dialogue.secret("Password");
        }
        return given == null || given.isEmpty() ? secret.derived("superuser") : new Secret(given);
    }

    private static List<HostPort> etcd(String text) throws Failure {
        List<HostPort> hosts = new ArrayList<>();
        for (String one :
                text.equalsIgnoreCase(SetupOptions.HERE) ? List.<String>of() : items(text)) {
            HostPort host = HostPort.parse(one.replaceAll("^http://|/$", ""), ETCD_PORT);
            if (host == null) {
                throw wrong(
                        "--etcd",
                        "'" + one.replaceAll(".*@", "***@") + "'",
                        "here, or HOST:PORT; PATRONI_ETCD3_* variables give TLS and a user");
            }
            hosts.add(host);
        }
        return hosts;
    }

    private static List<String> items(String text) {
        return List.of(text.replaceAll("^[,\\s]+|[,\\s]+$", "").split("[,\\s]+", -1));
    }

    /// The one from which the kernel would send to another node. No packet leaves.
    private String ownAddress(List<String> others) {
        if (others.isEmpty() || options.address != null) {
            return OwnHost.guess();
        }
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(new InetSocketAddress(others.getFirst(), options.apiPort));
            return socket.getLocalAddress().getHostAddress();
        } catch (IOException noRoute) {
            return OwnHost.guess();
        }
    }

    private static Path usualData(String cluster) {
        UnixUser postgres = NodeFile.isRoot() ? UnixUser.byName("postgres") : null;
        return Path.of(
                postgres == null
                        ? System.getProperty("user.home") + "/.local/share"
                        : postgres.home(),
                "tamada",
                cluster);
    }

    private static String name(String option, String text) throws Failure {
        if (!text.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,62}")) {
            throw wrong(
                    option,
                    "'" + text + "'",
                    "up to 63 letters, digits, dots, dashes and underscores");
        }
        return text;
    }

    private static String host(String option, String text) throws Failure {
        HostPort host = HostPort.parse(text, 0);
        if (host == null
                || host.port() != 0
                || List.of("*", "0.0.0.0", "::").contains(host.host())) {
            throw wrong(option, "'" + text + "'", "a machine's name or address, without a port");
        }
        return host.host();
    }

    private static void within(String option, int value, int least, int most) throws Failure {
        if (value < least || value > most) {
            throw wrong(option, Integer.toString(value), least + " to " + most);
        }
    }

    static Failure wrong(String option, String found, String expected) {
        return new Failure(
                ExitCodes.BAD_CONFIGURATION,
                "%s: found %s, expected %s".formatted(option, found, expected));
    }
}
