package io.tamada.features.backup.shared;

import io.tamada.features.api.Diagnosis;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// What a major upgrade needs from the backups. A feature obtains it from [RunningFeatures#find].
public interface UpgradeBackups {

    /// Reports whether the cluster has a recent backup that has passed a test restore.
    void checkUpgrade(int major, Diagnosis diagnosis);

    /// Returns why this member could not archive the WAL of that version, or null. The result is
    /// also null if the cluster has no repository.
    @Nullable String whyUnsupported(int major);

    /// Makes the repository accept the WAL and the backups of the version that the local primary
    /// runs. The call can be repeated.
    ///
    /// @return false if the cluster has no repository.
    boolean adoptVersion() throws IOException, InterruptedException;
}
