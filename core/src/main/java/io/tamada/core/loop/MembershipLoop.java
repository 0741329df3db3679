package io.tamada.core.loop;

import io.tamada.core.member.MemberName;
import io.tamada.core.membership.AbsenceWatch;
import io.tamada.core.membership.EtcdBootstrapFacts;
import io.tamada.core.membership.EtcdBootstrapPlan;
import io.tamada.core.membership.EtcdBootstrapPlan.BootstrapAction;
import io.tamada.core.membership.EtcdBootstrapPlanner;
import io.tamada.core.membership.EtcdGenerations;
import io.tamada.core.membership.EtcdMember;
import io.tamada.core.membership.EtcdUrls;
import io.tamada.core.membership.Handshake;
import io.tamada.core.membership.KnownCluster;
import io.tamada.core.membership.KnownCluster.KnownNode;
import io.tamada.core.membership.MembershipChange;
import io.tamada.core.membership.MembershipFacts;
import io.tamada.core.membership.MembershipPlan;
import io.tamada.core.membership.MembershipPlanner;
import io.tamada.core.membership.MembershipRule;
import io.tamada.core.membership.MembershipSettings;
import io.tamada.core.membership.MembershipStatus;
import io.tamada.core.membership.MembershipStep;
import io.tamada.core.membership.NodeAddress;
import io.tamada.core.membership.NodeId;
import io.tamada.core.membership.NodeRecord;
import io.tamada.core.membership.TemporaryVotes;
import io.tamada.core.membership.ThisNode;
import io.tamada.core.membership.VoterSpread;
import io.tamada.core.port.EtcdCluster;
import io.tamada.core.port.EtcdCluster.EtcdResult;
import io.tamada.core.port.EtcdCluster.Members;
import io.tamada.core.port.EtcdRecovery;
import io.tamada.core.port.HandshakePeers;
import io.tamada.core.port.LocalEtcd;
import io.tamada.core.port.MembershipJournal;
import io.tamada.core.port.NodeDiscovery;
import io.tamada.core.port.NodeFiles;
import io.tamada.core.port.NodeRecords;
import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Joins this node to the etcd cluster, and manages the etcd membership of all nodes while this
/// node holds the membership lock. A single thread calls [#tick()].
public final class MembershipLoop {

    /// The interval between cycles while this node is joining or a membership change is in
    /// progress.
    private static final Duration SHORT_INTERVAL = Duration.ofSeconds(1);

    /// The interval while the first three nodes get their votes. Each step waits for the next cycle
    /// of another node, and the cluster tolerates no failure until the last one is done.
    private static final Duration FOUNDING_INTERVAL = Duration.ofMillis(250);

    private static final Duration INTERVAL = Duration.ofSeconds(10);

    /// The interval between discovery rounds once this node has joined.
    private static final Duration ROUND = Duration.ofSeconds(30);

    /// For this long after it first reads the member list, a node polls frequently for other nodes
    /// that want to become voting members. Until there are three voting members, the loss of one
    /// makes etcd unavailable.
    private static final Duration BOOTSTRAP_PERIOD = Duration.ofMinutes(2);

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private static final String NOT_RECORDED =
            "the recovery cannot be recorded on this node's disk; see the node's log";

    /// The interfaces through which the membership loop reaches external systems.
    public record MembershipPorts(
            NodeDiscovery discovery,
            HandshakePeers handshakePeers,
            LocalEtcd etcd,
            EtcdRecovery recovery,
            EtcdCluster cluster,
            NodeRecords records,
            NodeFiles files,
            TimeSource time,
            MembershipJournal journal) {}

    /// The pure planning functions, one for this node's own etcd member and one for the whole
    /// cluster.
    public record Planners(
            Function<EtcdBootstrapFacts, EtcdBootstrapPlan> own,
            Function<MembershipFacts, MembershipPlan> all) {

        public static final Planners USUAL =
                new Planners(EtcdBootstrapPlanner::plan, MembershipPlanner::plan);

        /// Planners for a dry run, which report the changes to other members but do not make them.
        public static final Planners DRY =
                new Planners(
                        EtcdBootstrapPlanner::plan,
                        facts ->
                                new MembershipPlan(
                                        MembershipPlanner.plan(facts).step(),
                                        new MembershipChange.Nothing()));
    }

