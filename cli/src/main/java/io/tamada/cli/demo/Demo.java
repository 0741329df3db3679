package io.tamada.cli.demo;

import io.tamada.cli.demo.DemoSettings.AgentAccount;
import io.tamada.cli.demo.DemoSettings.Disk;
import io.tamada.features.pooler.PgBouncerRelease;
import java.io.Console;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The demo as its command knows it. Exit codes are 0, and 1 when something failed or the cluster
/// was not whole at the end.
public final class Demo {

    public static final int MOST_NODES = 7;

    /// Set by the launcher script to its own path.
    private static final String LAUNCHER = "tamada.launcher";

    private Demo() {}

    /// What the user asked for.
    ///
    /// @param runFor null to run until told to stop.
    /// @param killEvery null to kill nobody but by key.
    /// @param agentCommand what to run instead of `tamada agent`; null for that.
    /// @param postgresBin null for the newest server installed.
    public record Options(
            int nodes,
            boolean keep,
            @Nullable Duration runFor,
            @Nullable Duration killEvery,
            Duration reviveAfter,
            @Nullable String agentCommand,
            @Nullable Path postgresBin,
            boolean pooling) {}

    public static boolean hasServer(Path directory) {
        return Binaries.holdsServer(directory);
    }

    /// Runs a cluster on this machine until Ctrl-C, or for as long as was asked.
    public static int run(Options options) {
        boolean seated = isSeated();
        Screen screen = seated ? new Screen.Terminal(System.out) : new Screen.Plain(System.out);
        Keyboard keyboard = seated ? Keyboard.ofTerminal() : Keyboard.none();
        DemoRun run;
        try {
            run = DemoRun.prepare(settings(options), screen, keyboard);
        } catch (DemoFailure failure) {
            keyboard.close();
            screen.say("tamada demo: " + failure.getMessage());
            return DemoRun.BROKEN;
        }
        // SIGINT, SIGTERM and SIGHUP end a JVM by way of its hooks; this one waits for the story's
        // own thread to clean up. On a normal end it finds that done.
        Runtime.getRuntime().addShutdownHook(new Thread(run::stop, "demo-stop"));
        return run.run();
    }

    /// Gives the demo that runs already another number of nodes.
    public static int resize(int nodes) {
        try {
            Path demo = SizeOrder.give(nodes, DemoDirectory.base(System.getenv("TMPDIR")));
            if (demo == null) {
                System.err.println("tamada demo: none runs here; start one: tamada demo --nodes 1");
                return DemoRun.BROKEN;
            }
            System.out.println("The demo in " + demo + " is to have " + nodes + " node(s).");
            return DemoRun.WHOLE;
        } catch (IOException unwritable) {
            System.err.println("tamada demo: " + unwritable);
            return DemoRun.BROKEN;
        }
    }

    /// Drawing over lines and single keys are for somebody who sits at a terminal.
    @SuppressWarnings("SystemConsoleNull") // It is null still, by -Djdk.console=java.base.
    private static boolean isSeated() {
        Console console = System.console();
        return console != null && console.isTerminal() && !"dumb".equals(System.getenv("TERM"));
    }

    private static DemoSettings settings(Options options) throws DemoFailure {
        try {
            if (options.pooling()) {
                var _ = PgBouncerRelease.find(null);
            }
        } catch (IOException missing) {
            throw new DemoFailure(String.valueOf(missing.getMessage()), missing);
        }
        String other = options.agentCommand();
        Path programs = options.postgresBin();
        return new DemoSettings(
                options.nodes(),
                options.keep() ? Disk.KEPT : Disk.REMOVED,
                options.runFor(),
                options.killEvery(),
                options.reviveAfter(),
                other == null ? ownAgent() : List.of(other.strip().split("\\s+")),
                other == null ? AgentAccount.AS_STARTED : AgentAccount.UNPRIVILEGED,
                programs == null ? Binaries.postgres() : programs,
                options.pooling());
    }

    /// `tamada agent` by the launcher that started us, or else by our own Java command line,
    /// whose last part that is not ours is the main class.
    private static List<String> ownAgent() throws DemoFailure {
        String launcher = System.getProperty(LAUNCHER);
        if (launcher != null) {
            return List.of(launcher, "agent");
        }
        ProcessHandle.Info self = ProcessHandle.current().info();
        List<String> arguments = List.of(self.arguments().orElse(new String[0]));
        int ours = arguments.lastIndexOf("demo");
        if (self.command().isEmpty() || ours < 0) {
            throw new DemoFailure(
                    "cannot tell how to start an agent; run the demo as: ./tamada demo");
        }
        var command = new ArrayList<String>();
        command.add(self.command().get());
        command.addAll(arguments.subList(0, ours));
        command.add("agent");
        return command;
    }
}
