package io.tamada.cli;

import java.util.ArrayList;
import java.util.List;

/// Runs typical commands in one process, so that the build can record their classes in an AOT
/// cache. None of them changes the cluster.
final class CommandTraining {

    private static final List<String> COMMANDS =
            List.of(
                    "help",
                    "list",
                    "list --format json",
                    "config show",
                    "operation list",
                    "db list",
                    "backup list",
                    "rotate",
                    "switchover --leader nobody --yes");

    private CommandTraining() {}

    /// Returns 0 even if a command fails, because it has loaded most of its classes by then.
    static int run(String configFile) {
        for (String command : COMMANDS) {
            List<String> arguments = new ArrayList<>(List.of("-c", configFile));
            arguments.addAll(List.of(command.split(" ", -1)));
            int _ = CommandLines.run(arguments.toArray(String[]::new));
        }
        return 0;
    }
}
