package io.tamada.core;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterConfig.PostgresSection;
import io.tamada.core.cluster.ConfiguredRole;
import io.tamada.core.cluster.PauseNote;
import io.tamada.core.cluster.RemoteSource;
import io.tamada.core.cluster.SettingsByRole;
import io.tamada.core.cluster.SiteSettings;
import io.tamada.core.cluster.SlotSettings;
import io.tamada.core.cluster.SynchronousMode;
import io.tamada.core.cluster.SystemIdentifier;
import io.tamada.core.failover.PeerReport;
import io.tamada.core.fencing.FencingStatus;
import io.tamada.core.member.CollationVersions;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberProfile;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.MemberState;
import io.tamada.core.member.MemberTags;
import io.tamada.core.member.PendingRestart;
import io.tamada.core.postgres.ControlData;
import io.tamada.core.postgres.ControlState;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.ServerProcess;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.postgres.Storage;
import io.tamada.core.postgres.Upstream;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.core.wal.TimelineHistory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Facts that tests are made of: this member is called `a`, its peers `b` and `c`.
public final class Facts {

    public static final Monotonic NOW = new Monotonic(1_000_000_000_000L);
    public static final MemberName A = new MemberName("a");
    public static final MemberName B = new MemberName("b");
    public static final MemberName C = new MemberName("c");
    public static final SystemIdentifier SYSTEM = new SystemIdentifier("7450000000000000001");
    public static final SystemIdentifier OTHER_SYSTEM = new SystemIdentifier("7450000000000000002");
    public static final Upstream REMOTE = new Upstream("10.9.9.9", 5432);
    public static final Upstream AT_B = new Upstream("10.0.0.2", 5432);
    public static final Upstream AT_C = new Upstream("10.0.0.3", 5432);

    private static final List<ServerStatus.SlotState> SLOT_OF_B =
            List.of(new ServerStatus.SlotState("b", true, true, new Lsn(1)));

    private Facts() {}

    public static Monotonic in(long seconds) {
        return NOW.plus(Duration.ofSeconds(seconds));
    }

    public static Monotonic ago(long seconds) {
        return NOW.minus(Duration.ofSeconds(seconds));
    }

    public static Lsn lsn(long bytes) {
        return new Lsn(bytes);
    }

    public static Timeline timeline(int id) {
        return new Timeline(id);
    }

    public static MemberTags tags(Object... keysAndValues) {
        TreeMap<String, Object> all = new TreeMap<>();
        for (int i = 0; i < keysAndValues.length; i += 2) {
            all.put((String) keysAndValues[i], keysAndValues[i + 1]);
        }
        return new MemberTags(all);
    }

    public static MemberProfile profile(MemberTags tags) {
        return profile(tags, true);
    }

    static MemberProfile profile(MemberTags tags, boolean createsCluster) {
        return new MemberProfile(
                A,
                "postgres://10.0.0.1:5432/postgres",
                "http://10.0.0.1:8008/patroni",
                "installation-a",
                "4.1.4",
                tags,
                null,
                null,
                "postgres://10.0.0.1:6432/postgres",
                createsCluster,
                null,
                false);
    }

    /// History that ends each timeline at a thousand times its number.
    public static TimelineHistory historyTo(int timeline) {
        return historyTo(timeline, null);
    }

    public static TimelineHistory historyTo(int timeline, @Nullable String newLeader) {
        List<TimelineHistory.Entry> entries = new ArrayList<>();
        for (int id = 1; id < timeline; id++) {
            entries.add(
                    new TimelineHistory.Entry(
                            timeline(id), lsn(id * 1000L), "test", null, newLeader));
        }
        return new TimelineHistory(entries);
    }

    /// API URLs by member name.
    public static SortedMap<String, String> urls(MemberName... names) {
        SortedMap<String, String> urls = new TreeMap<>();
        for (MemberName name : names) {
            urls.put(name.value(), primary(name).apiUrl());
        }
        return urls;
    }

    public static Member member(MemberName name, MemberState state, MemberRole role, int timeline) {
        String address = "10.0.0." + (name.value().charAt(0) - 'a' + 1);
        return Member.at(name, "http://" + address + ":8008/patroni")
                .with()
                .connUrl("postgres://" + address + ":5432/postgres")
                .state(state)
                .role(role)
                .version("4.1.4")
                .identity("installation-" + name)
                .timeline(timeline(timeline))
                .walLocation(lsn(5000))
                .build();
    }

