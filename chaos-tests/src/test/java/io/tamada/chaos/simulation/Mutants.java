package io.tamada.chaos.simulation;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterStatus;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.cluster.RecordedSites;
import io.tamada.core.cluster.SynchronousMode;
import io.tamada.core.failover.PeerReport;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberTags;
import io.tamada.core.port.ClusterStore;
import io.tamada.core.port.PeerProbe;
import io.tamada.core.port.TimeSource;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.core.wal.TimelineHistory;
import io.tamada.dcs.kv.EtcdKv;
import io.tamada.dcs.kv.EtcdKv.GrantResult;
import io.tamada.dcs.kv.EtcdKv.Header;
import io.tamada.dcs.kv.EtcdKv.LeaseRenewal;
import io.tamada.dcs.kv.EtcdKv.RangeResult;
import io.tamada.dcs.kv.EtcdKv.TxnResult;
import io.tamada.dcs.kv.KeyRange;
import io.tamada.dcs.kv.KvResult;
import io.tamada.dcs.kv.Txn;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/// The mistakes of {@link Mutation}, where they are planted in a port.
final class Mutants {

    private Mutants() {}

    static ClusterStore store(SimWorld world, TimeSource time, ClusterStore real) {
        if (world.mutation() == Mutation.SYNC_SHRUNK_BEFORE_PUBLISHED
                || world.mutation() == Mutation.NAMES_LOOSENED_BEFORE_THE_WRITE) {
            return LateSync.over(real);
        }
        Mutation mutation = world.mutation();
        if (mutation == Mutation.RELEASED_KEY_BELIEVED_IN) {
            return believing(time, real);
        }
        ViewChange change =
                switch (mutation) {
                    case RECORDS_UNSEEN -> new RecordsUnseen();
                    case STATUS_FORGOTTEN -> new StatusForgotten();
                    case OLD_TIMELINE_COUNTS -> new TimelinesUnread(world);
                    case FAILED_SITE_FORGOTTEN ->
                            view -> view.withStatus(view.status().withSites(RecordedSites.NONE));
                    case NEIGHBOR_TAKEN_FOR_REMOTE ->
                            view ->
                                    view.withMembers(
                                            view.members().stream()
                                                    .map(it -> it.withSite(it.name().value()))
                                                    .toList());
                    case SYNC_FORGOTTEN_IN_DEMOTION -> new SyncForgottenInDemotion();
                    case FAILOVER_REQUEST_REUSED -> view -> view.withClaimRevision(0);
                    case LOSSLESS_FAILOVER_UNVERIFIED ->
                            view -> withOptions(view, it -> it.withLossless(false));
                    case REQUESTED_SITE_UNREAD ->
                            view -> withOptions(view, it -> it.withSite(null));
                    case LAST_SITE_FORGOTTEN ->
                            view ->
                                    view.withStatus(
                                            view.status()
                                                    .withSites(
                                                            new RecordedSites(
                                                                    null,
                                                                    view.status()
                                                                            .sites()
                                                                            .holders())));
                    default -> null;
                };
        if (change == null
                && mutation != Mutation.DEADLINE_FROM_THE_ANSWER
                && mutation != Mutation.TIMELINE_UNCLAIMED) {
            return real;
        }
        return (ClusterStore)
                Proxy.newProxyInstance(
                        ClusterStore.class.getClassLoader(),
                        new Class<?>[] {ClusterStore.class},
                        (_, method, arguments) -> {
                            try {
                                if (mutation == Mutation.TIMELINE_UNCLAIMED) {
                                    return method.getName().equals("claimTimeline")
                                            ? new ClusterStore.WriteResult.Done()
                                            : method.invoke(real, arguments);
                                }
                                Object result = method.invoke(real, arguments);
                                if (change == null) {
                                    return lateDeadline(result, time);
                                }
                                return result
                                                instanceof
                                                ClusterStore.ReadResult.View(
                                                        ClusterView view,
                                                        boolean holds,
                                                        boolean claim)
                                        ? new ClusterStore.ReadResult.View(
                                                change.of(view), holds, claim)
                                        : result;
                            } catch (InvocationTargetException failed) {
                                throw failed.getCause() == null ? failed : failed.getCause();
                            }
                        });
    }

