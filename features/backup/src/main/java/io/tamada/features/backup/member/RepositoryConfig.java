package io.tamada.features.backup.member;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.settings.BackupSettings;
import io.tamada.features.backup.settings.RepositorySettings;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The dynamic configuration as the HA loop has last read it, from the point of view of one
/// repository. Any thread may use it.
public final class RepositoryConfig {

    private record Projection(
            ClusterConfig stored, ClusterConfig projected, BackupSettings settings) {}

    private final RepositoryNumber number;
    private final Supplier<ClusterConfig> source;
    private volatile @Nullable Projection projection;

    public RepositoryConfig(RepositoryNumber number, Supplier<ClusterConfig> source) {
        this.number = number;
        this.source = source;
    }

    public RepositoryNumber number() {
        return number;
    }

    /// Returns the configuration with the settings of both repositories.
    public ClusterConfig stored() {
        return source.get();
    }

    /// Returns the configuration as it is projected for this repository.
    public ClusterConfig clusterConfig() {
        return projection().projected();
    }

    public BackupSettings settings() {
        return projection().settings();
    }

    /// A large configuration is parsed only when it has changed.
    private Projection projection() {
        ClusterConfig stored = stored();
        Projection known = projection;
        if (known == null || !known.stored().equals(stored)) {
            ClusterConfig projected = RepositorySettings.project(number, stored);
            known = new Projection(stored, projected, BackupSettings.of(projected));
            projection = known;
        }
        return known;
    }
}