    /// A member that a Patroni of this version runs.
    public static Member ofPatroni(Member member, String version) {
        return member.with().version(version).identity(null).build();
    }

    public static Member primary(MemberName name) {
        return member(name, MemberState.RUNNING, MemberRole.PRIMARY, 1);
    }

    public static Member replica(MemberName name) {
        return member(name, MemberState.RUNNING, MemberRole.REPLICA, 1);
    }

    /// As a standby that streams publishes itself.
    public static Member streaming(Member member, MemberTags tags) {
        return member.with().replicationState("streaming").tags(tags).build();
    }

    public static Member saysWhyNot(Member member, String whyNot) {
        return member.withWhyNot(whyNot);
    }

    public static Member checkpointPending(Member member) {
        return member.withCheckpointAfterPromote(false);
    }

    /// As published by a Patroni, when the identity is null.
    public static Member withIdentity(Member member, @Nullable String identity) {
        return member.withIdentity(identity);
    }

    public static ServerStatus primaryStatus(int timeline, long written) {
        return status(false, timeline, lsn(written), null, null, false, null, SLOT_OF_B, true);
    }

    public static ServerStatus primaryBeforeCheckpoint(int timeline, long written) {
        return status(false, timeline, lsn(written), null, null, false, null, SLOT_OF_B, false);
    }

    public static ServerStatus primaryWithSlots(List<ServerStatus.SlotState> slots) {
        return status(false, 1, lsn(5000), null, null, false, null, slots, true);
    }

    public static ServerStatus primaryWithSlots(Lsn written, List<ServerStatus.SlotState> slots) {
        return status(false, 1, written, null, null, false, null, slots, true);
    }

    /// The same, with `wal_level: logical`.
    public static ServerStatus decoding(ServerStatus status) {
        return status.withDecodes(true);
    }

    /// The same, of another version of PostgreSQL.
    public static ServerStatus ofVersion(int version, ServerStatus status) {
        return status.withServerVersion(version);
    }

    /// The same, while it replays WAL that was there when it started.
    public static ServerStatus replayingOwn(ServerStatus status) {
        return status.with()
                .received(null)
                .streaming(false)
                .replay(ServerStatus.Replay.OWN)
                .build();
    }

    /// The same, which has replayed so far only.
    public static ServerStatus replaying(ServerStatus status, long replayed) {
        return status.withReplayed(lsn(replayed));
    }

    /// The same, whose startup process does this with the WAL that it has.
    public static ServerStatus replaying(ServerStatus status, ServerStatus.Replay replay) {
        return status.withReplay(replay);
    }

    public static ServerStatus standbyWithSlots(Lsn reached, List<ServerStatus.SlotState> slots) {
        return status(true, 1, null, reached, reached, true, AT_B, slots, true);
    }

    public static ServerStatus standbyStatus(int timeline, long received) {
        return status(
                true, timeline, null, lsn(received), lsn(received), false, null, List.of(), true);
    }

    /// It has replayed less than it has received.
    public static ServerStatus replaying(int timeline, long received) {
        return status(
                true,
                timeline,
                null,
                lsn(received),
                lsn(received - 1),
                false,
                null,
                List.of(),
                true);
    }

    public static ServerStatus streamingFrom(Upstream upstream, int timeline, long received) {
        return status(
                true,
                timeline,
                null,
                lsn(received),
                lsn(received),
                true,
                upstream,
                List.of(),
                true);
    }

    /// Pointed at the upstream, which sends nothing.
    public static ServerStatus notStreaming(Upstream upstream, int timeline, long received) {
        return status(
                true,
                timeline,
                null,
                lsn(received),
                lsn(received),
                false,
                upstream,
                List.of(),
                true);
    }

    public static ServerStatus withHistory(ServerStatus status, TimelineHistory history) {
        return status.withHistory(history);
    }

    private static ServerStatus status(
            boolean inRecovery,
            int timeline,
            @Nullable Lsn written,
            @Nullable Lsn received,
            @Nullable Lsn replayed,
            boolean streaming,
            @Nullable Upstream upstream,
            List<ServerStatus.SlotState> slots,
            boolean checkpointed) {
        return new ServerStatus(
                NOW,
                inRecovery,
                timeline(timeline),
                written,
                received,
                replayed,
                false,
                null,
                streaming,
                historyTo(timeline),
                checkpointed,
                upstream,
                slots,
                List.of(),
                PendingRestart.NONE,
                150_000,
                "2026-01-01 00:00:00+00",
                ServerStatus.SyncStatus.NONE,
                false,
                ServerStatus.Replay.UNDER_WAY,
                ServerStatus.ReplayWait.NONE,
                CollationVersions.UNKNOWN);
    }

