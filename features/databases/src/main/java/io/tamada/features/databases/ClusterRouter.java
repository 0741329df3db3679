package io.tamada.features.databases;

import io.tamada.features.api.HostedClusters;
import io.tamada.features.databases.connection.ConnectionDocument;
import io.tamada.features.databases.model.AttachmentRequest;
import io.tamada.features.databases.model.AttachmentRules;
import io.tamada.features.databases.model.NameRule;
import io.tamada.features.databases.model.QueryString;
import io.tamada.rest.api.ProblemException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Sends the requests that a host cluster receives to the cluster that has the database.
final class ClusterRouter {

    /// A follower gets this time to replay a new attachment.
    private static final Duration REPLAY_TIMEOUT = Duration.ofSeconds(15);

    private static final Duration REPLAY_POLL_INTERVAL = Duration.ofMillis(200);

    private final AgentPrimarySite site;

    /// The leader makes one attachment at a time, so that two clusters cannot take one prefix.
    private final Object attachmentLock = new Object();

    ClusterRouter(AgentPrimarySite site) {
        this.site = site;
    }

    /// Returns null if this is not a host cluster, or if it has no dedicated clusters.
    @Nullable HostDatabases open() {
        HostedClusters hosted = site.hostedClusters();
        HostDatabases all = hosted == null ? null : new HostDatabases(hosted, own());
        return all != null && all.hasDedicatedClusters() ? all : null;
    }

    String own() {
        return site.identity().cluster();
    }

    /// Returns null if the request concerns only this cluster.
    ///
    /// @param cluster the cluster that the request names; null if it names none.
    @Nullable HostDatabases open(@Nullable String cluster) {
        if (own().equals(cluster)) {
            return null;
        }
        HostDatabases all = open();
        if (all == null && cluster != null) {
            throw HostDatabases.unknown(cluster);
        }
        return all;
    }

    /// Passes a request about one database on to its cluster, or does the work in this cluster.
    <T> T route(DatabaseCall call, String name, Class<T> type, Supplier<T> work) {
        HostDatabases all = open(call.cluster());
        String cluster = all == null ? own() : clusterOf(all, call, name);
        return all == null || cluster.equals(own()) ? work.get() : relay(all, cluster, call, type);
    }

    static String clusterOf(HostDatabases all, DatabaseCall call, String name) {
        var _ = NameRule.check("database", name);
        String named = call.cluster();
        return named == null ? all.locate(name) : named;
    }

    <T> T relay(HostDatabases all, String cluster, DatabaseCall call, Class<T> type) {
        return all.send(
                cluster, call.http().getMethodName(), call.path(), call.body(), call.actor(), type);
    }

    /// Chooses a prefix that no cluster uses for the application, and creates the attachment. The
    /// logins for a follower are created in its source, from which they are replicated.
    ///
    /// @param local creates an attachment in this cluster, for the given follower or for null.
    ConnectionDocument attach(
            DatabaseCall call,
            String name,
            AttachmentRequest wanted,
            BiFunction<AttachmentRequest, @Nullable String, ConnectionDocument> local) {
        String application = NameRule.check("application", wanted.application());
        synchronized (attachmentLock) {
            HostDatabases all = open();
            if (all == null) {
                return local.apply(wanted, null);
            }
            String cluster = clusterOf(all, call, name);
            String origin = all.originOf(cluster);
            String follower = origin.equals(cluster) ? null : cluster;
            boolean readOnly = follower != null || !wanted.wantsWriter();
            String prefix =
                    AttachmentRules.prefix(
                            all.attachmentsOf(application),
                            cluster,
                            name,
                            new AttachmentRequest(application, wanted.prefix(), readOnly));
            var request = new AttachmentRequest(application, prefix, readOnly);
            String path = call.path();
            ConnectionDocument document =
                    origin.equals(own())
                            ? local.apply(request, follower)
                            : all.send(
                                    origin,
                                    "POST",
                                    QueryString.with(path, "follower", follower),
                                    request,
                                    call.actor(),
                                    ConnectionDocument.class);
            if (follower == null) {
                return document;
            }
            String variables =
                    QueryString.with(
                            path.replaceFirst("/attachments(?=\\?|$)", "/variables"),
                            "application",
                            application);
            return awaitReplay(all, follower, QueryString.with(variables, "prefix", prefix));
        }
    }

    private static ConnectionDocument awaitReplay(HostDatabases all, String follower, String path) {
        long endNanos = System.nanoTime() + REPLAY_TIMEOUT.toNanos();
        while (true) {
            try {
                return all.send(follower, "GET", path, null, "", ConnectionDocument.class);
            } catch (ProblemException failure) {
                if (failure.problem().status() != 404) {
                    throw failure;
                } else if (System.nanoTime() - endNanos > 0) {
                    throw ProblemException.unavailable(
                            "The attachment exists, but the follower %s has not replayed it yet. Repeat the command later."
                                    .formatted(follower));
                }
            }
            LockSupport.parkNanos(REPLAY_POLL_INTERVAL.toNanos());
        }
    }
}
