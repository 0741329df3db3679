package io.tamada.features.databases;

import io.tamada.command.DedicatedFiles;
import io.tamada.features.clusters.shared.HostedClusters;
import io.tamada.features.databases.connection.ConnectionDocument;
import io.tamada.features.databases.model.Attachment;
import io.tamada.features.databases.model.QueryString;
import io.tamada.features.databases.report.DatabaseSummary;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.Problem;
import io.tamada.rest.api.ProblemException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The databases of a host cluster and of its dedicated clusters, as one request sees them. Each
/// cluster has its own catalog, which is read at most once.
final class HostDatabases {

    private final HostedClusters hosted;
    private final String host;

    /// The source of each follower, and null for the other clusters. The host cluster is first.
    private final Map<String, @Nullable String> sources = new LinkedHashMap<>();

    private final Map<String, List<DatabaseSummary>> catalogs = new HashMap<>();

    /// The ID of each fork, by its name.
    private final Map<String, String> forkIds = new HashMap<>();

    private final ForkApplications forks;

    /// Names the forks that [#attachmentsOf] has left out.
    private final List<String> notes = new ArrayList<>();

    HostDatabases(HostedClusters hosted, String host, ForkApplications forks) {
        this.forks = forks;
        this.hosted = hosted;
        this.host = host;
        sources.put(host, null);
        for (HostedClusters.HostedCluster cluster : hosted.list()) {
            sources.put(cluster.name(), cluster.follows());
            if (cluster.forkId() != null) {
                forkIds.put(cluster.name(), cluster.forkId());
            }
        }
    }

    boolean hasForks() {
        return !forkIds.isEmpty();
    }

    boolean hasDedicatedClusters() {
        return sources.size() > 1;
    }

    /// Returns the source if the cluster is a follower, and otherwise null.
    @Nullable String sourceOf(String cluster) {
        return sources.get(cluster);
    }

    /// Returns the cluster that has the original of a follower's catalog.
    String originOf(String cluster) {
        String source = sourceOf(cluster);
        return source == null ? cluster : source;
    }

    /// @param path may have a query, but not the parameter `cluster`.
    <T> T send(
            String cluster,
            String method,
            String path,
            @Nullable Object body,
            String actor,
            Class<T> type) {
        if (!sources.containsKey(cluster)) {
            throw unknown(cluster);
        }
        String restricted = QueryString.with(path, "cluster", cluster);
        return ApiJson.convert(
                hosted.send(
                        cluster, HostedClusters.RelayedRequest.of(method, restricted, body, actor)),
                type);
    }

    static ProblemException unknown(String cluster) {
        return new ProblemException(
                404,
                "cluster_not_found",
                "There is no cluster %s. Run tamada cluster list."
                        .formatted(
                                DedicatedFiles.isName(cluster)
                                        ? "named " + cluster
                                        : "with this name"));
    }

    /// Returns the clusters that are no followers. Their catalogs include the attachments to their
    /// followers, so a follower that is down or lags affects only its own applications.
    private List<String> writableClusters() {
        return sources.keySet().stream().filter(it -> sourceOf(it) == null).toList();
    }

    private List<DatabaseSummary> catalog(String cluster) {
        try {
            return catalogs.computeIfAbsent(
                    cluster,
                    _ ->
                            send(
                                            cluster,
                                            "GET",
                                            DatabaseSummary.PATH,
                                            null,
                                            "",
                                            DatabaseSummary.DatabaseList.class)
                                    .databases()
                                    .stream()
                                    .map(it -> withFollowers(it.withCluster(cluster)))
                                    .toList());
        } catch (ProblemException failure) {
            throw new ProblemException(
                    503,
                    "cluster_unreadable",
                    "The databases of the cluster %s cannot be read. %s"
                            .formatted(cluster, failure.problem().detail()));
        }
    }

    /// Lists the databases of the clusters that respond.
    DatabaseSummary.DatabaseList list() {
        List<String> problems = new ArrayList<>();
        List<DatabaseSummary> all = new ArrayList<>();
        for (String cluster : writableClusters()) {
            try {
                all.addAll(catalog(cluster));
            } catch (ProblemException failure) {
                problems.add(failure.problem().detail());
            }
        }
        return new DatabaseSummary.DatabaseList(
                all.stream().sorted(Comparator.comparing(DatabaseSummary::name)).toList(),
                problems);
    }

    private DatabaseSummary withFollowers(DatabaseSummary database) {
        List<Attachment> toFollowers =
                database.otherAttachments().stream()
                        .filter(it -> database.cluster().equals(sourceOf(it.cluster())))
                        .toList();
        return toFollowers.isEmpty()
                ? database
                : database.attachedTo(
                        Stream.concat(database.attachments().stream(), toFollowers.stream())
                                .toList());
    }

