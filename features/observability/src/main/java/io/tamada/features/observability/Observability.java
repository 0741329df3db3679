package io.tamada.features.observability;

import io.micrometer.core.instrument.MeterRegistry;
import io.tamada.config.AgentSettings;
import io.tamada.core.cluster.EventKind;
import io.tamada.core.cluster.LeaderTerm;
import io.tamada.core.loop.Snapshot;
import io.tamada.dcs.PatroniControlStore;
import io.tamada.dcs.grpc.EtcdConnection;
import io.tamada.features.api.AgentEvent;
import io.tamada.features.api.ClusterEventRecorder;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.api.Feature;
import io.tamada.features.api.Feature.CloseReason;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.observability.events.ClusterEvent;
import io.tamada.features.observability.events.EventLog;
import io.tamada.features.observability.events.EventRecorder;
import io.tamada.features.observability.events.EventSource;
import io.tamada.features.observability.events.HistoryPublisher;
import io.tamada.features.observability.events.LeaderTerms;
import io.tamada.features.observability.journal.IncidentCause;
import io.tamada.features.observability.journal.Incidents;
import io.tamada.features.observability.journal.Journal;
import io.tamada.features.observability.journal.JournalEntry;
import io.tamada.features.observability.journal.SnapshotEvents;
import io.tamada.features.observability.monitoring.AgentMonitoring;
import io.tamada.features.observability.monitoring.Meters;
import io.tamada.node.ForcedPromotion;
import io.tamada.node.NodeServices;
import io.tamada.platform.runtime.Waker;
import io.tamada.rest.MonitoringState.EventTotals;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Passes the agent's snapshots and events to the local journal and to the history in etcd.
public final class Observability implements Feature, ClusterEventRecorder, EventSource {

