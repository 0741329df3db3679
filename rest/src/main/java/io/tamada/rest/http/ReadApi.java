package io.tamada.rest.http;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.decision.RuleId;
import io.tamada.core.lease.WriteDeadline;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.loop.SnapshotBoard;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberTags;
import io.tamada.core.membership.MembershipStatus;
import io.tamada.core.port.TimeSource;
import io.tamada.core.postgres.ClientGate;
import io.tamada.core.postgres.ProbeBoard;
import io.tamada.core.postgres.ProbeBoard.Reading;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Timeline;
import io.tamada.rest.AgentFacts;
import io.tamada.rest.Monitoring;
import io.tamada.rest.PoolerApi;
import io.tamada.rest.RestSettings;
import io.tamada.rest.document.ClusterDocument;
import io.tamada.rest.document.DocumentHeader;
import io.tamada.rest.document.MembershipPart;
import io.tamada.rest.document.MetricsDocument;
import io.tamada.rest.document.SmallDocuments;
import io.tamada.rest.document.StatusFacts;
import io.tamada.rest.document.WhyDocument;
import io.tamada.rest.greeting.GreetingApi;
import io.tamada.rest.health.HealthCheck;
import io.tamada.rest.health.HealthFacts;
import io.tamada.rest.health.HealthFacts.LeaseCover;
import io.tamada.rest.health.HealthParameters;
import io.tamada.rest.health.HealthRules;
import io.tamada.rest.health.HealthVerdict;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The reading half of the API: GET, HEAD and OPTIONS. It looks at what others have hung up,
/// calls nobody and takes no lock, so it may run on an event loop.
public final class ReadApi {

    /// How long one who needs a new reading waits for it: less than a member in a race does.
    private static final Duration DEMAND_LIMIT = Duration.ofSeconds(1);

    private static final int USUAL_EVENTS = 100;
    private static final int MOST_STREAMS = 32;

    static final Answer NO_CURSOR = Answer.error(400, "after: expected the seq of an event, or 0");
    static final Answer STREAM_HEAD = new Answer(200, Answer.ContentType.EVENTS, new byte[0], null);

    final Semaphore streams = new Semaphore(MOST_STREAMS);

    private final DocumentHeader header;
    private final SnapshotBoard snapshots;
    private final ProbeBoard probe;
    private final WriteDeadline deadline;
    private final TimeSource time;
    private final AgentFacts agent;
    private final Monotonic startedAt;
    private final StatusBodies bodies = new StatusBodies();
    private volatile @Nullable GreetingApi greetings;
    private volatile @Nullable Supplier<MembershipStatus> membership;

    public ReadApi(
            RestSettings settings,
            SnapshotBoard snapshots,
            ProbeBoard probe,
            WriteDeadline deadline,
            TimeSource time,
            AgentFacts agent) {
        this.header =
                new DocumentHeader(
                        settings.scope(),
                        settings.member(),
                        settings.tags(),
                        settings.productVersion(),
                        settings.patroniVersion());
        this.snapshots = snapshots;
        this.probe = probe;
        this.deadline = deadline;
        this.time = time;
        this.agent = agent;
        this.startedAt = time.now();
    }

    /// Lets other nodes greet this one, and tells of who belongs together; called before the API is
    /// started.
    public void ofNode(GreetingApi desk, Supplier<MembershipStatus> status) {
        greetings = desk;
        membership = status;
    }

    /// The route behind a path here; null when there is none.
    @Nullable Route route(String path) {
        Route route = Route.of(path);
        return route != null && route.read() instanceof Route.Greeting && greetings == null
                ? null
                : route;
    }

    Answer answer(Route.Read read, Target target) {
        return switch (read) {
            case Route.Health(var check) -> health(check, target, moment().health());
            case Route.Pooler(var access) -> {
                PoolerApi.Health health = agent.poolers().health(access);
                yield Answer.json(
                        health.takesClients() ? 200 : 503,
                        health.json().getBytes(StandardCharsets.UTF_8));
            }
            case Route.Document(var kind) -> document(kind, target);
            case Route.Greeting() -> greeting(target);
            case Route.Page(var file) -> file.answer();
            case Route.Stream() -> STREAM_HEAD;
        };
    }

