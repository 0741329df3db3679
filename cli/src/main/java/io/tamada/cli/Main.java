package io.tamada.cli;

import io.tamada.cli.patroni.PatroniPackage;
import io.tamada.cli.setup.ClusterService;
import io.tamada.node.NodeProcess;
import java.nio.file.Path;
import java.util.Arrays;

/// The entry point.
///
/// `agent [CONFIG.yml]` and `node` are parsed by hand, because loading picocli takes a tenth of a
/// second, and an agent that restarts after a crash should respond as soon as possible.
public final class Main {

    private Main() {}

    public static void main(String[] arguments) {
        System.exit(run(arguments));
    }

    private static int run(String[] arguments) {
        LocaleAndZone.settle();
        boolean agent = arguments.length > 0 && arguments[0].equals("agent");
        if (agent && arguments.length == 1) {
            return AgentCommand.run(null);
        }
        if (agent && arguments.length == 2 && !arguments[1].startsWith("-")) {
            return AgentCommand.run(Path.of(arguments[1]));
        }
        if (arguments.length == 1 && arguments[0].equals("node")) {
            return NodeProcess.run(System.getenv(), CommandSocket::runAgent);
        }
        if (arguments.length > 0 && arguments[0].equals("patroni")) {
            return PatroniProgram.run(Arrays.copyOfRange(arguments, 1, arguments.length));
        }
        if (arguments.length > 0 && arguments[0].equals("patronictl")) {
            return PatroniProgram.runControl(Arrays.copyOfRange(arguments, 1, arguments.length));
        }
        if (arguments.length == 2 && arguments[0].equals("patroni-package")) {
            return PatroniPackage.run(arguments[1]);
        }
        if (arguments.length == 1 && arguments[0].equals("help-pages")) {
            System.out.print(HelpPages.text());
            return 0;
        }
        if (arguments.length == 2 && arguments[0].equals("cluster-service")) {
            return ClusterService.run(Path.of(arguments[1]));
        }
        if (arguments.length == 2 && arguments[0].equals("train-commands")) {
            return CommandTraining.run(arguments[1]);
        }
        return CommandLines.run(arguments);
    }
}
