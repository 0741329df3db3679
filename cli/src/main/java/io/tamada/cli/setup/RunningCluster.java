package io.tamada.cli.setup;

import io.tamada.command.ClusterAccount;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.Obstacles;
import io.tamada.command.PathCheck;
import io.tamada.command.ShellWord;
import io.tamada.config.NewCluster;
import io.tamada.config.Secret;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.net.HostPort;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.dcs.kv.Bytes;
import io.tamada.platform.http.PeerTls;
import io.tamada.platform.http.ServedCertificate;
import io.tamada.platform.http.WebRequests;
import io.tamada.platform.os.VirtualIp;
import io.tamada.platform.tls.PemFiles;
import io.tamada.platform.tls.TlsFileException;
import io.tamada.postgres.settings.PostgresBinDirectory;
import io.tamada.rest.RestServerSettings;
import io.tamada.rest.control.JsonBody;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// The cluster that `tamada setup --join` has found.
///
/// @param api the REST API of the node that answered.
/// @param document its answer to `/cluster`; empty if it did not answer.
/// @param config null if the node does not know the dynamic configuration yet.
/// @param major the major version of that node's server; 0 if it is not running.
record RunningCluster(HostPort api, JsonNode document, @Nullable ClusterConfig config, int major) {

    static final Duration TIMEOUT = Duration.ofSeconds(10);

    /// Contacts the nodes named by `--join`. A certificate that the CA of the secret has signed
    /// confirms the address, the secret and the cluster name at once.
    static RunningCluster find(NodePlan plan, CaCertificate ca) throws CommandException {
        try {
            var authority =
                    PemFiles.certificates(ca.files().caCertificate())
                            .iterator()
                            .next()
                            .getPublicKey();
            List<String> unreachable = new ArrayList<>();
            for (String host : plan.others()) {
                HostPort api = new HostPort(host, plan.options().apiPort);
                try {
                    var chain = ServedCertificate.chain(api, false);
                    if (!chain.isEmpty()) {
                        chain.getFirst().verify(authority);
                        return read(api, ca, plan.password(ClusterAccount.RESTAPI));
                    }
                    unreachable.add(api + " (no certificate)");
                } catch (IOException failure) {
                    unreachable.add("%s (%s)".formatted(api, failure.getMessage()));
                }
            }
            throw CommandException.invalid(
                    "--join",
                    "no node at " + String.join(", ", unreachable),
                    "a running node whose REST API port is not blocked by a firewall");
        } catch (GeneralSecurityException | TlsFileException stranger) {
            throw CommandException.invalid(
                    "--join",
                    "a node with another secret, or one that does not belong to the cluster "
                            + plan.cluster(),
                    "the line that `tamada node join-command` prints on that node");
        }
    }

    static WebRequests client(CaCertificate ca) {
        return new WebRequests(tls(ca));
    }

    private static PeerTls tls(CaCertificate ca) {
        return new PeerTls(ca.files().caCertificate(), ca.files().identity(), null, null);
    }

    private static RunningCluster read(HostPort api, CaCertificate ca, Secret password)
            throws CommandException {
        var login =
                new RestServerSettings.BasicAuth(
                        System.getenv()
                                .getOrDefault(
                                        ClusterAccount.RESTAPI.userVariable(),
                                        ClusterAccount.RESTAPI.defaultUser(false)),
                        password.reveal());
        List<WebRequests.WebResult> answers =
                new WebRequests(tls(ca), () -> "Basic " + login.encoded())
                        .get(
                                List.of(
                                        "https://" + api + "/cluster",
                                        "https://" + api + "/patroni",
                                        "https://" + api + "/config"),
                                TIMEOUT);
        if (answers.getFirst() instanceof WebRequests.WebResult.NoResponse(String reason)) {
            throw CommandException.invalid(
                    "--join",
                    "a node at %s whose REST API cannot be used (%s)".formatted(api, reason),
                    "the address in restapi.connect_address of a running node");
        }
        if (answers.getFirst() instanceof WebRequests.WebResult.Responded(int code, _)
                && code == 401) {
            throw CommandException.invalid(
                    ClusterAccount.RESTAPI.option,
                    "a password that the cluster rejects",
                    "the line that `tamada node join-command` prints on a running node");
        }
        JsonNode document =
                answers.getFirst() instanceof WebRequests.WebResult.Responded(_, String body)
                        ? JsonBody.parse(body)
                        : null;
        ClusterConfig config =
                answers.getLast()
                                        instanceof
                                        WebRequests.WebResult.Responded(int status, String body)
                                && status == 200
                        ? ClusterConfigCodec.decode(Bytes.utf8(body), _ -> {})
                        : null;
        JsonNode status =
                answers.get(1) instanceof WebRequests.WebResult.Responded(_, String body)
                        ? JsonBody.parse(body)
                        : null;
        return new RunningCluster(
                api,
                Objects.requireNonNullElseGet(document, JsonBody::empty),
                config,
                status == null ? 0 : status.path("server_version").asInt(0) / 10_000);
    }

