package io.tamada.features.backup.proof;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.features.backup.repository.Repository;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingType;
import io.tamada.platform.settings.SettingValues;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The settings of proofs that are in effect.
///
/// @param interval zero if only `tamada backup verify` starts a proof.
public record ProofSettings(
        Duration interval, Duration timeout, List<String> queries, Duration queryTimeout) {

    public static final SettingDefinition<Duration> INTERVAL =
            SettingDefinition.cluster("tamada.backup.proof_interval", SettingType.DURATION)
                    .withDefault(Duration.ofDays(7))
                    .describedAs(
                            "Sets the time between two test restores. A test restore also runs after the first backup, and after a failover at most once a day. The value 0 disables all automatic test restores.");

    public static final SettingDefinition<Duration> TIMEOUT =
            SettingDefinition.cluster("tamada.backup.proof_timeout", SettingType.POSITIVE_DURATION)
                    .withDefault(Duration.ofHours(12))
                    .describedAs(
                            "Sets how long the restore and the checks of a test restore may take before the test restore fails. No backup is taken during a test restore.");

    public static final SettingDefinition<List<String>> QUERIES =
            SettingDefinition.cluster("tamada.backup.proof_queries", SettingType.TEXT_LIST)
                    .protect()
                    .describedAs(
                            "Lists queries that a test restore runs on the restored data, each as `QUERY` or `DATABASE: QUERY`. The test restore fails if a query raises an error, or if its first column is a boolean that is false or null in any row.");

    public static final SettingDefinition<Duration> QUERY_TIMEOUT =
            SettingDefinition.cluster(
                            "tamada.backup.proof_query_timeout", SettingType.POSITIVE_DURATION)
                    .withDefault(Duration.ofMinutes(10))
                    .describedAs("Sets how long each of the queries of a test restore may take.");

    public static final SettingDefinition<String> DIRECTORY =
            SettingDefinition.node(
                            "tamada.backup.proof_directory",
                            SettingType.checkedText(
                                    "path", "an absolute path", Repository::isAbsolutePath))
                    .withDerivedDefault("`DATA_DIR.tamada/backup`")
                    .describedAs(
                            "Names the directory in which this node restores a backup for a test restore, into a subdirectory that it removes afterwards. It needs free space for a copy of the database.");

    public static final List<SettingDefinition<?>> DEFINITIONS =
            List.of(INTERVAL, TIMEOUT, QUERIES, QUERY_TIMEOUT, DIRECTORY);

    /// @param config null if the cluster has no dynamic configuration.
    public static ProofSettings of(@Nullable ClusterConfig config) {
        SettingValues values =
                ClusterConfigCodec.values(
                        Objects.requireNonNullElse(config, ClusterConfig.DEFAULTS));
        return new ProofSettings(
                values.get(INTERVAL),
                values.get(TIMEOUT),
                Objects.requireNonNullElse(values.find(QUERIES), List.of()),
                values.get(QUERY_TIMEOUT));
    }
}
