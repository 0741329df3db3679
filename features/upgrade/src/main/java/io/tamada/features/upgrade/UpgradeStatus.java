package io.tamada.features.upgrade;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.VersionChange;
import io.tamada.core.member.MemberName;
import io.tamada.features.api.link.ChangeoverSettings;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The result of the latest change of the major version, as `tamada upgrade` shows it.
///
/// @param version null if Tamada has never changed the version of the cluster.
/// @param keptOn the member that keeps the data of the former version; null if none does.
/// @param changeover null unless the cluster takes part in a changeover.
record UpgradeStatus(
        @Nullable Integer version,
        @Nullable Integer formerVersion,
        @Nullable Instant changedAt,
        @Nullable String keptOn,
        @Nullable ChangeoverStatus changeover) {

    /// @param complete whether the applications have moved to the replacement.
    record ChangeoverStatus(String replaced, String replacement, boolean complete) {

        static @Nullable ChangeoverStatus of(String cluster, ClusterView view) {
            ChangeoverSettings settings =
                    ChangeoverSettings.of(
                            Objects.requireNonNullElse(view.config(), ClusterConfig.DEFAULTS));
            String source = settings.source();
            String target = settings.target();
            if (source != null) {
                return new ChangeoverStatus(source, cluster, target == null);
            }
            return target == null
                    ? null
                    : new ChangeoverStatus(cluster, target, settings.isReplaced());
        }

        String text() {
            return (complete
                            ? "The cluster %2$s has replaced %1$s, which stays until you run tamada upgrade confirm.\n"
                            : "A changeover from %s to %s has begun. See tamada operation list on the host cluster.\n")
                    .formatted(replaced, replacement);
        }
    }

    static UpgradeStatus of(String cluster, ClusterView view) {
        VersionChange change = view.versionChange();
        ChangeoverStatus changeover = ChangeoverStatus.of(cluster, view);
        if (change == null) {
            return new UpgradeStatus(null, null, null, null, changeover);
        }
        MemberName keeper = change.keeper();
        return new UpgradeStatus(
                change.major(),
                change.formerMajor(),
                Instant.ofEpochMilli(change.epochMillis()).truncatedTo(ChronoUnit.SECONDS),
                keeper == null ? null : keeper.value(),
                changeover);
    }

    String text() {
        if (changeover != null) {
            return changeover.text();
        } else if (version == null) {
            return "This cluster has not been upgraded in place. To begin, run tamada upgrade check --to VERSION.\n";
        }
        return "The cluster changed from PostgreSQL %d to %d at %s.\n"
                        .formatted(formerVersion, version, changedAt)
                + (keptOn == null
                        ? ""
                        : "%s keeps the data of PostgreSQL %d until you run tamada upgrade confirm.\n"
                                .formatted(keptOn, formerVersion));
    }
}
