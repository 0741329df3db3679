package io.tamada.features.observability.monitoring;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.cluster.LeaderTerm;
import io.tamada.core.failover.LeaderChange;
import io.tamada.core.lease.LeaseState;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import io.tamada.dcs.grpc.EtcdConnection;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.observability.events.EventLog;
import io.tamada.features.observability.monitoring.ClusterOverview.HealthSummary;
import io.tamada.features.observability.monitoring.ClusterOverview.MemberOverview;
import io.tamada.platform.http.WebRequests;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Collects the data for the [ClusterOverview]. It queries etcd and the other members only while
/// somebody requests the overview, and never makes a request wait for them.
public final class AgentMonitoring {

    private static final Duration LEASE_POLL_INTERVAL = Duration.ofSeconds(1);
    private static final Duration LEASE_MAX_AGE = Duration.ofSeconds(3);
    private static final Duration ETCD_POLL_INTERVAL = Duration.ofSeconds(2);
    private static final Duration ETCD_MAX_AGE = Duration.ofSeconds(15);

    private final FeatureContext context;
    private final Supplier<List<LeaderTerm>> terms;
    private final Supplier<EventLog> events;
    private final LiveMembers live;
    private final LivePoolers livePoolers;
    private final BackgroundPoll<LeaseState> leasePoll;
    private final BackgroundPoll<EtcdHealth> etcdPoll;
    private final PredecessorTracker predecessors = new PredecessorTracker();
    private final StreamingTracker streaming = new StreamingTracker();
    private final Trend trend = new Trend();

    public AgentMonitoring(
            FeatureContext context, Supplier<EventLog> events, Supplier<List<LeaderTerm>> terms) {
        this.context = context;
        this.events = events;
        this.terms = terms;
        TimeSource clock = context.clock();
        Executor threads = task -> context.threads().start("overview", task::run);
        this.live = new LiveMembers(context.http(), "/patroni", clock, threads);
        this.livePoolers = new LivePoolers(context.http(), clock, threads);
        this.leasePoll = new BackgroundPoll<>(clock, threads, LEASE_POLL_INTERVAL, LEASE_MAX_AGE);
        this.etcdPoll = new BackgroundPoll<>(clock, threads, ETCD_POLL_INTERVAL, ETCD_MAX_AGE);
    }

    private @Nullable LeaseState leaseState(long leaseId) {
        EtcdConnection etcd = context.etcd();
        return etcd == null ? null : etcd.leaseState(leaseId, EtcdHealth.TIMEOUT);
    }

    private @Nullable EtcdHealth etcdHealth() {
        EtcdConnection etcd = context.etcd();
        return etcd == null ? null : EtcdHealth.check(etcd.cluster(), etcd::unreachable);
    }

    public void observed(Snapshot snapshot) {
        trend.observed(snapshot);
        if (snapshot.view() != null) {
            LeaderChange.Evidence evidence = LeaderChange.Evidence.none(System.currentTimeMillis());
            predecessors.observed(snapshot.view(), evidence, snapshot.at());
            streaming.observed(snapshot.view(), evidence, snapshot.at());
        }
    }

    /// @param snapshot a snapshot that has a view of the cluster.
    /// @param cluster the document `/cluster` of the same snapshot.
    public ClusterOverview overview(Snapshot snapshot, JsonNode cluster) {
        Monotonic now = context.clock().now();
        ClusterView view = Objects.requireNonNull(snapshot.view());
        LeaderKey leader = view.leader();
        EventLog log = events.get();
        LiveMembers.MemberResponses responses = live.latest(view.members());
        Map<String, WebRequests.WebResult> answers = responses.byName();
        Overview assessment =
                new Overview(
                        snapshot,
                        answers,
                        evidence(view, answers, now),
                        etcdPoll.latest(this::etcdHealth),
                        streaming.primaryIsNew(now),
                        streaming.streamingHadStopped(responses.requestedAt()));
        List<MemberOverview> members =
                assessment.members(cluster.path("members"), log.told().members().keySet());
        Map<String, String> nodeNames = new HashMap<>();
        cluster.at("/membership/nodes")
                .forEach(node ->
                        nodeNames.put(
                                node.path("id").asString(""), node.path("name").asString("")));
        HealthSummary etcd = assessment.etcdHealth(nodeNames);
        HealthSummary health = assessment.clusterHealth(members, etcd);
        return new ClusterOverview(
                members,
                view.revision(),
                snapshot.timing().ttl().toSeconds(),
                log.last(),
                leader == null ? null : leader.name().value(),
                assessment.leaderChange(),
                etcd,
                health.health(),
                health.sentence(),
                Instant.now(),
                Objects.requireNonNullElse(snapshot.viewAt(), now).until(now).toMillis(),
                context.settings().rest().authentication() != null,
                leader == null ? null : termStart(leader),
                context.settings().etcd3().hosts().stream().map(Object::toString).toList(),
                Proxies.list(context.monitoring().proxyChecks(), now),
                snapshot.config().pooling().enabled() ? livePoolers.list(view.members()) : null,
                trend.samples(now),
                Overview.fieldsExcept(cluster, "members"));
    }

    private @Nullable String termStart(LeaderKey leader) {
        return terms.get().reversed().stream()
                .filter(term -> term.epoch() == leader.createRevision())
                .map(term -> term.began().at())
                .findFirst()
                .orElse(null);
    }

    private LeaderChange.Evidence evidence(
            ClusterView view, Map<String, WebRequests.WebResult> answers, Monotonic now) {
        LeaderKey key = view.leader();
        LeaderChange.Evidence evidence =
                Overview.withAnswers(
                        LeaderChange.Evidence.none(System.currentTimeMillis()), view, answers);
        if (key != null && evidence.leaderShutsDown()) {
            predecessors.observedShutdown(key);
        }
        if (predecessors.isElectionOverdue(now)) {
            evidence = evidence.withDeclining(Overview.declining(answers));
        }
        return evidence.withLease(
                        key == null ? null : leasePoll.latest(() -> leaseState(key.leaseId())))
                .withPredecessor(predecessors.predecessor(view, events.get(), now));
    }
}
