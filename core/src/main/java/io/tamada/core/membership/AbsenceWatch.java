package io.tamada.core.membership;

import io.tamada.core.membership.MembershipFacts.Absence;
import io.tamada.core.membership.MembershipFacts.ObservedNode;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Collects what speaks for a node being gone, over hours. Every age is counted here, from
/// what this node has seen itself: clocks of others, and jumps of our own wall clock, do not
/// matter. Time in which nobody watched (a machine asleep, etcd silent) does not count.
public final class AbsenceWatch {

    /// After a longer time without a check, the count starts again.
    private static final Duration MAX_GAP = Duration.ofMinutes(5);

    /// A source has to have left a node out so often, in good answers, and lately.
    private static final int MIN_RESPONSES = 10;

    private final Duration removalDelay;
    private final TreeMap<NodeId, NodeObservation> sightings = new TreeMap<>();
    private @Nullable Monotonic lastCheck;

    public AbsenceWatch(Duration removalDelay) {
        this.removalDelay = removalDelay;
    }

    private static final class NodeObservation {
        private @Nullable NodeRecord last;
        private Monotonic changedAt;
        private @Nullable Monotonic returnedAt;
        private @Nullable Monotonic unreachableSince;
        private List<NodeId> accusers = List.of();
        private final TreeMap<String, Missing> missing = new TreeMap<>();

        NodeObservation(Monotonic changedAt) {
            this.changedAt = changedAt;
        }
    }

    private record Missing(Monotonic since, Monotonic last, int answers) {}

    /// What the sources have said.
    ///
    /// @param places every host at which a node is known to be, with the nodes there.
    /// @param alive the nodes that are healthy now, this one included.
    public void listed(
            List<DiscoveryResult> answers,
            Map<String, Set<NodeId>> places,
            Set<NodeId> alive,
            Monotonic now) {
        for (DiscoveryResult answer : answers) {
            if (!(answer instanceof DiscoveryResult.Listed listed)) {
                continue;
            }
            TreeSet<NodeId> present = new TreeSet<>();
            for (DiscoveryResult.Location location : listed.locations()) {
                present.addAll(places.getOrDefault(location.host(), Collections.emptySortedSet()));
            }
            // A list that contains no live node is no evidence of absence.
            if (present.stream().noneMatch(alive::contains)) {
                continue;
            }
            for (var sighting : sightings.entrySet()) {
                TreeMap<String, Missing> missing = sighting.getValue().missing;
                if (present.contains(sighting.getKey())) {
                    missing.remove(answer.source());
                } else {
                    Missing before = missing.get(answer.source());
                    missing.put(
                            answer.source(),
                            before == null
                                    ? new Missing(now, now, 1)
                                    : new Missing(before.since, now, before.answers + 1));
                }
            }
        }
    }

    /// What the nodes have written of themselves and of each other.
    ///
    /// @param voters whose word counts.
    public void read(List<NodeRecord> records, SortedSet<NodeId> voters, Monotonic now) {
        if (lastCheck != null && lastCheck.until(now).compareTo(MAX_GAP) > 0) {
            sightings.clear();
        }
        lastCheck = now;
        // A record that was there before we looked may be as old as the hills.
        Monotonic assumed = sightings.isEmpty() ? now.minus(MembershipFacts.FRESH) : now;
        TreeSet<NodeId> known = new TreeSet<>();
        for (NodeRecord record : records) {
            known.add(record.id());
            NodeObservation sighting =
                    sightings.computeIfAbsent(record.id(), _ -> new NodeObservation(assumed));
            if (sighting.last != null && !record.equals(sighting.last)) {
                if (sighting.changedAt.until(now).compareTo(MembershipFacts.FRESH) >= 0) {
                    sighting.returnedAt = now;
                }
                sighting.changedAt = now;
            }
            sighting.last = record;
        }
        sightings.keySet().retainAll(known);
        for (var sighting : sightings.entrySet()) {
            judge(sighting.getKey(), sighting.getValue(), records, voters, now);
        }
    }

    private void judge(
            NodeId node,
            NodeObservation sighting,
            List<NodeRecord> records,
            SortedSet<NodeId> voters,
            Monotonic now) {
        List<NodeId> accusers = new ArrayList<>();
        for (NodeRecord record : records) {
            if (voters.contains(record.id())
                    && !record.id().equals(node)
                    && unreachableFor(record.id(), now).compareTo(MembershipFacts.FRESH) < 0
                    && record.unreachable().stream().anyMatch(other -> other.id().equals(node))) {
                accusers.add(record.id());
            }
        }
        sighting.accusers = accusers;
        if (accusers.size() <= voters.size() / 2) {
            sighting.unreachableSince = null;
        } else if (sighting.unreachableSince == null) {
            sighting.unreachableSince = now;
        }
    }

    private Duration unreachableFor(NodeId node, Monotonic now) {
        NodeObservation sighting = sightings.get(node);
        return sighting == null ? Duration.ZERO : sighting.changedAt.until(now);
    }

    /// Returns when the node last wrote its record after a silence; null if it has not done so.
    public @Nullable Monotonic returnedAt(NodeId node) {
        NodeObservation sighting = sightings.get(node);
        return sighting == null ? null : sighting.returnedAt;
    }

    public ObservedNode absence(NodeRecord record, Monotonic now) {
        NodeObservation sighting = sightings.get(record.id());
        if (sighting == null) {
            return new ObservedNode(record, Duration.ZERO, Absence.NONE);
        }
        List<String> sources = new ArrayList<>();
        for (var missing : sighting.missing.entrySet()) {
            Missing seen = missing.getValue();
            if (seen.answers >= MIN_RESPONSES
                    && seen.since.until(now).compareTo(removalDelay) >= 0
                    && seen.last.until(now).compareTo(MAX_GAP) < 0) {
                sources.add(missing.getKey());
            }
        }
        Duration unreachable =
                sighting.unreachableSince == null
                        ? Duration.ZERO
                        : sighting.unreachableSince.until(now);
        return new ObservedNode(
                record,
                sighting.changedAt.until(now),
                new Absence(sources, sighting.accusers, unreachable));
    }
}
