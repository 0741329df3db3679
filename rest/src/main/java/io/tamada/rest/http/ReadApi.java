package io.tamada.rest.http;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.decision.RuleId;
import io.tamada.core.lease.WriteDeadline;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.loop.SnapshotHolder;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberTags;
import io.tamada.core.membership.MembershipStatus;
import io.tamada.core.port.TimeSource;
import io.tamada.core.postgres.ClientAdmission;
import io.tamada.core.postgres.ProbeResultHolder;
import io.tamada.core.postgres.ProbeResultHolder.ProbeReading;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Timeline;
import io.tamada.rest.AgentFacts;
import io.tamada.rest.RestServerSettings;
import io.tamada.rest.document.DocumentHeader;
import io.tamada.rest.document.MetricsDocument;
import io.tamada.rest.document.StatusFacts;
import io.tamada.rest.health.FeatureHealthChecks.PublishedHealth;
import io.tamada.rest.health.HealthCheck;
import io.tamada.rest.health.HealthFacts;
import io.tamada.rest.health.HealthFacts.LeaseCover;
import io.tamada.rest.health.HealthParameters;
import io.tamada.rest.health.HealthRules;
import io.tamada.rest.health.HealthVerdict;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Provides the state of the agent to health checks and controllers. It only reads what other
/// threads have published, so it may run on the event loop. The exception is [#metrics], which
/// waits a limited time for the metrics of the features.
public final class ReadApi {

    /// How long one who needs a new reading waits for it: less than a member in a race does.
    private static final Duration DEMAND_LIMIT = Duration.ofSeconds(1);

    private final DocumentHeader header;
    private final SnapshotHolder snapshots;
    private final ProbeResultHolder probe;
    private final WriteDeadline deadline;
    private final TimeSource time;
    private final AgentFacts agent;
    private volatile Monotonic startedAt;
    private final StatusBodies bodies = new StatusBodies();
    private volatile @Nullable Supplier<MembershipStatus> membership;

    public ReadApi(
            RestServerSettings settings,
            SnapshotHolder snapshots,
            ProbeResultHolder probe,
            WriteDeadline deadline,
            TimeSource time,
            AgentFacts agent) {
        this.header =
                new DocumentHeader(
                        settings.scope(),
                        settings.member(),
                        settings.site(),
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

    /// Postpones the failure of `/liveness` before the first cycle of the HA loop.
    public void confirmStarting() {
        startedAt = time.now();
    }

    /// Adds the membership of the managed etcd to `/cluster`.
    public void ofNode(Supplier<MembershipStatus> status) {
        membership = status;
    }

    /// Returns null unless this is a node with managed etcd.
    public @Nullable MembershipStatus membership() {
        Supplier<MembershipStatus> source = membership;
        return source == null ? null : source.get();
    }

    public DocumentHeader header() {
        return header;
    }

    /// Returns null before the first cycle of the HA loop.
    public @Nullable Snapshot snapshot() {
        return snapshots.latest();
    }

    ReadResponse health(HealthPath path, RequestTarget target) {
        return switch (path) {
            case HealthPath.OfServer(var check) -> health(check, target, moment().health());
            case HealthPath.OfFeature(var featurePath) -> {
                PublishedHealth health = agent.featureHealth().get(featurePath);
                yield ReadResponse.json(
                        health.healthy()
                                        && HealthParameters.of(target.query())
                                                .allowsSite(header.site())
                                ? 200
                                : 503,
                        health.json().getBytes(StandardCharsets.UTF_8));
            }
        };
    }

    private ReadResponse health(HealthCheck check, RequestTarget target, HealthFacts health) {
        HealthParameters parameters = HealthParameters.of(target.query());
        HealthVerdict verdict =
                parameters.allowsSite(header.site())
                        ? HealthRules.judge(check, parameters, health)
                        : HealthVerdict.SITE_DIFFERS;
        return ReadResponse.json(verdict.httpStatus(), bodies.of(status(health), verdict));
    }

    /// The answer to `/primary`; null if it is about to change and is worth waiting for.
    @Nullable ReadResponse primaryIfSettled(RequestTarget target) {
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
        return status.synchronous().admission() == ClientAdmission.SHUT
                && status.timeline().equals(Timeline.FIRST)
                && snapshot.decision().rule() != RuleId.GATE_SHUT;
    }

    /// Requests a new query of the server.
    ///
    /// @return the moment from which on a reading is new enough.
    public Monotonic demandReading() {
        Monotonic asked = time.now();
        probe.demand();
        return asked;
    }

    public boolean isReadSince(Monotonic moment) {
        ProbeReading reading = probe.latest();
        return reading != null && !reading.askedAt().isBefore(moment);
    }

    public boolean isLate(Monotonic demanded) {
        return demanded.until(time.now()).compareTo(DEMAND_LIMIT) >= 0;
    }

    /// The status document, which says nothing of PostgreSQL that was read before the moment.
    public ReadResponse statusReadSince(Monotonic demanded) {
        HealthFacts health = moment().health();
        ProbeReading reading = health.reading();
        if (reading != null && reading.askedAt().isBefore(demanded)) {
            health = health.withReading(new ProbeReading(null, reading.askedAt(), reading.state()));
        }
        return ReadResponse.json(200, bodies.of(status(health), HealthVerdict.HEALTHY));
    }

    public ReadResponse status() {
        return ReadResponse.json(200, bodies.of(status(moment().health()), HealthVerdict.HEALTHY));
    }

    public ReadResponse metrics() {
        RequestFacts moment = moment();
        HealthFacts health = moment.health();
        return new ReadResponse(
                200,
                ReadResponse.ContentType.METRICS,
                MetricsDocument.of(status(health), moment.term(), health.now(), agent),
                null);
    }

    /// Records that a client has requested `/primary`.
    ///
    /// @param state what HAProxy reports with `http-check send-state`; otherwise empty.
    void recordProxyCheck(InetAddress proxy, String state) {
        agent.monitoring().proxyChecks().add(proxy, state, time.now());
    }

    /// All that is known at one moment. The clock is read after the boards, so that nothing looks
    /// younger than it is.
    private record RequestFacts(HealthFacts health, WriteDeadline.@Nullable Term term) {}

    private RequestFacts moment() {
        Snapshot snapshot = snapshots.latest();
        ProbeReading reading = probe.latest();
        WriteDeadline.Term term = deadline.current();
        Monotonic now = time.now();
        LeaseCover cover = deadline.covers(now) ? LeaseCover.MAY_WRITE : LeaseCover.MAY_NOT_WRITE;
        return new RequestFacts(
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
