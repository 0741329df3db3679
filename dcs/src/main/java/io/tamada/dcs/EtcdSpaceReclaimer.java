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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives the space of old revisions back, and takes etcd out of `NOSPACE`, in which it refuses
/// every write. Only one node does this at a time, an etcd of others is none of our business, and
/// the history itself is dropped by etcd (`--auto-compaction-retention`).
public final class EtcdSpaceReclaimer {

    private static final Logger LOG = LoggerFactory.getLogger(EtcdSpaceReclaimer.class);

    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration DEFRAGMENTATION_TIMEOUT = Duration.ofMinutes(1);

    private final EtcdCluster cluster;
    private final EtcdMaintenance maintenance;
    private final long worthBytes;

    /// The members that were defragmented since etcd is full.
    private final Set<Long> relieved = new HashSet<>();

    /// @param worthBytes a member is defragmented when so much, and more than half of its
    ///     database, holds nothing.
    public EtcdSpaceReclaimer(EtcdCluster cluster, EtcdMaintenance maintenance, long worthBytes) {
        this.cluster = cluster;
        this.maintenance = maintenance;
        this.worthBytes = worthBytes;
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

    /// Does one thing at most, and nothing while a member is missing: the one at work serves nobody
    /// for a while.
    ///
    /// @return what was done; null when nothing is to be done, or can be.
    public @Nullable String step() {
        List<Database> all = inspect();
        if (all == null
                || !(maintenance.alarms(TIMEOUT)
                        instanceof EtcdResult.Done<List<Alarm>>(var alarms))) {
            return null;
        }
        boolean isFull = alarms.stream().anyMatch(alarm -> alarm.kind().equals("NOSPACE"));
        List<Database> voters = all.stream().filter(d -> !d.member().learner()).toList();
        if (!isFull) {
            relieved.clear();
            return relieve(
                    voters.stream()
                            .filter(d -> d.waste() > worthBytes && d.waste() * 2 > d.bytes())
                            .toList(),
                    voters);
        }
        if (relieved.isEmpty()) {
            // Refused when there is nothing older.
            long revision = all.stream().mapToLong(d -> d.status().revision()).min().orElse(0);
            EtcdResult<Boolean> _ = maintenance.compact(revision, TIMEOUT);
            for (Database learner : all) {
                if (learner.member().learner() && isAsLargeAs(voters, learner)) {
                    return remove(learner);
                }
            }
        }
        // Space that a compaction has freed is not counted at once: everybody has a turn.
        List<Database> left =
                voters.stream().filter(d -> !relieved.contains(d.member().id())).toList();
        return left.isEmpty() ? disarm(alarms) : relieve(left, voters);
    }

    /// One that has come since the others were defragmented is small.
    private static boolean isAsLargeAs(List<Database> voters, Database learner) {
        long largest = voters.stream().mapToLong(d -> d.bytes()).max().orElse(0);
        return learner.bytes() * 2 > largest;
    }

    /// etcd defragments no learner, and a full one raises the alarm again at the next write.
    /// Removed it joins anew, with what is left of the data; it has no vote that would be missed.
    private @Nullable String remove(Database learner) {
        if (!(cluster.remove(learner.member().id(), TIMEOUT) instanceof EtcdResult.Done)) {
            return null;
        }
        LOG.warn("etcd is full; its learner at {} was removed, to join anew", learner.url());
        return "removed the learner at " + learner.url();
    }

    /// Null while a member does not answer, or has yet to begin.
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

    /// One of these, the leader last, and not while it leads, unless there is no other voter.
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
                        ? "moved etcd's leadership away from " + leader.url()
                        : null;
            }
        }
        return null;
    }

    /// All of them at once: every member that refused a write has raised its own.
    private @Nullable String disarm(List<Alarm> alarms) {
        for (Alarm alarm : alarms) {
            if (alarm.kind().equals("NOSPACE")
                    && !(maintenance.disarm(alarm, TIMEOUT) instanceof EtcdResult.Done)) {
                return null;
            }
        }
        relieved.clear();
        LOG.warn("etcd was out of space (NOSPACE) and has room again");
        return "disarmed NOSPACE";
    }
}
