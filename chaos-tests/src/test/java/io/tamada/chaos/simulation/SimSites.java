package io.tamada.chaos.simulation;

import io.tamada.core.cluster.SiteSettings;
import io.tamada.core.cluster.SynchronousMode;
import io.tamada.core.wal.Lsn;
import io.tamada.dcs.kv.Bytes;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// The sites of the members, and the promise that a strictly synchronous commit is in two of them.
final class SimSites {

    /// These faults erase what the cluster knows of its sites, or change what it was asked for.
    static final Set<FaultKind> END_THE_PROMISE =
            Set.of(
                    FaultKind.ETCD_WIPED,
                    FaultKind.ETCD_RESTORED,
                    FaultKind.STATUS_KEY_DELETED,
                    FaultKind.CONFIG_KEY_DELETED,
                    FaultKind.SYNC_SETTINGS_CHANGED,
                    FaultKind.TAGS_CHANGED);

    /// A member with a hyphen has no site, like one of an earlier release.
    private static final List<String> LAYOUTS =
            List.of("abcab", "abcba", "aabbc", "abbca", "aaabc", "abaab", "ab-ab");

    private final SimWorld world;
    private final String layout;
    private final String preferred;

    /// The promise begins when the `sync` key first names two sites.
    private boolean hasNamedTwoSites;

    SimSites(SimWorld world) {
        this.world = world;
        var random = new SplittableRandom(world.options().cluster().tagSeed());
        this.layout =
                world.options().sites() ? LAYOUTS.get(random.nextInt(LAYOUTS.size())) : "-----";
        this.preferred = world.options().sites() && random.nextBoolean() ? "b" : "";
        if (world.options().sites()) {
            world.etcd().watch(changes -> changes.forEach(this::note));
        }
    }

    @Nullable String of(Node node) {
        char site = layout.charAt(node.index() % layout.length());
        return site == '-' ? null : String.valueOf(site);
    }

    /// Returns the node and the others in its site.
    List<Node> around(Node node) {
        return world.nodes().stream().filter(it -> Objects.equals(of(it), of(node))).toList();
    }

    boolean isPreferred(Node node) {
        return preferred.equals(of(node));
    }

    SiteSettings settings() {
        return new SiteSettings(
                world.mutation() != Mutation.LOCAL_COMMITS_SUFFICE,
                preferred.isEmpty() || world.mutation() == Mutation.PREFERRED_SITES_UNREAD
                        ? List.of()
                        : List.of(preferred));
    }

    private void note(SimEtcd.Change change) {
        Bytes value = change.after();
        if (value != null && change.key().equals(SimLedger.SYNC)) {
            long named =
                    world.nodes().stream()
                            .filter(it -> value.text().contains(it.name()))
                            .map(this::of)
                            .distinct()
                            .count();
            hasNamedTwoSites |= named > 1;
        }
    }

    private boolean isPromised() {
        Options.Cluster cluster = world.options().cluster();
        return hasNamedTwoSites
                && cluster.strict()
                && cluster.tagging() == Tagging.NONE
                && cluster.synchronousMode() != SynchronousMode.OFF
                && world.nodes().stream().allMatch(it -> of(it) != null)
                && Collections.disjoint(END_THE_PROMISE, world.report().faults.keySet());
    }

    /// Judges a commit that the primary is about to acknowledge.
    void judge(SimInstance primary, long endLsn) {
        if (!isPromised()) {
            return;
        }
        List<Node> local = around(world.node(primary.name));
        boolean isElsewhere =
                world.nodes().stream()
                        .filter(it -> !local.contains(it))
                        .map(Node::instance)
                        .anyMatch(
                                it -> it.branch() == primary.branch() && it.flushedLsn() >= endLsn);
        if (isElsewhere) {
            world.report().commitsInTwoSites++;
        } else {
            world.violation(
                    Violation.Kind.COMMIT_IN_ONE_SITE,
                    "%s acknowledges %s, which no other site has"
                            .formatted(primary.name, new Lsn(endLsn)));
        }
    }
}
