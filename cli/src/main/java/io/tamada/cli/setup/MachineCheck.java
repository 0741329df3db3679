package io.tamada.cli.setup;

import com.fasterxml.jackson.databind.JsonNode;
import io.tamada.agent.etcd.ClusterSecret;
import io.tamada.agent.etcd.EtcdProgram;
import io.tamada.agent.etcd.NodeCertificates;
import io.tamada.agent.pooler.PgBouncerRelease;
import io.tamada.agent.run.Programs;
import io.tamada.agent.settings.StoreSettings;
import io.tamada.cli.common.ExitCodes;
import io.tamada.cli.common.StoreOptions;
import io.tamada.cli.common.StoreOptions.Failure;
import io.tamada.cli.doctor.ServedCertificate;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.net.HostPort;
import io.tamada.postgres.RunningServer;
import io.tamada.postgres.files.DurableFiles;
import io.tamada.postgres.os.UnixUser;
import io.tamada.postgres.program.ShortCommand;
import io.tamada.rest.control.Body;
import io.tamada.rest.peer.PeerTls;
import io.tamada.rest.peer.WebQuestions;
import io.tamada.tls.PemFiles;
import io.tamada.tls.TlsFileException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What has to hold before `tamada setup` changes anything.
final class MachineCheck {

    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private MachineCheck() {}

    static Path programs(@Nullable Path given) throws Failure {
        Path programs = Programs.directory(given, System.getenv("PATH"));
        if (programs == null) {
            throw Questions.wrong(
                    "--bin-dir",
                    "no PostgreSQL server",
                    "the directory of postgres and initdb; Debian: apt install postgresql, Red Hat: dnf install postgresql-server");
        }
        return programs.toAbsolutePath();
    }

    static void tools(NodePlan plan) throws Failure, InterruptedException {
        try {
            String _ = ShortCommand.run(List.of("openssl", "version"), "");
        } catch (IOException missing) {
            throw Questions.wrong("PATH", "no openssl", "the package openssl, for certificates");
        }
        try {
            if (plan.pooling()) {
                var _ = PgBouncerRelease.find(null);
            }
        } catch (IOException missing) {
            throw new Failure(ExitCodes.BAD_CONFIGURATION, "--pooling: " + missing.getMessage());
        }
        try {
            if (plan.etcd().isEmpty()) {
                var _ = EtcdProgram.find(System.getenv("PATH"));
            }
        } catch (IOException missing) {
            throw new Failure(
                    ExitCodes.BAD_CONFIGURATION,
                    missing.getMessage() + ", or name another one by --etcd");
        }
    }

    /// A server on the port is taken over, or is an empty one that may be stopped.
    static void server(NodePlan plan, LocalServer server, RunningServer.Facts facts)
            throws Failure {
        String found = "a server on " + server.data();
        if (Files.exists(server.data().resolve("patroni.dynamic.json"))) {
            throw Questions.wrong(
                    "--port",
                    found + " that belongs to a cluster",
                    "a free port; a node of Patroni moves by --from-patroni FILE");
        }
        if (facts.standby()) {
            throw Questions.wrong(
                    "--port", found + " that is a standby", "a free port; begin on its primary");
        }
        if (facts.used() && !(plan.isFirst() && plan.takenOver())) {
            throw Questions.wrong(
                    "--port",
                    found + " that has data",
                    "a free port; stop that server, or choose another port");
        }
    }

    /// A tarball that root has unpacked at home is of no use to the owner of the data.
    static void reachableFor(@Nullable UnixUser owner) throws Failure {
        Path launcher = NodeService.launcher();
        try {
            String _ =
                    ShortCommand.run(ShortCommand.as(owner, "test", "-x", launcher.toString()), "");
        } catch (IOException closed) {
            throw Questions.wrong(
                    launcher.toString(),
                    "a place that the owner of the data cannot enter",
                    "one such as /opt/tamada");
        }
    }

