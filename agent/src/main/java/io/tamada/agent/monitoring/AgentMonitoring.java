package io.tamada.agent.monitoring;

import io.tamada.agent.events.EventLog;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tamada.agent.events.EventKeeper;
import io.tamada.agent.pooler.NodePoolers;
import io.tamada.agent.run.SettingsMapping;
import io.tamada.agent.settings.AgentSettings;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.EventKind;
import io.tamada.core.cluster.LeaderTerm;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import io.tamada.rest.Monitoring;
import io.tamada.rest.control.Body;
import io.tamada.rest.peer.WebQuestions;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Events, meters and overview of one agent, fed by the turns of its loop.
public final class AgentMonitoring implements Monitoring {

    private final Supplier<AgentSettings> settings;
    private final TimeSource clock;
    private final Supplier<List<LeaderTerm>> terms;
    private final EventKeeper events;
    private final NodePoolers poolers;
    private final LiveMembers live;
    private final LivePoolers livePoolers;
    private final Trend trend = new Trend();
    private final Proxies proxies = new Proxies();
    private volatile @Nullable Meters meters;
    private volatile @Nullable RenderedEvents rendered;

    private record RenderedEvents(EventLog log, List<Monitoring.Event> events) {}

    public AgentMonitoring(
            Supplier<AgentSettings> settings,
            TimeSource clock,
            Supplier<List<LeaderTerm>> terms,
            NodePoolers poolers) {
        this.poolers = poolers;
        this.settings = settings;
        this.clock = clock;
        this.terms = terms;
        this.events = new EventKeeper(settings, this::delivered);
        WebQuestions web = new WebQuestions(SettingsMapping.peers(settings.get()));
        this.live = new LiveMembers(web, "/patroni");
        this.livePoolers = new LivePoolers(web);
    }

    public EventKeeper events() {
        return events;
    }

    /// Called by the loop's thread, after each turn.
    public void observed(Snapshot turn) {
        events.observed(turn);
        trend.observed(turn);
        Meters ready = meters;
        if (ready != null) {
            ready.observed(turn);
        } else if (turn.ticks() == 1) {
            // Loading the library must hold up neither the loop nor a health check.
            Thread.ofPlatform()
                    .name("meters")
                    .daemon()
                    .start(() -> meters = new Meters(settings, events, poolers, turn));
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
        return ready == null ? "" : ready.scrape();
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
        new Overview(turn, view, events.log(), live.latest(view.members())).addTo(all);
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
}
