package io.tamada.core.loop;

import io.tamada.core.membership.AbsenceWatch;
import io.tamada.core.membership.BeginningFacts;
import io.tamada.core.membership.BeginningPlan;
import io.tamada.core.membership.BeginningPlan.Way;
import io.tamada.core.membership.BeginningPlanner;
import io.tamada.core.membership.EtcdMember;
import io.tamada.core.membership.EtcdUrls;
import io.tamada.core.membership.Greeting;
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
import io.tamada.core.membership.ThisNode;
import io.tamada.core.port.EtcdCluster;
import io.tamada.core.port.EtcdCluster.Members;
import io.tamada.core.port.EtcdCluster.Reply;
import io.tamada.core.port.Greeters;
import io.tamada.core.port.LocalEtcd;
import io.tamada.core.port.Locations;
import io.tamada.core.port.MembershipJournal;
import io.tamada.core.port.NodeFiles;
import io.tamada.core.port.NodeRecords;
import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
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
    private static final Duration SHORT_PAUSE = Duration.ofSeconds(1);

    private static final Duration PAUSE = Duration.ofSeconds(10);

    /// The interval between discovery rounds once this node has joined.
    private static final Duration ROUND = Duration.ofSeconds(30);

    /// For this long after it first reads the member list, a node polls frequently for other nodes
    /// that want to become voting members. Until there are three voting members, the loss of one
    /// makes etcd unavailable.
    private static final Duration BEGINNING = Duration.ofMinutes(2);

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /// The interfaces through which the membership loop reaches external systems.
    public record Ports(
            Locations locations,
            Greeters greeters,
            LocalEtcd etcd,
            EtcdCluster cluster,
            NodeRecords records,
            NodeFiles files,
            TimeSource time,
            MembershipJournal journal) {}

    /// The pure planning functions, one for this node's own etcd member and one for the whole
    /// cluster.
    public record Planners(
            Function<BeginningFacts, BeginningPlan> own,
            Function<MembershipFacts, MembershipPlan> all) {

        public static final Planners USUAL =
                new Planners(BeginningPlanner::plan, MembershipPlanner::plan);

        /// Planners for a dry run, which report the changes to other members but do not make them.
        public static final Planners DRY =
                new Planners(
                        BeginningPlanner::plan,
                        facts ->
                                new MembershipPlan(
                                        MembershipPlanner.plan(facts).step(),
                                        new MembershipChange.Nothing()));
    }

    private final Ports ports;
    private final MembershipSettings settings;
    private final Supplier<ThisNode> thisNode;
    private final MembershipBoard board;
    private final Planners planners;
    private final KnownNodes knownNodes;
    private final AbsenceWatch watch;
    private final MembershipTurn turn;
    private final RecoveryWatch recovery;

    private BeginningFacts.Trace trace = BeginningFacts.Trace.NONE;
    private @Nullable KnownCluster known;
    private @Nullable Members members;
    private List<NodeRecord> records = List.of();
    private @Nullable NodeRecord written;
    private @Nullable Monotonic writtenAt;
    private @Nullable Monotonic lastRound;
    private @Nullable Monotonic firstMembersAt;
    private int missing;

    public MembershipLoop(
            Ports ports,
            MembershipSettings settings,
            Supplier<ThisNode> thisNode,
            MembershipBoard board) {
        this(ports, settings, thisNode, board, Planners.USUAL);
    }

    /// Creates a loop with other planners, for a dry run or to test the effect of a faulty planner.
    public MembershipLoop(
            Ports ports,
            MembershipSettings settings,
            Supplier<ThisNode> thisNode,
            MembershipBoard board,
            Planners planners) {
        this.ports = ports;
        this.settings = settings;
        this.thisNode = thisNode;
        this.board = board;
        this.planners = planners;
        this.knownNodes = new KnownNodes(ports.locations(), ports.greeters());
        this.watch = new AbsenceWatch(settings.silenceBeforeRemoval());
        this.turn = new MembershipTurn(ports, settings, planners.all());
        this.recovery = new RecoveryWatch(ports.cluster());
        switch (ports.files().read()) {
            case NodeFiles.Memory.None _ -> {}
            case NodeFiles.Memory.Known(KnownCluster cluster) -> {
                known = cluster;
                if (cluster.clusterId() != 0) {
                    trace = BeginningFacts.Trace.CLUSTER;
                }
            }
            case NodeFiles.Memory.Unreadable _ -> trace = BeginningFacts.Trace.UNREADABLE;
        }
    }

    /// Runs one cycle.
    ///
    /// @return the longest time to sleep before the next cycle.
    public Duration tick() {
        ThisNode me = thisNode.get();
        meet(me);
        BeginningFacts.Disk disk = disk();
        recovery.poll(known);
        readMembers(me, disk);
        if (recovery.isSuperseded(members)) {
            return stopSuperseded(me);
        }
        BeginningFacts facts = facts(me, disk);
        BeginningPlan own = planners.own().apply(facts);
        if (recovery.delaysStart(ports.etcd().observe().running(), ports.time().now())
                && own.way() instanceof Way.GoOn) {
            own =
                    new BeginningPlan(
                            new MembershipStep(MembershipRule.AWAITS_LEARNER, "", List.of()),
                            new Way.Wait());
        }
        follow(own, me);

        MembershipStep told = own.step();
        boolean hurried = isOnItsWay(own);
        if (members != null
                && knownNodes.knowsAddress(me)
                && own.step().rule() != MembershipRule.HAS_LEFT) {
            boolean lost = BeginningPlanner.lostMember(facts) != null;
            if (writeRecord(me, lost) && readRecords()) {
                remember(me, members);
                MembershipTurn.Result result = lookAfterAll(me, members, lost);
                hurried |=
                        result.changed()
                                || result.step().rule() == MembershipRule.LEARNER_AWAITED
                                || lacksVotesAtFirst(members)
                                || awaitsOnlyVote(me, members);
                if (!isOnItsWay(own) && result.step().rule() != MembershipRule.NOT_OUR_TURN) {
                    told = result.step();
                }
            }
        } else {
            turn.giveBack();
        }
        answerGreetings(me);
        publish(me, told);
        ports.journal().decided(told);
        return hurried ? SHORT_PAUSE : PAUSE;
    }

    /// Releases the membership lock so that another node can take it at once. This is called when
    /// the node shuts down.
    public void resign() {
        turn.giveBack();
    }

    /// Stops the local etcd member, which a recovered etcd cluster has superseded. From the next
    /// cycle on, the recovered cluster responds, and the normal rules make this node rejoin.
    private Duration stopSuperseded(ThisNode me) {
        ports.etcd().stop();
        members = null;
        MembershipStep step = new MembershipStep(MembershipRule.SUPERSEDED, "", List.of());
        publish(me, step);
        ports.journal().decided(step);
        return SHORT_PAUSE;
    }

    /// Returns whether this is the primary's node in a two-node cluster in which the standby's node
    /// is still a voting member.
    private static boolean awaitsOnlyVote(ThisNode me, Members read) {
        return me.name().equals(me.primary())
                && read.members().size() == 2
                && read.members().stream()
                        .anyMatch(
                                member ->
                                        !member.learner()
                                                && !member.name().equals(me.id().value()));
    }

    private static boolean isOnItsWay(BeginningPlan own) {
        return !(own.way() instanceof Way.GoOn || own.way() instanceof Way.None)
                || own.step().rule() == MembershipRule.OTHER_CLUSTER;
    }

    private boolean lacksVotesAtFirst(Members read) {
        Monotonic now = ports.time().now();
        firstMembersAt = firstMembersAt == null ? now : firstMembersAt;
        return firstMembersAt.until(now).compareTo(BEGINNING) < 0
                && read.voters() < Math.min(settings.founders(), MembershipSettings.MOST_VOTERS);
    }

    // --- Gathering facts ---

    private void meet(ThisNode me) {
        Monotonic now = ports.time().now();
        if (members != null && lastRound != null && lastRound.until(now).compareTo(ROUND) < 0) {
            return;
        }
        // This node starts to respond to handshakes first, because other nodes may be starting at
        // the same time.
        if (lastRound == null) {
            answerGreetings(me);
        }
        lastRound = now;
        var answers = knownNodes.ask();
        knownNodes.greet(me, records, known, ports.time().now(), wallMillis());
        watch.listed(
                answers, knownNodes.places(me, records), knownNodes.alive(me), ports.time().now());
    }

    private BeginningFacts.Disk disk() {
        LocalEtcd.Observed seen = ports.etcd().observe();
        if (seen.running()) {
            return BeginningFacts.Disk.DATA;
        }
        return switch (seen.disk()) {
            case EMPTY -> BeginningFacts.Disk.EMPTY;
            case DATA -> BeginningFacts.Disk.DATA;
            case UNUSABLE -> BeginningFacts.Disk.UNUSABLE;
        };
    }

    private void readMembers(ThisNode me, BeginningFacts.Disk disk) {
        long wanted = clusterWanted(disk);
        List<String> urls = clientUrls(me, disk, wanted);
        MembershipStatus last = board.latest();
        board.publish(
                new MembershipStatus(
                        knownNodes.address(me),
                        wanted,
                        urls,
                        last.members(),
                        last.nodes(),
                        last.last()));
        members = null;
        if (!urls.isEmpty()
                && ports.cluster().members(TIMEOUT) instanceof Reply.Done<Members>(Members read)
                && (wanted == 0 || read.clusterId() == wanted)) {
            members = read;
            turn.saw(read.members(), ports.time().now());
        }
        if (members == null || disk != BeginningFacts.Disk.DATA || isAmong(members, me)) {
            missing = 0;
        } else {
            missing++;
        }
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
    private long clusterWanted(BeginningFacts.Disk disk) {
        if (known != null && known.clusterId() != 0) {
            return known.clusterId();
        }
        if (disk == BeginningFacts.Disk.DATA) {
            return 0;
        }
        TreeMap<Long, Integer> sayings = new TreeMap<>();
        int all = 0;
        for (Greeting other : knownNodes.met()) {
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
    private List<String> clientUrls(ThisNode me, BeginningFacts.Disk disk, long wanted) {
        LinkedHashSet<String> urls = new LinkedHashSet<>();
        List<EtcdMember> listed =
                members != null
                        ? members.members()
                        : known != null ? known.members() : List.<EtcdMember>of();
        String own = EtcdUrls.client(knownNodes.address(me), settings.tls());
        if (disk == BeginningFacts.Disk.DATA && !isLearner(listed, me)) {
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
        for (Greeting other : knownNodes.met()) {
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

    private BeginningFacts facts(ThisNode me, BeginningFacts.Disk disk) {
        return new BeginningFacts(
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

    private void follow(BeginningPlan plan, ThisNode me) {
        NodeAddress address = knownNodes.address(me);
        switch (plan.way()) {
            case Way.Wait _ -> {}
            case Way.GoOn _ -> ports.etcd().goOn(address);
            case Way.None _ -> ports.etcd().stop();
            case Way.Join(long memberId, List<EtcdMember> others) -> {
                Members read = members;
                if (read != null && keep(cluster(read, memberId))) {
                    ports.etcd().join(address, others);
                    ports.journal().acted(plan.step(), "started");
                }
            }
            case Way.Choose(NodeId founder) -> {
                // This node may have been the founder until now, and a failed start of etcd is
                // retried until it is cancelled.
                ports.etcd().stop();
                LocalEtcd.Observed own = ports.etcd().observe();
                if (!own.running() && own.disk() == LocalEtcd.Disk.EMPTY) {
                    keep(new KnownCluster(0, 0, List.of(), nodesMet(me), founder));
                }
            }
            case Way.Found _ -> {
                ports.etcd().found(address);
                ports.journal().acted(plan.step(), "started");
            }
            case Way.SetAside(String proof, long cluster) -> {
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
            keep(new KnownCluster(clusterId, 0, known.members(), known.nodes(), known.founder()));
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
                known == null ? null : known.founder());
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
            trace = BeginningFacts.Trace.CLUSTER;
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
                        wall);
        if (written != null
                && writtenAt != null
                && writtenAt.until(now).toSeconds() < NodeRecord.FRESH_SECONDS / 2
                && record.saysTheSameAs(written)) {
            return true;
        }
        if (ports.records().write(record, TIMEOUT) instanceof Reply.Done<Boolean>(Boolean accepted)
                && accepted) {
            written = record;
            writtenAt = now;
            return true;
        }
        return false;
    }

    private boolean readRecords() {
        if (!(ports.records().read(TIMEOUT)
                instanceof Reply.Done<List<NodeRecord>>(List<NodeRecord> read))) {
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
    private MembershipTurn.Result lookAfterAll(ThisNode me, Members read, boolean lost) {
        boolean othersStay =
                records.stream().anyMatch(node -> !node.id().equals(me.id()) && !node.leaves());
        if (lost || (me.leaves() && othersStay)) {
            turn.giveBack();
            return new MembershipTurn.Result(
                    new MembershipStep(MembershipRule.NOT_OUR_TURN, "", List.of()), false);
        }
        return turn.run(me, read.members(), records, watch);
    }

    // --- Publishing this node's state ---

    private void answerGreetings(ThisNode me) {
        ports.greeters()
                .answerWith(
                        new Greeting(
                                me.id(),
                                me.name(),
                                knownNodes.address(me),
                                known == null ? 0 : known.clusterId(),
                                me.systemIdentifier(),
                                knownNodes.sees(me),
                                known == null ? null : known.founder(),
                                me.wantsVote()));
    }

    private void publish(ThisNode me, MembershipStep told) {
        board.publish(
                new MembershipStatus(
                        knownNodes.address(me),
                        members != null
                                ? members.clusterId()
                                : known == null ? 0 : known.clusterId(),
                        board.latest().clientUrls(),
                        members != null ? members.members() : board.latest().members(),
                        records,
                        told));
    }

    private long wallMillis() {
        Duration sinceEpoch = ports.time().untilWall(0);
        return sinceEpoch == null ? 0 : -sinceEpoch.toMillis();
    }
}
