package io.tamada.command;

import io.tamada.config.NewCluster;
import io.tamada.config.Secret;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A request to the service that starts and removes the nodes of dedicated clusters. The service
/// may run as root, so a request is one line whose words cannot be a path, a command or markup.
///
/// @param node null to remove the node.
public record ServiceRequest(String name, @Nullable NodeParameters node) {

    public static final int MAX_BYTES = 4096;
    public static final String SUCCESS = "ok";

    public static final String SECRET = "[A-Za-z0-9+/=_.-]{16,256}";

    /// The agent and etcd need about 150 MB of this.
    public static final int MIN_MEMORY_MB = 512;

    public static final int MAX_MEMORY_MB = 16 << 20;
    public static final int MAX_CPU_WEIGHT = 10_000;

    private static final String HOST = "[A-Za-z0-9:][A-Za-z0-9.:-]{0,252}";
    private static final Pattern REMOVE = Pattern.compile("remove (\\S+)\n");
    private static final Pattern START =
            Pattern.compile(
                    "start (?<name>\\S+) (?<version>\\d{1,3}) (?<port>\\d{1,5}) (?<memory>\\d{1,8}) (?<weight>\\d{1,5})"
                            + " (?<ttl>\\d{1,4}) (?<sync>OFF|ON|STRICT|QUORUM) (?<pooling>true|false)"
                            + "(?: ca=(?<ca>\\S*) taken_over=(?<taken>true|false))? (?<secret>"
                            + SECRET
                            + ")(?<hosts>(?: "
                            + HOST
                            + "){0,12})\n");

    /// What a node needs, besides the secret, to have the CA and the roles of another cluster.
    ///
    /// @param caName the dedicated cluster from whose name the CA is derived; empty for the host.
    /// @param takenOver whether that cluster was created from an existing server, which determines
    ///     the name of its superuser.
    public record SharedIdentity(String caName, boolean takenOver) {}

    /// @param identity null if the cluster has its own CA.
    /// @param version the major version of PostgreSQL, or [#HOST_VERSION].
    /// @param hosts the machines on which the cluster runs already; empty for its first node.
    public record NodeParameters(
            int version,
            PortBlock ports,
            int memoryMb,
            int cpuWeight,
            NewCluster cluster,
            @Nullable SharedIdentity identity,
            Secret secret,
            List<String> hosts) {

        /// Selects the binaries of the host cluster, wherever they are installed.
        public static final int HOST_VERSION = 0;

        public static final int MAX_HOSTS = 12;
    }

    /// Returns null if the line is not a valid request.
    public static @Nullable ServiceRequest parse(String line) {
        Matcher remove = REMOVE.matcher(line);
        if (remove.matches()) {
            return DedicatedFiles.isName(remove.group(1))
                    ? new ServiceRequest(remove.group(1), null)
                    : null;
        }
        Matcher start = START.matcher(line);
        if (!start.matches() || !DedicatedFiles.isName(start.group("name"))) {
            return null;
        }
        String caName = start.group("ca");
        if (caName != null && !caName.isEmpty() && !DedicatedFiles.isName(caName)) {
            return null;
        }
        var node =
                new NodeParameters(
                        Integer.parseInt(start.group("version")),
                        new PortBlock(Integer.parseInt(start.group("port"))),
                        Integer.parseInt(start.group("memory")),
                        Integer.parseInt(start.group("weight")),
                        new NewCluster(
                                Integer.parseInt(start.group("ttl")),
                                NewCluster.SyncPreset.valueOf(start.group("sync")),
                                Boolean.parseBoolean(start.group("pooling"))),
                        caName == null
                                ? null
                                : new SharedIdentity(
                                        caName, Boolean.parseBoolean(start.group("taken"))),
                        new Secret(start.group("secret")),
                        Stream.of(start.group("hosts").split(" ", -1)).skip(1).toList());
        return isWithin(node.ports().first(), PortBlock.LOWEST, PortBlock.HIGHEST)
                        && isWithin(node.memoryMb(), MIN_MEMORY_MB, MAX_MEMORY_MB)
                        && isWithin(node.cpuWeight(), 1, MAX_CPU_WEIGHT)
                        && isWithin(node.cluster().ttl(), NewCluster.MIN_TTL, NewCluster.MAX_TTL)
                ? new ServiceRequest(start.group("name"), node)
                : null;
    }

    private static boolean isWithin(int value, int least, int most) {
        return value >= least && value <= most;
    }

    /// The line contains the secret of the cluster.
    public String line() {
        if (node == null) {
            return "remove " + name + "\n";
        }
        List<Object> words =
                new ArrayList<>(
                        List.of(
                                "start",
                                name,
                                node.version(),
                                node.ports().first(),
                                node.memoryMb(),
                                node.cpuWeight(),
                                node.cluster().ttl(),
                                node.cluster().synchronous(),
                                node.cluster().pooling()));
        SharedIdentity identity = node.identity();
        if (identity != null) {
            words.add("ca=%s taken_over=%s".formatted(identity.caName(), identity.takenOver()));
        }
        words.add(node.secret().reveal());
        words.addAll(node.hosts());
        return words.stream().map(String::valueOf).collect(Collectors.joining(" ", "", "\n"));
    }
}