    /// Returns the binaries of the cluster's major version if they are installed, and otherwise
    /// those that were found without knowing that version.
    Path binaries(Path found) throws CommandException {
        return major == 0 || PathCheck.major(found) == major
                ? found
                : PostgresBinDirectory.installed(found).getOrDefault(major, found);
    }

    private Stream<JsonNode> members() {
        List<JsonNode> members = new ArrayList<>();
        document.path("members").forEach(members::add);
        return members.stream();
    }

    List<String> hosts() {
        return members().map(member -> member.path("host").asString(api.host())).toList();
    }

    List<HostPort> servers() {
        return members().filter(RunningCluster::hasServer).map(RunningCluster::server).toList();
    }

    private static boolean hasServer(JsonNode member) {
        return member.has("host") && member.has("port");
    }

    private static HostPort server(JsonNode member) {
        return new HostPort(member.path("host").asString(""), member.path("port").asInt(0));
    }

    /// Returns the server to test logins with: the leader's, or else that of another running
    /// member. Returns null if no server is running.
    @Nullable HostPort runningServer() {
        return members()
                .filter(RunningCluster::hasServer)
                .filter(member -> member.path("state").asString("").matches("running|streaming"))
                .min(Comparator.comparing(one -> !one.path("role").asString("").endsWith("leader")))
                .map(RunningCluster::server)
                .orElse(null);
    }

    /// Refuses a plan that does not fit this cluster, and completes it with what the cluster knows.
    NodePlan adopt(NodePlan plan, NodeService service, Obstacles obstacles)
            throws CommandException {
        if (Stream.concat(
                        members(),
                        document.path("witnesses")
                                .valueStream()
                                .filter(it -> it.path("state").asString("").equals("running")))
                .anyMatch(member -> member.path("name").asString("").equals(plan.name()))) {
            throw CommandException.invalid(
                    "--name",
                    plan.name() + ", which an existing member already uses",
                    "another name");
        }
        if (api.host().equals(plan.address())) {
            throw CommandException.invalid(
                    "--address",
                    plan.address() + ", at which another node is running",
                    "the address of this machine");
        }
        if (document.has("members") && !document.has("membership") && plan.etcd().isEmpty()) {
            throw CommandException.invalid(
                    "--etcd",
                    "a managed etcd, but the cluster uses an external one",
                    "the line that `tamada node join-command` prints on a node");
        }
        List<String> sites =
                members()
                        .map(it -> it.path("site").asString(""))
                        .filter(it -> !it.isEmpty())
                        .distinct()
                        .sorted()
                        .toList();
        if (!sites.isEmpty()
                && plan.options().site == null
                && System.getenv().getOrDefault("PATRONI_SITE", "").isBlank()) {
            obstacles.warn(
                    "this node has no site, although the members are in %s. To correct that, add `site: NAME` to %s, and restart the node"
                            .formatted(String.join(", ", sites), service.file()));
        }
        // The node that was named may have no vote in etcd yet, and cannot add a node then.
        NodePlan joined =
                plan.withOthers(
                        Stream.concat(plan.others().stream(), hosts().stream())
                                .distinct()
                                .toList());
        if (config == null) {
            return joined;
        }
        if (!config.tlsNames().containsAll(plan.tlsNames())) {
            List<String> all =
                    Stream.concat(config.tlsNames().stream(), plan.tlsNames().stream())
                            .distinct()
                            .toList();
            throw CommandException.invalid(
                    "--tls-name",
                    "a name that the cluster does not have",
                    "this option on the first node only; on a running node, add the name with: "
                            + service.command(
                                    "config edit -s "
                                            + ShellWord.of("tamada.tls_names=" + quotedList(all))));
        }
        VirtualIp shared = VirtualIpSetup.of(plan.options());
        if (shared != null && !config.tlsNames().contains(shared.host())) {
            obstacles.warn(
                    "--virtual-ip has no effect with --join; give the whole cluster the address with: "
                            + service.command("config edit -s tamada.virtual_ip=" + shared));
        }
        if (plan.pooling() && !config.pooling().enabled()) {
            obstacles.warn(
                    "--pooling has no effect with --join; enable pooling for the whole cluster with: "
                            + service.command("config pooling on"));
        }
        return joined.with()
                .pooling(config.pooling().enabled())
                .tlsNames(config.tlsNames())
                .synchronous(NewCluster.SyncPreset.of(config.synchronous()))
                .fastFailover(config.fastFailover())
                .build();
    }

    private static String quotedList(List<String> names) {
        return "[\"" + String.join("\", \"", names) + "\"]";
    }
}
