package io.tamada.features.observability.events;

import com.fasterxml.jackson.databind.JsonNode;
import io.tamada.config.AgentSettings;
import io.tamada.config.Webhook;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.ConfigChange;
import io.tamada.core.cluster.EventKind;
import io.tamada.core.cluster.LeaderTerm;
import io.tamada.core.decision.TermCauses;
import io.tamada.core.lease.LeaseState;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.port.ClusterStore.WriteOutcome;
import io.tamada.dcs.PatroniControlStore;
import io.tamada.dcs.codec.ConfigHistory;
import io.tamada.platform.runtime.Waker;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.function.BiConsumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps this member's copy of the [EventLog], and writes the log while this member speaks for the
/// cluster. A thread of its own does that: the loop only leaves its snapshot here.
public final class EventKeeper implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(EventKeeper.class);
    private static final Duration PATIENCE = Duration.ofSeconds(2);
    private static final Duration LONGEST_SLEEP = Duration.ofMinutes(1);
    private static final int WAITING_LIMIT = 1000;

    /// One write must not displace events that no webhook has been offered yet.
    private static final int COMMANDS_PER_WRITE = EventLog.KEPT / 2;

    private record Turn(Snapshot snapshot, Takeover takeover) {}

    private record Sources(Changes changes, FailoverAnnouncer announcer) {}

    private record Command(ClusterEvent event, Instant at) {}

    private final Supplier<AgentSettings> settings;
    private final Waker waker = new Waker();
    private final Queue<Command> commands = new ArrayBlockingQueue<>(WAITING_LIMIT);
    private final DroppedEvents dropped = new DroppedEvents();
    private final Deliveries deliveries;
    private final LongFunction<@Nullable LeaseState> leases;
    private volatile @Nullable Turn turn;
    private volatile @Nullable EventLog log;
    private volatile boolean stale = true;
    private volatile boolean closed;
    private long revision;
    private boolean warned;

    /// @param onDelivery hears the webhook's name, and whether an attempt has succeeded.
    /// @param leases reads the state of a lease from etcd.
    public EventKeeper(
            Supplier<AgentSettings> settings,
            BiConsumer<String, Boolean> onDelivery,
            LongFunction<@Nullable LeaseState> leases) {
        this.leases = leases;
        this.settings = settings;
        this.deliveries =
                new Deliveries(
                        dropped,
                        (hook, event) -> {
                            WebhookResult result =
                                    WebhookRequest.send(
                                            hook, settings.get().scope(), event, System.getenv());
                            onDelivery.accept(
                                    hook.name(), result.kind() == WebhookResult.Kind.DELIVERED);
                            return result;
                        },
                        waker::wake);
    }

    /// @param whyGone finds out what has become of a leader whose lease has run out.
    public void start(PatroniControlStore store, UnaryOperator<String> whyGone) {
        StoredCauses causes = new StoredCauses(store);
        Sources sources =
                new Sources(
                        new Changes(causes, whyGone),
                        new FailoverAnnouncer(settings.get().name(), causes, leases));
        Thread.ofPlatform().name("events").daemon().start(() -> work(store, sources));
    }

    public EventLog log() {
        return Objects.requireNonNullElse(log, EventLog.EMPTY);
    }

    /// Counts of before would be zero, and rise with the first reading.
    public boolean hasRead() {
        return log != null;
    }

    /// Whether this member's copy of the log is up to date, as far as the member can know.
    public boolean isCurrent() {
        Turn now = turn;
        return hasRead() && !stale && now != null && now.snapshot().storeFailure() == null;
    }

    public DroppedEvents dropped() {
        return dropped;
    }

    /// Called by the loop's thread, after each turn.
    public void observed(Snapshot snapshot) {
        Turn last = turn;
        turn = new Turn(snapshot, (last == null ? Takeover.NONE : last.takeover()).after(snapshot));
        waker.wake();
    }

    /// The key in etcd may have changed.
    public void changed() {
        stale = true;
        waker.wake();
    }

    /// Somebody has given this member a command.
    public void commanded(ConfigChange.Author author) {
        String self = settings.get().name().value();
        ClusterEvent event =
                ClusterEvent.of(EventKind.COMMAND, self, author.how() + " was sent to " + self)
                        .withActor(author.by());
        if (!commands.offer(new Command(event, Instant.ofEpochMilli(author.atEpochMillis())))) {
            dropped.notRecorded(event);
        }
        waker.wake();
    }

    private void work(PatroniControlStore store, Sources sources) {
        try {
            while (!closed) {
                Turn now = turn;
                if (now != null && now.snapshot().storeFailure() == null) {
                    step(store, sources, now);
                }
                boolean _ = waker.sleep(LONGEST_SLEEP);
            }
        } catch (InterruptedException ending) {
            Thread.currentThread().interrupt();
        }
    }

    /// A thread that dies ends the agent, and events are not worth that.
    private void step(PatroniControlStore store, Sources sources, Turn now) {
        try {
            if (!stale || read(store)) {
                update(store, sources, now);
            }
        } catch (RuntimeException bug) {
            if (!closed) {
                LOG.error("keeping the events has failed, which is a bug; going on", bug);
            }
        }
    }

    private boolean read(PatroniControlStore store) {
        stale = false;
        PatroniControlStore.Events stored = store.events(PATIENCE);
        if (stored == null) {
            stale = true;
            if (!warned) {
                LOG.info(
                        "etcd does not give the events; a user of etcd needs the key SCOPE.tamada-events for them");
            }
            warned = true;
            return false;
        }
        if (log == null || stored.revision() != revision) {
            JsonNode json = EventCodec.parse(stored.json());
            if (!json.isObject() && !stored.json().isEmpty()) {
                LOG.warn(
                        "the key SCOPE.tamada-events in etcd does not contain a JSON object; a new event log is started");
            }
            log = EventCodec.readLog(json);
        }
        revision = stored.revision();
        return true;
    }

    private void update(PatroniControlStore store, Sources sources, Turn now) {
        boolean speaks = speaks(now.snapshot().view(), settings.get().name());
        boolean delivers = speaks || sources.announcer().replacesLeader();
        List<Webhook> hooks = delivers ? settings.get().tamada().webhooks() : List.of();
        deliveries.offer(hooks, log());
        EventLog next = deliveries.recordProgress(log().knowing(hooks));
        next = sources.announcer().apply(next, now.snapshot(), Instant.now());
        List<Command> waiting = commands.stream().limit(COMMANDS_PER_WRITE).toList();
        for (Command command : waiting) {
            next = next.plus(List.of(command.event()), command.at());
        }
        if (speaks) {
            // Keys that were copied from another etcd bring revisions that mean nothing here.
            Told told = next.told().withRevision(Math.min(next.told().revision(), revision));
            next =
                    sources.changes()
                            .apply(
                                    next.withTold(told),
                                    now.snapshot(),
                                    now.takeover(),
                                    Instant.now());
        } else {
            sources.changes().forget();
        }
        if (next.equals(log())) {
            return;
        }
        WriteOutcome outcome =
                store.replaceEvents(
                        new PatroniControlStore.Events(next.json(), revision), PATIENCE);
        stale = true;
        if (outcome instanceof WriteOutcome.Done) {
            waiting.forEach(commands::remove);
            waker.wake();
        }
    }

    /// The leader speaks. Where there is none, or a Patroni, the Tamada with the first name does.
    static boolean speaks(@Nullable ClusterView view, MemberName self) {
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

    private record StoredCauses(PatroniControlStore store) implements Changes.Causes {
        @Override
        public LeaderTerm.@Nullable Turn endOf(long epoch) {
            PatroniControlStore.Terms terms = store.leaderTerms(PATIENCE);
            for (LeaderTerm term : terms == null ? List.<LeaderTerm>of() : terms.all()) {
                if (term.epoch() == epoch) {
                    return TermCauses.withoutUnrelated(term).ended();
                }
            }
            return null;
        }

        @Override
        public @Nullable ConfigChange lastConfigChange() {
            ConfigHistory history = store.noteConfig(Instant.now(), PATIENCE);
            return history == null || history.changes().isEmpty()
                    ? null
                    : history.changes().getLast();
        }
    }

    @Override
    public void close() {
        closed = true;
        waker.wake();
    }
}