    private static final Duration MAX_SLEEP = Duration.ofMinutes(1);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);
    private static final Duration JOURNAL_EXIT_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration ETCD_EXIT_TIMEOUT = Duration.ofSeconds(3);

    private final FeatureContext context;
    private final Waker journalWaker = new Waker();
    private final Waker historyWaker = new Waker();
    private final SnapshotEvents detector = new SnapshotEvents();
    private final Journal journal;
    private final Incidents incidents;
    private final EventRecorder events;
    private final AgentMonitoring monitoring;

    /// Null until the agent has connected to etcd.
    private volatile @Nullable HistoryPublisher publisher;

    /// Null until the agent has loaded the metrics library, which it does after the first snapshot.
    private volatile @Nullable Meters meters;

    private volatile @Nullable Snapshot firstSnapshot;

    Observability(FeatureContext context) {
        this.context = context;
        this.journal = new Journal(context.stateDirectory(), journalWaker::wake);
        this.incidents = new Incidents(journal::add, context.clock(), context.http());
        this.events =
                new EventRecorder(
                        context::settings,
                        this::publishTotals,
                        this::delivered,
                        task -> context.threads().start("webhook", task::run),
                        historyWaker::wake);
        this.monitoring = new AgentMonitoring(context, events::log, this::terms);
    }

    @Override
    public void start() {
        journal.open();
        whenWoken("journal", journalWaker, journal::flush);
        context.onEtcdConnected(this::connect);
    }

    private void connect(EtcdConnection etcd) {
        AgentSettings settings = context.settings();
        HistoryPublisher connected =
                new HistoryPublisher(
                        settings.name(),
                        new PatroniControlStore(etcd.kv(), settings.namespace(), settings.scope()),
                        events,
                        lease -> etcd.leaseState(lease, HistoryPublisher.TIMEOUT),
                        incidents::whyGone,
                        context.clock());
        publisher = connected;
        context.onKeyChange(context.cluster().keys().eventsChanged, events::changed);
        whenWoken(
                "history",
                historyWaker,
                () -> {
                    if (!connected.flush()) {
                        historyWaker.wakeWithin(RETRY_INTERVAL);
                    }
                });
    }

    private void whenWoken(String thread, Waker waker, Runnable write) {
        context.threads()
                .repeat(
                        thread,
                        Duration.ZERO,
                        () -> {
                            boolean _ = waker.sleep(MAX_SLEEP);
                            write.run();
                        });
    }

    /// A decision may be in effect for a single cycle, and must be recorded nevertheless.
    @Override
    public boolean observesEverySnapshot() {
        return true;
    }

    @Override
    public void observe(Snapshot snapshot) {
        Instant at = timeOf(snapshot);
        detector.changes(snapshot, at).forEach(journal::add);
        incidents.observed(snapshot);
        recordForcedPromotion();
        HistoryPublisher connected = publisher;
        if (connected != null) {
            connected.observed(snapshot, at);
            historyWaker.wake();
        }
        monitoring.observed(snapshot);
        Meters bound = meters;
        if (bound != null) {
            bound.observed(snapshot);
        } else if (firstSnapshot == null) {
            firstSnapshot = snapshot;
        }
    }

    private void recordForcedPromotion() {
        NodeServices node = context.node();
        ForcedPromotion forced = node == null ? null : node.takeForcedPromotion();
        if (forced != null) {
            record(
                    EventKind.PROMOTION_FORCED,
                    context.settings().name().value(),
                    forced.text(),
                    forced.actor());
        }
    }

    /// The time of a snapshot by the wall clock, however long the snapshot has been queued.
    private Instant timeOf(Snapshot snapshot) {
        return Instant.now().minus(snapshot.at().until(context.clock().now()));
    }

    @Override
    public void handle(AgentEvent event) {
        switch (event) {
            case AgentEvent.AgentStarted(boolean nodeSurvived) -> {
                if (journal.isBrokenOff()) {
                    incidents.note(
                            nodeSurvived ? IncidentCause.AGENT_KILLED : IncidentCause.NODE_DIED,
                            "");
                }
                journal.add(agentEntry("started"));
            }
            case AgentEvent.LoopStarted(var unreachable, var withoutRemoved, var raftTerm) -> {
                var probes =
                        new Incidents.Probes(
                                context.server().processes()::stopped,
                                unreachable,
                                withoutRemoved,
                                raftTerm);
                context.threads().repeat("incidents", Duration.ZERO, () -> incidents.poll(probes));
            }
            case AgentEvent.StoreRead(Duration latency) -> incidents.readIn(latency);
            case AgentEvent.StepFailed(Instant at, String step, String reason) ->
                    journal.add(
                            new JournalEntry(
                                    at,
                                    JournalEntry.EntryKind.FAILURE,
                                    Map.of("step", step, "reason", reason)));
            case AgentEvent.GuardFenced(Instant at, Duration lateness) -> {
                incidents.guardFired(lateness);
                journal.add(
                        new JournalEntry(
                                at,
                                JournalEntry.EntryKind.GUARD,
                                Map.of("what", LeaderTerms.GUARD_FIRED)));
                HistoryPublisher connected = publisher;
                if (connected != null) {
                    connected.guardFired(at);
                }
            }
            case AgentEvent.CommandReceived(var author) -> {
                String self = context.settings().name().value();
                events.add(
                        EventKind.COMMAND,
                        self,
                        author.how() + " was sent to " + self,
                        author.by(),
                        Instant.ofEpochMilli(author.atEpochMillis()));
            }
        }
    }

    @Override
    public void record(EventKind kind, String member, String text, String actor) {
        events.add(kind, member, text, actor, Instant.now());
    }

    @Override
    public void bindMetrics(MeterRegistry registry) {
        meters =
                new Meters(
                        registry, context::settings, events, Objects.requireNonNull(firstSnapshot));
    }

    @Override
    public void refreshMetrics() {
        Objects.requireNonNull(meters).refresh();
    }

    @Override
    public void check(Diagnosis diagnosis) {
        events.check(diagnosis);
    }

    private void publishTotals(EventLog log) {
        context.monitoring()
                .publish(
                        new EventTotals(
                                log.count(EventKind.FAILOVER), log.told().members().keySet()));
    }

    private void delivered(String webhook, boolean succeeded) {
        Meters bound = meters;
        if (bound != null) {
            bound.delivered(webhook, succeeded);
        }
    }

    private JournalEntry agentEntry(String what) {
        String version = context.restSettings().productVersion();
        return new JournalEntry(
                Instant.now(),
                JournalEntry.EntryKind.AGENT,
                Map.of("what", what, "version", version));
    }

    /// The last writes run concurrently, so that neither a disk nor etcd can hold up the other.
    @Override
    public void close(CloseReason reason) throws InterruptedException {
        journal.addLast(agentEntry("ended"));
        Thread lastEntries = context.threads().start("journal", journal::flush);
        HistoryPublisher connected = publisher;
        if (connected != null) {
            context.threads().start("history", connected::flushAtExit).join(ETCD_EXIT_TIMEOUT);
        }
        lastEntries.join(JOURNAL_EXIT_TIMEOUT);
    }

    @Override
    public List<String> journalEntries(int limit) {
        return journal.latest(limit);
    }

    @Override
    public List<ClusterEvent> storedEvents() {
        return events.log().events();
    }

    @Override
    public boolean eventsAreCurrent() {
        return events.isCurrent();
    }

    public AgentMonitoring monitoring() {
        return monitoring;
    }

    /// The terms of the leaders as they were last read from etcd, the newest last.
    public List<LeaderTerm> terms() {
        HistoryPublisher connected = publisher;
        return connected == null ? List.of() : connected.terms();
    }

    /// When the rule of this snapshot took effect. The snapshot may not have been observed yet.
    public Instant ruleSince(Snapshot snapshot) {
        return Objects.requireNonNullElseGet(
                detector.since(snapshot.decision().rule()), () -> timeOf(snapshot));
    }
}