    private Answer greeting(Target target) {
        GreetingApi desk = greetings;
        if (desk == null) {
            return Answer.error(404, "there is nothing at " + target.path());
        }
        GreetingApi.Answer answer = desk.answer(target.query());
        return Answer.json(answer.status(), answer.body().getBytes(StandardCharsets.UTF_8));
    }

    private Answer health(HealthCheck check, Target target, HealthFacts health) {
        HealthVerdict verdict =
                HealthRules.judge(check, HealthParameters.of(target.query()), health);
        return Answer.json(verdict.httpStatus(), bodies.of(status(health), verdict));
    }

    /// The answer to `/primary`; null if it is about to change and is worth waiting for.
    @Nullable Answer primaryIfSettled(Target target) {
        HealthFacts health = moment().health();
        return isFirstPrimaryOpening(health) ? null : health(HealthCheck.PRIMARY, target, health);
    }

    /// Whether this member is the cluster's first primary and is about to accept clients: during
    /// the bootstrap, or after any later start on timeline 1. Patroni writes the leader key only at
    /// the end of a bootstrap, so scripts expect a primary as soon as they see the key. Tamada
    /// takes the key before it starts the server.
    private static boolean isFirstPrimaryOpening(HealthFacts health) {
        Snapshot snapshot = health.snapshot();
        if (!health.leads() || snapshot == null || health.standbyCluster()) {
            return false;
        }
        ClusterView view = snapshot.view();
        ServerStatus status = health.recentStatus();
        if (status == null) {
            return view != null && !(view.initialization() instanceof Initialization.Done);
        }
        return status.synchronous().gate() == ClientGate.SHUT
                && status.timeline().equals(Timeline.FIRST)
                && snapshot.decision().rule() != RuleId.GATE_SHUT;
    }

    /// Lets the server be asked anew.
    ///
    /// @return the moment from which on a reading is new enough.
    Monotonic demandReading() {
        Monotonic asked = time.now();
        probe.demand();
        return asked;
    }

    boolean isReadSince(Monotonic moment) {
        Reading reading = probe.latest();
        return reading != null && !reading.askedAt().isBefore(moment);
    }

    boolean isLate(Monotonic demanded) {
        return demanded.until(time.now()).compareTo(DEMAND_LIMIT) >= 0;
    }

    /// The status document, which says nothing of PostgreSQL that was read before the moment.
    Answer statusReadSince(Monotonic demanded) {
        HealthFacts health = moment().health();
        Reading reading = health.reading();
        if (reading != null && reading.askedAt().isBefore(demanded)) {
            health = health.withReading(new Reading(null, reading.askedAt(), reading.state()));
        }
        return Answer.json(200, bodies.of(status(health), HealthVerdict.HEALTHY));
    }

    private Answer document(Route.Kind kind, Target target) {
        if (kind == Route.Kind.EVENTS) {
            return target.names().contains("after")
                    ? clusterEvents(EventCursor.parse(target.query().getOrDefault("after", "")))
                    : events(target.query().get("limit"));
        }
        Moment moment = moment();
        HealthFacts health = moment.health();
        return switch (kind) {
            case STATUS -> Answer.json(200, bodies.of(status(health), HealthVerdict.HEALTHY));
            case METRICS ->
                    new Answer(
                            200,
                            Answer.ContentType.METRICS,
                            MetricsDocument.of(
                                    status(health), moment.term(), health.now(), monitoring()),
                            null);
            case CLUSTER, HISTORY, OVERVIEW -> stored(kind, health, 503);
            case CONFIG, FAILSAFE -> stored(kind, health, 502);
            case WHY ->
                    health.snapshot() == null
                            ? Answer.error(503, HealthVerdict.NO_CLUSTER_VIEW.sentence())
                            : Answer.json(
                                    200, WhyDocument.of(header, health.snapshot(), agent.why()));
            case EVENTS -> throw new AssertionError(kind);
        };
    }

