package io.tamada.command;

import io.tamada.config.DcsSettings;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.cluster.LeaderTerm;
import io.tamada.core.cluster.MemberHealth;
import io.tamada.core.decision.TermCauses;
import io.tamada.core.failover.LeaderChange;
import io.tamada.core.failover.LeaderChange.Evidence;
import io.tamada.core.failover.LeaderChange.Predecessor;
import io.tamada.core.failover.LeaderChangeDetector;
import io.tamada.core.member.Member;
import io.tamada.dcs.PatroniControlStore;
import io.tamada.dcs.grpc.EtcdConnection;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Finds out for a command whether a failover or switchover is in progress.
public final class LeaderChangeReader {

    private static final Duration ETCD_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration API_TIMEOUT = Duration.ofSeconds(1);

    private LeaderChangeReader() {}

    /// Returns null if none is in progress. The leader's API is queried only if etcd shows a sign
    /// of a problem.
    public static @Nullable LeaderChange read(
            DcsSettings settings, String scope, ClusterView view) {
        Instant now = Instant.now();
        Evidence evidence = Evidence.none(now.toEpochMilli());
        LeaderKey key = view.leader();
        try (StoreConnection store = StoreConnection.open(settings)) {
            EtcdConnection etcd = store.etcd();
            var terms =
                    new PatroniControlStore(store.kv(), settings.namespace(), scope)
                            .leaderTerms(ETCD_TIMEOUT);
            evidence =
                    evidence.withPredecessor(
                                    terms == null ? null : predecessor(key, terms.all(), now))
                            .withLease(
                                    key == null || etcd == null
                                            ? null
                                            : etcd.leaseState(key.leaseId(), ETCD_TIMEOUT));
        } catch (DcsOptions.CommandException _) {
            // The view was read with the same settings, and is evidence enough.
        }
        Member leader = view.leaderMember();
        if (leader != null
                && (!MemberHealth.leaderServes(view)
                        || new LeaderChangeDetector(view, evidence).suspectsLeader())) {
            evidence = withAnswer(evidence, settings, leader);
        }
        if (key == null) {
            evidence = evidence.withDeclining(declining(settings, view));
        }
        return new LeaderChangeDetector(view, evidence).detect();
    }

    private static Set<String> declining(DcsSettings settings, ClusterView view) {
        try {
            var api = new MemberApi(settings, API_TIMEOUT);
            return view.members().stream()
                    .filter(it -> it.isTamada() && keepsDeclining(api.get(it, "/why").json()))
                    .map(it -> it.name().value())
                    .collect(Collectors.toSet());
        } catch (DcsOptions.CommandException _) {
            return Set.of();
        }
    }

    /// @param why the member's response to `GET /why`, whose times are of one clock.
    static boolean keepsDeclining(@Nullable JsonNode why) {
        if (why == null || !TermCauses.declinesLock(why.at("/decision/rule").asString(""))) {
            return false;
        }
        try {
            Instant since = Instant.parse(why.at("/decision/since").asString(""));
            return !Instant.parse(why.path("time").asString(""))
                    .isBefore(since.plus(LeaderChangeDetector.ELECTION_TIMEOUT));
        } catch (DateTimeException _) {
            return false;
        }
    }

    private static Evidence withAnswer(Evidence evidence, DcsSettings settings, Member leader) {
        MemberApi.MemberApiResponse answer;
        try {
            answer = new MemberApi(settings, API_TIMEOUT).get(leader, "/patroni");
        } catch (DcsOptions.CommandException _) {
            // `list` works without usable certificates for the REST API.
            return evidence;
        }
        JsonNode status = answer.json();
        return evidence.withUnreachable(
                        answer.status() == 0 ? Set.of(leader.name().value()) : Set.of())
                .withLeaderShutsDown(
                        status != null
                                && TermCauses.isShutdown(
                                        status.at("/tamada/rule/code").asString("")));
    }

    /// @param terms the recorded terms, the newest last.
    static @Nullable Predecessor predecessor(
            @Nullable LeaderKey key, List<LeaderTerm> terms, Instant now) {
        LeaderTerm before = null;
        Duration sinceElection = null;
        for (LeaderTerm term : terms) {
            if (key == null || term.epoch() < key.createRevision()) {
                before = term;
            } else if (term.epoch() == key.createRevision()) {
                sinceElection = since(term.began().at(), now);
            }
        }
        return before == null
                ? null
                : new Predecessor(
                        before.leader().value(),
                        before.ended() != null && TermCauses.isPlanned(before.ended()),
                        sinceElection);
    }

    /// The time comes from the leader's clock, which may be ahead of this machine's.
    private static @Nullable Duration since(String time, Instant now) {
        try {
            return Duration.between(Instant.parse(time), now).abs();
        } catch (DateTimeException _) {
            return null;
        }
    }
}
