package io.tamada.features.databases;

import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.OnDemandWorker;
import io.tamada.features.clusters.shared.HostedClusters;
import io.tamada.features.databases.connection.ConnectionDocument;
import io.tamada.features.databases.model.AttachmentRequest;
import io.tamada.features.databases.model.AttachmentRules;
import io.tamada.features.databases.model.NameRule;
import io.tamada.features.databases.model.QueryString;
import io.tamada.platform.runtime.Deadline;
import io.tamada.rest.api.ProblemException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.StampedLock;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Sends the requests that a host cluster receives to the cluster that has the database.
final class ClusterRouter {

    /// A follower gets this time to replay a new attachment.
    private static final Duration REPLAY_TIMEOUT = Duration.ofSeconds(15);

    private static final Duration REPLAY_POLL_INTERVAL = Duration.ofMillis(200);

    private static final Duration SURVEY_INTERVAL = Duration.ofMinutes(1);
    private static final Duration SURVEY_RETRY_INTERVAL = Duration.ofSeconds(1);

    private final AgentPrimarySite site;

    /// The leader makes one attachment at a time, so that two clusters cannot take one prefix.
    private final StampedLock attachmentLock = new StampedLock();

    private final ForkApplications forks;
    private final BooleanSupplier isLeader;
    private final OnDemandWorker forkSurvey;

    ClusterRouter(
            FeatureContext context,
            AgentPrimarySite site,
            ForkApplications forks,
            BooleanSupplier isLeader) {
        this.site = site;
        this.forks = forks;
        this.isLeader = isLeader;
        this.forkSurvey = new OnDemandWorker(context.threads(), "fork-survey", this::surveyForks);
    }

    /// Brings the [ForkApplications] up to date in the background.
    void wakeForkSurvey() {
        if (isLeader.getAsBoolean() && site.hostedClusters() != null) {
            forkSurvey.wake();
        }
    }

    /// The result is discarded if an application has been attached in the meantime.
    private @Nullable Duration surveyForks() {
        try {
            long stamp = attachmentLock.tryOptimisticRead();
            HostDatabases all = isLeader.getAsBoolean() ? open() : null;
            if (all == null) {
                return null;
            }
            Runnable store = all.surveyForks();
            stamp = isLeader.getAsBoolean() ? attachmentLock.tryConvertToWriteLock(stamp) : 0;
            if (stamp == 0) {
                return SURVEY_RETRY_INTERVAL;
            }
            try {
                store.run();
            } finally {
                attachmentLock.unlockWrite(stamp);
            }
            return all.hasForks() ? SURVEY_INTERVAL : null;
        } catch (ProblemException failure) {
            LoggerFactory.getLogger(ClusterRouter.class)
                    .debug("The applications of the forks cannot be recorded", failure);
            return SURVEY_INTERVAL;
        }
    }

    /// Returns null if this is not a host cluster, or if it has no dedicated clusters.
    @Nullable HostDatabases open() {
        HostedClusters hosted = site.hostedClusters();
        HostDatabases all = hosted == null ? null : new HostDatabases(hosted, own(), forks);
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
        String method = call.http().getMethodName();
        T result = all.send(cluster, method, call.path(), call.body(), call.actor(), type);
        if (method.equals("DELETE")) {
            wakeForkSurvey();
        }
        return result;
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
        long stamp = attachmentLock.writeLock();
        try {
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
            all.announceAttachment(origin, application);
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
        } finally {
            attachmentLock.unlockWrite(stamp);
        }
    }

    private static ConnectionDocument awaitReplay(HostDatabases all, String follower, String path) {
        Deadline deadline = Deadline.after(REPLAY_TIMEOUT);
        while (true) {
            try {
                return all.send(follower, "GET", path, null, "", ConnectionDocument.class);
            } catch (ProblemException failure) {
                if (failure.problem().status() != 404) {
                    throw failure;
                } else if (deadline.hasPassed()) {
                    throw ProblemException.unavailable(
                            "The attachment exists, but the follower %s has not replayed it yet. Repeat the command later."
                                    .formatted(follower));
                }
            }
            LockSupport.parkNanos(REPLAY_POLL_INTERVAL.toNanos());
        }
    }
}