    private final MembershipPorts ports;
    private final MembershipSettings settings;
    private final Supplier<ThisNode> thisNode;
    private final MembershipStatusHolder membershipStatus;
    private final Planners planners;
    private final KnownNodes knownNodes;
    private final AbsenceWatch watch;
    private final MembershipCoordinator coordinator;
    private final RecoveryWatch recovery;

    /// Whether the last attempt of the pending recovery has failed.
    private boolean recoveryFailed;

    /// Whether the only node has started an empty etcd, and has not stored its member list yet.
    private boolean isCreatingAgain;

    private EtcdBootstrapFacts.ClusterTrace trace = EtcdBootstrapFacts.ClusterTrace.NONE;
    private @Nullable KnownCluster known;
    private @Nullable Members members;
    private List<NodeRecord> records = List.of();
    private @Nullable NodeRecord written;
    private @Nullable Monotonic writtenAt;

    /// The generation of etcd in which the member list was last read.
    private long lastGeneration;

    private @Nullable Monotonic lastRound;
    private @Nullable Monotonic firstMembersAt;
    private int missing;

    public MembershipLoop(
            MembershipPorts ports,
            MembershipSettings settings,
            Supplier<ThisNode> thisNode,
            MembershipStatusHolder membershipStatus) {
        this(ports, settings, thisNode, membershipStatus, Planners.USUAL);
    }

    /// Creates a loop with other planners, for a dry run or to test the effect of a faulty planner.
    public MembershipLoop(
            MembershipPorts ports,
            MembershipSettings settings,
            Supplier<ThisNode> thisNode,
            MembershipStatusHolder membershipStatus,
            Planners planners) {
        this.ports = ports;
        this.settings = settings;
        this.thisNode = thisNode;
        this.membershipStatus = membershipStatus;
        this.planners = planners;
        this.knownNodes = new KnownNodes(ports.discovery(), ports.handshakePeers());
        this.watch = new AbsenceWatch(settings.removalDelay());
        this.coordinator = new MembershipCoordinator(ports, settings, planners.all());
        this.recovery = new RecoveryWatch(ports.cluster());
        switch (ports.files().read()) {
            case NodeFiles.StoredCluster.None _ -> {}
            case NodeFiles.StoredCluster.Known(KnownCluster cluster) -> {
                known = cluster;
                if (cluster.clusterId() != 0) {
                    trace = EtcdBootstrapFacts.ClusterTrace.CLUSTER;
                }
            }
            case NodeFiles.StoredCluster.Unreadable _ ->
                    trace = EtcdBootstrapFacts.ClusterTrace.UNREADABLE;
        }
    }

    /// Runs one cycle.
    ///
    /// @return the longest time to sleep before the next cycle.
    public Duration tick() {
        ThisNode me = thisNode.get();
        meet(me);
        EtcdBootstrapFacts.DiskState disk = disk();
        if (known != null && known.generations().isRecovering()) {
            return continueRecovery(me, known, disk);
        }
        recovery.poll(known);
        readMembers(me, disk);
        boolean isReplaced =
                disk == EtcdBootstrapFacts.DiskState.DATA && generations().isReplaced();
        if (recovery.isSuperseded(members) || (isReplaced && members == null)) {
            return stopSuperseded(me);
        }
        if (isReplaced) {
            ports.etcd().stop();
        }
        return manageMembers(withNeededVote(me), disk);
    }

    /// Withdraws the request of a temporary node for a vote that the cluster does not need.
    private ThisNode withNeededVote(ThisNode me) {
        if (!me.temporary() || members == null || (records.isEmpty() && !readRecords())) {
            return me;
        }
        Monotonic now = ports.time().now();
        var nodes = records.stream().map(record -> watch.absence(record, now)).toList();
        return TemporaryVotes.isNeeded(me.id(), nodes, members.members(), settings.removalDelay())
                ? me
                : me.withoutVote();
    }

