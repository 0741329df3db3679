package io.tamada.dcs;

import io.tamada.core.membership.EtcdMember;
import io.tamada.core.port.EtcdCluster;
import io.tamada.core.port.EtcdCluster.EtcdMemberStatus;
import io.tamada.core.port.EtcdCluster.EtcdResult;
import io.tamada.core.port.EtcdCluster.Members;
import io.tamada.dcs.EtcdMaintenance.Alarm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reclaims the space of old revisions, and clears etcd's `NOSPACE` alarm, under which etcd rejects
/// every write. Only one node does this at a time, and never for an external etcd. etcd compacts
/// its history itself (`--auto-compaction-retention`).
public final class EtcdSpaceReclaimer {

    private static final Logger LOG = LoggerFactory.getLogger(EtcdSpaceReclaimer.class);

    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration DEFRAGMENTATION_TIMEOUT = Duration.ofMinutes(1);

    /// A defragmentation leaves this much space for PostgreSQL, which may share the disk.
    private static final long RESERVE_BYTES = 64L << 20;

    private final EtcdCluster cluster;
    private final EtcdMaintenance maintenance;
    private final long worthBytes;
    private final int snapshotCount;
    private final Function<String, @Nullable Long> freeBytes;

    /// The members that were defragmented since etcd is full.
    private final Set<Long> relieved = new HashSet<>();

    /// The size of the largest database of a voting member since etcd is full.
    private long fullBytes;

    private boolean urgent;

    /// Creates the reclaimer.
    ///
    /// @param worthBytes a member is defragmented when this many bytes, and more than half of its
    ///     database, are unused.
    /// @param snapshotCount the number of Raft entries after which etcd takes a snapshot.
    /// @param freeBytes returns the free disk space of the member with a name; null if unknown.
    public EtcdSpaceReclaimer(
            EtcdCluster cluster,
            EtcdMaintenance maintenance,
            long worthBytes,
            int snapshotCount,
            Function<String, @Nullable Long> freeBytes) {
        this.cluster = cluster;
        this.maintenance = maintenance;
        this.worthBytes = worthBytes;
        this.snapshotCount = snapshotCount;
        this.freeBytes = freeBytes;
    }

    private record Database(EtcdMember member, String url, EtcdMemberStatus status) {
        long bytes() {
            return status.databaseBytes();
        }

        long waste() {
            return bytes() - status.usedBytes();
        }

        boolean leads() {
            return status.leaderId() == member.id();
        }
    }

    /// Whether the next step should follow soon even if the last one has done nothing. That is so
    /// while etcd is full, unless a defragmentation has failed or lacks disk space.
    public boolean isUrgent() {
        return urgent;
    }

    /// Takes at most one step. It does nothing while a member is unreachable, because a member
    /// cannot serve requests while it is defragmented.
    ///
    /// @return what was done; null if nothing needs to be done or can be done.
    public @Nullable String step() {
        if (!(maintenance.alarms(TIMEOUT) instanceof EtcdResult.Done<List<Alarm>>(var alarms))) {
            return null;
        }
        boolean isFull = alarms.stream().anyMatch(alarm -> alarm.kind().equals("NOSPACE"));
        urgent = isFull;
        List<Database> all = inspect();
        if (all == null) {
            return null;
        }
        List<Database> voters = all.stream().filter(d -> !d.member().learner()).toList();
        if (!isFull) {
            relieved.clear();
            fullBytes = 0;
            return relieve(
                    voters.stream()
                            .filter(d -> d.waste() > worthBytes && d.waste() * 2 > d.bytes())
                            .filter(d -> hasRoom(d, d.status().usedBytes()))
                            .toList(),
                    voters);
        }
        fullBytes = Math.max(fullBytes, voters.stream().mapToLong(Database::bytes).max().orElse(0));
        if (relieved.isEmpty() && !compact(voters)) {
            return null;
        }
        // Space that a compaction has freed is not reported at once, so every member is
        // defragmented.
        List<Database> left =
                voters.stream().filter(d -> !relieved.contains(d.member().id())).toList();
        // The reported size of the data is outdated too, so only the reserve is required.
        if (!left.isEmpty()) {
            return relieve(left.stream().filter(d -> hasRoom(d, 0)).toList(), voters);
        }
        if (voters.size() < all.size() && !passFirstSnapshot(voters)) {
            return null;
        }
        // The learners come last, because one that joined earlier would copy a full database.
        for (Database learner : all) {
            if (learner.member().learner() && mayBeFull(learner, voters) && !remove(learner)) {
                return null;
            }
        }
        return disarm(alarms);
    }

    /// A defragmentation copies the data, and some versions of etcd crash if the disk fills up.
    private boolean hasRoom(Database database, long copyBytes) {
        Long free = freeBytes.apply(database.member().name());
        if (free == null || free >= copyBytes + RESERVE_BYTES) {
            return true;
        }
        LOG.warn(
                "etcd's database at {} is not defragmented, because that needs {} MB of disk space"
                        + " and {} MB are free",
                database.url(),
                (copyBytes + RESERVE_BYTES) >> 20,
                free >> 20);
        urgent = false;
        return false;
    }

