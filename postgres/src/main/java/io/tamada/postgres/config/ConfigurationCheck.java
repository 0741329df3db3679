package io.tamada.postgres.config;

import io.tamada.core.cluster.ClusterConfig.PostgresSection;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.postgres.files.DirectoryWatch;
import io.tamada.postgres.files.StateDirectory;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks the instance about a configuration that is not in force yet. The server's own program
/// answers, after some seconds at the worst; nothing is known where it cannot be asked.
public final class ConfigurationCheck {

    private static final Logger LOG = LoggerFactory.getLogger(ConfigurationCheck.class);

    private final InstanceSettings settings;
    private final DirectoryWatch directory;
    private final ServerParameterCheck parameters;

    public ConfigurationCheck(
            InstanceSettings settings, StateDirectory state, DirectoryWatch directory) {
        this.settings = settings;
        this.directory = directory;
        this.parameters = new ServerParameterCheck(settings, state, "configuration-check");
    }

    private interface ConfigurationQuery<T> {
        T query() throws IOException, InterruptedException;
    }

    private static <T> T answer(ConfigurationQuery<T> question, T unknown) {
        try {
            return question.query();
        } catch (IOException failure) {
            LOG.warn("The configuration cannot be checked: {}", failure.getMessage());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return unknown;
    }

    private boolean hasData() {
        return directory.latest() instanceof DataDirectory.Ready;
    }

    /// The parameters that the server would not start with, each with its reason.
    public SortedMap<String, String> refused(PostgresSection wanted) {
        return hasData()
                ? answer(
                        () ->
                                parameters.refused(
                                        ServerParameters.of(settings, wanted, Map.of()).all()),
                        new TreeMap<>())
                : new TreeMap<>();
    }

    /// Why no server would start with this, a sentence for each reason.
    public List<String> whyNoStart(PostgresSection wanted) {
        return hasData()
                ? answer(
                        () ->
                                StartTrial.errors(
                                        settings,
                                        settings.stateDirectory(),
                                        wanted,
                                        refused(wanted)),
                        List.of())
                : List.of();
    }

    /// What the data need and would not get, a sentence for each parameter.
    public List<String> tooLittle(PostgresSection wanted) {
        return answer(() -> DataRequirements.unmet(settings, wanted), List.of());
    }
}