    private Duration manageMembers(ThisNode me, EtcdBootstrapFacts.DiskState disk) {
        EtcdBootstrapFacts facts = facts(me, disk);
        EtcdBootstrapPlan own = afterStartDelay(planners.own().apply(facts), me);
        if (own.step().rule() == MembershipRule.AWAITS_PLACE && isExcluded(me, facts)) {
            own =
                    new EtcdBootstrapPlan(
                            new MembershipStep(
                                    MembershipRule.CLIENT,
                                    "other nodes have the votes of the site " + me.site(),
                                    List.of()),
                            new BootstrapAction.None());
        }
        follow(own, me);

        MembershipStep told = withEtcdFailure(own.step(), me);
        boolean hurried = isJoining(own);
        boolean hasActed = false;
        if (members != null
                && knownNodes.knowsAddress(me)
                && own.step().rule() != MembershipRule.HAS_LEFT) {
            boolean lost = EtcdBootstrapPlanner.lostMember(facts) != null;
            if (writeRecord(me, lost) && readRecords()) {
                // The stored list describes the local data until that has been moved aside.
                if (missing == 0) {
                    remember(me, members);
                }
                MembershipCoordinator.CoordinationResult result = coordinate(me, members, lost);
                hasActed = result.changed();
                hurried |=
                        hasActed
                                || result.step().rule() == MembershipRule.LEARNER_AWAITED
                                || lacksVotesAtFirst(members)
                                || awaitsOnlyVote(me, members)
                                || awaitsSecondMember(members);
                if (!isJoining(own) && result.step().rule() != MembershipRule.NOT_OUR_TURN) {
                    told = result.step();
                }
            }
        } else {
            coordinator.releaseLock();
        }
        serveHandshakes(me);
        publish(me, told);
        ports.journal().decided(told);
        if (members != null && !hasActed && isFounding(members)) {
            return FOUNDING_INTERVAL;
        }
        return hurried ? SHORT_INTERVAL : INTERVAL;
    }

    /// Tells why the etcd of the only node is down, because no other member can replace it.
    private MembershipStep withEtcdFailure(MembershipStep step, ThisNode me) {
        if (members != null || known == null || !known.hasOnly(me.id()) || isCreatingAgain) {
            return step;
        }
        String reason =
                switch (step.rule()) {
                    case GOES_ON -> ports.etcd().observe().lastError();
                    case EARLIER_LIFE -> mayCreateEtcdAgain() ? "its data is missing" : null;
                    case DISK_UNUSABLE -> "its data directory is incomplete or not writable";
                    default -> null;
                };
        return reason == null
                ? step
                : new MembershipStep(MembershipRule.ONLY_ETCD_FAILS, reason, List.of());
    }

    private boolean isFounding(Members read) {
        return read.voters() < MembershipSettings.MIN_VOTERS
                && lacksVotesAtFirst(read)
                && records.stream().filter(node -> node.wantsVote() && !node.leaves()).count()
                        >= MembershipSettings.MIN_VOTERS
                && records.stream().allMatch(node -> node.unreachable().isEmpty());
    }

    private EtcdBootstrapPlan afterStartDelay(EtcdBootstrapPlan plan, ThisNode me) {
        RecoveryWatch.StartDelay delay =
                recovery.startDelay(
                        new RecoveryWatch.StartFacts(
                                known,
                                me.id(),
                                !me.synchronousPeers().isEmpty(),
                                knownNodes.met(),
                                ports.etcd().observe().running(),
                                members != null && missing == 0),
                        ports.time().now());
        if (!(plan.action() instanceof BootstrapAction.Resume)) {
            return plan;
        }
        return switch (delay) {
            case NONE -> plan;
            case LIMITED ->
                    new EtcdBootstrapPlan(
                            new MembershipStep(MembershipRule.AWAITS_LEARNER, "", List.of()),
                            new BootstrapAction.Wait());
            // A member that has failed is otherwise restarted automatically.
            case UNTIL_CONFIRMED ->
                    new EtcdBootstrapPlan(
                            new MembershipStep(
                                    MembershipRule.AWAITS_LEARNER,
                                    "replication is synchronous, so etcd is not started until %s confirms that it was not promoted"
                                            .formatted(String.join(", ", me.synchronousPeers())),
                                    List.of()),
                            new BootstrapAction.None());
        };
    }

    private boolean isExcluded(ThisNode me, EtcdBootstrapFacts facts) {
        return members != null
                && EtcdBootstrapPlanner.lostMember(facts) == null
                && VoterSpread.excludes(me.site(), records, members.members());
    }

    /// Releases the membership lock so that another node can take it at once. This is called when
    /// the node shuts down.
    public void resign() {
        coordinator.releaseLock();
    }