    /// After a release, readings still show the key, and renewals succeed without etcd.
    private static ClusterStore believing(TimeSource time, ClusterStore real) {
        Map<String, Object> last = new HashMap<>();
        return (ClusterStore)
                Proxy.newProxyInstance(
                        ClusterStore.class.getClassLoader(),
                        new Class<?>[] {ClusterStore.class},
                        (_, method, arguments) -> {
                            String name = method.getName();
                            if (last.containsKey("releaseLeadership")
                                    && name.equals("renewLeadership")) {
                                return new ClusterStore.RenewResult.Renewed(
                                        time.now(), (Duration) arguments[0]);
                            }
                            if (!last.containsKey("releaseLeadership") || !name.equals("read")) {
                                try {
                                    last.put(name, method.invoke(real, arguments));
                                } catch (InvocationTargetException failed) {
                                    throw failed.getTargetException();
                                }
                            }
                            return last.get(name);
                        });
    }

    private static ClusterView withOptions(
            ClusterView view, UnaryOperator<FailoverRequest.FailoverOptions> change) {
        FailoverRequest request = view.failover();
        return request == null
                ? view
                : view.withFailover(
                        new FailoverRequest(
                                request.leader(),
                                request.candidate(),
                                request.scheduledAt(),
                                request.scheduledEpochMillis(),
                                request.revision(),
                                change.apply(request.options())));
    }

    static PeerProbe peers(SimWorld world, Node node, PeerProbe real) {
        if (world.mutation() != Mutation.SITE_BEFORE_POSITION || !world.sites().isPreferred(node)) {
            return real;
        }
        return (members, timeout) ->
                real.query(members, timeout).stream()
                        .map(report ->
                                report instanceof PeerReport.Answered peer
                                                && !world.sites()
                                                        .isPreferred(world.node(peer.name()))
                                        ? new PeerReport.Answered(
                                                peer.name(),
                                                peer.runsAsPrimary(),
                                                peer.timeline(),
                                                new Lsn(1),
                                                peer.tags(),
                                                peer.watchdogFailed())
                                        : report)
                        .toList();
    }

    private interface ViewChange {
        ClusterView of(ClusterView view);
    }

    /// While nobody leads, whoever has said that it runs as a primary is not seen.
    private static final class RecordsUnseen implements ViewChange {

        @Override
        public ClusterView of(ClusterView view) {
            return view.leader() == null ? withMembers(view, List.of()) : view;
        }

        private static ClusterView withMembers(ClusterView view, List<Member> members) {
            return view.withMembers(members);
        }
    }

    /// The key that a demoted cluster has is not seen, until a promotion replaces it.
    private static final class SyncForgottenInDemotion implements ViewChange {
        private long forgottenRevision;

        @Override
        public ClusterView of(ClusterView view) {
            if (view.config() != null && view.config().standbyCluster()) {
                forgottenRevision = view.syncRevision();
            }
            return view.syncRevision() == forgottenRevision && view.leader() != null
                    ? view.withSync(null)
                    : withoutSuspendedMode(view);
        }

        private static ClusterView withoutSuspendedMode(ClusterView view) {
            ClusterConfig config = view.config();
            return config == null
                    ? view
                    : view.withConfig(config.withSuspendedMode(SynchronousMode.OFF));
        }
    }

    /// A status key that is gone reads as one that says nothing.
    private static final class StatusForgotten implements ViewChange {

        private static final ClusterStatus NOTHING =
                new ClusterStatus(new Lsn(1), new TreeMap<>(), List.of());

        @Override
        public ClusterView of(ClusterView view) {
            return view.leader() == null && view.status().equals(ClusterStatus.EMPTY)
                    ? view.withStatus(NOTHING)
                    : view;
        }
    }

    /// A new timeline's history, while it is young, says nothing against anybody, and no standby
    /// says on which timeline it is.
    private static final class TimelinesUnread implements ViewChange {

        private static final long YOUNG_NANOS = 20_000_000_000L;
        private static final long BEYOND_EVERYTHING = 1L << 60;

