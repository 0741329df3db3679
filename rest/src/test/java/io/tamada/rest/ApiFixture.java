package io.tamada.rest;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterStatus;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.cluster.FailsafeMembers;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.cluster.PauseNote;
import io.tamada.core.cluster.RemoteSource;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.cluster.SynchronousMode;
import io.tamada.core.cluster.SystemIdentifier;
import io.tamada.core.cluster.TakeoverState;
import io.tamada.core.cluster.VersionChange;
import io.tamada.core.decision.Decision;
import io.tamada.core.decision.RuleId;
import io.tamada.core.failover.PeerReport;
import io.tamada.core.failsafe.FailsafeState;
import io.tamada.core.fencing.FencingStatus;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.lease.LeaseTiming;
import io.tamada.core.lease.WriteDeadline;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.loop.SnapshotHolder;
import io.tamada.core.member.CollationVersions;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.MemberState;
import io.tamada.core.member.MemberTags;
import io.tamada.core.member.PendingRestart;
import io.tamada.core.order.ServerRequestSlot;
import io.tamada.core.port.TimeSource;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.postgres.ProbeResultHolder;
import io.tamada.core.postgres.RecoveryProgress;
import io.tamada.core.postgres.ServerProcess;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.ServerStatus.ReplicationConnection;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.postgres.Storage;
import io.tamada.core.rejoin.RejoinState;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.core.wal.TimelineHistory;
import io.tamada.platform.http.WebRequests;
import io.tamada.rest.control.ConfigCheck;
import io.tamada.rest.control.ControlPorts;
import io.tamada.rest.control.DashboardRequests;
import io.tamada.rest.control.RestartSchedule;
import io.tamada.rest.control.TrialStartCheck;
import io.tamada.rest.health.FeatureHealthChecks;
import io.tamada.rest.http.FailsafeApi;
import io.tamada.rest.http.ReadApi;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/// A member `node-a` of a cluster of two with everything that the API reads, and a clock that
/// stands still until it is moved. Fields are changed by a test, then published.
public final class ApiFixture implements TimeSource {

    public static final SystemIdentifier SYSTEM = new SystemIdentifier("7450000000000000001");
    public static final Lsn LEADER_LSN = new Lsn(50_331_984);

    public final SnapshotHolder snapshots = new SnapshotHolder();
    public final ProbeResultHolder probe = new ProbeResultHolder();
    public final FailsafeState failsafeState = new FailsafeState();
    public int failsafeAcknowledgements;
    public Timeline primaryTimeline = new Timeline(3);
    public RestServerSettings.@Nullable BasicAuth login;

    /// What an extra header says.
    public String site = "north";

    public @Nullable RestTls tls;

    /// Of the Patroni that runs node-b; null where a Tamada does.
    public @Nullable String patroniVersion;

    public List<String> allowlist = List.of();
    public final ServerRequestSlot serverRequests = new ServerRequestSlot();
    public ConfigCheck check = _ -> List.of();
    public List<String> unknownKeys = List.of();
    public List<PeerReport> peerReports = List.of();

    /// What the first question gets; the later ones get `peerReports`.
    public @Nullable List<PeerReport> firstPeerReports;

    public final List<Member> askedMembers = new ArrayList<>();
    public int wakes;
    public int reloads;
    public final RestartSchedule restarts = new RestartSchedule(() -> wakes++);
    public final FakeControlStore store =
            new FakeControlStore(() -> {
                Snapshot latest = snapshots.latest();
                return latest == null ? null : latest.view();
            });
    public final WriteDeadline deadline = new WriteDeadline();

    public Monotonic now = new Monotonic(1_000_000_000_000L);
    public MemberTags tags = MemberTags.NONE;
    public SynchronousMode synchronousMode = SynchronousMode.OFF;
    public FencingStatus fencing = FencingStatus.OFF;
    public Map<String, CollationVersions> collations = Map.of();
    public boolean pause;
    public PauseNote pauseNote = PauseNote.NONE;
    public boolean standbyCluster;
    public boolean failsafeMode;
    public boolean failsafeActive;
    public TakeoverState takeover = TakeoverState.NONE;
    public @Nullable VersionChange versionChange;
    public DataDirectory directory = new DataDirectory.Empty();
    public @Nullable SyncState sync;
    public ServerStatus.ReplicationLag lag = ServerStatus.ReplicationLag.UNKNOWN;
    public ServerStatus.SyncStatus synchronous = ServerStatus.SyncStatus.NONE;
    public @Nullable FailoverRequest failover;
    public @Nullable MemberName leader = new MemberName("node-a");
    public @Nullable String whyNot;
    public RejoinState rejoinState = RejoinState.NONE;
    public boolean viewKnown = true;
    public boolean configKnown = true;
    public Lsn replayed = LEADER_LSN;
    public Lsn received = LEADER_LSN;
    public boolean streaming = true;
    public boolean replaysOwn;
    public RecoveryProgress recovery = RecoveryProgress.UNKNOWN;
    public Storage storage = Storage.UNPROBED;

