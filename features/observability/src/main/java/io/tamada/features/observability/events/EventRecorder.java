package io.tamada.features.observability.events;

import io.tamada.config.AgentSettings;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.EventKind;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.port.ClusterStore.WriteResult;
import io.tamada.dcs.PatroniControlStore;
import io.tamada.dcs.kv.KvResult;
import io.tamada.features.api.Diagnosis;
import io.tamada.rest.api.ApiJson;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/// Keeps this member's copy of the [EventLog] up to date, adds new events to the log in etcd, and
/// passes the stored events to their destinations. Only [#synchronize] waits for etcd.
public final class EventRecorder {

    private static final Logger LOG = LoggerFactory.getLogger(EventRecorder.class);
    private static final int WAITING_LIMIT = 1000;

    /// One write must not displace events that no webhook has been offered yet.
    private static final int COMMANDS_PER_WRITE = EventLog.KEPT / 2;

    private record ObservedCycle(Snapshot snapshot, Takeover takeover) {}

    private record PendingCommand(ClusterEvent event, Instant at) {}

    private final Supplier<AgentSettings> settings;
    private final Consumer<EventLog> onRead;
    private final Runnable requestSynchronization;
    private final Queue<PendingCommand> commands = new ArrayBlockingQueue<>(WAITING_LIMIT);
    private final DroppedEvents dropped = new DroppedEvents();
    private final WebhookDeliveries deliveries;
    private volatile @Nullable ObservedCycle latestCycle;
    private volatile @Nullable EventLog log;
    private volatile boolean stale = true;
    private long revision;
    private boolean warned;

    /// @param onRead receives each new version of the log that is read from etcd.
    /// @param onDelivery receives the webhook's name, and whether an attempt has succeeded.
    /// @param senders runs each task on a new thread.
    /// @param requestSynchronization makes another thread call [#synchronize].
    public EventRecorder(
            Supplier<AgentSettings> settings,
            Consumer<EventLog> onRead,
            BiConsumer<String, Boolean> onDelivery,
            Executor senders,
            Runnable requestSynchronization) {
        this.settings = settings;
        this.onRead = onRead;
        this.requestSynchronization = requestSynchronization;
        this.deliveries =
                new WebhookDeliveries(
                        dropped,
                        (destination, event) -> {
                            WebhookResult result = send(destination, settings.get().scope(), event);
                            onDelivery.accept(
                                    destination.name(),
                                    result.kind() == WebhookResult.DeliveryStatus.DELIVERED);
                            return result;
                        },
                        senders,
                        requestSynchronization);
    }

    private static WebhookResult send(
            EventDestination destination, String scope, ClusterEvent event) {
        return switch (destination) {
            case Webhook hook -> WebhookRequest.send(hook, scope, event, System.getenv());
            case EmailDestination email -> EmailRequest.send(email, scope, event);
        };
    }

    /// Reports unusable email settings, and deliveries that are failing on this member.
    public void check(Diagnosis diagnosis) {
        for (EmailDestination email : EmailSettings.of(settings.get())) {
            String problem = email.problem();
            if (problem != null) {
                diagnosis.warn(
                        EventDestination.label(email.name()),
                        "no events can be sent, because " + problem,
                        "correct tamada.email, then run tamada config reload");
            }
        }
        deliveries.check(diagnosis);
    }

    public EventLog log() {
        return Objects.requireNonNullElse(log, EventLog.EMPTY);
    }

    /// Whether the log has been read. Until then, its counters must not be exported as zero.
    public boolean hasRead() {
        return log != null;
    }

    /// Whether this member's copy of the log is up to date, as far as the member can know.
    public boolean isCurrent() {
        ObservedCycle now = latestCycle;
        return hasRead() && !stale && now != null && now.snapshot().storeFailure() == null;
    }

    public DroppedEvents dropped() {
        return dropped;
    }

    void observed(Snapshot snapshot) {
        ObservedCycle last = latestCycle;
        latestCycle =
                new ObservedCycle(
                        snapshot, (last == null ? Takeover.NONE : last.takeover()).after(snapshot));
    }