        private final SimWorld world;
        private Timeline newest = Timeline.FIRST;
        private long seenAtNanos;

        TimelinesUnread(SimWorld world) {
            this.world = world;
        }

        @Override
        public ClusterView of(ClusterView view) {
            TimelineHistory history = view.history();
            if (!history.current().equals(newest)) {
                newest = history.current();
                seenAtNanos = world.nowNanos();
            }
            List<Member> members = new ArrayList<>();
            for (Member member : view.members()) {
                members.add(member.role().isLeading() ? member : withoutTimeline(member));
            }
            return view.withMembers(members)
                    .withHistory(
                            world.nowNanos() < seenAtNanos + YOUNG_NANOS
                                    ? harmless(history)
                                    : history);
        }

        private static TimelineHistory harmless(TimelineHistory history) {
            List<TimelineHistory.Entry> entries = new ArrayList<>();
            for (TimelineHistory.Entry entry : history.entries()) {
                entries.add(
                        new TimelineHistory.Entry(
                                entry.timeline(),
                                new Lsn(BEYOND_EVERYTHING + entry.timeline().id()),
                                entry.reason(),
                                entry.at(),
                                entry.newLeader()));
            }
            return new TimelineHistory(entries);
        }

        private static Member withoutTimeline(Member member) {
            return member.withTimeline(null);
        }
    }

    private static Object lateDeadline(Object result, TimeSource time) {
        return switch (result) {
            case ClusterStore.RenewResult.Renewed(_, Duration ttl) ->
                    new ClusterStore.RenewResult.Renewed(time.now(), ttl);
            case ClusterStore.AcquireResult.Acquired(_, Duration ttl) ->
                    new ClusterStore.AcquireResult.Acquired(time.now(), ttl);
            default -> result;
        };
    }

    static MemberTags tags(SimWorld world, MemberTags real) {
        return world.mutation() == Mutation.TAGS_UNREAD ? Tagging.harmless(real) : real;
    }

    static JsonSettings settings(SimWorld world, JsonSettings real) {
        return switch (world.mutation()) {
            case LAG_UNCHECKED -> real.allowing(1L << 40);
            case AUTOMATIC_COUNT_IGNORED ->
                    real.synchronous(real.synchronous().withFollowsMembership(false));
            default -> real;
        };
    }

    static EtcdKv kv(SimWorld world, EtcdKv real) {
        if (world.mutation().needsFastFailover()) {
            return new TakeoverMutants(world.mutation(), real);
        }
        return world.mutation() == Mutation.KEEPALIVE_BELIEVED ? new Credulous(real) : real;
    }

    /// Gives every keepalive answer the term of the latest reading, so that it looks proven.
    private static final class Credulous implements EtcdKv {

        private final EtcdKv real;
        private long term;

        Credulous(EtcdKv real) {
            this.real = real;
        }

        @Override
        public KvResult<RangeResult> range(KeyRange range, Duration timeout) {
            KvResult<RangeResult> response = real.range(range, timeout);
            if (response instanceof KvResult.Answered<RangeResult>(RangeResult answer)) {
                if (term == 0) {
                    term = answer.header().raftTerm();
                }
                return new KvResult.Answered<>(
                        new RangeResult(inTerm(answer.header()), answer.kvs()));
            }
            return response;
        }

        @Override
        public KvResult<TxnResult> txn(Txn txn, Duration timeout) {
            return real.txn(txn, timeout);
        }

        @Override
        public KvResult<GrantResult> leaseGrant(long ttlSeconds, Duration timeout) {
            return real.leaseGrant(ttlSeconds, timeout);
        }

        @Override
        public KvResult<LeaseRenewal> leaseKeepAliveOnce(long leaseId, Duration timeout) {
            KvResult<LeaseRenewal> response = real.leaseKeepAliveOnce(leaseId, timeout);
            return response instanceof KvResult.Answered<LeaseRenewal>(LeaseRenewal answer)
                    ? new KvResult.Answered<>(
                            new LeaseRenewal(inTerm(answer.header()), answer.ttlSeconds()))
                    : response;
        }

        private Header inTerm(Header header) {
            return new Header(header.clusterId(), header.memberId(), header.revision(), term);
        }
    }
}