    /// The instance as the loop saw it last.
    public ServerProcess process = new ServerProcess.Down();

    @Override
    public Monotonic now() {
        return now;
    }

    public void pass(Duration duration) {
        now = now.plus(duration);
    }

    /// A primary that holds the lease for `ttl` from now.
    public ApiFixture primary() {
        leader = new MemberName("node-a");
        probe.publish(
                new ProbeResultHolder.ProbeReading(primaryStatus(), now, MemberState.RUNNING));
        deadline.extend(now.plus(Duration.ofSeconds(30)), timing());
        return publish();
    }

    /// A standby of `node-b`.
    public ApiFixture standby() {
        leader = new MemberName("node-b");
        probe.publish(
                new ProbeResultHolder.ProbeReading(standbyStatus(), now, MemberState.RUNNING));
        deadline.revoke();
        return publish();
    }

    /// The server gives no answer; `state` is what its process is doing.
    public ApiFixture unresponsive(MemberState state) {
        probe.publish(new ProbeResultHolder.ProbeReading(null, now, state));
        return publish();
    }

    public ApiFixture storage(Storage value) {
        storage = value;
        return publish();
    }

    public ApiFixture publish() {
        snapshots.publish(
                new Snapshot(
                        now,
                        viewKnown ? view() : null,
                        viewKnown ? now : null,
                        null,
                        config(),
                        timing(),
                        new LeaderLease.Unknown(),
                        new LocalPostgres(
                                directory, process, new ServerTask.None(), storage, recovery),
                        fencing,
                        new Decision(
                                RuleId.FOLLOWING, "node-b leads", List.of(), Duration.ofSeconds(1)),
                        member("node-a", MemberRole.REPLICA),
                        whyNot,
                        failsafeActive,
                        42,
                        3,
                        rejoinState));
        return this;
    }

    public LeaseTiming timing() {
        return new LeaseTiming(
                Duration.ofSeconds(30), Duration.ofSeconds(10), Duration.ofSeconds(10));
    }

    public ClusterConfig config() {
        return ClusterConfig.DEFAULTS
                .withPause(pause)
                .withPauseNote(pauseNote)
                .withFailsafeMode(failsafeMode)
                .withSynchronous(ClusterConfig.SyncSettings.OFF.withMode(synchronousMode))
                .withRemote(
                        standbyCluster
                                ? new RemoteSource(
                                        "10.9.9.9", 5432, null, List.of(), null, null, null)
                                : null)
                .withJson("{\"ttl\":30,\"postgresql\":{\"use_pg_rewind\":true}}");
    }

    public ClusterView view() {
        TreeMap<String, String> urls = new TreeMap<>();
        urls.put("node-a", "http://10.1.0.11:8008/patroni");
        return ClusterView.EMPTY
                .with()
                .revision(7)
                .takeover(takeover)
                .versionChange(versionChange)
                .initialization(new Initialization.Done(SYSTEM))
                .leader(leader == null ? null : new LeaderKey(leader, 5, 5, 77))
                .members(
                        List.of(
                                patroniVersion == null
                                        ? member("node-b", MemberRole.REPLICA)
                                        : ofPatroni(
                                                member("node-b", MemberRole.REPLICA),
                                                patroniVersion),
                                member("node-a", MemberRole.PRIMARY)))
                .config(configKnown ? config() : null)
                .history(
                        new TimelineHistory(
                                List.of(
                                        new TimelineHistory.Entry(
                                                new Timeline(1),
                                                new Lsn(25_000_000),
                                                "no recovery target specified",
                                                "2026-01-02T03:04:05+00:00",
                                                "node-b"),
                                        new TimelineHistory.Entry(
                                                new Timeline(2),
                                                new Lsn(30_000_000),
                                                "odd",
                                                null,
                                                null))))
                .historyRevision(4)
                .status(new ClusterStatus(LEADER_LSN, new TreeMap<>(), List.of()))
                .sync(sync)
                .syncRevision(sync == null ? 0 : 6)
                .failover(failover)
                .failsafe(new FailsafeMembers(urls, 9))
                .build();
    }

    private static Member ofPatroni(Member member, String version) {
        return member.with().version(version).identity(null).build();
    }

