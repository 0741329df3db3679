package io.tamada.features.databases;

import io.tamada.command.AbsentMembers;
import io.tamada.command.DcsOptions;
import io.tamada.config.NodeDirectory;
import io.tamada.core.member.MemberName;
import io.tamada.core.net.HostPort;
import io.tamada.core.slot.SlotName;
import io.tamada.dcs.codec.TlsNames;
import io.tamada.dcs.secret.SecretStoreException;
import io.tamada.features.address.shared.SharedAddress;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.link.RegionLink;
import io.tamada.features.databases.change.ChangeSession;
import io.tamada.features.databases.change.ChangeSession.SessionWork;
import io.tamada.features.databases.connection.ClientRoutes;
import io.tamada.features.databases.connection.ClientTls;
import io.tamada.features.databases.connection.ConnectionStrings;
import io.tamada.features.databases.connection.KnownAddresses;
import io.tamada.node.NodeVolume;
import io.tamada.platform.os.FileFailure;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.rest.api.ProblemException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Runs requests on the local primary, and turns their failures into problems of the REST API.
final class LeaderService {

    private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(30);

    /// The classes of SQLSTATEs for a lost connection, a lack of resources and a shutdown.
    private static final Pattern TEMPORARY = Pattern.compile("|(08|53|57)...|25006");

    private final FeatureContext context;
    private final AgentPrimarySite site;
    private final KnownAddresses nodes;

    /// This is not an advisory lock in PostgreSQL, because any client could hold that one.
    private final ReentrantLock changeLock = new ReentrantLock(/* fair= */ true);

    LeaderService(FeatureContext context, AgentPrimarySite site, KnownAddresses nodes) {
        this.context = context;
        this.site = site;
        this.nodes = nodes;
    }

    <T> T read(String actor, SessionWork<T> work) {
        try {
            return ChangeSession.run(site, actor, work);
        } catch (SecretStoreException failure) {
            throw new ProblemException(
                    409, "secret_store_unusable", String.valueOf(failure.getMessage()));
        } catch (SqlFailure failure) {
            String message = String.valueOf(failure.getMessage()).replaceAll("\\s*\n\\s*", " ");
            throw TEMPORARY.matcher(failure.state()).matches()
                    ? ProblemException.unavailable(
                            "The primary has not completed the request, which can be repeated: "
                                    + message)
                    : new ProblemException(
                            409, "statement_failed", "PostgreSQL reports: " + message);
        }
    }

    <T> T change(String actor, SessionWork<T> work) {
        return exclusively(
                actor,
                session -> {
                    String target = site.changeover().target();
                    if (target != null) {
                        throw new ProblemException(
                                409,
                                "changeover_in_progress",
                                "The databases of the cluster %s cannot be changed during its changeover to %s, which ends with tamada upgrade confirm."
                                        .formatted(site.identity().cluster(), target));
                    }
                    return work.run(session);
                });
    }

    /// Runs a change even during a changeover.
    <T> T exclusively(String actor, SessionWork<T> work) {
        try {
            if (!changeLock.tryLock(LOCK_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                throw ProblemException.unavailable(
                        "Another change of a database has been running for %d s. Try again later."
                                .formatted(LOCK_TIMEOUT.toSeconds()));
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw ProblemException.unavailable("The agent is shutting down.");
        }
        try {
            return read(actor, session -> session.change(work));
        } finally {
            changeLock.unlock();
        }
    }

    /// Returns null if no member has published its address yet.
    @Nullable ClientRoutes routes() {
        List<KnownAddresses.NodeAddresses> known = nodes.all();
        if (known.isEmpty()) {
            return null;
        }
        ClientRoutes routes =
                ClientRoutes.of(
                                site.settings(),
                                site.config().pooling().enabled(),
                                known,
                                site.name(),
                                site.view().members().stream()
                                        .map(member -> member.name().value())
                                        .collect(Collectors.toSet()))
                        .at(sharedAddress());
        return RegionLink.of(site.config()) == null ? routes : routes.amongRegions();
    }

    SharedAddress.@Nullable AddressRoute sharedAddress() {
        SharedAddress feature = context.features().find(SharedAddress.class);
        return feature == null ? null : feature.route();
    }

    /// @param caFile the path of the CA certificate on the client; null for the default.
    ConnectionStrings strings(ChangeSession session, @Nullable String caFile) throws SqlFailure {
        ClientRoutes routes = routes();
        if (routes == null) {
            throw ProblemException.unavailable("No member has published its address yet.");
        }
        SqlRow server =
                session.sql()
                        .rows(
                                "SELECT current_setting('ssl')::bool, current_setting('ssl_cert_file')")
                        .getFirst();
        Path config = context.configFile();
        // The URLs of a container verify the server only on request, because applications that
        // renew their variables may not have the file.
        String ca =
                ownCa(
                        server.text(2),
                        caFile == null
                                ? NodeDirectory.of(context.server().settings().dataDirectory())
                                : new NodeDirectory(NodeVolume.of(context.settings())));
        // Each dedicated cluster has a file of its own for its CA certificate.
        String file =
                caFile == null && ca != null && config != null && site.identity().isDedicated()
                        ? DcsOptions.caCertificateOf(config).toString()
                        : caFile;
        return new ConnectionStrings(
                routes, ClientTls.of(server.isTrue(1), ca, file).forNodeFile(config));
    }

    /// Returns what keeps the URLs from working, now or after a failover.
    List<String> warnings(ConnectionStrings strings) {
        List<String> warnings = new ArrayList<>();
        ClientRoutes.ClientRoute route = strings.routes().write();
        if (route.kind() != ClientRoutes.RouteKind.PROXY && sharedAddress() == null) {
            Set<String> absent =
                    new TreeSet<>(AbsentMembers.of(site.view(), List.of(), site.now()).keySet());
            nodes.all().forEach(node -> absent.remove(SlotName.of(new MemberName(node.name()))));
            if (!absent.isEmpty()) {
                warnings.add(
                        "The URLs lack the members that are down (%s). Print them again when those members are back."
                                .formatted(String.join(", ", absent)));
            } else if (route.hosts().size() == 1) {
                warnings.add(
                        "The URLs name the only node. Print them again after you have added nodes.");
            }
        } else if (strings.tls().caCertificate() != null) {
            List<String> names = site.config().tlsNames();
            route.hosts().stream()
                    .map(HostPort::host)
                    .filter(host -> !names.contains(TlsNames.normalized(host)))
                    .filter(host -> !names.contains(host.replaceFirst("^[^.]*", "*")))
                    .forEach(host ->
                            warnings.add(
                                    "Unless %s is the name of every node, add it to tamada.tls_names, because clients check that it is in the server's certificate."
                                            .formatted(host)));
        }
        RegionLink link = RegionLink.of(site.config());
        if (link != null) {
            warnings.add(
                    "The URLs name only the region %s. To follow a switch of regions, add the hosts of %s, or move a DNS name."
                            .formatted(link.name(), link.other()));
        }
        return warnings;
    }

    private static @Nullable String ownCa(String serverCertificate, NodeDirectory node) {
        try {
            return node.certificate().toString().equals(serverCertificate)
                    ? Files.readString(node.caCertificate())
                    : null;
        } catch (IOException failure) {
            throw ProblemException.unavailable(FileFailure.text(failure));
        }
    }
}