    /// The key in etcd may have changed.
    public void changed() {
        stale = true;
        requestSynchronization.run();
    }

    /// Queues an event that the cluster's state does not show, such as an operator's command.
    public void add(EventKind kind, String member, String text, String actor, Instant at) {
        ClusterEvent event = ClusterEvent.of(kind, member, text).withActor(actor);
        if (!commands.offer(new PendingCommand(event, at))) {
            dropped.notRecorded(event);
        }
        requestSynchronization.run();
    }

    /// Reads the log if it may have changed, and writes it if this member has something to add.
    void synchronize(
            PatroniControlStore store, ClusterChangeDetector changes, FailoverAnnouncer announcer) {
        ObservedCycle now = latestCycle;
        if (now != null && now.snapshot().storeFailure() == null && (!stale || read(store))) {
            update(store, changes, announcer, now);
        }
    }

    private boolean read(PatroniControlStore store) {
        stale = false;
        KvResult<PatroniControlStore.StoredEvents> result = store.events(HistoryPublisher.TIMEOUT);
        if (!(result instanceof KvResult.Answered<PatroniControlStore.StoredEvents>(var stored))) {
            stale = true;
            // The HA loop reports an etcd that does not respond.
            if (!warned
                    && result instanceof KvResult.NotApplied<?>(var cause, String reason)
                    && cause == KvResult.NotAppliedCause.REJECTED) {
                LOG.info("no events are recorded, because etcd refuses to return them: {}", reason);
                warned = true;
            }
            return false;
        }
        if (log == null || stored.revision() != revision) {
            JsonNode json = ApiJson.parse(stored.json());
            if (!json.isObject() && !stored.json().isEmpty()) {
                LOG.warn(
                        "the key SCOPE.tamada-events in etcd does not contain a JSON object; a new event log is started");
            }
            log = EventCodec.readLog(json);
            onRead.accept(log());
        }
        revision = stored.revision();
        return true;
    }

    private void update(
            PatroniControlStore store,
            ClusterChangeDetector changes,
            FailoverAnnouncer announcer,
            ObservedCycle now) {
        boolean publishes = isPublisher(now.snapshot().view(), settings.get().name());
        boolean delivers = publishes || announcer.replacesLeader();
        List<EventDestination> destinations =
                delivers ? EventDestination.allOf(settings.get()) : List.of();
        deliveries.offer(destinations, log());
        EventLog next = deliveries.recordProgress(log().knowing(destinations));
        next = announcer.apply(next, now.snapshot(), Instant.now());
        List<PendingCommand> waiting = commands.stream().limit(COMMANDS_PER_WRITE).toList();
        for (PendingCommand command : waiting) {
            next = next.plus(List.of(command.event()), command.at());
        }
        if (publishes) {
            // A log that was copied from another etcd contains a revision that is invalid here.
            PublishedState published =
                    next.told().withRevision(Math.min(next.told().revision(), revision));
            next =
                    changes.apply(
                            next.withTold(published),
                            now.snapshot(),
                            now.takeover(),
                            Instant.now());
        } else {
            changes.forget();
        }
        if (next.equals(log())) {
            return;
        }
        WriteResult result =
                store.replaceEvents(
                        new PatroniControlStore.StoredEvents(next.json(), revision),
                        HistoryPublisher.TIMEOUT);
        stale = true;
        if (result instanceof WriteResult.Done) {
            waiting.forEach(commands::remove);
            requestSynchronization.run();
        }
    }

    /// Whether this member records the changes of the cluster. The leader does that. If there is no
    /// leader, or it runs Patroni, the Tamada member whose name sorts first does.
    static boolean isPublisher(@Nullable ClusterView view, MemberName self) {
        if (view == null) {
            return false;
        }
        Member leader = view.leaderMember();
        if (leader != null && leader.isTamada()) {
            return leader.name().equals(self);
        }
        return view.members().stream()
                .filter(Member::isTamada)
                .map(Member::name)
                .min(Comparator.naturalOrder())
                .filter(self::equals)
                .isPresent();
    }
}