    /// Returns the cluster that has a database, or the host cluster if none has it.
    ///
    /// The host cluster and the cluster with the database's name take precedence, so that their
    /// databases do not depend on other clusters. An original takes precedence over its copies.
    String locate(String name) {
        String namesake = name.toLowerCase(Locale.ROOT);
        List<String> clusters =
                writableClusters().stream()
                        .sorted(
                                Comparator.comparing(
                                        it -> !it.equals(host) && !it.equals(namesake)))
                        .toList();
        List<DatabaseSummary> found = new ArrayList<>();
        ProblemException unreadable = null;
        for (String cluster : clusters) {
            try {
                DatabaseSummary database =
                        catalog(cluster).stream()
                                .filter(it -> it.name().equals(name))
                                .findFirst()
                                .orElse(null);
                if (database == null) {
                    continue;
                }
                boolean isPreferred =
                        cluster.equals(host)
                                ? !database.copy()
                                : cluster.equals(namesake)
                                        && !database.copy()
                                        && (unreadable == null || database.dedicated());
                if (isPreferred) {
                    return cluster;
                }
                found.add(database);
            } catch (ProblemException failure) {
                unreadable = unreadable == null ? failure : unreadable;
            }
        }
        if (unreadable != null) {
            throw withAdvice(unreadable, "Name the cluster of the database with --cluster.");
        } else if (found.stream().anyMatch(it -> !it.copy())) {
            found.removeIf(DatabaseSummary::copy);
        }
        if (found.size() > 1) {
            throw new ProblemException(
                    409,
                    "database_ambiguous",
                    "Several clusters have a database %s: %s. Name one with --cluster."
                            .formatted(
                                    name,
                                    found.stream()
                                            .map(DatabaseSummary::cluster)
                                            .collect(Collectors.joining(", "))));
        }
        return found.isEmpty() ? host : found.getFirst().cluster();
    }

    /// Returns the attachments of an application in all clusters.
    ///
    /// @throws ProblemException if a cluster that may have one of them cannot be read.
    List<Attachment> attachmentsOf(String application) {
        List<Attachment> found = new ArrayList<>();
        for (String cluster : writableClusters()) {
            try {
                attachmentsIn(cluster)
                        .filter(it -> it.application().equals(application))
                        .forEach(found::add);
            } catch (ProblemException failure) {
                String fork = forkIds.get(cluster);
                if (fork == null || !forks.isKnownToLack(fork, application)) {
                    throw withAdvice(
                            failure, "The application may have variables from that cluster.");
                }
                notes.add(
                        "The fork %s cannot be read. The application %s was not attached to it when it last responded."
                                .formatted(cluster, application));
            }
        }
        return found;
    }

    private Stream<Attachment> attachmentsIn(String cluster) {
        return catalog(cluster).stream().flatMap(database -> database.attachments().stream());
    }

    /// Must precede an attachment in the catalog of this cluster.
    void announceAttachment(String cluster, String application) {
        String fork = forkIds.get(cluster);
        if (fork != null) {
            forks.add(fork, application);
        }
    }

    /// Reads the forks, and returns the action that stores their applications.
    Runnable surveyForks() {
        Set<String> kept = new HashSet<>();
        Map<String, Set<String>> found = new HashMap<>();
        forkIds.forEach((cluster, id) -> {
            try {
                // The rollback of a changeover would bring other attachments back.
                if (catalog(cluster).stream().noneMatch(it -> it.state().equals("replaced"))) {
                    found.put(
                            id,
                            new TreeSet<>(
                                    attachmentsIn(cluster).map(Attachment::application).toList()));
                }
            } catch (ProblemException _) {
                kept.add(id);
            }
        });
        return () -> forks.replace(kept, found);
    }

    /// Returns the variables of an application from all clusters, or null if it has none.
    ///
    /// @param request returns the variables from one cluster.
    @Nullable ConnectionDocument variablesOf(
            String application, Function<String, ConnectionDocument> request) {
        ConnectionDocument all = null;
        for (String cluster :
                attachmentsOf(application).stream().map(Attachment::cluster).distinct().toList()) {
            ConnectionDocument more = request.apply(cluster);
            for (String name : more.variables().keySet()) {
                if (all != null && all.reserves(name) && more.reserves(name)) {
                    throw new ProblemException(
                            409,
                            "prefix_in_use",
                            "The application %s has the variable %s from the cluster %s and from another one. Detach one of the databases."
                                    .formatted(application, name, cluster));
                }
            }
            all = all == null ? more : all.plus(more);
        }
        return all == null ? null : all.noting(notes);
    }

    private static ProblemException withAdvice(ProblemException failure, String advice) {
        Problem problem = failure.problem();
        return new ProblemException(
                problem.status(), problem.code(), problem.detail() + " " + advice);
    }
}