    /// Discards the history, and waits for each member. The members compact independently, and one
    /// that is defragmented before it has finished stays full.
    private boolean compact(List<Database> voters) {
        long revision = voters.stream().mapToLong(d -> d.status().revision()).min().orElse(0);
        for (Database voter : voters) {
            // A refusal means that there is no older revision.
            if (maintenance.compact(voter.url(), revision, DEFRAGMENTATION_TIMEOUT)
                    instanceof EtcdResult.Unknown<Boolean>(var reason)) {
                LOG.warn("etcd is out of space, and has not confirmed a compaction: {}", reason);
                return false;
            }
        }
        return true;
    }

    /// Until etcd has taken its first snapshot, a learner joins by replaying every write, and fills
    /// its database again. etcd has no request for a snapshot, so its Raft log is extended with
    /// requests for the alarms, which change nothing.
    private boolean passFirstSnapshot(List<Database> voters) {
        long index = voters.stream().mapToLong(d -> d.status().raftIndex()).min().orElse(0);
        for (; index <= snapshotCount; index++) {
            if (!(maintenance.alarms(TIMEOUT) instanceof EtcdResult.Done)) {
                return false;
            }
        }
        return true;
    }

    /// A learner that lags has yet to receive the writes that have filled the other members.
    private boolean mayBeFull(Database learner, List<Database> voters) {
        return learner.bytes() * 2 > fullBytes
                || voters.stream()
                        .allMatch(d -> d.status().revision() > learner.status().revision());
    }

    /// Removes a learner. etcd cannot defragment a learner, and a full one raises the alarm again
    /// at the next write. The learner joins again with the compacted data, and no vote is lost in
    /// the meantime.
    private boolean remove(Database learner) {
        if (!(cluster.remove(learner.member().id(), TIMEOUT) instanceof EtcdResult.Done)) {
            return false;
        }
        LOG.warn(
                "etcd is out of space; its learner at {} was removed and will join again",
                learner.url());
        return true;
    }

    /// Returns the members' databases, or null while a member is unreachable or has not started.
    private @Nullable List<Database> inspect() {
        if (!(cluster.members(TIMEOUT) instanceof EtcdResult.Done<Members>(Members members))) {
            return null;
        }
        List<Database> all = new ArrayList<>();
        for (EtcdMember member : members.members()) {
            String url = member.clientUrls().isEmpty() ? "" : member.clientUrls().getFirst();
            if (url.isEmpty()
                    || !(cluster.status(url, TIMEOUT)
                            instanceof
                            EtcdResult.Done<EtcdMemberStatus>(EtcdMemberStatus status))) {
                return null;
            }
            all.add(new Database(member, url, status));
        }
        return all;
    }

    /// Defragments one of these databases. The etcd leader comes last, and its leadership is moved
    /// first unless there is no other voting member.
    private @Nullable String relieve(List<Database> wasteful, List<Database> voters) {
        for (Database database : wasteful) {
            if (!database.leads()) {
                return defragment(database);
            }
        }
        if (wasteful.isEmpty()) {
            return null;
        }
        Database leader = wasteful.getFirst();
        return voters.size() > 1 ? moveFrom(leader, voters) : defragment(leader);
    }

    private @Nullable String defragment(Database database) {
        EtcdResult<Boolean> response =
                maintenance.defragment(database.url(), DEFRAGMENTATION_TIMEOUT);
        String done = "defragmented etcd's database at " + database.url();
        if (!(response instanceof EtcdResult.Done)) {
            LOG.warn("etcd's database at {} was not defragmented: {}", database.url(), response);
            urgent = false;
            return null;
        }
        relieved.add(database.member().id());
        LOG.info("{}", done);
        return done;
    }

    private @Nullable String moveFrom(Database leader, List<Database> voters) {
        for (Database other : voters) {
            if (!other.leads()) {
                EtcdResult<Void> response =
                        cluster.moveLeader(leader.url(), other.member().id(), TIMEOUT);
                return response instanceof EtcdResult.Done
                        ? "moved the etcd leadership away from " + leader.url()
                        : null;
            }
        }
        return null;
    }

    /// Disarms all alarms at once, because every member that rejected a write has raised its own.
    private @Nullable String disarm(List<Alarm> alarms) {
        for (Alarm alarm : alarms) {
            if (alarm.kind().equals("NOSPACE")
                    && !(maintenance.disarm(alarm, TIMEOUT) instanceof EtcdResult.Done)) {
                return null;
            }
        }
        relieved.clear();
        LOG.warn("etcd was out of space (NOSPACE) and has free space again");
        return "disarmed NOSPACE";
    }
}