    /// Stops the local etcd member, which a recovered etcd cluster has superseded. From the next
    /// cycle on, the recovered cluster responds, and the normal rules make this node rejoin.
    private Duration stopSuperseded(ThisNode me) {
        ports.etcd().stop();
        return endCycleWithoutEtcd(me, MembershipRule.SUPERSEDED);
    }

    private Duration endCycleWithoutEtcd(ThisNode me, MembershipRule rule) {
        members = null;
        MembershipStep step = new MembershipStep(rule, "", List.of());
        serveHandshakes(me);
        publish(me, step);
        ports.journal().decided(step);
        return SHORT_INTERVAL;
    }

    /// Returns whether this is the primary's node in a two-node cluster in which the standby's node
    /// is still a voting member.
    private static boolean awaitsOnlyVote(ThisNode me, Members read) {
        return me.name().equals(me.primary())
                && read.members().size() == 2
                && read.members().stream()
                        .anyMatch(member ->
                                !member.learner() && !member.name().equals(me.id().value()));
    }

    /// Returns whether one of several nodes may become the second member. The stored list must name
    /// that node soon, because this node has to ask it after a boot.
    private boolean awaitsSecondMember(Members read) {
        return read.members().stream().filter(EtcdMember::isOfNode).count() == 1
                && records.stream().filter(NodeRecord::wantsVote).count() > 2;
    }

    private static boolean isJoining(EtcdBootstrapPlan own) {
        return !(own.action() instanceof BootstrapAction.Resume
                        || own.action() instanceof BootstrapAction.None)
                || own.step().rule() == MembershipRule.AWAITS_LEARNER
                || own.step().rule() == MembershipRule.OTHER_CLUSTER;
    }

    private boolean lacksVotesAtFirst(Members read) {
        Monotonic now = ports.time().now();
        firstMembersAt = firstMembersAt == null ? now : firstMembersAt;
        return firstMembersAt.until(now).compareTo(BOOTSTRAP_PERIOD) < 0
                && read.voters() < Math.min(settings.founders(), MembershipSettings.MAX_VOTERS);
    }

    // --- Recovering from the loss of the majority ---

    /// Returns the reason to refuse a recovery on this node, or null if there is none. This and the
    /// following methods must be called between two cycles, by the thread that runs them.
    ///
    /// @param forced whether to proceed although other nodes could continue.
    public @Nullable String whyNoRecovery(boolean forced) {
        return new RecoveryCheck(
                        ports.cluster(),
                        thisNode.get().id(),
                        membershipStatus.latest(),
                        knownNodes.met(),
                        disk() == EtcdBootstrapFacts.DiskState.DATA,
                        mayCreateEtcdAgain())
                .whyNot(known, forced);
    }

    /// Returns whether this node has PostgreSQL data but no etcd data, and knows no other node.
    public boolean mayCreateEtcdAgain() {
        ThisNode me = thisNode.get();
        return known != null
                && known.hasOnly(me.id())
                && knownNodes.met().isEmpty()
                && me.systemIdentifier() != null
                && disk() == EtcdBootstrapFacts.DiskState.EMPTY;
    }

    private @Nullable String createEtcdAgain(ThisNode me) {
        ports.etcd().stop();
        if (!keep(new KnownCluster(0, 0, List.of(), nodesMet(me), me.id()))) {
            return NOT_RECORDED;
        }
        // The new etcd has none of the keys that this node has written.
        writtenAt = null;
        isCreatingAgain = true;
        ports.etcd().createCluster(knownNodes.address(me));
        return null;
    }

    /// Begins to make this node's member the only member of etcd. The next cycles complete the
    /// recovery, also after a restart of the agent. Only an operator may request this, because only
    /// a person can know that the other nodes are lost and not merely cut off.
    ///
    /// @return the reason for a refusal; null if the recovery has begun.
    public @Nullable String beginRecovery(boolean forced) {
        String refusal = whyNoRecovery(forced);
        if (refusal != null) {
            return refusal;
        }
        if (mayCreateEtcdAgain()) {
            return createEtcdAgain(thisNode.get());
        }
        KnownCluster before = Objects.requireNonNull(known);
        if (!keep(
                before.withGenerations(
                        before.generations().recovering(wallMillis(), before.memberId())))) {
            return NOT_RECORDED;
        }
        recoveryFailed = false;
        Duration _ = endCycleWithoutEtcd(thisNode.get(), MembershipRule.RECOVERS);
        return null;
    }

