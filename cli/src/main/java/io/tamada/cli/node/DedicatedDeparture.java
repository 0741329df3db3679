package io.tamada.cli.node;

import io.tamada.command.DcsOptions;
import io.tamada.command.DedicatedFiles;
import io.tamada.command.LauncherScript;
import io.tamada.config.AgentSettings;
import io.tamada.platform.process.CleanEnvironment;
import io.tamada.platform.process.ForegroundCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Removes the nodes of dedicated clusters from a machine that leaves their host cluster.
///
/// @param hostFile the configuration file of the host cluster's node; null if there is none.
/// @param clusters the dedicated clusters that have a node on this machine.
/// @param stopsWithHost whether one of these nodes has no systemd unit. It is then a descendant of
///     the host's node, and stops with it.
record DedicatedDeparture(@Nullable Path hostFile, List<String> clusters, boolean stopsWithHost) {

    static DedicatedDeparture of(DcsOptions store, @Nullable AgentSettings agent)
            throws IOException {
        Path file = store.place();
        if (file == null || agent == null) {
            return new DedicatedDeparture(file, List.of(), /* stopsWithHost= */ false);
        }
        Path data = agent.postgresql().dataDirectory();
        List<String> clusters = DedicatedFiles.namesOn(file, data);
        return new DedicatedDeparture(
                file,
                clusters,
                clusters.stream()
                        .map(name -> new DedicatedFiles(file, data, name))
                        .anyMatch(files -> files.backgroundConfig().equals(files.config())));
    }

    /// Returns the words that follow "the cluster" in the prompt.
    String inPrompt() {
        return clusters.isEmpty() ? "" : " and from " + String.join(", ", clusters);
    }

    /// Each node leaves through a command of its own, which has the checks of its cluster, and
    /// gives up root if the agent's user can write that node's file.
    ///
    /// @return the clusters in which the node stays.
    List<String> run(Consumer<String> out) throws IOException {
        Map<String, String> environment = CleanEnvironment.ofCaller();
        // The variables of the host would override the settings of the other nodes.
        environment.keySet().removeIf(name -> name.matches("PATRONI_.*|DCS_URL"));
        List<String> staying = new ArrayList<>();
        for (String cluster : clusters) {
            out.accept("Dedicated cluster %s:".formatted(cluster));
            List<String> line =
                    List.of(
                            LauncherScript.path(),
                            "-c",
                            String.valueOf(hostFile),
                            "node",
                            "remove",
                            "--cluster=" + cluster,
                            "--yes");
            if (new ForegroundCommand(line, environment).awaitExit() != 0) {
                staying.add(cluster);
            }
        }
        return staying;
    }
}
