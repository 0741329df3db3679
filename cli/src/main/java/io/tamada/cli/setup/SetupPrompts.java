package io.tamada.cli.setup;

import io.tamada.command.ClusterAccount;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.NodeFile;
import io.tamada.command.PathCheck;
import io.tamada.command.Prompter;
import io.tamada.config.NewCluster;
import io.tamada.config.Secret;
import io.tamada.core.net.HostPort;
import io.tamada.dcs.codec.TlsNames;
import io.tamada.node.OwnHost;
import io.tamada.node.etcd.ClusterSecret;
import io.tamada.platform.os.UnixUser;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Builds a [NodePlan] from options, answers to prompts, and defaults.
///
/// @param dialogue null if the command must not prompt.
record SetupPrompts(
        SetupOptions options, Map<String, String> environment, @Nullable Prompter dialogue) {

    private static final String NONE = "none";
    private static final int SECRET_BYTES = 24;
    static final int MAX_PORT = 65_535;
    private static final int ETCD_PORT = 2379;

    /// @param running the data directory of a server that runs on the port; null for none.
    /// @param isUsed whether that server contains user data.
    NodePlan plan(@Nullable Path running, boolean isUsed) throws CommandException {
        checkNumbers();
        if (options.site != null) {
            options.site = name("--site", options.site.strip());
        }
        List<String> tlsNames = tlsNames();
        String cluster = name("--cluster", answer(options.cluster, "Name of the cluster", "main"));
        // A restored cluster and a standby region get their data and settings from the original.
        boolean isCopy = options.restores() || options.isStandbyRegion();
        String join =
                isCopy
                        ? NONE
                        : answer(
                                options.join,
                                "Address of a running node to join, or none to create a new cluster",
                                NONE);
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
                                "Address at which other nodes reach this node",
                                ownAddress(others)));
        // The join command contains every setting that must be the same on all nodes.
        boolean isTold =
                environment.containsKey(SetupOptions.SECRET_VARIABLE)
                        && (options.join != null || options.isStandbyRegion());
        List<HostPort> etcd =
                etcd(
                        isTold && options.etcd == null
                                ? SetupOptions.HERE
                                : answer(
                                        options.etcd,
                                        "Addresses of an external etcd, or here to let the nodes manage etcd",
                                        SetupOptions.HERE));
        Path usual = running != null && isUsed && others.isEmpty() ? running : usualData(cluster);
        Path data =
                PathCheck.checked(
                        "--data-dir",
                        options.data != null
                                ? options.data
                                : Path.of(answer(null, "Data directory", usual.toString())));
        boolean takenOver =
                (others.isEmpty() && !options.isStandbyRegion())
                        ? data.equals(running)
                        : options.takenOver;
        Map<ClusterAccount, Secret> passwords = passwords(isTold || takenOver);
        Prompter aboutCluster = others.isEmpty() && !isCopy ? dialogue : null;
        VirtualIpSetup.checkOption(options, !others.isEmpty(), address);
        boolean pooling =
                options.pooling
                        || (options.virtualIp != null && others.isEmpty())
                        || (aboutCluster != null
                                && aboutCluster.confirm(
                                        "Pool connections with PgBouncer, on ports %d and %d?"
                                                .formatted(
                                                        options.poolerPort,
                                                        options.poolerPort + 1)));
        NewCluster.SyncPreset synchronous =
                synchronous(aboutCluster, others.isEmpty() && !isCopy && !takenOver);
        return new NodePlan(
                cluster,
                name,
                address,
                others,
                etcd,
                data,
                secret,
                passwords,
                takenOver,
                pooling,
                synchronous,
                fastFailover(synchronous, aboutCluster),
                tlsNames,
                options);
    }

    /// @param isNew false for a node that joins, and for data that already has applications.
    private NewCluster.SyncPreset synchronous(@Nullable Prompter asked, boolean isNew)
            throws CommandException {
        if (options.synchronous != null) {
            return options.synchronous;
        }
        boolean isWanted = asked == null ? isNew : asked.confirm(ReplicationNotice.QUESTION, isNew);
        return isWanted ? NewCluster.SyncPreset.QUORUM : NewCluster.SyncPreset.OFF;
    }

    /// The question follows only the question about replication, not the option `--synchronous`.
    private boolean fastFailover(NewCluster.SyncPreset synchronous, @Nullable Prompter asked)
            throws CommandException {
        boolean isPossible = synchronous != NewCluster.SyncPreset.OFF;
        if (options.fastFailover && !isPossible) {
            throw CommandException.invalid(
                    "--fast-failover",
                    "asynchronous replication",
                    "--synchronous on, strict or quorum");
        }
        return options.fastFailover
                || (isPossible
                        && options.synchronous == null
                        && asked != null
                        && asked.confirm(ReplicationNotice.FAST_FAILOVER_QUESTION));
    }

    private List<String> tlsNames() throws CommandException {
        List<String> written = TlsNames.split(String.join(",", options.tlsNames));
        if (written.size() > TlsNames.MAXIMUM_COUNT) {
            throw CommandException.invalid(
                    "--tls-name", written.size() + " names", "at most " + TlsNames.MAXIMUM_COUNT);
        }
        List<String> names = new ArrayList<>();
        for (String text : written) {
            String name = TlsNames.normalized(text);
            if (name == null) {
                throw CommandException.invalid(
                        "--tls-name",
                        "'" + text.replaceAll(".*@", "***@") + "'",
                        TlsNames.EXPECTED);
            }
            names.add(name);
        }
        return names;
    }

    private void checkNumbers() throws CommandException {
        requireInRange("--port", options.port, 1, MAX_PORT);
        requireInRange("--api-port", options.apiPort, 1, MAX_PORT);
        requireInRange("--etcd-port", options.etcdPort, 1, MAX_PORT - 1);
        requireInRange("--ttl", options.ttlOrDefault(), NewCluster.MIN_TTL, NewCluster.MAX_TTL);
        requireInRange("--pooler-port", options.poolerPort, 1, MAX_PORT - 1);
    }

    private String answer(@Nullable String given, String question, String usual)
            throws CommandException {
        if (given != null) {
            return given.strip();
        }
        return dialogue == null ? usual : dialogue.prompt(question, usual);
    }

    private Secret secret(boolean isFirst) throws CommandException {
        String given = environment.getOrDefault(SetupOptions.SECRET_VARIABLE, "").strip();
        if (given.isEmpty() && isFirst) {
            byte[] random = new byte[SECRET_BYTES];
            new SecureRandom().nextBytes(random);
            return new Secret(HexFormat.of().formatHex(random));
        }
        if (given.isEmpty() && dialogue != null) {
            given = dialogue.secret("Cluster secret").strip();
        }
        return checkedSecret(
                SetupOptions.SECRET_VARIABLE,
                given,
                isFirst
                        ? "the output of `openssl rand -hex 24`"
                        : "the output of `tamada rotate show secret` on another node");
    }

    /// @param example where the user gets a valid secret.
    static Secret checkedSecret(String variable, String given, String example)
            throws CommandException {
        String text = given.strip();
        if (text.length() < ClusterSecret.SHORTEST || hasControlCharacter(text)) {
            throw CommandException.invalid(
                    variable,
                    text.length() + " characters",
                    "one line of %d or more characters: %s"
                            .formatted(ClusterSecret.SHORTEST, example));
        }
        return new Secret(text);
    }

    private static boolean hasControlCharacter(String text) {
        return text.chars().anyMatch(Character::isISOControl);
    }

    /// An option takes precedence over a variable. An empty password stands for the derived one.
    ///
    /// @param isSettled whether the operator has no choice of the superuser's password.
    private Map<ClusterAccount, Secret> passwords(boolean isSettled) throws CommandException {
        Map<ClusterAccount, Secret> passwords = new EnumMap<>(ClusterAccount.class);
        for (ClusterAccount account : ClusterAccount.values()) {
            String given = options.password(account);
            if (given == null) {
                given = environment.get(account.passwordVariable());
            }
            if (given == null
                    && account == ClusterAccount.SUPERUSER
                    && !isSettled
                    && dialogue != null
                    && dialogue.confirm(
                            "Choose the superuser's password yourself, instead of using a"
                                    + " generated one?")) {
                given = dialogue.secret("Password");
            }
            if (given != null) {
                put(passwords, account, given);
            }
        }
        return passwords;
    }

    private static void put(
            Map<ClusterAccount, Secret> passwords, ClusterAccount account, String given)
            throws CommandException {
        // As in the configuration file, the line break that ends a value is not part of it.
        String password = given.replaceFirst("[\\r\\n]+\\z", "");
        if (hasControlCharacter(password)) {
            throw CommandException.invalid(
                    account.option, "a line break or another control character", "one line");
        }
        if (password.isEmpty()) {
            passwords.remove(account);
        } else {
            passwords.put(account, new Secret(password));
        }
    }

    /// Prompts for a password that the cluster has rejected.
    NodePlan promptAgain(NodePlan plan, ClusterAccount account, String user)
            throws CommandException {
        Map<ClusterAccount, Secret> passwords = new HashMap<>(plan.passwords());
        put(
                passwords,
                account,
                Objects.requireNonNull(dialogue)
                        .secret(
                                "The cluster rejects the password of %s. Enter %s of a running node"
                                        .formatted(user, account.setting)));
        return plan.withPasswords(passwords);
    }

    private static List<HostPort> etcd(String text) throws CommandException {
        List<HostPort> hosts = new ArrayList<>();
        for (String one :
                text.equalsIgnoreCase(SetupOptions.HERE) ? List.<String>of() : items(text)) {
            HostPort host = HostPort.parse(one.replaceAll("^http://|/$", ""), ETCD_PORT);
            if (host == null) {
                throw CommandException.invalid(
                        "--etcd",
                        "'" + one.replaceAll(".*@", "***@") + "'",
                        "here, or HOST:PORT; set PATRONI_ETCD3_* variables for TLS and"
                                + " authentication");
            }
            hosts.add(host);
        }
        return hosts;
    }

    static List<String> items(String text) {
        return List.of(text.replaceAll("^[,\\s]+|[,\\s]+$", "").split("[,\\s]+", -1));
    }

    /// Returns the source address that the kernel would use to reach another node. No packet is
    /// sent.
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
        if (!NodeFile.isRoot()) {
            return Path.of(System.getProperty("user.home"), ".local/share/tamada", cluster);
        }
        UnixUser postgres = UnixUser.byName("postgres");
        return Path.of(postgres == null ? WitnessMachine.HOME : postgres.home(), "tamada", cluster);
    }

    private static String name(String option, String text) throws CommandException {
        if (!text.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,62}")) {
            throw CommandException.invalid(
                    option,
                    "'" + text + "'",
                    "up to 63 letters, digits, dots, dashes and underscores");
        }
        return text;
    }

    static String host(String option, String text) throws CommandException {
        HostPort host = HostPort.parse(text, 0);
        if (host == null
                || host.port() != 0
                || List.of("*", "0.0.0.0", "::").contains(host.host())) {
            throw CommandException.invalid(
                    option, "'" + text + "'", "a host name or an IP address, without a port");
        }
        return host.host();
    }

    static void requireInRange(String option, int value, int least, int most)
            throws CommandException {
        if (value < least || value > most) {
            throw CommandException.invalid(option, Integer.toString(value), least + " to " + most);
        }
    }
}
