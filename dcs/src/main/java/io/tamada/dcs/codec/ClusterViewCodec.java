package io.tamada.dcs.codec;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterStatus;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.Departures;
import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.cluster.FailsafeMembers;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.cluster.RestoreBarrier;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.cluster.SystemIdentifier;
import io.tamada.core.cluster.VersionChange;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.wal.Timeline;
import io.tamada.core.wal.TimelineHistory;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv.KeyValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Makes one view of a cluster out of the keys below its prefix.
///
/// A value that cannot be read does not break the view: a member is left out, anything else stays
/// as it was last understood. A value is decoded only when it has changed, so each complaint
/// about it is made once.
public final class ClusterViewCodec {

    public static final String WITNESSES = "tamada/witnesses/";

    private static final String MEMBERS = "members/";

    private final Warnings warnings;
    private final DecodeCache<ClusterConfig> config;
    private final DecodeCache<TimelineHistory> history;
    private final DecodeCache<ClusterStatus> status;
    private final DecodeCache<RequestCodec.DecodedRequest<SyncState>> sync;
    private final DecodeCache<RequestCodec.DecodedRequest<FailoverRequest>> failover;
    private final DecodeCache<SortedMap<String, String>> failsafe;
    private final DecodeCache<Timeline> claimed;
    private final DecodeCache<RestoreBarrier> restore;
    private final DecodeCache<VersionChange> versionChange;
    private Map<String, Decoded> members = new HashMap<>();

    private record Decoded(Bytes value, @Nullable Member member) {}

    public ClusterViewCodec(Warnings warnings) {
        this.warnings = warnings;
        config = new DecodeCache<>("config", v -> ClusterConfigCodec.decode(v, warnings), warnings);
        history = new DecodeCache<>("history", HistoryCodec::decode, warnings);
        status = new DecodeCache<>("status", StatusCodec::decode, warnings);
        sync = new DecodeCache<>("sync", SyncCodec::decode, warnings);
        failover = new DecodeCache<>("failover", RequestCodec::failover, warnings);
        failsafe = new DecodeCache<>("failsafe", RequestCodec::failsafe, warnings);
        claimed = new DecodeCache<>("timeline", ClusterViewCodec::timeline, warnings);
        restore = new DecodeCache<>("tamada/restore", RestoreBarrierCodec::decode, warnings);
        versionChange = new DecodeCache<>("tamada/upgrade", VersionChangeCodec::decode, warnings);
    }

    /// @param keys the keys without their common prefix, such as `members/node-a`.
    public ClusterView decode(long revision, Map<String, KeyValue> keys) {
        KeyValue historyKey = keys.get("history");
        KeyValue syncKey = keys.get("sync");
        KeyValue claimKey = keys.get("timeline");
        RequestCodec.DecodedRequest<SyncState> syncSaid = sync.of(syncKey);
        RequestCodec.DecodedRequest<FailoverRequest> failoverSaid =
                failover.of(keys.get("failover"));
        Map<String, Decoded> seen = new HashMap<>();
        List<Member> registered = agents(MEMBERS, keys, seen);
        List<Member> witnesses = agents(WITNESSES, keys, seen);
        members = seen;
        return ClusterView.EMPTY
                .with()
                .revision(revision)
                .initialization(initialization(keys.get("initialize")))
                .leader(leader(keys.get("leader")))
                .members(registered)
                .witnesses(witnesses)
                .takeover(TakeoverCodec.decode(keys, registered))
                .config(config.of(keys.get("config")))
                .history(orElse(history.of(historyKey), TimelineHistory.EMPTY))
                .historyRevision(historyKey == null ? 0 : historyKey.modRevision())
                .status(status(keys))
                .sync(
                        syncKey == null
                                ? null
                                : syncSaid == null ? SyncState.UNREADABLE : syncSaid.value())
                .syncRevision(syncKey == null ? 0 : syncKey.modRevision())
                .failover(request(failoverSaid, keys.get("failover")))
                .failsafe(failsafe(keys.get("failsafe")))
                .claimedTimeline(claimed.of(claimKey))
                .claimRevision(claimKey == null ? 0 : claimKey.modRevision())
                .rebuilding(rebuilding(keys.get("tamada/rebuild")))
                .restore(restore(keys))
                .versionChange(versionChange(keys))
                .departures(
                        new Departures(
                                namesBelow("tamada/departed/", keys),
                                namesBelow("tamada/removed/", keys)))
                .build();
    }

    /// The record of another cluster with the same name is ignored.
    private @Nullable VersionChange versionChange(Map<String, KeyValue> keys) {
        VersionChange stored = versionChange.of(keys.get("tamada/upgrade"));
        return stored != null
                        && initialization(keys.get("initialize"))
                                .equals(new Initialization.Done(stored.system()))
                ? stored
                : null;
    }