    public Member member(String name, MemberRole role) {
        String host = name.equals("node-a") ? "10.1.0.11" : "10.1.0.12";
        boolean replica = role == MemberRole.REPLICA;
        return Member.at(new MemberName(name), "http://" + host + ":8008/patroni")
                .with()
                .connUrl("postgres://" + host + ":5432/postgres")
                .collations(collations.getOrDefault(name, CollationVersions.UNKNOWN))
                .state(MemberState.RUNNING)
                .role(role)
                .version("4.1.3")
                .identity("id-" + name)
                .timeline(new Timeline(3))
                .walLocation(replica ? new Lsn(LEADER_LSN.value() - 1000) : LEADER_LSN)
                .receivedLocation(replica ? new Lsn(LEADER_LSN.value() - 1000) : null)
                .replayedLocation(replica ? new Lsn(LEADER_LSN.value() - 2000) : null)
                .replicationState(replica ? "streaming" : null)
                .tags(name.equals("node-a") ? tags : MemberTags.NONE)
                .build();
    }

    public ServerStatus primaryStatus() {
        return new ServerStatus(
                now,
                false,
                primaryTimeline,
                LEADER_LSN,
                null,
                null,
                false,
                null,
                false,
                TimelineHistory.EMPTY,
                true,
                null,
                List.of(),
                List.of(
                        new ReplicationConnection(
                                "node-b",
                                "replicator",
                                "10.1.0.12",
                                "streaming",
                                "async",
                                0,
                                LEADER_LSN,
                                LEADER_LSN,
                                LEADER_LSN,
                                new Lsn(LEADER_LSN.value() - 4096),
                                lag,
                                4711,
                                Duration.ZERO)),
                PendingRestart.NONE,
                150_008,
                "2026-01-02 03:04:05.678901+00",
                synchronous,
                false,
                ServerStatus.Replay.UNDER_WAY,
                ServerStatus.ReplayWait.NONE,
                CollationVersions.UNKNOWN);
    }

    public ServerStatus standbyStatus() {
        return new ServerStatus(
                now,
                true,
                new Timeline(3),
                null,
                replaysOwn ? null : received,
                replayed,
                false,
                "2026-01-02 03:05:00.5+00",
                streaming,
                TimelineHistory.EMPTY,
                true,
                null,
                List.of(),
                List.of(),
                PendingRestart.NONE,
                150_008,
                "2026-01-02 03:04:05.678901+00",
                synchronous,
                false,
                replaysOwn ? ServerStatus.Replay.OWN : ServerStatus.Replay.UNDER_WAY,
                ServerStatus.ReplayWait.NONE,
                CollationVersions.UNKNOWN);
    }

    public RestServerSettings settings() {
        LinkedHashMap<String, String> headers = new LinkedHashMap<>();
        headers.put("X-Site", site);
        return new RestServerSettings(
                List.of("127.0.0.1"),
                0,
                tls,
                headers,
                login,
                allowlist,
                false,
                "demo",
                new MemberName("node-a"),
                null,
                tags,
                "0.1.0",
                "4.1.3");
    }

    /// Called on the event loop of the server during a health check.
    public Runnable whenHealthIsChecked = () -> {};

    public FailsafeApi failsafe() {
        return new FailsafeApi(
                this::settings, failsafeState, probe, this, () -> failsafeAcknowledgements++);
    }

    public final MonitoringState monitoring = new MonitoringState();

    /// What the trial start finds.
    public volatile Callable<List<String>> trialStart = List::of;

    public ControlPorts control() {
        TimeSource real = () -> new Monotonic(System.nanoTime());
        return new ControlPorts(
                this::settings,
                snapshots,
                store,
                (members, timeout) -> {
                    askedMembers.addAll(members);
                    List<PeerReport> first = firstPeerReports;
                    firstPeerReports = null;
                    return first == null ? peerReports : first;
                },
                serverRequests,
                new ConfigCheck() {
                    @Override
                    public List<String> errors(String json) {
                        return check.errors(json);
                    }

                    @Override
                    public List<String> newUnknownKeys(@Nullable String before, String after) {
                        return unknownKeys;
                    }
                },
                new TrialStartCheck(() ->
                        new TrialStartCheck.TrialStartResult(trialStart.call(), List.of(), null)),
                real,
                () -> wakes++,
                () -> reloads++,
                restarts,
                new DashboardRequests(snapshots, new WebRequests(), () -> "{\"agent_log\":[]}"),
                (_, _) -> "",
                _ -> {},
                (_, text) -> forcedFailovers.add(text));
    }

    public final List<String> forcedFailovers = new ArrayList<>();

    public final FeatureHealthChecks featureHealth = new FeatureHealthChecks();

    public ReadApi api() {
        return new ReadApi(settings(), snapshots, probe, deadline, this, agentFacts());
    }

    public AgentFacts agentFacts() {
        return new AgentFacts(
                () -> {
                    whenHealthIsChecked.run();
                    return 1_767_323_045L;
                },
                () -> 0,
                () -> 0,
                monitoring,
                List::of,
                featureHealth);
    }
}
