package io.tamada.core.cluster;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.Locale;

/// The built-in settings in the section `tamada.pooling` of the dynamic configuration. The pooler
/// feature declares the other settings of this section.
///
/// @param pauseBudget how long transactions may take to end before a planned stop; zero for no
///     pause.
@RecordBuilder
public record ClusterPoolingSettings(boolean enabled, PoolMode mode, Duration pauseBudget)
        implements ClusterPoolingSettingsBuilder.With {

    public static final ClusterPoolingSettings OFF =
            new ClusterPoolingSettings(false, PoolMode.TRANSACTION, Duration.ofSeconds(2));

    /// For how long a client has a server connection.
    public enum PoolMode {
        SESSION,
        TRANSACTION,
        STATEMENT;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// A pause would never drain sessions.
    public boolean pauses() {
        return enabled && mode != PoolMode.SESSION && pauseBudget.isPositive();
    }
}
