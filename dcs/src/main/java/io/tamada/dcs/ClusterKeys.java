package io.tamada.dcs;

import io.tamada.core.member.MemberName;
import io.tamada.core.membership.NodeId;
import io.tamada.core.slot.SlotName;
import io.tamada.dcs.codec.ClusterViewCodec;
import io.tamada.dcs.codec.MemberCodec;
import io.tamada.dcs.codec.TakeoverCodec;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.KeyRange;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Where the keys of one cluster stand: `/NAMESPACE/SCOPE/…`, repeated slashes as one, as in
/// Patroni.
public final class ClusterKeys {

    /// Follows the name of the cluster in every key that is outside the cluster's prefix.
    public static final String OUTSIDE = ".tamada-";

    private static final String MEMBERS = "members/";
    private static final String DEPARTED = "tamada/departed/";
    private static final String REMOVED = "tamada/removed/";
    private static final String NODES = "tamada/nodes/";
    private static final String OPERATIONS = "tamada/operations/";
    private static final String VIRTUAL_IP = "tamada/virtual_ip/";

    /// A standby asks its server first: on an old position it would lose the race to everybody.
    private static final Duration UNTIL_SERVER_ANSWERS = Duration.ofMillis(15);

    /// Every member says that it has stopped, or streams no more, in the middle of a change of
    /// leader. A turn for each would hold up the one for the leader key.
    private static final Duration COALESCING_DELAY = Duration.ofMillis(100);

    private final String prefix;
    final Bytes leader;
    final Bytes initialize;
    public final Bytes config;
    final Bytes history;
    final Bytes status;
    final Bytes sync;
    final Bytes timeline;
    final Bytes failsafe;
    final Bytes failover;
    final Bytes rebuild;
    final Bytes takeover;
    final Bytes restore;
    final Bytes versionChange;
    final Bytes leaders;
    final Bytes configHistory;
    final Bytes nodes;
    final Bytes membershipLock;

    /// Beside the cluster's prefix: every member reads all below it in every turn.
    final Bytes events;

    /// Written with the events and always empty, so that the watch of the prefix hears of them.
    public final Bytes eventsChanged;

    /// The prefix of the records of durable operations. It is outside the cluster's prefix, so the
    /// HA loop does not read the records.
    public final Bytes operationRecords;

    /// The prefix of the records about backups, which is outside the cluster's prefix too.
    public final Bytes backupRecords;

    /// The key of the secret store, which is outside the cluster's prefix too.
    public final Bytes secrets;

    /// The prefix of the unused join tokens, which is outside the cluster's prefix too.
    public final Bytes joinTokens;

    /// The key with the settings that a Helm release has declared, which is outside the prefix too.
    public final Bytes declaredConfig;

    /// The key that lists the dedicated clusters, which is outside the cluster's prefix too.
    public final Bytes dedicatedClusters;

    /// The prefix of the hashes of the access tokens, which is outside the cluster's prefix too.
    public final Bytes accessTokens;

    /// The prefix of the audit log, which is outside the cluster's prefix too.
    public final Bytes auditLog;

    /// The key that lists the applications of the forks, which is outside the cluster's prefix too.
    public final Bytes forkApplications;

    /// The prefix of the locks and runners of durable operations. These small keys exist only while
    /// an operation is active. They are below the cluster's prefix, so its watch reports them.
    public final Bytes activeOperations;

    /// The prefix of the claims to the virtual IP address, which the cluster's watch reports too.
    public final Bytes virtualIp;

    /// The key with the progress of the latest maintenance window.
    public final Bytes maintenance;

    public ClusterKeys(String namespace, String scope) {
        prefix = ("/" + namespace + "/" + scope + "/").replaceAll("/+", "/");
        leader = key("leader");
        initialize = key("initialize");
        config = key("config");
        history = key("history");
        status = key("status");
        sync = key("sync");
        timeline = key("timeline");
        failsafe = key("failsafe");
        failover = key("failover");
        rebuild = key("tamada/rebuild");
        takeover = key(TakeoverCodec.STATE_KEY);
        restore = key("tamada/restore");
        versionChange = key("tamada/upgrade");
        leaders = key("tamada/leaders");
        configHistory = key("tamada/config_history");
        nodes = key(NODES);
        membershipLock = key("tamada/turn");
        eventsChanged = key("tamada/events_changed");
        activeOperations = key(OPERATIONS);
        maintenance = key("tamada/maintenance");
        virtualIp = key(VIRTUAL_IP);
        String sibling = prefix.substring(0, prefix.length() - 1) + OUTSIDE;
        events = Bytes.utf8(sibling + "events");
        operationRecords = Bytes.utf8(sibling + "operations/");
        backupRecords = Bytes.utf8(sibling + "backup/");
        dedicatedClusters = Bytes.utf8(sibling + "clusters");
        forkApplications = Bytes.utf8(sibling + "fork-applications");
        secrets = Bytes.utf8(sibling + "secrets");
        declaredConfig = Bytes.utf8(sibling + "declared");
        joinTokens = Bytes.utf8(sibling + "join/");
        accessTokens = Bytes.utf8(sibling + "access/");
        auditLog = Bytes.utf8(sibling + "audit/");
    }