    public boolean isRecovering() {
        return generations().isRecovering() || isCreatingAgain;
    }

    /// Returns whether this node's member is the only one in the last stored member list.
    public boolean isOnlyMember() {
        return known != null
                && known.members().size() == 1
                && known.memberId() != 0
                && !generations().isReplaced();
    }

    /// Returns the nodes with PostgreSQL data that responded to the last handshake.
    public List<MemberName> reachableDataNodes() {
        return knownNodes.met().stream()
                .filter(other -> other.systemIdentifier() != null)
                .map(Handshake::name)
                .toList();
    }

    private Duration continueRecovery(
            ThisNode me, KnownCluster before, EtcdBootstrapFacts.DiskState disk) {
        if (recoveryFailed) {
            readMembers(me, disk);
        }
        if (members != null) {
            // Nothing has been promoted, so the recovery is abandoned in favor of the other nodes.
            // It may have changed the local data already.
            String reason = "etcd responds again, and the recovery on this node has failed";
            follow(
                    new EtcdBootstrapPlan(
                            new MembershipStep(MembershipRule.SETS_ASIDE, reason, List.of()),
                            new BootstrapAction.SetAside(reason, before.clusterId())),
                    me);
            return endCycleWithoutEtcd(me, MembershipRule.SETS_ASIDE);
        }
        NodeAddress address = knownNodes.address(me);
        Members alone = ports.recovery().standAlone(address, before);
        recoveryFailed =
                alone == null
                        || !keep(
                                new KnownCluster(
                                        before.clusterId(),
                                        ownMemberId(alone, me),
                                        alone.members(),
                                        before.nodes(),
                                        before.founder(),
                                        EtcdGenerations.memberOf(alone.generation())));
        if (!recoveryFailed) {
            recovery.allowStart(ports.time().now());
            publishEndpoints(me, disk);
            ports.etcd().resume(address);
        }
        return endCycleWithoutEtcd(me, MembershipRule.RECOVERS);
    }

    private EtcdGenerations generations() {
        return known == null ? EtcdGenerations.NONE : known.generations();
    }

    /// The change takes effect even if it cannot be saved, because a replaced member must stop.
    private void setGenerations(EtcdGenerations next) {
        KnownCluster before = known;
        if (before != null && !keep(before.withGenerations(next))) {
            known = before.withGenerations(next);
        }
    }

    // --- Gathering facts ---

    private void meet(ThisNode me) {
        Monotonic now = ports.time().now();
        // Only a current handshake can show whether a member that has stopped may start again.
        LocalEtcd.Observed own = ports.etcd().observe();
        boolean hasStopped =
                own.disk() == LocalEtcd.DataState.DATA && !own.running() && missing == 0;
        if (members != null
                && !hasStopped
                && lastRound != null
                && lastRound.until(now).compareTo(ROUND) < 0) {
            return;
        }
        // This node starts to respond to handshakes first, because other nodes may be starting at
        // the same time.
        if (lastRound == null) {
            serveHandshakes(me);
        }
        lastRound = now;
        var answers = knownNodes.discover();
        knownNodes.setUnlistedHosts(
                isNew() ? ports.etcd().peerClients(knownNodes.address(me)) : List.of());
        knownNodes.handshake(me, records, known, ports.time().now(), wallMillis());
        if (trace == EtcdBootstrapFacts.ClusterTrace.NONE
                && knownNodes.met().stream().anyMatch(other -> other.etcdClusterId() != 0)) {
            trace = EtcdBootstrapFacts.ClusterTrace.SEEN;
        }
        for (Handshake other : knownNodes.met()) {
            if (known != null
                    && other.etcdClusterId() == known.clusterId()
                    && other.generations() != null) {
                setGenerations(generations().heardOf(other.generations().newest()));
            }
        }
        watch.listed(
                answers, knownNodes.places(me, records), knownNodes.alive(me), ports.time().now());
    }

    /// Returns whether this node has no data and no record of a cluster. It may have lost its
    /// volume, and its seed list need not name the nodes that have joined it.
    private boolean isNew() {
        return settings.founding() == MembershipSettings.Founding.AGREED
                && (known == null || known.clusterId() == 0)
                && disk() == EtcdBootstrapFacts.DiskState.EMPTY;
    }

