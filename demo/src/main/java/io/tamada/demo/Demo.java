package io.tamada.demo;

import java.io.Console;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The entry point of `tamada demo`. The exit code is 1 if something failed or the cluster was not
/// healthy at the end, and 0 otherwise.
final class Demo {

    static final int MAX_NODES = 7;

    /// The system property that the launcher script sets to its own path.
    private static final String LAUNCHER = "tamada.launcher";

    private Demo() {}

    /// Runs a cluster on this machine until Ctrl-C is pressed or the requested time has passed.
    static int run(DemoCommand command) {
        boolean seated = isSeated();
        Screen screen = seated ? new Screen.Terminal(System.out) : new Screen.Plain(System.out);
        Keyboard keyboard = seated ? Keyboard.ofTerminal() : Keyboard.none();
        DemoRun run;
        try {
            run = DemoRun.prepare(command.settings(), screen, keyboard);
        } catch (DemoFailure failure) {
            keyboard.close();
            screen.print("tamada demo: " + failure.getMessage());
            return DemoRun.BROKEN;
        }
        // On SIGINT, SIGTERM and SIGHUP, the JVM runs its shutdown hooks. This hook waits for the
        // demo's main thread to clean up. After a normal exit, the cleanup is already done.
        Runtime.getRuntime().addShutdownHook(new Thread(run::stop, "demo-stop"));
        return run.run();
    }

    /// Changes the number of nodes of a running demo.
    static int resize(int nodes) {
        try {
            Path demo = ResizeRequest.give(nodes, DemoDirectory.base(System.getenv("TMPDIR")));
            if (demo == null) {
                System.err.println(
                        "tamada demo: no demo is running on this machine; to start one,"
                                + " run: tamada demo --nodes 1");
                return DemoRun.BROKEN;
            }
            System.out.println(
                    "The demo in " + demo + " will be resized to " + nodes + " node(s).");
            return DemoRun.HEALTHY;
        } catch (IOException unwritable) {
            System.err.println("tamada demo: " + unwritable);
            return DemoRun.BROKEN;
        }
    }

    /// Whether the demo runs on an interactive terminal, which redrawing and key commands require.
    @SuppressWarnings("SystemConsoleNull") // It is null still, by -Djdk.console=java.base.
    private static boolean isSeated() {
        Console console = System.console();
        return console != null && console.isTerminal() && !"dumb".equals(System.getenv("TERM"));
    }

    static List<String> ownAgent() throws DemoFailure {
        return Stream.concat(ownProgram().stream(), Stream.of("agent")).toList();
    }

    /// Returns the command for `tamada`. It uses the launcher that started this process or,
    /// without one, the Java command line of this process up to and including the main class.
    @SuppressWarnings("MixedMutabilityReturnType")
    static List<String> ownProgram() throws DemoFailure {
        String launcher = System.getProperty(LAUNCHER);
        if (launcher != null) {
            return List.of(launcher);
        }
        ProcessHandle.Info self = ProcessHandle.current().info();
        List<String> arguments = List.of(self.arguments().orElse(new String[0]));
        int ours = arguments.lastIndexOf("demo");
        if (self.command().isEmpty() || ours < 0) {
            throw new DemoFailure(
                    "cannot determine the command that starts an agent; run the demo"
                            + " with: ./tamada demo");
        }
        var command = new ArrayList<String>();
        command.add(self.command().get());
        command.addAll(arguments.subList(0, ours));
        return command;
    }
}