    /// Returns the keys and the prefixes of the features that are outside the cluster's prefix.
    public List<KeyRange> outside() {
        return Stream.<KeyRange>concat(
                        Stream.of(
                                        events,
                                        secrets,
                                        dedicatedClusters,
                                        forkApplications,
                                        declaredConfig)
                                .map(KeyRange.Key::new),
                        Stream.of(
                                        operationRecords,
                                        backupRecords,
                                        joinTokens,
                                        accessTokens,
                                        auditLog)
                                .map(KeyRange.Prefix::new))
                .toList();
    }

    public boolean isConfig(Bytes key) {
        return key.equals(config);
    }

    public boolean isConfigHistory(Bytes key) {
        return key.equals(configHistory);
    }

    /// Whether the key describes the state of this cluster.
    ///
    /// @param isPrefix whether this must hold for all keys that begin with `key`.
    public boolean isStatus(Bytes key, boolean isPrefix) {
        return key.startsWith(prefix())
                || key.startsWith(operationRecords)
                || (!isPrefix && key.equals(events));
    }

    public Bytes prefix() {
        return Bytes.utf8(prefix);
    }

    KeyRange all() {
        return new KeyRange.Prefix(prefix());
    }

    Bytes member(MemberName name) {
        return key(MEMBERS + name);
    }

    /// The key is not below `members/`, so Patroni and earlier releases do not see it.
    Bytes witness(MemberName name) {
        return key(ClusterViewCodec.WITNESSES + name);
    }

    Bytes pledge(MemberName name) {
        return key(TakeoverCodec.PLEDGE_PREFIX + name);
    }

    Bytes node(NodeId id) {
        return key(NODES + id);
    }

    /// @param name of a member, or of its slot.
    Bytes departed(String name) {
        return key(DEPARTED + SlotName.of(name));
    }

    /// @param machine a node id, or the name of a member that has none.
    Bytes removed(String machine) {
        return key(REMOVED + SlotName.of(machine));
    }

    /// The id in the key of a node's record.
    String nodeOf(Bytes key) {
        return nameOf(key).substring(NODES.length());
    }

    private Bytes key(String name) {
        return Bytes.utf8(prefix + name);
    }

    /// The key without the prefix.
    String nameOf(Bytes key) {
        return key.text().substring(prefix.length());
    }

    /// Whether this change of a key is a reason for `self` to look at the cluster at once. What
    /// moves all the time is not: positions, in `status` or in a member, would make the members
    /// wake each other for ever. Neither is a key that was only moved to another lease.
    ///
    /// @param before the value before the change, null when there was none.
    /// @param after the value after it, null when the key was deleted.
    public boolean wakes(
            MemberName self, Bytes key, @Nullable Bytes before, @Nullable Bytes after) {
        if (!key.startsWith(prefix())) {
            return false;
        }
        String name = nameOf(key);
        return switch (name) {
            case "status",
                    "optime/leader",
                    "failsafe",
                    "timeline",
                    "tamada/leaders",
                    "tamada/config_history",
                    "tamada/maintenance",
                    "tamada/turn" ->
                    false;
            // Written all the time, and of no concern to who leads.
            case String node when node.startsWith(NODES) -> false;
            // A leader arms fast failover again by writing the same value.
            case TakeoverCodec.STATE_KEY -> true;
            case String operation when operation.startsWith(OPERATIONS) -> false;
            case String claim when claim.startsWith(VIRTUAL_IP) -> false;
            case String member when member.startsWith(MEMBERS) ->
                    // One's own record is news only when somebody has deleted it.
                    (!member.equals(MEMBERS + self) || after == null)
                            && (before == null
                                    || after == null
                                    || MemberCodec.differBeyondPositions(before, after));
            case String _ -> before == null || !before.equals(after);
        };
    }

    /// How long a change that [#wakes] may wait for the next turn.
    public Duration wakeDelay(Bytes key, @Nullable Bytes after) {
        if (after == null) {
            return beginsRace(key, after) ? UNTIL_SERVER_ANSWERS : Duration.ZERO;
        }
        return nameOf(key).startsWith(MEMBERS) && !MemberCodec.isServing(after)
                ? COALESCING_DELAY
                : Duration.ZERO;
    }

    /// Whether the leader key is gone by this change.
    public boolean beginsRace(Bytes key, @Nullable Bytes after) {
        return after == null && key.equals(leader);
    }
}
