package io.tamada.features.api;

import io.tamada.command.DcsOptions;
import io.tamada.config.AgentSettings;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.platform.settings.SettingDefinition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Declares a feature. An implementation is a public class with a public constructor without
/// parameters, and is listed in `META-INF/services/io.tamada.features.api.FeatureProvider`.
///
/// Every `tamada` process instantiates all providers, so a provider has no state and does no work
/// in its constructor.
public interface FeatureProvider {

    /// The name in the log, in `tamada doctor` and in `GET /v1/features`, such as `pooler`.
    String name();

    /// Constructs the feature on its own thread while the agent starts. Another agent may still
    /// own the state directory, so files and processes must not be touched before [Feature#start].
    Feature create(FeatureContext context);

    /// Whether the agent of a witness, which has no PostgreSQL server, runs the feature too.
    default boolean runsOnWitness() {
        return false;
    }

    /// The feature's node settings and cluster settings. Every key begins with `tamada.`. Read a
    /// value with `AgentSettings.values()` or `ClusterConfigCodec.values(config)`.
    default List<SettingDefinition<?>> settings() {
        return List.of();
    }

    /// The feature's subcommands of `tamada`: classes that are annotated with picocli's `@Command`.
    default List<Class<?>> commands() {
        return List.of();
    }

    /// Runs in `tamada config edit`, for a check of the dynamic configuration against the settings
    /// of this node. Returns an error message, or null.
    default @Nullable String checkConfig(ClusterConfig config, AgentSettings agent) {
        return null;
    }

    /// Runs in `tamada doctor`, for checks that compare members or must work when an agent is down.
    /// A check of one member belongs in [Feature#check].
    default void checkCluster(DoctorContext cluster, Diagnosis diagnosis)
            throws DcsOptions.CommandException {}

    /// Runs in `tamada node unmanage` before anything is changed. A feature reports what is in the
    /// way, what stops working without the agent, and the ports on which it serves clients.
    default void checkUnmanage(UnmanageSurvey survey) throws DcsOptions.CommandException {}
}
