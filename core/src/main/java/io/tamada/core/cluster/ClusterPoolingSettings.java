package io.tamada.core.cluster;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/// The built-in settings in the section `tamada.pooling` of the dynamic configuration. The pooler
/// feature declares the sizes of the pools itself.
///
/// @param pauseBudget how long transactions may take to end before a planned stop; zero for no
///     pause.
/// @param ignoredParameters startup parameters that the poolers ignore instead of refusing the
///     client, in addition to those that they always ignore.
@RecordBuilder
public record ClusterPoolingSettings(
        boolean enabled, PoolMode mode, Duration pauseBudget, List<String> ignoredParameters)
        implements ClusterPoolingSettingsBuilder.With {

    public static final ClusterPoolingSettings OFF =
            new ClusterPoolingSettings(
                    false, PoolMode.TRANSACTION, Duration.ofSeconds(2), List.of());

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