    public static ServerProcess answering(ServerStatus status) {
        return new ServerProcess.Answering(status);
    }

    public static ServerProcess notAnswering() {
        return new ServerProcess.NotAnswering(ago(5), false);
    }

    public static ServerProcess down() {
        return new ServerProcess.Down();
    }

    public static ControlData control(ControlState state, int timeline, long checkpoint) {
        return new ControlData(SYSTEM, state, timeline(timeline), lsn(checkpoint), null, null);
    }

    /// A directory that was a primary's.
    public static DataDirectory.Ready primaryData(ControlState state, int timeline, long lsn) {
        return new DataDirectory.Ready(control(state, timeline, lsn), false, true);
    }

    /// A directory that was a standby's.
    public static DataDirectory.Ready standbyData(int timeline, long reached) {
        return new DataDirectory.Ready(
                new ControlData(
                        SYSTEM,
                        ControlState.SHUT_DOWN_IN_RECOVERY,
                        timeline(timeline),
                        lsn(Math.min(reached, 100)),
                        lsn(reached),
                        timeline(timeline)),
                true,
                true);
    }

    /// The guard is required and has been missing since then.
    public static FencingStatus guardMissing(Monotonic since) {
        return new FencingStatus(
                FencingStatus.Layer.unavailable(
                        FencingStatus.FencingMode.REQUIRED, "it does not start", since),
                FencingStatus.Layer.OFF);
    }

    public static ServerTask running(ServerTask.TaskKind kind) {
        return new ServerTask.Running(kind, ago(1), "at work");
    }

    public static ServerTask succeeded(ServerTask.TaskKind kind) {
        return new ServerTask.Succeeded(kind, ago(1));
    }

    /// Failed long enough ago for the next attempt to be due.
    public static ServerTask failed(ServerTask.TaskKind kind, int attempt) {
        return new ServerTask.Failed(kind, ago(3600), "no luck", attempt);
    }

    public static ServerTask justFailed(ServerTask.TaskKind kind, int attempt) {
        return new ServerTask.Failed(kind, NOW, "no luck", attempt);
    }

    public static PeerReport.Answered standbyPeer(MemberName name, int timeline, long position) {
        return new PeerReport.Answered(
                name, false, timeline(timeline), lsn(position), MemberTags.NONE, false);
    }

    /// It replays WAL that it had when it started, and has come so far.
    public static PeerReport.Answered replayingPeer(MemberName name, int timeline, long position) {
        return new PeerReport.Answered(
                name, false, timeline(timeline), lsn(position), MemberTags.NONE, false, true);
    }

    public static PeerReport.Answered primaryPeer(MemberName name, int timeline, long position) {
        return new PeerReport.Answered(
                name, true, timeline(timeline), lsn(position), MemberTags.NONE, false);
    }

    public static Storage storageFails(long secondsAgo) {
        return new Storage(
                new Storage.Failing("No space left on device", ago(secondsAgo)), null, null);
    }

    public static Storage storageHangs(long secondsAgo) {
        return new Storage(new Storage.Stalled(ago(secondsAgo)), null, null);
    }

    /// Small writes succeed, but a WAL segment does not fit any more.
    public static Storage storageFull() {
        return new Storage(
                new Storage.Good(NOW), new Storage.Space((16 << 20) - 1, 1L << 30), null);
    }

    public static ConfigBuilder config() {
        return new ConfigBuilder();
    }

    /// The defaults, with some settings changed.
    public static final class ConfigBuilder {

        private ClusterConfig config = ClusterConfig.DEFAULTS;

        private ConfigBuilder with(UnaryOperator<ClusterConfig> change) {
            config = change.apply(config);
            return this;
        }

        private ConfigBuilder withPostgres(UnaryOperator<PostgresSection> change) {
            return with(c -> c.withPostgres(change.apply(c.postgres())));
        }

        private ConfigBuilder withSynchronous(UnaryOperator<ClusterConfig.SyncSettings> change) {
            return with(c -> c.withSynchronous(change.apply(c.synchronous())));
        }