    /// The barrier of another cluster with the same name restricts nothing.
    private RestoreBarrier restore(Map<String, KeyValue> keys) {
        KeyValue key = keys.get("tamada/restore");
        RestoreBarrier stored = restore.of(key);
        boolean applies =
                stored != null
                        && initialization(keys.get("initialize"))
                                instanceof Initialization.Done(SystemIdentifier system)
                        && system.equals(stored.system());
        RestoreBarrier barrier = stored != null && applies ? stored : RestoreBarrier.NONE;
        return new RestoreBarrier(
                barrier.system(),
                barrier.minimumTimeline(),
                barrier.stoppedBy(),
                key == null ? 0 : key.modRevision());
    }

    private static SortedSet<String> namesBelow(String prefix, Map<String, KeyValue> keys) {
        SortedSet<String> names = new TreeSet<>();
        for (String key : keys.keySet()) {
            if (key.startsWith(prefix)) {
                names.add(key.substring(prefix.length()));
            }
        }
        return names;
    }

    private static @Nullable MemberName rebuilding(@Nullable KeyValue key) {
        if (key == null) {
            return null;
        }
        String name = key.value().text();
        return isMemberName(name) ? new MemberName(name) : NOBODY;
    }

    private static @Nullable FailoverRequest request(
            RequestCodec.@Nullable DecodedRequest<FailoverRequest> reported,
            @Nullable KeyValue key) {
        FailoverRequest request = reported == null ? null : reported.value();
        return request == null || key == null
                ? null
                : new FailoverRequest(
                        request.leader(),
                        request.candidate(),
                        request.scheduledAt(),
                        request.scheduledEpochMillis(),
                        key.modRevision(),
                        request.options());
    }

    private FailsafeMembers failsafe(@Nullable KeyValue key) {
        return new FailsafeMembers(
                orElse(failsafe.of(key), new TreeMap<>()), key == null ? 0 : key.modRevision());
    }

    private static <T> T orElse(@Nullable T value, T instead) {
        return value == null ? instead : value;
    }

    /// A value that is neither empty nor an identifier is somebody's unfinished claim to us: not
    /// absent, because nobody may run initdb over it.
    private static Initialization initialization(@Nullable KeyValue key) {
        if (key == null) {
            return new Initialization.Absent();
        }
        String value = key.value().text();
        try {
            return new Initialization.Done(new SystemIdentifier(value));
        } catch (IllegalArgumentException _) {
            return new Initialization.InProgress(key.createRevision());
        }
    }

    private static @Nullable LeaderKey leader(@Nullable KeyValue key) {
        if (key == null) {
            return null;
        }
        String name = key.value().text();
        return new LeaderKey(
                isMemberName(name) ? new MemberName(name) : NOBODY,
                key.createRevision(),
                key.modRevision(),
                key.leaseId());
    }

    /// Stands for a leader key without a usable name: the lock is taken all the same.
    private static final MemberName NOBODY = new MemberName("?");

    /// The number in digits, as it is in no key of Patroni's.
    private static @Nullable Timeline timeline(Bytes value) {
        try {
            return new Timeline(Integer.parseInt(value.text()));
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    private static boolean isMemberName(String text) {
        return !text.isEmpty() && text.indexOf('/') < 0;
    }

    private ClusterStatus status(Map<String, KeyValue> keys) {
        ClusterStatus reported = status.of(keys.get("status"));
        if (reported != null) {
            return reported;
        }
        KeyValue legacy = keys.get("optime/leader");
        ClusterStatus optime =
                legacy == null ? null : StatusCodec.decodeLegacyOptime(legacy.value());
        return optime == null ? ClusterStatus.EMPTY : optime;
    }

    /// @param seen receives the decoded values by key, for the next reading.
    private List<Member> agents(
            String prefix, Map<String, KeyValue> keys, Map<String, Decoded> seen) {
        List<Member> found = new ArrayList<>();
        for (Map.Entry<String, KeyValue> entry : new TreeMap<>(keys).entrySet()) {
            String key = entry.getKey();
            if (!key.startsWith(prefix) || !isMemberName(key.substring(prefix.length()))) {
                continue;
            }
            String name = key.substring(prefix.length());
            Bytes value = entry.getValue().value();
            Decoded decoded = members.get(key);
            if (decoded == null || !decoded.value().equals(value)) {
                decoded =
                        new Decoded(
                                value, MemberCodec.decode(new MemberName(name), value, warnings));
            }
            seen.put(key, decoded);
            if (decoded.member() != null) {
                found.add(decoded.member());
            }
        }
        return found;
    }
}
