package io.tamada.features.observability.monitoring;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tamada.config.AgentSettings;
import io.tamada.config.mapping.SettingsMapping;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.EventKind;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.cluster.LeaderTerm;
import io.tamada.core.failover.LeaderChange;
import io.tamada.core.lease.LeaseState;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import io.tamada.dcs.grpc.EtcdConnection;
import io.tamada.features.observability.events.EventKeeper;
import io.tamada.features.observability.events.EventLog;
import io.tamada.platform.http.WebQuestions;
import io.tamada.rest.Monitoring;
import io.tamada.rest.control.Body;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Events, meters and overview of one agent, fed by the turns of its loop.
public final class AgentMonitoring implements Monitoring {

    private static final Duration LEASE_POLL_INTERVAL = Duration.ofSeconds(1);
    private static final Duration LEASE_MAX_AGE = Duration.ofSeconds(3);
    private static final Duration ETCD_POLL_INTERVAL = Duration.ofSeconds(2);
    private static final Duration ETCD_MAX_AGE = Duration.ofSeconds(15);

    private final Supplier<AgentSettings> settings;
    private final TimeSource clock;
    private final Supplier<List<LeaderTerm>> terms;
    private final EventKeeper events;
    private final Supplier<String> featureMetrics;
    private final LiveMembers live;
    private final LivePoolers livePoolers;
    private final BackgroundPoll<LeaseState> leasePoll;
    private final BackgroundPoll<EtcdHealth> etcdPoll;
    private final PredecessorTracker predecessors = new PredecessorTracker();
    private final Trend trend = new Trend();
    private final Proxies proxies = new Proxies();
    private volatile @Nullable Meters meters;
    private volatile @Nullable EtcdConnection connection;
    private volatile @Nullable RenderedEvents rendered;

    private record RenderedEvents(EventLog log, List<Monitoring.Event> events) {}

    public AgentMonitoring(
            Supplier<AgentSettings> settings,
            TimeSource clock,
            Supplier<List<LeaderTerm>> terms,
            Supplier<String> featureMetrics) {
        this.featureMetrics = featureMetrics;
        this.settings = settings;
        this.clock = clock;
        this.terms = terms;
        this.events = new EventKeeper(settings, this::delivered, this::leaseState);
        WebQuestions web = new WebQuestions(SettingsMapping.peers(settings.get()));
        this.live = new LiveMembers(web, "/patroni", clock, BackgroundPoll.NEW_THREAD);
        this.livePoolers = new LivePoolers(web, clock, BackgroundPoll.NEW_THREAD);
        this.leasePoll =
                new BackgroundPoll<>(
                        clock, BackgroundPoll.NEW_THREAD, LEASE_POLL_INTERVAL, LEASE_MAX_AGE);
        this.etcdPoll =
                new BackgroundPoll<>(
                        clock, BackgroundPoll.NEW_THREAD, ETCD_POLL_INTERVAL, ETCD_MAX_AGE);
    }

    /// @param etcd a connection other than the HA loop's, which must never be delayed.
    public void connect(EtcdConnection etcd) {
        connection = etcd;
    }

    private @Nullable LeaseState leaseState(long leaseId) {
        EtcdConnection etcd = connection;
        return etcd == null ? null : etcd.leaseState(leaseId, EtcdHealth.TIMEOUT);
    }

    private @Nullable EtcdHealth etcdHealth() {
        EtcdConnection etcd = connection;
        return etcd == null ? null : EtcdHealth.check(etcd.cluster(), etcd::unreachable);
    }

    public EventKeeper events() {
        return events;
    }

    /// Called by the loop's thread, after each turn.
    public void observed(Snapshot turn) {
        events.observed(turn);
        trend.observed(turn);
        if (turn.view() != null) {
            predecessors.observed(
                    turn.view(), LeaderChange.Evidence.none(System.currentTimeMillis()), turn.at());
        }
        Meters ready = meters;
        if (ready != null) {
            ready.observed(turn);
        } else if (turn.ticks() == 1) {
            // Loading the library must hold up neither the loop nor a health check.
            Thread.ofPlatform()
                    .name("meters")
                    .daemon()
                    .start(() -> meters = new Meters(settings, events, turn));
        }
    }

    private void delivered(String webhook, boolean succeeded) {
        Meters ready = meters;
        if (ready != null) {
            ready.delivered(webhook, succeeded);
        }
    }

    /// Every open stream calls this several times a second, so the JSON is cached.
    @Override
    @SuppressWarnings("ReferenceEquality") // The log is replaced whenever it changes.
    public List<Monitoring.Event> storedEvents() {
        EventLog log = events.log();
        RenderedEvents cached = rendered;
        if (cached == null || cached.log() != log) {
            cached =
                    new RenderedEvents(
                            log,
                            log.events().stream()
                                    .map(event -> new Monitoring.Event(event.seq(), event.json()))
                                    .toList());
            rendered = cached;
        }
        return cached.events();
    }

    @Override
    public boolean eventsAreCurrent() {
        return events.isCurrent();
    }

    @Override
    public @Nullable Past past() {
        return events.hasRead()
                ? new Past(
                        events.log().count(EventKind.FAILOVER),
                        events.log().told().members().keySet())
                : null;
    }

    @Override
    public String meters() {
        Meters ready = meters;
        return (ready == null ? "" : ready.scrape()) + featureMetrics.get();
    }

    @Override
    public void checkedBy(InetAddress proxy, String state) {
        proxies.checked(proxy, state, clock.now());
    }

    @Override
    public String overview(Snapshot turn, byte[] cluster) {
        Monotonic now = clock.now();
        ClusterView view = Objects.requireNonNull(turn.view());
        ObjectNode all =
                Objects.requireNonNull(Body.parse(new String(cluster, StandardCharsets.UTF_8)));
        Map<String, WebQuestions.Outcome> answers = live.latest(view.members());
        new Overview(
                        turn,
                        events.log(),
                        answers,
                        evidence(view, answers, now),
                        etcdPoll.latest(this::etcdHealth),
                        predecessors.primaryIsNew(now))
                .addTo(all);
        all.put("time", Instant.now().toString())
                .put(
                        "age_ms",
                        Objects.requireNonNullElse(turn.viewAt(), now).until(now).toMillis());
        all.put("needs_password", settings.get().rest().authentication() != null);
        for (LeaderTerm term : terms.get()) {
            if (view.leader() != null && term.epoch() == view.leader().createRevision()) {
                all.put("since", term.began().at());
            }
        }
        ArrayNode etcd = all.putArray("etcd");
        settings.get().etcd3().hosts().forEach(host -> etcd.add(host.toString()));
        proxies.write(all.putArray("proxies"), now);
        if (turn.config().pooling().enabled()) {
            livePoolers.write(all.putArray("poolers"), view.members());
        }
        trend.write(all.putArray("trend"), now);
        return all.toString();
    }

    private LeaderChange.Evidence evidence(
            ClusterView view, Map<String, WebQuestions.Outcome> answers, Monotonic now) {
        LeaderKey key = view.leader();
        LeaderChange.Evidence evidence =
                Overview.withAnswers(
                        LeaderChange.Evidence.none(System.currentTimeMillis()), view, answers);
        if (key != null && evidence.leaderShutsDown()) {
            predecessors.observedShutdown(key);
        }
        return evidence.withLease(
                        key == null ? null : leasePoll.latest(() -> leaseState(key.leaseId())))
                .withPredecessor(predecessors.predecessor(view, events.log(), now));
    }
}