        public ConfigBuilder times(int ttl, int loopWait, int retryTimeout) {
            return with(c ->
                    c.withTtl(Duration.ofSeconds(ttl))
                            .withLoopWait(Duration.ofSeconds(loopWait))
                            .withRetryTimeout(Duration.ofSeconds(retryTimeout)));
        }

        public ConfigBuilder preferredSites(String... sites) {
            return with(c -> c.withSites(new SiteSettings(true, List.of(sites))));
        }

        public ConfigBuilder hbaOf(ConfiguredRole role, String line) {
            var byRole = new SettingsByRole(Map.of(), Map.of(role, List.of(line)), Map.of());
            return withPostgres(p -> p.withByRole(byRole));
        }

        public ConfigBuilder unsupported(String message) {
            return with(c -> c.withUnsupported(List.of(message)));
        }

        public ConfigBuilder pooling() {
            return with(c -> c.withPooling(c.pooling().withEnabled(true)));
        }

        public ConfigBuilder maximumLag(long bytes) {
            return with(c -> c.withMaximumLagOnFailoverBytes(bytes));
        }

        public ConfigBuilder primaryStartTimeout(int seconds) {
            return with(c -> c.withPrimaryStartTimeout(Duration.ofSeconds(seconds)));
        }

        public ConfigBuilder primaryStopTimeout(int seconds) {
            return with(c -> c.withPrimaryStopTimeout(Duration.ofSeconds(seconds)));
        }

        public ConfigBuilder maxTimelinesHistory(int entries) {
            return with(c -> c.withMaxTimelinesHistory(entries));
        }

        public ConfigBuilder checkTimeline() {
            return with(c -> c.withCheckTimeline(true));
        }

        public ConfigBuilder ownHbaFile() {
            return withPostgres(
                    p -> p.withParameters(new TreeMap<>(Map.of("hba_file", "/etc/my_hba.conf"))));
        }

        public ConfigBuilder copiesWithoutLeader() {
            return withPostgres(p -> p.withCopiesWithoutLeader(true));
        }

        public ConfigBuilder pause() {
            return with(c -> c.withPause(true));
        }

        public ConfigBuilder failsafeMode() {
            return with(c -> c.withFailsafeMode(true));
        }

        public ConfigBuilder remote(RemoteSource value) {
            return with(c -> c.withRemote(value));
        }

        public ConfigBuilder standbyCluster() {
            return remote(
                    new RemoteSource(
                            REMOTE.host(), REMOTE.port(), "a_slot", List.of(), null, null, null));
        }

        public ConfigBuilder synchronous(SynchronousMode mode) {
            return withSynchronous(s -> s.withMode(mode));
        }

        public ConfigBuilder slots(SlotSettings value) {
            return with(c -> c.withSlots(value));
        }

        public ConfigBuilder withoutSlots() {
            return withPostgres(p -> p.withUseSlots(false));
        }

        public ConfigBuilder rejoin(boolean rebuildStandby, long rebuildLag, int timeout) {
            return with(c ->
                    c.withRejoin(
                            new ClusterConfig.RejoinSettings(
                                    rebuildStandby, rebuildLag, Duration.ofSeconds(timeout))));
        }

        public ConfigBuilder storageTimeout(int seconds) {
            return with(c -> c.withStorageTimeout(Duration.ofSeconds(seconds)));
        }

        public ConfigBuilder strict() {
            return withSynchronous(s -> s.withStrict(true));
        }

        public ConfigBuilder syncNodes(int count) {
            return withSynchronous(s -> s.withNodeCount(count));
        }

        public ConfigBuilder maximumSyncLag(long bytes) {
            return withSynchronous(s -> s.withMaximumLagOnSyncnodeBytes(bytes));
        }

        public ConfigBuilder usePgRewind() {
            return withPostgres(p -> p.withUsePgRewind(true));
        }

        public ConfigBuilder pauseNote(PauseNote note) {
            return with(c -> c.withPauseNote(note));
        }

        public ConfigBuilder removeOnRewindFailure() {
            return withPostgres(p -> p.withRemoveDataDirectoryOnRewindFailure(true));
        }

        public ConfigBuilder removeOnDivergence() {
            return withPostgres(p -> p.withRemoveDataDirectoryOnDivergedTimelines(true));
        }

        public ClusterConfig build() {
            return config;
        }
    }
}
