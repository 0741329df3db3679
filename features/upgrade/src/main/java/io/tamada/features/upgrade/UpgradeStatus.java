package io.tamada.features.upgrade;

import io.tamada.core.cluster.VersionChange;
import io.tamada.core.member.MemberName;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/// The result of the latest change of the major version, as `tamada upgrade` shows it.
///
/// @param version null if Tamada has never changed the version of the cluster.
/// @param keptOn the member that keeps the data of the former version; null if none does.
record UpgradeStatus(
        @Nullable Integer version,
        @Nullable Integer formerVersion,
        @Nullable Instant changedAt,
        @Nullable String keptOn) {

    static UpgradeStatus of(@Nullable VersionChange change) {
        if (change == null) {
            return new UpgradeStatus(null, null, null, null);
        }
        MemberName keeper = change.keeper();
        return new UpgradeStatus(
                change.major(),
                change.formerMajor(),
                Instant.ofEpochMilli(change.epochMillis()).truncatedTo(ChronoUnit.SECONDS),
                keeper == null ? null : keeper.value());
    }

    String text() {
        if (version == null) {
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
