package io.tamada.features.clusters.inventory;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.tamada.command.PortBlock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The dedicated clusters of a host cluster, as one etcd key stores them.
///
/// A machine deletes a cluster's data only if the cluster's ID is listed in `destroyed`. A record
/// that is merely missing, for example after the loss of etcd, deletes nothing.
///
/// @param format the version of this document, which is derived from its contents. A release that
///     knows only version 1 would forget the origins of the clusters, and refuses version 2.
/// @param releasedSlots the slots of former followers that their sources have yet to remove.
@RecordBuilder
public record ClusterInventory(
        int format,
        List<DedicatedCluster> clusters,
        List<DestroyedCluster> destroyed,
        List<ReleasedSlot> releasedSlots)
        implements ClusterInventoryBuilder.With {

    public static final int FORMAT = 2;
    public static final int MAX_CLUSTERS = 100;
    public static final ClusterInventory EMPTY =
            new ClusterInventory(FORMAT, List.of(), List.of(), List.of());

    /// This many destroyed clusters are remembered for machines that were down, in addition to
    /// those with backups.
    private static final int MAX_DESTROYED = 500;

    /// @param backupLocation the repository that is to be removed; empty if there is none.
    public record DestroyedCluster(
            String name,
            String id,
            Instant destroyedAt,
            String backupLocation,
            Instant backupsUntil) {

        private DestroyedCluster withoutBackups() {
            return new DestroyedCluster(name, id, destroyedAt, "", backupsUntil);
        }
    }

    public record ReleasedSlot(String source, String slot) {}

    public ClusterInventory {
        // A document without this list is damaged.
        Objects.requireNonNull(destroyed);
        releasedSlots = Objects.requireNonNullElse(releasedSlots, List.of());
        boolean hasOrigins = clusters.stream().anyMatch(it -> it.origin() != null);
        format = hasOrigins || !releasedSlots.isEmpty() ? FORMAT : 1;
    }

    public @Nullable DedicatedCluster find(String name) {
        return clusters.stream().filter(it -> it.name().equals(name)).findFirst().orElse(null);
    }

    public boolean isDestroyed(String id) {
        return destroyed.stream().anyMatch(it -> it.id().equals(id));
    }

    /// Returns the destroyed clusters whose backups are still kept.
    public List<DestroyedCluster> withKeptBackups() {
        return destroyed.stream().filter(it -> !it.backupLocation().isEmpty()).toList();
    }

    public boolean reserves(PortBlock ports) {
        return clusters.stream().anyMatch(it -> it.ports().overlaps(ports));
    }

    /// Adds a cluster, unless it was destroyed, or its name or its ports are in use.
    public ClusterInventory with(DedicatedCluster cluster) {
        return find(cluster.name()) != null
                        || isDestroyed(cluster.id())
                        || reserves(cluster.ports())
                ? this
                : withClusters(Stream.concat(clusters.stream(), Stream.of(cluster)).toList());
    }

    public ClusterInventory changed(String id, UnaryOperator<DedicatedCluster> change) {
        return withClusters(
                clusters.stream().map(it -> it.id().equals(id) ? change.apply(it) : it).toList());
    }

    /// Replaces the machines of one cluster that have left the host, preferring idle machines.
    public ClusterInventory withMachinesReplaced(
            String id, Set<String> machines, List<String> running) {
        return changed(id, cluster -> cluster.placedOn(machines, leastLoadedFirst(running)));
    }

    public ClusterInventory destroying(String id, Instant now, Duration backupRetention) {
        List<DestroyedCluster> all = new ArrayList<>(destroyed);
        List<DedicatedCluster> remaining = new ArrayList<>();
        for (DedicatedCluster cluster : clusters) {
            if (cluster.id().equals(id)) {
                all.add(
                        new DestroyedCluster(
                                cluster.name(),
                                id,
                                now,
                                cluster.backupLocation(),
                                now.plus(backupRetention)));
            } else {
                remaining.add(cluster);
            }
        }
        all.subList(0, Math.max(0, all.size() - MAX_DESTROYED))
                .removeIf(it -> it.backupLocation().isEmpty());
        return new ClusterInventory(format, remaining, all, releasing(id));
    }

    /// Adds the destroyed clusters that this inventory does not know.
    public ClusterInventory remembering(List<DestroyedCluster> known) {
        Stream<DestroyedCluster> lost = known.stream().filter(it -> !isDestroyed(it.id()));
        return withDestroyed(Stream.concat(lost, destroyed.stream()).toList());
    }

    public ClusterInventory withoutBackupsOf(String id) {
        return withDestroyed(
                destroyed.stream()
                        .map(it -> it.id().equals(id) ? it.withoutBackups() : it)
                        .toList());
    }

    /// Returns the names of the clusters that follow the source, or are being copied from it.
    public List<String> dependentsOf(String source) {
        return clusters.stream()
                .filter(it -> it.dependsOn(source))
                .map(DedicatedCluster::name)
                .toList();
    }

    /// Makes a follower an independent cluster, and releases its slot.
    public ClusterInventory unfollowing(String id) {
        ClusterInventory after =
                changed(
                        id,
                        it ->
                                it.followed() == null
                                        ? it
                                        : it.withOrigin(ClusterOrigin::unfollowed));
        return after.withReleasedSlots(releasing(id));
    }

    /// Returns the released slots, including that of this cluster if it is a follower.
    private List<ReleasedSlot> releasing(String id) {
        List<ReleasedSlot> all = new ArrayList<>(releasedSlots);
        for (DedicatedCluster cluster : clusters) {
            String source = cluster.followed();
            if (source != null && cluster.id().equals(id)) {
                all.add(new ReleasedSlot(source, cluster.slot()));
            }
        }
        return all;
    }

    public ClusterInventory without(ReleasedSlot removed) {
        return withReleasedSlots(releasedSlots.stream().filter(it -> !it.equals(removed)).toList());
    }

    /// Sorts machines so that those with the fewest clusters come first.
    public List<String> leastLoadedFirst(Collection<String> machines) {
        return machines.stream()
                .sorted(
                        Comparator.comparingLong(this::load)
                                .thenComparing(Comparator.naturalOrder()))
                .toList();
    }

    /// A first node counts twice, because it becomes the primary.
    private long load(String machine) {
        return clusters.stream().filter(it -> it.nodes().contains(machine)).count()
                + clusters.stream().filter(it -> it.nodes().getFirst().equals(machine)).count();
    }
}
