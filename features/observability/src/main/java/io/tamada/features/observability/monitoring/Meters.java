package io.tamada.features.observability.monitoring;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.tamada.config.AgentSettings;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.EventKind;
import io.tamada.core.cluster.MemberHealth;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.decision.RuleId;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.takeover.TakeoverCheck;
import io.tamada.features.observability.events.DroppedEvents;
import io.tamada.features.observability.events.EventDestination;
import io.tamada.features.observability.events.EventRecorder;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/// Registers and updates the metrics of the observability feature. The metrics of Patroni and of
/// the HA loop are written by `MetricsDocument`.
///
/// Every counter is exported before its first event, because `increase()` in Prometheus cannot see
/// the event with which a series begins.
public final class Meters {

    private final MeterRegistry registry;
    private final Supplier<AgentSettings> settings;
    private final EventRecorder events;
    private volatile Snapshot last;

    public Meters(
            MeterRegistry registry,
            Supplier<AgentSettings> settings,
            EventRecorder events,
            Snapshot first) {
        this.registry = registry;
        this.settings = settings;
        this.events = events;
        this.last = first;
        FunctionCounter.builder(
                        "tamada.events.unrecorded",
                        events.dropped(),
                        dropped -> (double) dropped.unrecorded())
                .description(
                        "Number of events that this agent dropped before it could write them to etcd.")
                .register(registry);
        gauge(
                "tamada.ttl",
                "seconds",
                "Duration of the leader's lease (the setting ttl), in seconds.",
                snapshot -> (double) snapshot.timing().ttl().toSeconds());
        gauge(
                "tamada.members",
                null,
                "Number of members that are registered in etcd.",
                snapshot -> view(snapshot).members().size());
        gauge(
                "tamada.failover.candidates",
                null,
                "Number of standbys that are eligible for promotion.",
                snapshot ->
                        (double)
                                view(snapshot).members().stream()
                                        .filter(member ->
                                                MemberHealth.couldTakeOver(view(snapshot), member))
                                        .count());
        gauge(
                "tamada.sync.members",
                null,
                "Number of synchronous standbys that are recorded in etcd.",
                Meters::synchronous);
        gauge(
                "tamada.sync.members.wanted",
                null,
                "Configured number of synchronous standbys, or 0 if synchronous mode is off.",
                snapshot ->
                        snapshot.config().synchronous().isOn()
                                ? snapshot.config()
                                        .synchronous()
                                        .nodeCountAmong(
                                                snapshot.view() == null
                                                        ? 0
                                                        : snapshot.view().members().size())
                                : 0);
        gauge(
                "tamada.fast.failover.enabled",
                null,
                "1 if fast failover is turned on in the configuration, 0 otherwise.",
                snapshot -> snapshot.config().fastFailover() ? 1 : 0);
        gauge(
                "tamada.fast.failover.armed",
                null,
                "1 if an unreachable primary would be replaced before its lease expires, 0 otherwise.",
                snapshot ->
                        TakeoverCheck.whyNotArmed(snapshot.config(), view(snapshot)) == null
                                ? 1
                                : 0);
        for (RuleId rule : RuleId.values()) {
            decisions(rule);
        }
        for (ServerTask.TaskKind kind : ServerTask.TaskKind.values()) {
            operations(kind, true);
            operations(kind, false);
        }
    }

    private static ClusterView view(Snapshot snapshot) {
        return Objects.requireNonNullElse(snapshot.view(), ClusterView.EMPTY);
    }

    private static double synchronous(Snapshot snapshot) {
        SyncState sync = view(snapshot).sync();
        return sync == null ? 0 : sync.standbys().size();
    }

    private void gauge(
            String name, @Nullable String unit, String help, ToDoubleFunction<Snapshot> value) {
        Gauge.builder(name, () -> value.applyAsDouble(last))
                .baseUnit(unit)
                .description(help)
                .register(registry);
    }

    public void observed(Snapshot snapshot) {
        if (snapshot.decision().rule() != last.decision().rule()) {
            decisions(snapshot.decision().rule()).increment();
        }
        ServerTask task = snapshot.postgres().task();
        if (!task.equals(last.postgres().task())) {
            switch (task) {
                case ServerTask.Succeeded done -> operations(done.kind(), true).increment();
                case ServerTask.Failed failed -> operations(failed.kind(), false).increment();
                case ServerTask.None _, ServerTask.Running _ -> {}
            }
        }
        last = snapshot;
    }

    public void delivered(String webhook, boolean succeeded) {
        deliveries(webhook, succeeded).increment();
    }

    private Counter decisions(RuleId rule) {
        return counter(
                "tamada.decisions",
                "Number of times that each rule has taken effect on this member.",
                "rule",
                rule.code());
    }

    private Counter operations(ServerTask.TaskKind kind, boolean succeeded) {
        return counter(
                "tamada.operations",
                "Number of completed operations on PostgreSQL, such as starts, promotions and rewinds, by result (succeeded or failed).",
                "operation",
                kind.name().toLowerCase(Locale.ROOT),
                "result",
                result(succeeded));
    }

    private Counter deliveries(String webhook, boolean succeeded) {
        return counter(
                "tamada.webhook.deliveries",
                "Number of attempts by this agent to deliver an event to a webhook or by email, by result (succeeded or failed).",
                "webhook",
                webhook,
                "result",
                result(succeeded));
    }

    private static String result(boolean succeeded) {
        return succeeded ? "succeeded" : "failed";
    }

    /// Registers the counter at zero, unless it exists already.
    private Counter counter(String name, String help, String... tags) {
        return Counter.builder(name).description(help).tags(tags).register(registry);
    }

    public void refresh() {
        if (events.hasRead() && registry.find("tamada.events").meter() == null) {
            for (EventKind kind : EventKind.values()) {
                FunctionCounter.builder(
                                "tamada.events",
                                events,
                                recorder -> (double) recorder.log().count(kind))
                        .tag("kind", kind.label())
                        .description(
                                "Number of cluster events of each kind. Every member reports the same value.")
                        .register(registry);
            }
        }
        EventDestination.allOf(settings.get()).forEach(this::registerWebhookCounters);
    }

    /// Called at each scrape, because a reload can add a webhook.
    private void registerWebhookCounters(EventDestination hook) {
        deliveries(hook.name(), true);
        deliveries(hook.name(), false);
        for (DroppedEvents.DropReason reason : DroppedEvents.DropReason.values()) {
            String name = "tamada.webhook.dropped.events";
            Tags tags = Tags.of("webhook", hook.name(), "reason", reason.label());
            if (registry.find(name).tags(tags).meter() == null) {
                FunctionCounter.builder(
                                name,
                                events.dropped(),
                                dropped -> (double) dropped.undelivered(hook.name(), reason))
                        .tags(tags)
                        .description(
                                "Number of events that this agent dropped instead of delivering them to a webhook or by email, by reason (refused, gone or overflow).")
                        .register(registry);
            }
        }
    }
}
