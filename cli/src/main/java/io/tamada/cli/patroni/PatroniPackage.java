package io.tamada.cli.patroni;

import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.OperatorLog;
import io.tamada.platform.os.FileFailure;
import io.tamada.platform.process.ForegroundCommand;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The steps that the scripts of the package `tamada-patroni` leave to the program.
public final class PatroniPackage {

    private PatroniPackage() {}

    /// @return the exit code.
    public static int run(String step) {
        OperatorLog.to(new PrintWriter(System.err, true, StandardCharsets.UTF_8));
        try {
            List<PatroniUnit> units = PatroniUnit.ofThisMachine();
            switch (step) {
                case "units" -> units.forEach(unit -> System.out.println(unit.name()));
                case "check" -> ReplacementCheck.run(units, warning -> say("warning: " + warning));
                case "to-tamada", "to-patroni" -> {
                    for (PatroniUnit unit : units) {
                        if (unit.isRunning() || Files.exists(ProgramSwitch.dropInOf(unit))) {
                            new ProgramSwitch(unit, step.equals("to-tamada"))
                                    .run(PatroniPackage::say);
                        }
                    }
                }
                case "restart-agents" -> {
                    for (PatroniUnit unit : units) {
                        if (unit.isRunning()) {
                            restartAgent(unit);
                        }
                    }
                }
                default ->
                        throw CommandException.invalid(
                                "patroni-package",
                                "'%.80s'".formatted(step),
                                "units, check, to-tamada, to-patroni or restart-agents");
            }
            return 0;
        } catch (CommandException failure) {
            say(failure.getMessage());
            return failure.code;
        } catch (IOException failure) {
            say(FileFailure.text(failure));
            return 1;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return 1;
        }
    }

    /// The command drops its privileges, and therefore needs a process for each unit.
    private static void restartAgent(PatroniUnit unit) throws CommandException, IOException {
        List<String> line =
                List.of("/usr/bin/tamada", "node", "restart-agent", "-c", unit.file().toString());
        Map<String, String> environment = new HashMap<>(unit.variables());
        environment.keySet().removeIf(name -> !name.matches("(PATRONI|TAMADA)_.*"));
        System.getenv().forEach(environment::putIfAbsent);
        if (new ForegroundCommand(line, environment).awaitExit() != 0) {
            say(
                    "%s.service may still be running the previous version. To try again, run: %s"
                            .formatted(unit.name(), String.join(" ", line)));
        }
    }

    private static void say(@Nullable String text) {
        System.err.println("tamada-patroni: " + text);
    }
}