    /// An agent that finds no etcd, or another cluster there, would stop a server that it takes
    /// over.
    static void externalEtcd(NodePlan plan, StoreSettings settings) throws Failure {
        ClusterView view = StoreOptions.read(settings, plan.cluster()).view();
        if (plan.isFirst() && !(view.initialization() instanceof Initialization.Absent)) {
            throw Questions.wrong(
                    "--cluster",
                    plan.cluster() + ", which that etcd has already",
                    "a new name, or --join");
        }
    }

    static void emptyDirectory(Path data) throws Failure, IOException {
        if (Files.notExists(data)) {
            return;
        }
        if (Files.isDirectory(data)) {
            try (Stream<Path> entries = Files.list(data)) {
                if (entries.findAny().isEmpty()) {
                    return;
                }
            }
        }
        throw Questions.wrong(
                "--data-dir",
                "something in " + data,
                "an empty directory; a server is taken over while it runs on --port");
    }

    /// @param hasServer whether PostgreSQL's port is known to be taken.
    static void ports(NodePlan plan, boolean hasServer) throws Failure {
        if (!hasServer) {
            free("--port", plan, plan.options().port);
        }
        free("--api-port", plan, plan.options().apiPort);
        if (plan.etcd().isEmpty()) {
            free("--etcd-port", plan, plan.options().etcdPort);
            free("--etcd-port", plan, plan.options().etcdPort + 1);
        }
    }

    private static void free(String option, NodePlan plan, int port) throws Failure {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(
                    plan.listen().equals("*")
                            ? new InetSocketAddress(port)
                            : new InetSocketAddress(plan.listen(), port));
        } catch (IOException taken) {
            throw Questions.wrong(
                    option, "%d (%s)".formatted(port, taken.getMessage()), "a free port");
        }
    }

    /// Asks the other nodes. A certificate that the secret's authority has signed proves address,
    /// secret and the cluster's name at once.
    ///
    /// @return the hosts of all members. The one that was named may have no vote in etcd yet, and
    ///     cannot let a node in then.
    static List<String> others(NodePlan plan) throws Failure, IOException, InterruptedException {
        Path work = Files.createTempDirectory("tamada-setup");
        try {
            var certificates =
                    new NodeCertificates(
                            work,
                            new ClusterSecret(
                                    plan.secret().reveal(),
                                    plan.cluster(),
                                    ClusterSecret.Signatures.P256),
                            InstantSource.system());
            boolean _ = certificates.renew(List.of());
            var authority =
                    PemFiles.certificates(certificates.authority())
                            .iterator()
                            .next()
                            .getPublicKey();
            List<String> silent = new ArrayList<>();
            for (String host : plan.others()) {
                HostPort api = new HostPort(host, plan.options().apiPort);
                try {
                    ServedCertificate.chain(api, false).getFirst().verify(authority);
                    return members(plan, api, certificates);
                } catch (IOException failure) {
                    silent.add("%s (%s)".formatted(api, failure.getMessage()));
                }
            }
            throw Questions.wrong(
                    "--join",
                    "no node at " + String.join(", ", silent),
                    "one that runs, and that no firewall hides");
        } catch (GeneralSecurityException | TlsFileException stranger) {
            throw Questions.wrong(
                    "--join",
                    "a node with another secret, or of another cluster than " + plan.cluster(),
                    "the line that `tamada setup` has printed there");
        } finally {
            DurableFiles.deleteTree(work);
        }
    }

    private static List<String> members(NodePlan plan, HostPort api, NodeCertificates certificates)
            throws Failure {
        var tls = new PeerTls(certificates.authority(), certificates.identity(), null, null);
        var answer =
                new WebQuestions(tls)
                        .get(List.of("https://" + api + "/cluster"), PATIENCE)
                        .getFirst();
        JsonNode cluster =
                answer instanceof WebQuestions.Outcome.Said(_, String body)
                        ? Body.parse(body)
                        : null;
        Set<String> hosts = new LinkedHashSet<>(plan.others());
        for (JsonNode member :
                Objects.requireNonNullElseGet(cluster, Body::empty).path("members")) {
            if (member.path("name").asText().equals(plan.name())) {
                throw Questions.wrong(
                        "--name", plan.name() + ", which a member has", "another name");
            }
            hosts.add(member.path("host").asText(api.host()));
        }
        return List.copyOf(hosts);
    }
}