    private EtcdBootstrapFacts.DiskState disk() {
        LocalEtcd.Observed seen = ports.etcd().observe();
        if (seen.running()) {
            return EtcdBootstrapFacts.DiskState.DATA;
        }
        return switch (seen.disk()) {
            case EMPTY -> EtcdBootstrapFacts.DiskState.EMPTY;
            case DATA -> EtcdBootstrapFacts.DiskState.DATA;
            case UNUSABLE -> EtcdBootstrapFacts.DiskState.UNUSABLE;
        };
    }

    private MembershipStatus publishEndpoints(ThisNode me, EtcdBootstrapFacts.DiskState disk) {
        long wanted = clusterWanted(disk);
        List<String> urls = clientUrls(me, disk, wanted);
        MembershipStatus last = membershipStatus.latest();
        membershipStatus.publish(
                new MembershipStatus(
                        knownNodes.address(me),
                        wanted,
                        urls,
                        last.members(),
                        last.nodes(),
                        last.last()));
        return membershipStatus.latest();
    }

    private void readMembers(ThisNode me, EtcdBootstrapFacts.DiskState disk) {
        MembershipStatus asked = publishEndpoints(me, disk);
        members = null;
        if (!asked.clientUrls().isEmpty()
                && !isOnlyEndpointStopped(me, asked.clientUrls())
                && ports.cluster().members(TIMEOUT)
                        instanceof EtcdResult.Done<Members>(Members read)
                && (asked.clusterId() == 0 || read.clusterId() == asked.clusterId())
                && read.generation() >= generations().newest()) {
            members = read;
            if (read.generation() != lastGeneration) {
                // A recovered etcd does not have what this node wrote to the replaced one.
                writtenAt = null;
                lastGeneration = read.generation();
            }
            coordinator.saw(read.members(), ports.time().now());
            if (!generations().isRecovering()) {
                setGenerations(
                        disk != EtcdBootstrapFacts.DiskState.DATA || isAmong(read, me)
                                ? EtcdGenerations.memberOf(read.generation())
                                : generations().heardOf(read.generation()));
            }
        }
        if (members == null || disk != EtcdBootstrapFacts.DiskState.DATA || isAmong(members, me)) {
            missing = 0;
        } else {
            missing++;
        }
    }

    /// A request to the stopped member of the only node would delay its start by the timeout.
    private boolean isOnlyEndpointStopped(ThisNode me, List<String> urls) {
        return known != null
                && known.hasOnly(me.id())
                && urls.equals(List.of(EtcdUrls.client(knownNodes.address(me), settings.tls())))
                && !ports.etcd().observe().running();
    }

    private boolean isAmong(Members read, ThisNode me) {
        return ownMemberId(read, me) != 0;
    }

    private long ownMemberId(Members read, ThisNode me) {
        for (EtcdMember member : read.members()) {
            if (member.name().equals(me.id().value())
                    || (known != null && member.id() == known.memberId())) {
                return member.id();
            }
        }
        return 0;
    }

    /// Returns the ID of the etcd cluster whose responses are trusted, or zero if it is not known
    /// yet.
    private long clusterWanted(EtcdBootstrapFacts.DiskState disk) {
        if (known != null && known.clusterId() != 0) {
            return known.clusterId();
        }
        if (disk == EtcdBootstrapFacts.DiskState.DATA) {
            return 0;
        }
        TreeMap<Long, Integer> sayings = new TreeMap<>();
        int all = 0;
        for (Handshake other : knownNodes.met()) {
            if (other.etcdClusterId() != 0) {
                sayings.merge(other.etcdClusterId(), 1, Integer::sum);
                all++;
            }
        }
        for (var saying : sayings.entrySet()) {
            if (saying.getValue() > all / 2) {
                return saying.getKey();
            }
        }
        return 0;
    }

