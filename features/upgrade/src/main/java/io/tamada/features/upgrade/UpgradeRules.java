package io.tamada.features.upgrade;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.VersionChange;
import io.tamada.core.wal.Timeline;
import io.tamada.features.operations.model.Admission;
import io.tamada.features.operations.model.ResourceClaims;
import io.tamada.platform.dependency.ClusterResource;
import io.tamada.platform.dependency.Dependencies;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Decides from the state of the cluster whether and how it can be upgraded in place.
final class UpgradeRules {
    static final Duration SHORT_TIMEOUT = Duration.ofMinutes(2);
    static final Duration LONG_TIMEOUT = Duration.ofDays(7);

    /// The distance between the timelines of two versions in one archive.
    private static final int TIMELINE_GAP = 20;

    /// The claims of an upgrade in place and of its rollback.
    static final ResourceClaims CLAIMS =
            ResourceClaims.replacing(
                    ClusterResource.MAJOR_VERSION,
                    ClusterResource.DATA,
                    ClusterResource.SERVERS,
                    ClusterResource.REPOSITORY,
                    ClusterResource.UPGRADE_FILES);

    private UpgradeRules() {}

    /// Returns the timeline on which the new version continues an archive that Tamada does not
    /// manage. On the first timeline, it would read and overwrite the history files of the old
    /// version. PostgreSQL searches for the latest timeline only up to the first missing number, so
    /// the gap also hides the new files from a restore of the old version, and from a rollback.
    static Timeline timelineInOwnArchive(ClusterView view) {
        VersionChange earlier = view.versionChange();
        // An upgrade that was rolled back has used the first number.
        int gaps = earlier != null && earlier.isRollback() ? 2 : 1;
        return new Timeline(view.history().current().id() + gaps * TIMELINE_GAP);
    }

    /// Whether the member that had the only copy of the present version is down, and no member that
    /// is up has received that data.
    static boolean isDataLost(ClusterView view, Map<String, MemberUpgradeReport> reports) {
        VersionChange change = view.versionChange();
        return change != null
                && change.keeper() != null
                && view.leader() == null
                && view.member(change.source()) == null
                && view.members().stream()
                        .map(member -> reports.get(member.name().value()))
                        .allMatch(report ->
                                report != null && !change.system().value().equals(report.system()));
    }

    /// Returns why the servers cannot be stopped for a change of the version, or null.
    static @Nullable String obstacle(ClusterView view) {
        String tie = tieToAnotherCluster(view);
        return tie == null ? obstacleToAnyMethod(view) : tie;
    }

    /// Returns how a change of the version in place would break another cluster, or null.
    static @Nullable String tieToAnotherCluster(ClusterView view) {
        return Admission.obstacle(
                CLAIMS, view, "The cluster cannot change its major version in place");
    }

    /// Returns why not even the checks can run, or null.
    static @Nullable String obstacleToAnyMethod(ClusterView view) {
        ClusterConfig config = view.config();
        if (config != null && config.standbyCluster()) {
            return Objects.requireNonNullElse(
                    Dependencies.of(view)
                            .conflict(
                                    ClusterResource.MAJOR_VERSION,
                                    "The cluster cannot be upgraded"),
                    "A standby cluster cannot be upgraded, because it follows another cluster.");
        } else if (config != null && config.pause()) {
            return "The cluster is paused. Run tamada cluster resume first.";
        }
        List<String> foreign = view.memberNames(member -> !member.isTamada());
        return foreign.isEmpty()
                ? null
                : "%s runs Patroni, which could promote the data of the former version. Replace it with Tamada first."
                        .formatted(foreign.getFirst());
    }

    /// Returns the standbys that are expected to stream from the primary, but do not yet.
    static List<String> rejoining(ClusterView view) {
        return view.memberNames(member ->
                !member.equals(view.leaderMember())
                        && !member.tags().noStream()
                        && !member.hasGivenUpRejoining()
                        && !member.isStreaming());
    }

    /// Returns the standbys that could keep their data for a rollback, and become the primary then.
    static List<String> keepers(
            ClusterView view, Map<String, MemberUpgradeReport> reports, long bytes) {
        return view.memberNames(member -> {
            MemberUpgradeReport report = reports.get(member.name().value());
            return !member.equals(view.leaderMember())
                    && member.isStreaming()
                    && !member.tags().neverLeads()
                    && report != null
                    && hasSpace(report, bytes);
        });
    }

    static boolean hasSpace(MemberUpgradeReport report, long bytes) {
        return report.freeBytes() > bytes + bytes / 10;
    }
}
