package io.tamada.features.api;

import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.Obstacles;
import io.tamada.command.ProgressList;
import io.tamada.command.Prompter;
import io.tamada.config.AgentSettings;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.platform.os.UnixUser;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Adds options and steps to `tamada setup`. The implementation is a mixin of picocli, and is
/// listed in `META-INF/services`.
public interface SetupExtension {

    static SetupExtension create() {
        return ServiceLoader.load(SetupExtension.class).findFirst().orElseThrow();
    }

    /// Whether the options ask the extension, instead of `initdb`, to fill the data directory.
    boolean providesData();

    /// The prefix of the extension's secret variables, which must not reach the agent or its file.
    String variablePrefix();

    /// Refuses options that cannot be combined with `--join` or `--from-patroni`.
    void refuseConflicts(boolean joins, boolean migrates) throws CommandException;

    SetupSteps begin(SetupRun run) throws CommandException;

    /// @param file the configuration file that is to be written.
    /// @param commandLine turns the arguments of `tamada` into a command line for the new node.
    /// @param dialogue null if the command must not prompt.
    record SetupRun(
            Path file,
            UnaryOperator<String> commandLine,
            Map<String, String> environment,
            @Nullable Prompter dialogue,
            ProgressList progress,
            Obstacles obstacles) {
        /// Omits the environment, which may contain secrets.
        @Override
        public String toString() {
            return file.toString();
        }
    }

    /// @param config the dynamic configuration that belongs to the data; null if there is none.
    /// @param configFile the file in which the operator can find that configuration.
    /// @param hbaFile the contents of `pg_hba.conf`; empty if the data has none.
    /// @param parameters the parameters of PostgreSQL that override the configuration.
    record ProvidedData(
            @Nullable Map<String, Object> config,
            Path configFile,
            String hbaFile,
            Map<String, String> parameters) {}

    /// @param notes the lines that precede the closing text.
    /// @param summary the extension's paragraph in the closing text.
    /// @param failure the error that is reported after the closing text; null for none.
    record SetupOutcome(List<String> notes, List<String> summary, @Nullable String failure) {}

    /// The steps of one run, in their order. `findCluster`, `chooseBinaries` and
    /// `checkDirectories` run only if the extension provides the data.
    interface SetupSteps {

        /// Returns the name of the cluster. The arguments are those of the command line.
        String findCluster(@Nullable String cluster, @Nullable Path data)
                throws CommandException, IOException, InterruptedException;

        Path chooseBinaries(String cluster, @Nullable Path data, Path usual)
                throws CommandException, IOException, InterruptedException;

        /// Follows the prompts of `tamada setup`.
        void prompt(Path data, boolean isFirst, boolean takesOver) throws CommandException;

        void checkPrograms(Path binDirectory) throws CommandException;

        void checkDirectories(Path data) throws CommandException, IOException;

        /// Runs after all other checks, and before the configuration file is written. Returns
        /// null unless it has filled the data directory.
        ///
        /// @param owner the user that the agent will run as; null if that is the caller.
        /// @param joined the dynamic configuration of the cluster that the node joins, if known.
        @Nullable ProvidedData prepare(
                AgentSettings settings,
                Path binDirectory,
                @Nullable UnixUser owner,
                String ca,
                @Nullable ClusterConfig joined)
                throws CommandException, IOException, InterruptedException;

        /// Runs when the configuration file has been written.
        void configured(Path data) throws IOException;

        /// @param isRunning whether the node has been started.
        SetupOutcome finish(boolean isRunning, boolean isFirst, ClusterConfig config)
                throws InterruptedException;
    }
}