    /// Returns the etcd endpoints in order of preference: this node's own member, the voting
    /// members, and then the learners, which may be promoted at any time. While etcd is
    /// unreachable, every node that reports that it is in the cluster is added.
    private List<String> clientUrls(ThisNode me, EtcdBootstrapFacts.DiskState disk, long wanted) {
        LinkedHashSet<String> urls = new LinkedHashSet<>();
        List<EtcdMember> listed =
                members != null
                        ? members.members()
                        : known != null ? known.members() : List.<EtcdMember>of();
        String own = EtcdUrls.client(knownNodes.address(me), settings.tls());
        if (disk == EtcdBootstrapFacts.DiskState.DATA && !isLearner(listed, me)) {
            urls.add(own);
        }
        if (wanted == 0) {
            return List.copyOf(urls);
        }
        for (EtcdMember member : listed) {
            if (!member.learner()) {
                urls.addAll(member.clientUrls());
            }
        }
        listed.forEach(member -> urls.addAll(member.clientUrls()));
        for (Handshake other : knownNodes.met()) {
            if (members == null && other.etcdClusterId() == wanted) {
                urls.add(EtcdUrls.client(other.address(), settings.tls()));
            }
        }
        return List.copyOf(urls);
    }

    /// Returns whether this node's member is a learner. Learners do not serve linearizable reads.
    private static boolean isLearner(List<EtcdMember> members, ThisNode me) {
        return members.stream()
                .anyMatch(member -> member.learner() && member.name().equals(me.id().value()));
    }

    private EtcdBootstrapFacts facts(ThisNode me, EtcdBootstrapFacts.DiskState disk) {
        return new EtcdBootstrapFacts(
                settings,
                me,
                me.leaves() && written != null && written.leaves(),
                knownNodes.knowsAddress(me) ? knownNodes.address(me) : null,
                disk,
                trace,
                known,
                knownNodes.met(),
                knownNodes.listed(me),
                knownNodes.isStable(ports.time().now()),
                members == null ? 0 : members.clusterId(),
                members == null ? null : members.members(),
                missing);
    }

    // --- Managing this node's own etcd member ---

    private void follow(EtcdBootstrapPlan plan, ThisNode me) {
        NodeAddress address = knownNodes.address(me);
        switch (plan.action()) {
            case BootstrapAction.Wait _ -> {}
            case BootstrapAction.Resume _ -> ports.etcd().resume(address);
            case BootstrapAction.None _ -> ports.etcd().stop();
            case BootstrapAction.Join(long memberId, List<EtcdMember> others) -> {
                Members read = members;
                // The learner of a node whose record is stale may be removed at any moment.
                if (read != null && hasCurrentRecord() && keep(cluster(read, memberId))) {
                    ports.etcd().join(address, others);
                    ports.journal().acted(plan.step(), "started");
                }
            }
            case BootstrapAction.Choose(NodeId founder) -> {
                // This node may have been the founder until now, and a failed start of etcd is
                // retried until it is cancelled.
                ports.etcd().stop();
                LocalEtcd.Observed own = ports.etcd().observe();
                if (!own.running() && own.disk() == LocalEtcd.DataState.EMPTY) {
                    keep(new KnownCluster(0, 0, List.of(), nodesMet(me), founder));
                }
            }
            case BootstrapAction.CreateCluster _ -> {
                ports.etcd().createCluster(address);
                ports.journal().acted(plan.step(), "started");
            }
            case BootstrapAction.SetAside(String proof, long cluster) -> {
                ports.etcd().stop();
                if (!ports.etcd().observe().running()) {
                    boolean done = ports.etcd().setAside(proof);
                    ports.journal().acted(plan.step(), done ? "done" : "failed");
                    if (done) {
                        startOver(cluster);
                    }
                }
            }
        }
    }

    /// Forgets this node's member ID but keeps the cluster ID, so that this node never bootstraps a
    /// new etcd cluster.
    private void startOver(long clusterId) {
        if (known != null) {
            EtcdGenerations generations =
                    clusterId == known.clusterId()
                            ? new EtcdGenerations(0, generations().newest(), 0)
                            : EtcdGenerations.NONE;
            keep(
                    new KnownCluster(
                            clusterId,
                            0,
                            known.members(),
                            known.nodes(),
                            known.founder(),
                            generations));
        }
        missing = 0;
    }

    private List<KnownNode> nodesMet(ThisNode me) {
        List<KnownNode> nodes = new ArrayList<>();
        nodes.add(new KnownNode(me.id(), knownNodes.address(me)));
        knownNodes.met().forEach(other -> nodes.add(new KnownNode(other.id(), other.address())));
        return nodes;
    }

