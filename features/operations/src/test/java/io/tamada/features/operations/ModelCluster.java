package io.tamada.features.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.SystemIdentifier;
import io.tamada.core.cluster.VersionChange;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberRole;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.core.wal.TimelineHistory;
import io.tamada.dcs.kv.EtcdKv;
import io.tamada.dcs.kv.KeyRange;
import io.tamada.dcs.kv.KvResult;
import io.tamada.features.api.FakeCluster;
import io.tamada.features.api.MemoryEtcd;
import io.tamada.platform.http.WebRequests;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.control.ConfigPatch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/// The cluster in memory against which all kinds of operation are tested. It has an etcd, members
/// with their data, simplified HA loops, and an application that commits whenever it can. The
/// features add themselves as [ModelPart]s, and so see each other's effects.
///
/// Replication is synchronous, except to a standby that lags or does not stream.
public final class ModelCluster {
    /// The version of PostgreSQL until an upgrade changes it.
    public static final int MAJOR = 17;

    /// The cluster secret in the configuration files.
    public static final String SECRET = "0123456789abcdef";

    /// The members finish what they do without an operation within this many cycles.
    private static final int SETTLING_CYCLES = 20;

    public final MemoryEtcd etcd = new MemoryEtcd();
    public final ModelOperations operations = new ModelOperations(this);

    /// The objects by which the features find each other in an agent.
    public final List<Object> services = new ArrayList<>();

    /// Whether the leader's server is in recovery. It follows `standby_cluster` with a delay.
    public boolean isInRecovery;

    /// Where the features of a pair keep the files of the agents.
    public Path directory = Path.of("/nonexistent");

    final List<ModelPart> parts = new ArrayList<>();

    private final SequencedMap<String, ModelMember> members = new LinkedHashMap<>();
    private final FakeCluster reader = new FakeCluster(etcd);
    private final ModelHaLoops loops = new ModelHaLoops(this);

    /// The data with the latest acknowledged commit, by major version.
    private final Map<Integer, ModelData> acknowledged = new HashMap<>();

    private @Nullable ModelMember leader;
    private TimelineHistory history = TimelineHistory.EMPTY;
    private Runnable crashPoint = () -> {};

    /// Creates a healthy cluster whose first member is the leader.
    public ModelCluster(String... names) {
        var empty = new ModelData(MAJOR, 1, 1, 0, Map.of());
        acknowledge(empty);
        put("initialize", system(MAJOR).value());
        put("config", "{}");
        for (String name : names) {
            ModelMember member = add(name);
            member.data = empty;
            member.isRunning = true;
        }
        setLeader(names.length == 0 ? null : member(names[0]));
        etcd.aroundWrite = () -> parts.forEach(ModelPart::aroundEtcdWrite);
    }

    public static SystemIdentifier system(int major) {
        return new SystemIdentifier("74500000000000000" + major);
    }

    public void install(ModelPart part) {
        parts.add(part);
    }

    /// Returns the part of this type. The factory creates and installs it if there is none yet.
    public <T extends ModelPart> T part(Class<T> type, Function<ModelCluster, T> factory) {
        Optional<T> installed = parts.stream().filter(type::isInstance).map(type::cast).findFirst();
        return installed.orElseGet(() -> factory.apply(this));
    }

    /// Returns the access of one feature's agents, with its own events.
    ///
    /// @param handler answers the feature's requests to the members whose agents are running.
    public FakeCluster connect(FakeCluster.MemberHandler handler) {
        var agents = new FakeCluster(etcd);
        agents.view = this::view;
        agents.handler =
                (member, request) -> {
                    ModelMember target = members.get(member.name().value());
                    return target != null && target.isUp
                            ? handler.respond(member, request)
                            : new WebRequests.WebResult.NoResponse("connection refused");
                };
        return agents;
    }

    /// Returns the keys in etcd, without the records of the members.
    public ClusterView stored() {
        return reader.stored();
    }

    public ClusterView view() {
        return stored().with()
                .history(history)
                .members(upMembers().stream().map(this::record).toList())
                .build();
    }

    private Member record(ModelMember member) {
        MemberRole leading = isInRecovery ? MemberRole.STANDBY_LEADER : MemberRole.PRIMARY;
        return member.record(
                member.equals(runningLeader()) ? leading : MemberRole.REPLICA, isStreaming(member));
    }

    /// Writes a key of the cluster, such as `timeline`.
    public void put(String key, String value) {
        etcd.put(FakeCluster.key(key), value);
    }

    /// Gives another cluster the value of a key, if the key exists.
    public void copyKey(String key, ModelCluster to) {
        if (etcd.range(new KeyRange.Key(FakeCluster.key(key)), Duration.ZERO)
                instanceof KvResult.Answered<EtcdKv.RangeResult>(var found)) {
            found.kvs().forEach(it -> to.put(key, it.value().text()));
        }
    }

    public ClusterConfig config() {
        return Objects.requireNonNull(stored().config());
    }

    /// Returns a copy of the dynamic configuration.
    public ObjectNode configJson() {
        return (ObjectNode) ApiJson.parse(config().json());
    }

    /// Merges a patch into the dynamic configuration.
    public void configure(ObjectNode patch) {
        ObjectNode changed = configJson();
        if (ConfigPatch.apply(changed, patch)) {
            put("config", changed.toString());
        }
    }

    public void configure(String patch) {
        configure(json(patch));
    }

    /// Parses a JSON object in which single quotes stand for double quotes.
    public static ObjectNode json(String text) {
        return (ObjectNode) ApiJson.parse(text.replace('\'', '"'));
    }