    Monitoring monitoring() {
        return agent.monitoring();
    }

    private Answer clusterEvents(@Nullable EventCursor cursor) {
        return cursor != null
                ? Answer.json(
                        200,
                        SmallDocuments.events(
                                cursor.advance(monitoring()).stream()
                                        .map(Monitoring.Event::json)
                                        .toList()))
                : NO_CURSOR;
    }

    private Answer events(@Nullable String limit) {
        if (limit != null && !limit.matches("[0-9]{1,6}")) {
            return Answer.error(400, "limit: expected a number of events, such as 100");
        }
        int most = limit == null ? USUAL_EVENTS : Integer.parseInt(limit);
        return Answer.json(200, SmallDocuments.events(agent.events().apply(most)));
    }

    /// The content of the store when it was last read.
    private Answer stored(Route.Kind kind, HealthFacts health, int statusWithoutView) {
        Snapshot snapshot = health.snapshot();
        ClusterView view = health.view();
        Supplier<MembershipStatus> source = membership;
        MembershipStatus nodes = source == null ? null : source.get();
        if (snapshot == null || view == null) {
            String sentence = HealthVerdict.NO_CLUSTER_VIEW.sentence();
            return kind == Route.Kind.CLUSTER && nodes != null
                    ? Answer.json(statusWithoutView, MembershipPart.beginning(sentence, nodes))
                    : Answer.error(statusWithoutView, sentence);
        }
        return switch (kind) {
            case CLUSTER -> Answer.json(200, ClusterDocument.of(header, snapshot, view, nodes));
            case OVERVIEW ->
                    Answer.json(
                            200,
                            monitoring()
                                    .overview(
                                            snapshot,
                                            ClusterDocument.of(header, snapshot, view, nodes))
                                    .getBytes(StandardCharsets.UTF_8));
            case HISTORY -> Answer.json(200, SmallDocuments.history(view.history()));
            case FAILSAFE ->
                    snapshot.config().failsafeMode()
                            ? Answer.json(200, SmallDocuments.failsafe(view))
                            : Answer.error(502, "failsafe mode is disabled");
            case CONFIG ->
                    view.config() == null
                            ? Answer.error(502, "there is no configuration in the store")
                            : Answer.json(200, SmallDocuments.config(view.config().json()));
            case STATUS, METRICS, EVENTS, WHY -> throw new AssertionError(kind);
        };
    }

    /// All that is known at one moment. The clock is read after the boards, so that nothing looks
    /// younger than it is.
    private record Moment(HealthFacts health, WriteDeadline.@Nullable Term term) {}

    private Moment moment() {
        Snapshot snapshot = snapshots.latest();
        Reading reading = probe.latest();
        WriteDeadline.Term term = deadline.current();
        Monotonic now = time.now();
        LeaseCover cover = deadline.covers(now) ? LeaseCover.MAY_WRITE : LeaseCover.MAY_NOT_WRITE;
        return new Moment(
                new HealthFacts(
                        header.member(),
                        tags(snapshot),
                        snapshot,
                        reading,
                        probe.access(),
                        cover,
                        now,
                        startedAt),
                term);
    }

    /// As they are published: a reload may have changed them.
    private MemberTags tags(@Nullable Snapshot snapshot) {
        Member self = snapshot == null ? null : snapshot.self();
        return self == null ? header.tags() : self.tags();
    }

    private StatusFacts status(HealthFacts health) {
        return new StatusFacts(
                header.withTags(health.tags()),
                health.snapshot(),
                health.reading(),
                health.recentStatus(),
                health.leads(),
                agent.dcsLastSeenEpochSeconds().getAsLong(),
                agent.logQueueSize().getAsLong(),
                agent.logRecordsLost().getAsLong());
    }
}