    private KnownCluster cluster(Members read, long memberId) {
        List<KnownNode> nodes =
                records.stream().map(node -> new KnownNode(node.id(), node.address())).toList();
        return new KnownCluster(
                read.clusterId(),
                memberId,
                read.members(),
                nodes,
                known == null ? null : known.founder(),
                EtcdGenerations.memberOf(read.generation()));
    }

    private void remember(ThisNode me, Members read) {
        keep(cluster(read, ownMemberId(read, me)));
    }

    private boolean keep(KnownCluster now) {
        if (now.equals(known)) {
            return true;
        }
        if (!ports.files().write(now)) {
            return false;
        }
        known = now;
        if (now.clusterId() != 0) {
            trace = EtcdBootstrapFacts.ClusterTrace.CLUSTER;
            isCreatingAgain = false;
        }
        return true;
    }

    // --- Managing the membership of all nodes ---

    private boolean writeRecord(ThisNode me, boolean lostMember) {
        Monotonic now = ports.time().now();
        long wall = wallMillis();
        List<NodeRecord.Unreachable> unreachable = new ArrayList<>(knownNodes.unreachable());
        if (lostMember) {
            unreachable.add(new NodeRecord.Unreachable(me.id(), 0));
        }
        NodeRecord record =
                new NodeRecord(
                        me.id(),
                        me.name(),
                        knownNodes.address(me),
                        me.wantsVote(),
                        me.leaves(),
                        unreachable,
                        wall,
                        me.site(),
                        me.witness(),
                        me.temporary());
        if (written != null
                && writtenAt != null
                && writtenAt.until(now).toSeconds() < NodeRecord.FRESH_SECONDS / 2
                && record.hasSameContent(written)) {
            return true;
        }
        if (ports.records().write(record, TIMEOUT)
                        instanceof EtcdResult.Done<Boolean>(Boolean accepted)
                && accepted) {
            written = record;
            writtenAt = now;
            return true;
        }
        return false;
    }

    private boolean hasCurrentRecord() {
        return writtenAt != null
                && writtenAt.until(ports.time().now()).toSeconds() < NodeRecord.FRESH_SECONDS;
    }

    private boolean readRecords() {
        if (!(ports.records().read(TIMEOUT)
                instanceof EtcdResult.Done<List<NodeRecord>>(List<NodeRecord> read))) {
            return false;
        }
        records = read;
        TreeSet<NodeId> voters = new TreeSet<>();
        if (members != null) {
            for (NodeRecord record : read) {
                for (EtcdMember member : members.members()) {
                    if (!member.learner() && member.name().equals(record.id().value())) {
                        voters.add(record.id());
                    }
                }
            }
        }
        watch.read(read, voters, ports.time().now());
        return true;
    }

    /// Runs one step of membership management. A node never removes itself, so a node that has to
    /// leave releases the membership lock to the others.
    private MembershipCoordinator.CoordinationResult coordinate(
            ThisNode me, Members read, boolean lost) {
        boolean othersStay =
                records.stream().anyMatch(node -> !node.id().equals(me.id()) && !node.leaves());
        if (lost || (me.leaves() && othersStay)) {
            coordinator.releaseLock();
            return new MembershipCoordinator.CoordinationResult(
                    new MembershipStep(MembershipRule.NOT_OUR_TURN, "", List.of()), false);
        }
        return coordinator.run(me, read.members(), records, watch);
    }

    // --- Publishing this node's state ---

    private void serveHandshakes(ThisNode me) {
        ports.handshakePeers()
                .setOwnHandshake(
                        new Handshake(
                                me.id(),
                                me.name(),
                                knownNodes.address(me),
                                known == null ? 0 : known.clusterId(),
                                me.systemIdentifier(),
                                knownNodes.sees(me),
                                known == null ? null : known.founder(),
                                me.wantsVote(),
                                generations(),
                                null));
    }

    private void publish(ThisNode me, MembershipStep told) {
        membershipStatus.publish(
                new MembershipStatus(
                        knownNodes.address(me),
                        members != null
                                ? members.clusterId()
                                : known == null ? 0 : known.clusterId(),
                        membershipStatus.latest().clientUrls(),
                        members != null ? members.members() : membershipStatus.latest().members(),
                        records,
                        told));
    }

    private long wallMillis() {
        Duration sinceEpoch = ports.time().untilWall(0);
        return sinceEpoch == null ? 0 : -sinceEpoch.toMillis();
    }
}