    public List<ModelMember> members() {
        return List.copyOf(members.values());
    }

    public List<ModelMember> upMembers() {
        return members.values().stream().filter(it -> it.isUp).toList();
    }

    public boolean has(String name) {
        return members.containsKey(name);
    }

    public ModelMember member(String name) {
        return Objects.requireNonNull(members.get(name), name);
    }

    public ModelMember member(Member record) {
        return member(record.name().value());
    }

    public @Nullable ModelMember leader() {
        return leader;
    }

    public @Nullable ModelMember runningLeader() {
        return leader != null && leader.isRunning ? leader : null;
    }

    public @Nullable ModelMember primary() {
        return isInRecovery ? null : runningLeader();
    }

    /// Returns the running servers other than that of the leader.
    public List<ModelMember> standbys() {
        return members.values().stream().filter(it -> it.isRunning && !it.equals(leader)).toList();
    }

    public boolean isStreaming(ModelMember member) {
        ModelMember source = runningLeader();
        return source != null
                && source.data != null
                && !member.equals(source)
                && member.isRunning
                && member.recovery <= ModelMember.STREAMING
                && member.data != null
                && member.data.timeline() == source.data.timeline();
    }

    /// The version that etcd names.
    public int major() {
        VersionChange change = stored().versionChange();
        return change == null ? MAJOR : change.major();
    }

    /// The timeline on which the leader runs, or has last run.
    public int timeline() {
        return history.current().id();
    }

    /// Returns the data with the latest acknowledged commit.
    public ModelData data() {
        return acknowledged(major());
    }

    public ModelData acknowledged(int major) {
        return Objects.requireNonNull(acknowledged.get(major));
    }

    /// Records that an operation has replaced the data deliberately, so that no commit counts as
    /// lost.
    public void acknowledge(ModelData data) {
        acknowledged.put(data.major(), data);
    }

    /// Commits a change on the primary, which must be running.
    public void write(UnaryOperator<ModelData> change) {
        ModelMember primary = primary();
        ModelData before = primary == null ? null : primary.data;
        if (before == null || before.commits() < data().commits()) {
            throw new AssertionError("No primary with all acknowledged commits is running.");
        }
        receive(change.apply(before).withCommits(before.commits() + 1));
    }

    /// Gives the leader and its streaming standbys this data, as the WAL from a source would.
    public void receive(ModelData data) {
        members.values().stream()
                .filter(it -> !it.lags && isStreaming(it))
                .toList()
                .forEach(it -> it.data = data);
        Objects.requireNonNull(leader).data = data;
        acknowledge(data);
        setTimeline(data.timeline());
    }

    void setTimeline(int id) {
        if (id != timeline()) {
            history =
                    new TimelineHistory(
                            IntStream.range(1, id)
                                    .mapToObj(it ->
                                            new TimelineHistory.Entry(
                                                    new Timeline(it), Lsn.ZERO, "", null, null))
                                    .toList());
        }
    }

    /// Adds a member with an empty data directory, which then clones the leader.
    public ModelMember add(String name) {
        assertThat(members).doesNotContainKey(name);
        members.put(name, new ModelMember(name));
        return member(name);
    }

    /// Removes a member together with its data.
    public void remove(String name) {
        lose(member(name));
        members.remove(name);
    }

    /// @param member null to release the leader lock.
    public void setLeader(@Nullable ModelMember member) {
        leader = member;
        etcd.remove(FakeCluster.key("leader"));
        if (member != null) {
            put("leader", member.name);
        }
    }

    /// Shuts a server down cleanly. The HA loop starts it again unless an operation prevents that.
    public void stop(ModelMember member) {
        member.isCleanPrimary |= member.equals(runningLeader());
        member.isRunning = false;
        member.recovery = 0;
    }

    public void restart(ModelMember member) {
        stop(member);
        member.recovery = ModelMember.RESTARTING;
    }

    /// Makes a standby the leader. A former primary is restarted as a standby.
    public void switchOver(String candidate) {
        ModelMember former = primary();
        if (former != null) {
            restart(former);
        }
        loops.elect(member(candidate));
    }

    /// Kills the agent and the server of a member, which return at once.
    public void crash(ModelMember member) {
        member.isRunning = false;
        member.isHeld = false;
        member.recovery = 0;
        parts.forEach(part -> part.agentDied(member));
        operations.killRunnersOn(member);
    }

    /// Kills a member, and lets its lease expire. It returns when the test sets [ModelMember#isUp].
    public void lose(ModelMember member) {
        crash(member);
        member.isUp = false;
        if (member.equals(leader)) {
            setLeader(null);
        }
    }

    /// Tells the backup repositories about the version that the primary runs.
    public void upgradeRepositories() {
        parts.forEach(ModelPart::upgradeRepositories);
    }

    /// Lets each stored operation make a move, and runs the HA loops and the features once.
    public void passTime() {
        operations.advance();
        loops.cycle();
        parts.forEach(ModelPart::advance);
    }

    public void settle() {
        for (int i = 0; i < SETTLING_CYCLES; i++) {
            passTime();
        }
    }

    /// An execution that has several effects calls this method between them. The runner can then
    /// die in the middle of the execution.
    public void passCrashPoint() {
        crashPoint.run();
    }

    /// Returns the previous action.
    Runnable onCrashPoint(Runnable action) {
        Runnable previous = crashPoint;
        crashPoint = action;
        return previous;
    }
}
