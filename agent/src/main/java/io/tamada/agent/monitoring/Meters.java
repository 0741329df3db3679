package io.tamada.agent.monitoring;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.tamada.agent.events.DroppedEvents;
import io.tamada.agent.events.EventKeeper;
import io.tamada.agent.pooler.PoolStatus;
import io.tamada.agent.settings.AgentSettings;
import io.tamada.agent.settings.Webhook;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.EventKind;
import io.tamada.core.cluster.MemberHealth;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.postgres.Operation;
import io.tamada.rest.PoolerApi;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/// The metrics that Micrometer keeps. Those whose names are given, by Patroni or by a release, are
/// written by `MetricsDocument`: Micrometer would change some.
final class Meters {

    private final PrometheusMeterRegistry registry =
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final Supplier<AgentSettings> settings;
    private final EventKeeper events;
    private final PoolerMeters poolers;
    private volatile Snapshot last;

    Meters(
            Supplier<AgentSettings> settings,
            EventKeeper events,
            Function<PoolerApi.Access, PoolStatus> poolers,
            Snapshot first) {
        this.poolers = new PoolerMeters(registry, poolers);
        this.settings = settings;
        this.events = events;
        this.last = first;
        registry.config()
                .commonTags("scope", settings.get().scope(), "name", settings.get().name().value());
        FunctionCounter.builder(
                        "tamada.events.unrecorded",
                        events.dropped(),
                        dropped -> (double) dropped.unrecorded())
                .description("Events that this agent dropped before it could write them to etcd.")
                .register(registry);
        gauge(
                "tamada.ttl",
                "seconds",
                "The length of the leader's lease.",
                turn -> (double) turn.timing().ttl().toSeconds());
        gauge(
                "tamada.members",
                null,
                "Members that have a key in etcd.",
                turn -> view(turn).members().size());
        gauge(
                "tamada.failover.candidates",
                null,
                "Standbys that could take over now.",
                turn ->
                        (double)
                                view(turn).members().stream()
                                        .filter(
                                                member ->
                                                        MemberHealth.couldTakeOver(
                                                                view(turn), member))
                                        .count());
        gauge(
                "tamada.sync.members",
                null,
                "Standbys that the sync key lists.",
                Meters::synchronous);
        gauge(
                "tamada.sync.members.wanted",
                null,
                "Standbys that a commit should wait for.",
                turn ->
                        turn.config().synchronous().isOn()
                                ? turn.config().synchronous().nodeCount()
                                : 0);
    }

    private static ClusterView view(Snapshot turn) {
        return Objects.requireNonNullElse(turn.view(), ClusterView.EMPTY);
    }

    private static double synchronous(Snapshot turn) {
        SyncState sync = view(turn).sync();
        return sync == null ? 0 : sync.standbys().size();
    }

    private void gauge(
            String name, @Nullable String unit, String help, ToDoubleFunction<Snapshot> value) {
        Gauge.builder(name, () -> value.applyAsDouble(last))
                .baseUnit(unit)
                .description(help)
                .register(registry);
    }

    void observed(Snapshot turn) {
        if (turn.decision().rule() != last.decision().rule()) {
            count(
                    "tamada.decisions",
                    "How often a rule has come into force.",
                    "rule",
                    turn.decision().rule().code());
        }
        Operation operation = turn.postgres().operation();
        if (!operation.equals(last.postgres().operation())) {
            switch (operation) {
                case Operation.Succeeded done -> ended(done.kind(), true);
                case Operation.Failed failed -> ended(failed.kind(), false);
                case Operation.None _, Operation.Running _ -> {}
            }
        }
        last = turn;
    }

    private void ended(Operation.Kind kind, boolean succeeded) {
        count(
                "tamada.operations",
                "Starts, promotions, rewinds, clones and their kin.",
                "operation",
                kind.name().toLowerCase(Locale.ROOT),
                "result",
                result(succeeded));
    }

    void delivered(String webhook, boolean succeeded) {
        count(
                "tamada.webhook.deliveries",
                "Attempts to send an event.",
                "webhook",
                webhook,
                "result",
                result(succeeded));
    }

    private static String result(boolean succeeded) {
        return succeeded ? "succeeded" : "failed";
    }

    private void count(String name, String help, String... tags) {
        Counter.builder(name).description(help).tags(tags).register(registry).increment();
    }

    String scrape() {
        if (events.hasRead() && registry.find("tamada.events").meter() == null) {
            for (EventKind kind : EventKind.values()) {
                FunctionCounter.builder(
                                "tamada.events",
                                events,
                                keeper -> (double) keeper.log().count(kind))
                        .tag("kind", kind.word())
                        .description("Events of the cluster; the same on every member.")
                        .register(registry);
            }
        }
        settings.get().tamada().webhooks().forEach(this::registerDropCounters);
        poolers.refresh();
        return registry.scrape();
    }

    /// The counters start at zero, because an alert cannot see the first increase of a new series.
    private void registerDropCounters(Webhook hook) {
        for (DroppedEvents.Reason reason : DroppedEvents.Reason.values()) {
            String name = "tamada.webhook.dropped.events";
            Tags tags = Tags.of("webhook", hook.name(), "reason", reason.label());
            if (registry.find(name).tags(tags).meter() == null) {
                FunctionCounter.builder(
                                name,
                                events.dropped(),
                                dropped -> (double) dropped.undelivered(hook.name(), reason))
                        .tags(tags)
                        .description("Events that this agent dropped instead of delivering them.")
                        .register(registry);
            }
        }
    }
}
