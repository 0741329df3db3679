package io.tamada.cli.haproxy;

import io.tamada.command.GroupedAs;
import io.tamada.command.cluster.ClusterSource;
import io.tamada.command.cluster.ReportedCluster;
import io.tamada.config.TextFile;
import io.tamada.haproxy.HaproxyConfig;
import io.tamada.haproxy.HaproxyRuntime;
import io.tamada.haproxy.ProxyMember;
import io.tamada.haproxy.ProxySettings;
import io.tamada.haproxy.ProxySlots;
import io.tamada.haproxy.ReadBalance;
import io.tamada.haproxy.Reconciliation;
import io.tamada.haproxy.RestCheck;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// Prints a configuration for HAProxy, or updates the members of a running HAProxy. The exit code
/// is 0 on success, 1 if the cluster or the proxy is unreachable or a reload is needed, and 2 for a
/// usage error.
@GroupedAs(parent = "config", name = "haproxy")
@Command(
        name = "haproxy-config",
        description = {
            "Generate an HAProxy configuration, or update a running HAProxy.",
            "The configuration is printed on standard output."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {
            "  tamada config haproxy --from https://db1:8008 --ca-file ca.pem",
            "  tamada config haproxy --member db1=192.0.2.11:5432,8008",
            "  tamada config haproxy --from https://db1:8008 --ca-file ca.pem --apply"
        })
public final class HaproxyConfigCommand implements Callable<Integer> {

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RUNTIME_TIMEOUT = Duration.ofSeconds(5);

    /// `--check-plain` is accepted because it is part of the line that `tamada setup` prints.
    private static final Set<String> FOLLOW_OPTIONS =
            Set.of(
                    "--follow",
                    "--from",
                    "--ca-file",
                    "--runtime-socket",
                    "--config-file",
                    "--reload-command",
                    "--check-plain");

    @Spec private @Nullable CommandSpec spec;

    @Option(
            names = "--member",
            paramLabel = ProxyMemberOption.SHAPE,
            converter = ProxyMemberOption.class,
            description =
                    "Member to route to, with its PostgreSQL port and its REST API port."
                            + " Repeat the option for each member. Either --member or --from is"
                            + " required.")
    private List<ProxyMember> listed = new ArrayList<>();

    @Option(
            names = "--from",
            paramLabel = "URL",
            split = ",",
            description =
                    "Read the members from the REST API at this URL. If several"
                            + " comma-separated URLs are given, the first one that responds is used."
                            + " Either --member or --from is required.")
    private List<URI> from = new ArrayList<>();

    @Option(
            names = "--bind",
            paramLabel = "ADDRESS",
            defaultValue = "*",
            description =
                    "Address on which HAProxy listens. Default: ${DEFAULT-VALUE} (all"
                            + " addresses).")
    private String bind = "*";

    @Option(
            names = "--write-port",
            paramLabel = "PORT",
            defaultValue = "5432",
            description = "Port that routes to the primary. Default: ${DEFAULT-VALUE}.")
    private int writePort;

    @Option(
            names = "--read-port",
            paramLabel = "PORT",
            defaultValue = "5433",
            description = "Port that routes to the standbys. Default: ${DEFAULT-VALUE}.")
    private int readPort;

    @Option(
            names = "--statistics-port",
            paramLabel = "PORT",
            defaultValue = "8404",
            description = "Port of HAProxy's statistics page. Default: ${DEFAULT-VALUE}.")
    private int statisticsPort;

    @Option(
            names = "--pooling",
            paramLabel = "PORT",
            arity = "0..1",
            fallbackValue = "6432",
            description =
                    "Also route to the members' poolers (PgBouncer): read-write on PORT, and"
                            + " read-only on PORT+1. PORT is 6432 if it is omitted. Default: no ports"
                            + " for the poolers.")
    private int pooledPort;

    @Option(
            names = "--site",
            paramLabel = "SITE",
            description =
                    "Site of the proxy. Readers go to the standbys of that site while it has any. Default: all standbys are equal.")
    private @Nullable String site;

    /// The algorithms by HAProxy's own names, as a user of HAProxy would type them.
    enum Balance {
        source(ReadBalance.SOURCE),
        roundrobin(ReadBalance.ROUND_ROBIN),
        leastconn(ReadBalance.LEAST_CONNECTIONS);

        private final ReadBalance reads;

        Balance(ReadBalance reads) {
            this.reads = reads;
        }
    }

    @Option(
            names = "--balance",
            paramLabel = "ALGORITHM",
            defaultValue = "source",
            description =
                    "How connections are distributed over the standbys and the poolers:"
                            + " ${COMPLETION-CANDIDATES}. Query cancellation is reliable only with"
                            + " source, which keeps each client address on one server. Default:"
                            + " ${DEFAULT-VALUE}.")
    private Balance balance = Balance.source;

    @Option(
            names = "--slots",
            paramLabel = "N",
            defaultValue = "8",
            description =
                    "Number of server slots in each backend. Free slots allow members to be"
                            + " added without a reload. Default: ${DEFAULT-VALUE}.")
    private int slots;

    @Option(
            names = "--resolve",
            description =
                    "Make HAProxy resolve the members' host names periodically, with the name"
                            + " servers in /etc/resolv.conf. Run the command on HAProxy's machine;"
                            + " names that exist only in /etc/hosts are still resolved only once."
                            + " Default: resolve names once, when HAProxy starts.")
    private boolean resolve;

    @Option(
            names = "--runtime-socket",
            paramLabel = "PATH",
            defaultValue = "/run/haproxy/admin.sock",
            description = "Path of HAProxy's runtime API socket. Default: ${DEFAULT-VALUE}.")
    private Path runtimeSocket = Path.of("/run/haproxy/admin.sock");

    @Option(
            names = "--apply",
            description =
                    "Update the members of the running HAProxy through --runtime-socket,"
                            + " without a reload, instead of printing a configuration.")
    private boolean apply;

    @Option(
            names = "--follow",
            description =
                    "Keep running, and apply every change of the cluster's membership to the HAProxy"
                            + " behind --runtime-socket and to --config-file. Requires --from. The unit"
                            + " tamada-haproxy.service runs this mode.")
    private boolean follow;

    @Option(
            names = "--config-file",
            paramLabel = "PATH",
            description =
                    "With --follow: the generated HAProxy configuration whose server lines are kept"
                            + " up to date. Default: /etc/haproxy/haproxy.cfg.")
    private Path configFile = Path.of("/etc/haproxy/haproxy.cfg");

    @Option(
            names = "--reload-command",
            paramLabel = "COMMAND",
            description =
                    "With --follow: a shell command that reloads HAProxy. It runs only if the running"
                            + " HAProxy has too few slots. Default: log a request to reload.")
    private @Nullable String reloadCommand;

    @Option(
            names = "--check-method",
            paramLabel = "METHOD",
            defaultValue = "OPTIONS",
            description =
                    "HTTP method of the health checks: ${COMPLETION-CANDIDATES}. Default:"
                            + " ${DEFAULT-VALUE}.")
    private RestCheck.CheckMethod method = RestCheck.CheckMethod.OPTIONS;

    @Option(
            names = "--check-tls",
            description =
                    "Use HTTPS for the health checks. Default: HTTPS if --from reports a member whose"
                            + " REST API uses it, and HTTP otherwise.")
    private boolean checkTls;

    @Option(
            names = "--check-plain",
            description =
                    "Use plain HTTP for the health checks even if the REST API uses HTTPS."
                            + " Nodes created by tamada setup allow this.")
    private boolean checkPlain;

    @Option(
            names = "--ca-file",
            paramLabel = "PATH",
            description =
                    "CA certificate for verifying the members' REST API over HTTPS. Default:"
                            + " health checks"
                            + " do not verify certificates, and --from trusts the CA"
                            + " certificates of the Java runtime.")
    private @Nullable Path caFile;

    @Option(
            names = "--check-user",
            paramLabel = "USER",
            description =
                    "User name for the health checks. Requires --check-password-file."
                            + " Default: no authentication.")
    private @Nullable String checkUser;

    @Option(
            names = "--check-password-file",
            paramLabel = "PATH",
            description =
                    "File that contains only the password for the health checks. Requires"
                            + " --check-user.")
    private @Nullable Path checkPasswordFile;

    @Override
    public Integer call() {
        if (listed.isEmpty() == from.isEmpty()) {
            throw usage("Specify the members with either --member or --from.");
        }
        from.forEach(this::requireHttp);
        if (follow) {
            return follow();
        }
        for (String option : List.of("--config-file", "--reload-command")) {
            if (command().getParseResult().hasMatchedOption(option)) {
                throw usage(option + " requires --follow.");
            }
        }
        List<ProxyMember> members = listed;
        boolean tls = checkTls;
        if (!from.isEmpty()) {
            try {
                ReportedCluster cluster = readFirst();
                members = proxied(cluster);
                tls =
                        tls
                                || cluster.members().stream()
                                        .anyMatch(ReportedCluster.ReportedMember::overTls);
            } catch (IOException unreadable) {
                warn(unreadable.getMessage());
                return CommandLine.ExitCode.SOFTWARE;
            }
            if (members.isEmpty()) {
                warn(
                        from.stream().map(URI::toString).collect(Collectors.joining(", "))
                                + ": the cluster has no members to route to");
                return CommandLine.ExitCode.SOFTWARE;
            }
        }
        if (apply) {
            return changeRunning(members);
        }
        command().getOut().print(render(members, tls && !checkPlain));
        command().getOut().flush();
        return CommandLine.ExitCode.OK;
    }

    /// Returns only if the thread is interrupted.
    private int follow() {
        if (from.isEmpty()) {
            throw usage("--follow requires --from URL instead of --member.");
        }
        for (var option : command().getParseResult().matchedOptions()) {
            if (!FOLLOW_OPTIONS.contains(option.longestName())) {
                throw usage(
                        option.longestName()
                                + " has no effect with --follow, which changes only the server lines"
                                + " of an existing file. Use the option when you generate the file.");
            }
        }
        ProxyUpdater proxy =
                new ProxyUpdater(
                        new HaproxyRuntime(runtimeSocket, RUNTIME_TIMEOUT),
                        configFile,
                        reloadCommand);
        try {
            proxy.checkFile();
        } catch (IOException unusable) {
            throw usage("--config-file: " + unusable.getMessage());
        }
        try {
            ClusterPoller poller = new ClusterPoller(caFile);
            new MembershipFollower(
                            from, poller, proxy, MembersFile.nextTo(configFile, from), this::warn)
                    .run();
        } catch (IOException unusable) {
            throw usage("--ca-file: " + unusable.getMessage());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return CommandLine.ExitCode.OK;
    }

    private int changeRunning(List<ProxyMember> members) {
        ProxySlots unknown = ProxySlots.of(List.of(), 1);
        Reconciliation result =
                new HaproxyRuntime(runtimeSocket, RUNTIME_TIMEOUT).reconcile(unknown, members);
        return switch (result) {
            case Reconciliation.Done(ProxySlots served, int commandsSent) -> {
                command()
                        .getOut()
                        .printf(
                                "HAProxy has %d members; %d commands sent%n",
                                served.taken().size(), commandsSent);
                command().getOut().flush();
                yield CommandLine.ExitCode.OK;
            }
            case Reconciliation.ReloadNeeded(String reason, _) -> {
                warn("generate the configuration again and reload HAProxy: " + reason);
                yield CommandLine.ExitCode.SOFTWARE;
            }
            case Reconciliation.Failed(String reason) -> {
                warn(runtimeSocket + ": " + reason);
                yield CommandLine.ExitCode.SOFTWARE;
            }
        };
    }

    private String render(List<ProxyMember> members, boolean tls) {
        try {
            var transport =
                    tls ? new RestCheck.Transport.Tls(caFile) : new RestCheck.Transport.Plain();
            var names =
                    resolve
                            ? new RepeatedLookup(new RepeatedLookup.ThisMachine(), this::warn)
                                    .of(members)
                            : new RepeatedLookup.QualifiedNames(members, Set.of());
            ProxySettings settings =
                    ProxySettings.defaults()
                            .withListen(
                                    new ProxySettings.ProxyListen(
                                            bind, writePort, readPort, statisticsPort))
                            .withReads(balance.reads)
                            .withSlots(slots)
                            .withPooledPort(pooledPort)
                            .withSite(site == null || site.isBlank() ? null : site.strip())
                            .withLookedUp(names.hosts())
                            .withRuntimeSocket(runtimeSocket)
                            .withCheck(new RestCheck(method, transport, credentials()));
            return HaproxyConfig.render(settings, ProxySlots.of(names.members(), slots));
        } catch (IllegalArgumentException wrong) {
            throw usage(message(wrong));
        }
    }

    private RestCheck.@Nullable CheckCredentials credentials() {
        if (checkUser == null && checkPasswordFile == null) {
            return null;
        }
        if (checkUser == null || checkPasswordFile == null) {
            throw usage("--check-user and --check-password-file must be used together.");
        }
        try {
            return new RestCheck.CheckCredentials(
                    checkUser, TextFile.read(checkPasswordFile).strip());
        } catch (IOException unreadable) {
            throw usage("--check-password-file: cannot be read: " + unreadable.getMessage());
        }
    }

    private ReportedCluster readFirst() throws IOException {
        var source = ClusterSource.trusting(caFile, READ_TIMEOUT);
        for (URI address : from.subList(0, from.size() - 1)) {
            try {
                return source.read(address);
            } catch (IOException unreachable) {
                warn(unreachable.getMessage());
            }
        }
        return source.read(from.getLast());
    }

    private List<ProxyMember> proxied(ReportedCluster cluster) throws IOException {
        var members = new ArrayList<ProxyMember>();
        for (ReportedCluster.ReportedMember member : cluster.members()) {
            try {
                ProxyMember server = ProxyMembers.of(member, this::warn);
                if (server != null) {
                    members.add(server);
                }
            } catch (IllegalArgumentException wrong) {
                throw new IOException(message(wrong), wrong);
            }
        }
        return members;
    }

    private void requireHttp(URI address) {
        String scheme = address.getScheme();
        if (address.getHost() == null || !("http".equals(scheme) || "https".equals(scheme))) {
            throw usage(
                    "--from: '%s' is not a URL such as http://10.0.0.1:8008".formatted(address));
        }
    }

    private void warn(@Nullable String text) {
        command().getErr().println("tamada config haproxy: " + text);
        command().getErr().flush();
    }

    private ParameterException usage(String text) {
        return new ParameterException(command(), text);
    }

    private CommandLine command() {
        return Objects.requireNonNull(spec).commandLine();
    }

    private static String message(IllegalArgumentException wrong) {
        String text = wrong.getMessage();
        return text == null ? wrong.toString() : text;
    }
}
