package io.tamada.features.backup.owner;

import io.tamada.core.wal.Lsn;
import io.tamada.features.api.link.RegionLink;
import io.tamada.features.backup.catalog.Ancestry;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.catalog.WalSegment;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Decides whether a cluster may acquire a repository that has none of its [OwnerTokens]. A copy
/// has the system identifier of its original, so the rules compare the WAL of both.
public final class OwnerRules {

    /// The primary of the cluster that wants to write.
    ///
    /// @param position the end of its WAL, read after the catalog.
    /// @param hasWrittenBefore whether there is evidence that the cluster has used this repository.
    public record Applicant(
            String systemId, Ancestry ancestry, Lsn position, boolean hasWrittenBefore) {}

    private OwnerRules() {}

    private static String advice(RepositoryNumber number) {
        return " Two clusters must never write to one repository. Run %s with another repository or, if the other cluster is permanently stopped, with --take-over."
                .formatted(number.command("backup setup"));
    }

    /// Returns why the record excludes a cluster that does not [own][OwnerTokens#own] it. Returns
    /// null if the repository is a moved or copied one of this cluster, so that the WAL decides.
    public static @Nullable String exclusion(
            RepositoryNumber number, OwnerRecord record, OwnerTokens tokens, String location) {
        return record.clusterId().equals(tokens.clusterId()) && !record.location().equals(location)
                ? null
                : "The repository %s belongs to another cluster, whose member %s last used it at %s.%s"
                        .formatted(location, record.writer(), record.writtenAt(), advice(number));
    }

    /// Returns why the cluster may not acquire a repository that no record excludes it from, or
    /// null if it may.
    public static @Nullable String refusal(
            RepositoryNumber number, Catalog catalog, Applicant cluster, String location) {
        int newest = catalog.newestTimeline();
        String conflict = conflict(catalog, cluster);
        String reason;
        if (!catalog.systemId().equals(cluster.systemId())) {
            reason = "it continues with the system identifier " + catalog.systemId();
        } else if (catalog.archive().timelines().isEmpty()) {
            return null;
        } else if (conflict != null) {
            reason = conflict;
        } else if (!includes(cluster, lastSegment(catalog, newest))) {
            reason =
                    "this cluster has diverged before the end of the archived segment "
                            + lastSegment(catalog, newest);
        } else if (newest == cluster.ancestry().timeline() || cluster.hasWrittenBefore()) {
            return null;
        } else {
            // This is a copy of an original that has archived nothing since the copy was made.
            reason = "this cluster has never written to it";
        }
        return "The repository %s was written by another cluster: %s.%s"
                .formatted(location, reason, advice(number));
    }

    /// Returns why not even a takeover is possible, or null if it is. The WAL of an earlier major
    /// version cannot conflict, because it is continued in a new directory.
    public static @Nullable String takeoverRefusal(
            RepositoryNumber number, Catalog catalog, Applicant cluster, String location) {
        String conflict =
                catalog.systemId().equals(cluster.systemId()) ? conflict(catalog, cluster) : null;
        return conflict == null
                ? null
                : "This cluster cannot take over the repository %s: %s. A restore would return the data of the other cluster. Run %s with another repository."
                        .formatted(location, conflict, number.command("backup setup"));
    }

    /// Returns why the cluster's timeline would not be the newest one in the archive, or why two
    /// different files would have the same name.
    private static @Nullable String conflict(Catalog catalog, Applicant cluster) {
        Ancestry own = cluster.ancestry();
        int highest = catalog.highestKnownTimeline();
        if (highest > own.timeline()) {
            return "the archive has timeline %d, and this cluster is on timeline %d"
                    .formatted(highest, own.timeline());
        }
        List<Ancestry.TimelineFork> forks = own.forks();
        for (int i = 0; i < forks.size(); i++) {
            int timeline = own.childOf(forks.get(i));
            List<Ancestry.TimelineFork> archived = catalog.ancestry(timeline).forks();
            if (!archived.isEmpty() && !point(archived.getLast()).equals(point(forks.get(i)))) {
                return "timeline %d of the archive is not timeline %<d of this cluster"
                        .formatted(timeline);
            }
        }
        return catalog.archive().timelines().contains(own.timeline())
                        && !includes(cluster, lastSegment(catalog, own.timeline()))
                ? "the archive has the segment %s, which this cluster has not written"
                        .formatted(lastSegment(catalog, own.timeline()))
                : null;
    }

    private static Map.Entry<Integer, Lsn> point(Ancestry.TimelineFork fork) {
        return Map.entry(fork.parent(), fork.position());
    }

    private static WalSegment lastSegment(Catalog catalog, int timeline) {
        long size = catalog.segmentSize();
        var runs = catalog.archive().along(new Ancestry(timeline, List.of()), size);
        return new WalSegment(timeline, runs.getLast().last(), size);
    }

    /// Whether the WAL of the cluster includes all of the segment.
    private static boolean includes(Applicant cluster, WalSegment segment) {
        return !segment.end().isAfter(cluster.position())
                && cluster.ancestry().segment(segment.number(), segment.size()).equals(segment);
    }

    /// Whether the repository passes to a region that has been promoted since the other one wrote
    /// the record. The term only increases, so the former owner cannot take it back.
    public static boolean passesTo(@Nullable RegionLink link, @Nullable OwnerRecord record) {
        return link != null
                && record != null
                && link.mayAcceptWrites()
                && record.region().equals(link.identityOf(link.other()))
                && record.regionTerm() < link.term();
    }

    /// Whether a promoted region may inherit a repository that has been unreachable since before
    /// the regions were linked, so that its record names neither of them. The WAL then decides. A
    /// region that has had the repository does not take it back from another cluster.
    public static boolean precedesLink(
            @Nullable RegionLink link, OwnerRecord record, OwnerTokens tokens) {
        return link != null
                && link.mayAcceptWrites()
                && link.term() > 1
                && !record.region().startsWith(link.identityOf(""))
                && tokens.at(record.location()).isEmpty();
    }
}
