package io.tamada.features.health;

import io.tamada.features.api.Diagnosis.Grade;
import io.tamada.features.health.HealthReport.HealthFinding;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The four metrics of an etcd member that the agent exports.
///
/// @param fsyncBuckets the cumulative counts of the histogram, by upper bound in seconds.
record EtcdSample(
        boolean hasLeader,
        double leaderChanges,
        double proposalsCommitted,
        NavigableMap<Double, Long> fsyncBuckets,
        double fsyncSeconds) {

    static final String HAS_LEADER = "etcd_server_has_leader";
    static final String LEADER_CHANGES = "etcd_server_leader_changes_seen";
    static final String PROPOSALS = "etcd_server_proposals_committed";
    static final String FSYNC = "etcd_disk_wal_fsync_duration_seconds";

    private static final int MAX_LEADER_CHANGES = 3;
    private static final double SLOW_FSYNC_SECONDS = 0.5;

    /// An idle etcd flushes so rarely that one stall of the disk would exceed 1%.
    private static final int MIN_SLOW_FSYNCS = 5;

    /// Returns null if the text lacks one of the metrics.
    static @Nullable EtcdSample parse(String text) {
        Map<String, Double> values = new HashMap<>();
        NavigableMap<Double, Long> buckets = new TreeMap<>();
        String bucket = FSYNC + "_bucket{le=\"";
        try {
            for (String line :
                    text.lines()
                            .filter(it -> it.startsWith("etcd_server_") || it.startsWith(FSYNC))
                            .toList()) {
                int space = line.lastIndexOf(' ');
                double value = number(line.substring(space + 1));
                if (line.startsWith(bucket)) {
                    buckets.put(
                            number(line.substring(bucket.length(), line.lastIndexOf('"'))),
                            (long) value);
                } else {
                    values.put(line.substring(0, space), value);
                }
            }
        } catch (NumberFormatException | IndexOutOfBoundsException _) {
            return null;
        }
        Double leader = values.get(HAS_LEADER);
        Double changes = values.get(LEADER_CHANGES + "_total");
        Double proposals = values.get(PROPOSALS + "_total");
        Double seconds = values.get(FSYNC + "_sum");
        return leader == null
                        || changes == null
                        || proposals == null
                        || seconds == null
                        || !buckets.containsKey(Double.POSITIVE_INFINITY)
                ? null
                : new EtcdSample(leader > 0, changes, proposals, buckets, seconds);
    }

    private static double number(String text) {
        return text.equals("+Inf") ? Double.POSITIVE_INFINITY : Double.parseDouble(text);
    }

    long fsyncs() {
        return fsyncBuckets.lastEntry().getValue();
    }

    /// Judges what has happened since an earlier sample of the same process.
    HealthFinding finding(EtcdSample earlier) {
        if (!hasLeader) {
            return HealthFinding.problem(
                    "etcd",
                    Grade.FAIL,
                    "this node's etcd member has no leader",
                    "make sure that a majority of the nodes are running and can reach each other");
        }
        long changes = (long) (leaderChanges - earlier.leaderChanges);
        long syncs = fsyncs() - earlier.fsyncs();
        double limit = Objects.requireNonNull(fsyncBuckets.ceilingKey(SLOW_FSYNC_SECONDS));
        long slow =
                syncs
                        - (fsyncBuckets.getOrDefault(limit, 0L)
                                - earlier.fsyncBuckets.getOrDefault(limit, 0L));
        if (slow >= MIN_SLOW_FSYNCS && slow * 100 > syncs) {
            return HealthFinding.problem(
                    "etcd",
                    Grade.WARN,
                    "%d of %d recent WAL flushes of etcd took more than 0.5 s"
                            .formatted(slow, syncs),
                    "reduce the load on the disk, or give etcd a faster one, because slow flushes delay the renewal of the leader's lease");
        } else if (changes > MAX_LEADER_CHANGES) {
            return HealthFinding.problem(
                    "etcd",
                    Grade.WARN,
                    "etcd has changed its leader %d times within 15 minutes".formatted(changes),
                    "check the network between the nodes, and their processors and disks for overload");
        }
        return HealthFinding.ok(
                "etcd",
                String.format(
                        Locale.ROOT,
                        "has a leader and has committed %,d proposals; recent leader changes: %d; slow WAL flushes: %d of %d",
                        (long) proposalsCommitted,
                        changes,
                        slow,
                        syncs));
    }
}
