package io.tamada.features.backup.inplace;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.RestoreBarrier;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.MemberState;
import io.tamada.core.wal.Timeline;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.settings.BackupSettings;
import io.tamada.features.operations.model.Admission;
import io.tamada.features.operations.model.ResourceClaims;
import io.tamada.platform.dependency.ClusterResource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides from the state in etcd whether and where a cluster can be restored in place.
public final class InPlaceRules {

    static final ResourceClaims CLAIMS =
            ResourceClaims.replacing(
                    ClusterResource.DATA, ClusterResource.SERVERS, ClusterResource.REPOSITORY);

    private InPlaceRules() {}

    /// Returns why no member can restore the cluster now, or null if there is no such reason.
    static @Nullable String obstacle(RepositoryNumber number, ClusterView view) {
        ClusterConfig config = view.config();
        if (config == null || BackupSettings.of(config).repository() == null) {
            return number.notConfigured();
        } else if (config.standbyCluster()) {
            return "A standby cluster cannot be restored in place, because it follows another cluster.";
        } else if (config.pause()) {
            return "The cluster is paused. Run tamada cluster resume before you restore it.";
        }
        String conflict =
                Admission.obstacle(CLAIMS, view, "The cluster cannot be restored in place");
        if (conflict != null) {
            return conflict;
        }
        return view.members().stream()
                .filter(member -> !member.isTamada())
                .map(member ->
                        "%s runs Patroni, which could promote the data that the restore discards. Replace it with Tamada first."
                                .formatted(member.name()))
                .findFirst()
                .orElse(null);
    }

    /// Returns the member that restores the backup, or null if there is none.
    public static @Nullable Member restoringMember(ClusterView view) {
        if (isStranded(view)) {
            return view.members().stream()
                    .filter(member -> member.role() == MemberRole.REPLICA)
                    .filter(member -> !member.tags().neverLeads())
                    .findFirst()
                    .orElse(null);
        }
        return view.runningPrimary();
    }

    /// Whether the cluster has lost the only member with the data of an earlier restore. No other
    /// member can be elected then, and repeating the restore is the way to get a primary.
    static boolean isStranded(ClusterView view) {
        RestoreBarrier barrier = view.restore();
        return view.leader() == null
                && barrier.minimumTimeline().isAfter(Timeline.FIRST)
                && view.members().stream()
                        .allMatch(it -> it.timeline() == null || barrier.excludes(it.timeline()));
    }

    /// Returns a timeline whose number no member and no file in the archive has used or claimed.
    static Timeline unusedTimeline(ClusterView view, Catalog catalog) {
        List<Integer> used = new ArrayList<>(List.of(catalog.highestKnownTimeline()));
        used.add(number(view.claimedTimeline()));
        used.add(view.history().current().id());
        used.add(view.restore().minimumTimeline().id());
        view.members().forEach(member -> used.add(number(member.timeline())));
        return new Timeline(Collections.max(used) + 1);
    }

    private static int number(@Nullable Timeline timeline) {
        return timeline == null ? 0 : timeline.id();
    }

    /// Returns the names of the standbys that are expected to stream the restored timeline, but do
    /// not yet. A member that is never promoted may delay its replay on purpose.
    static List<String> rejoining(ClusterView view) {
        return view.memberNames(member ->
                !member.equals(view.leaderMember())
                        && !member.tags().neverLeads()
                        && !member.tags().noStream()
                        && !member.hasGivenUpRejoining()
                        && (!member.isStreaming() || view.restore().excludes(member.timeline())));
    }

    /// Whether pg_rewind may be running on this member, or may be about to. It fails halfway, and
    /// leaves unusable data, if a file disappears from the data directory meanwhile. A member that
    /// cannot start or rejoin may need the space of the copy.
    static boolean mayBeRewound(ClusterView view, String name) {
        Member member = view.member(name);
        if (view.leader() == null || view.leader().name().value().equals(name)) {
            return false;
        }
        return member == null
                || !(member.isStreaming()
                        || member.hasGivenUpRejoining()
                        || member.state() == MemberState.START_FAILED);
    }
}
