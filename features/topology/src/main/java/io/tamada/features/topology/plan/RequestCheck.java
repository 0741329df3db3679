package io.tamada.features.topology.plan;

import io.tamada.config.NewCluster;
import io.tamada.rest.api.ApiJson;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks a [TopologyRequest] without regard to the state of the cluster.
final class RequestCheck {

    static final int MAX_REPLICAS = 5;

    private static final long MAX_GRACE_SECONDS = Duration.ofDays(30).toSeconds();
    private static final int MAX_QUOTED_LENGTH = 70;
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");

    private static final String[] REPLICATION_MODES =
            Stream.concat(
                            Stream.of(NewCluster.SyncPreset.values())
                                    .map(NewCluster.SyncPreset::label),
                            Stream.of("async", "sync", "sync_all"))
                    .toArray(String[]::new);

    private static final Map<String, List<String>> OPTIONS =
            Map.of(
                    TopologyRequest.POOLING,
                    List.of(
                            "pool_mode",
                            "default_pool_size",
                            "max_client_connections",
                            "reserve_pool_size"),
                    TopologyRequest.REPLICAS,
                    List.of(
                            "count",
                            "names",
                            "replication_mode",
                            "load_balancing",
                            "enable_haproxy"),
                    TopologyRequest.HA,
                    List.of(
                            "names",
                            "replication_mode",
                            "load_balancing",
                            "enable_haproxy",
                            "failover_seconds",
                            "maximum_lag_on_failover",
                            "auto_failback",
                            "preferred_node",
                            "witness"),
                    TopologyRequest.SHRINK,
                    List.of("to_stage", "count", "keep", "grace_seconds"),
                    TopologyRequest.REMOVE_POOLING,
                    List.of("grace_seconds"),
                    TopologyRequest.ROLLBACK,
                    List.of());

    private RequestCheck() {}

    /// Returns the request with its words in their usual spelling.
    static TopologyRequest checked(TopologyRequest given) throws PlanRefusal {
        String change =
                word(
                        "change",
                        Objects.requireNonNullElse(given.change(), ""),
                        new TreeSet<>(OPTIONS.keySet()));
        TopologyRequest request =
                TopologyRequestBuilder.builder(given)
                        .change(change)
                        .poolMode(
                                optionalWord(
                                        "pool_mode",
                                        given.poolMode(),
                                        "transaction",
                                        "session",
                                        "statement"))
                        .replicationMode(
                                optionalWord(
                                        "replication_mode",
                                        given.replicationMode(),
                                        REPLICATION_MODES))
                        .loadBalancing(
                                optionalWord(
                                        "load_balancing",
                                        given.loadBalancing(),
                                        "source",
                                        "round_robin",
                                        "least_connections"))
                        .build();
        List<String> allowed = new ArrayList<>(Objects.requireNonNull(OPTIONS.get(change)));
        allowed.addAll(List.of("no_backup", "change"));
        for (var field : ApiJson.MAPPER.valueToTree(request).properties()) {
            if (!allowed.contains(field.getKey())) {
                throw PlanRefusal.invalid(
                        field.getKey(), "a value", "none, because the change is " + change);
            }
        }
        range("default_pool_size", request.defaultPoolSize(), 1, Integer.MAX_VALUE);
        range("max_client_connections", request.maxClientConnections(), 1, Integer.MAX_VALUE);
        range("reserve_pool_size", request.reservePoolSize(), 0, Integer.MAX_VALUE);
        range("count", request.count(), 1, MAX_REPLICAS);
        range(
                "failover_seconds",
                request.failoverSeconds(),
                NewCluster.MIN_TTL,
                NewCluster.MAX_TTL);
        range(
                "maximum_lag_on_failover",
                request.maximumLagOnFailover(),
                -1,
                ExpansionRules.UNLIMITED_LAG);
        range("to_stage", request.toStage(), 0, 2);
        range("grace_seconds", request.graceSeconds(), 0, MAX_GRACE_SECONDS);
        name("keep", request.keep());
        name("preferred_node", request.preferredNode());
        List<String> names = Objects.requireNonNullElse(request.names(), List.of());
        if (names.size() > MAX_REPLICAS) {
            throw PlanRefusal.invalid("names", names.size() + " names", "at most " + MAX_REPLICAS);
        }
        for (String name : names) {
            name("names", Objects.requireNonNullElse(name, ""));
        }
        if (request.preferredNode() != null && Boolean.FALSE.equals(request.autoFailback())) {
            throw PlanRefusal.invalid(
                    "preferred_node", "a name", "none without automatic failback");
        }
        return request;
    }

    private static @Nullable String optionalWord(
            String field, @Nullable String text, String... words) throws PlanRefusal {
        return text == null ? null : word(field, text, List.of(words));
    }

    private static String word(String field, String text, Collection<String> words)
            throws PlanRefusal {
        String word = text.strip().toLowerCase(Locale.ROOT).replace('-', '_');
        if (!words.contains(word)) {
            throw PlanRefusal.invalid(field, quoted(text), "one of " + String.join(", ", words));
        }
        return word;
    }

    private static void range(String field, @Nullable Number value, long least, long most)
            throws PlanRefusal {
        if (value != null && (value.longValue() < least || value.longValue() > most)) {
            throw PlanRefusal.invalid(field, value.toString(), least + " to " + most);
        }
    }

    private static void name(String field, @Nullable String name) throws PlanRefusal {
        if (name != null && !NAME.matcher(name).matches()) {
            throw PlanRefusal.invalid(
                    field, quoted(name), "up to 63 letters, digits, dots, dashes and underscores");
        }
    }

    private static String quoted(String text) {
        return text.length() > MAX_QUOTED_LENGTH
                ? text.length() + " characters"
                : "'" + text.replaceAll("\\p{Cntrl}", " ") + "'";
    }
}
