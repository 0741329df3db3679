package io.tamada.cli;

import io.tamada.agent.guard.GuardBinary;
import io.tamada.command.ExitCodes;
import io.tamada.command.RootCommand;
import io.tamada.config.AgentSettings;
import io.tamada.config.SettingsReader;
import io.tamada.config.SettingsResult;
import io.tamada.config.TamadaSettings;
import io.tamada.node.AgentExitRecord;
import io.tamada.node.ConfiguredNode;
import io.tamada.node.DepartureFiles;
import io.tamada.platform.log.AgentLog;
import io.tamada.platform.os.Privileges;
import io.tamada.platform.process.AddressProgram;
import io.tamada.platform.process.AgentPriority;
import io.tamada.platform.runtime.Signals;
import io.tamada.platform.runtime.UncaughtFailure;
import io.tamada.postgres.files.UnmanagedMarker;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/// Runs one agent in the foreground.
@Command(
        name = "agent",
        description = {
            "Run an agent in the foreground.",
            "The agent starts and manages the PostgreSQL server of one member. PATRONI_* environment variables override the configuration file."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tamada agent /etc/tamada/tamada.yml"})
final class AgentCommand implements Callable<Integer> {

    @Parameters(
            arity = "0..1",
            paramLabel = "CONFIG.yml",
            description =
                    "Configuration file in Patroni's YAML format, or a directory of such files. Default: read only the PATRONI_* variables.")
    private @Nullable Path file;

    @ParentCommand private RootCommand root = new RootCommand();

    @Override
    public Integer call() {
        return run(file == null ? root.options.givenFile() : file);
    }

    /// Reads the settings, drops root privileges, starts the log, and runs the agent.
    ///
    /// @param file the configuration file, or null to read only the environment.
    public static int run(@Nullable Path file) {
        Privileges.prepareInBackground();
        Signals.deferReload();
        SettingsResult result = read(file);
        return switch (result) {
            case SettingsResult.Refused(var errors, var warnings) -> {
                warnings.forEach(warning -> System.err.println("warning: " + warning));
                errors.forEach(System.err::println);
                yield ExitCodes.BAD_CONFIGURATION;
            }
            case SettingsResult.Loaded loaded -> run(loaded, file);
        };
    }

    /// Whether this process is the main process of a systemd service.
    static boolean isService() {
        return System.getenv("INVOCATION_ID") != null
                && ProcessHandle.current().parent().filter(it -> it.pid() == 1).isPresent();
    }

    static SettingsResult read(@Nullable Path file) {
        return file == null
                ? SettingsReader.read(System.getenv())
                : SettingsReader.read(file, System.getenv());
    }

    private static int run(SettingsResult.Loaded loaded, @Nullable Path file) {
        UncaughtFailure.install();
        AgentSettings settings = loaded.settings();
        AgentPriority.claim(false);
        Path guard = GuardBinary.ofThisInstallation().file();
        if (guard != null) {
            AddressProgram.startIfRoot(guard.resolveSibling(AddressProgram.NAME));
        }
        Privileges.DropResult privileges =
                Privileges.dropFor(settings.postgresql().dataDirectory());
        if (privileges instanceof Privileges.Refused(String reason)) {
            System.err.println(reason);
            return ExitCodes.BAD_CONFIGURATION;
        }
        String unmanaged = new UnmanagedMarker(settings.postgresql().dataDirectory()).whyNotStart();
        String refusal = unmanaged != null ? unmanaged : DepartureFiles.of(settings).whyNotStart();
        if (refusal != null) {
            System.err.println(refusal);
            // With this exit code systemd does not restart the service.
            return ExitCodes.BAD_CONFIGURATION;
        }
        try (AgentLog _ = AgentLog.start(settings.log());
                AgentExitRecord exits = AgentExitRecord.start(settings)) {
            Logger log = LoggerFactory.getLogger(AgentCommand.class);
            loaded.warnings().forEach(log::warn);
            if (privileges instanceof Privileges.Dropped(var owner)) {
                log.info(
                        "started as root; dropped privileges and running as user {}", owner.name());
            }
            TamadaSettings.Node node = settings.tamada().node();
            int code =
                    node == null
                            ? CommandSocket.runAgent(settings, file, null, null, _ -> {})
                            : ConfiguredNode.run(settings, node, file, CommandSocket::runAgent);
            // Only systemd needs this code. Scripts and other supervisors expect 1.
            return exits.exit(code == ExitCodes.FOREIGN_DATA && !isService() ? 1 : code);
        } catch (IOException e) {
            System.err.println(
                    "log.dir: found "
                            + settings.log().directory()
                            + ", where the log cannot be written ("
                            + e.getMessage()
                            + "), expected a directory that the agent's user may write to");
            return ExitCodes.BAD_CONFIGURATION;
        }
    }
}
