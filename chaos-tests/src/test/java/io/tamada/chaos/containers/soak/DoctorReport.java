package io.tamada.chaos.containers.soak;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The output of `tamada doctor`, as an operator reads it.
///
/// @param isAlone whether the cluster is a single server, which cannot fail over.
record DoctorReport(String output, boolean isAlone) {

    /// These warnings describe the test's machines, or something that has passed. [SoakRun]
    /// checks the failed operations.
    private static final Pattern NEEDS_NO_ACTION =
            Pattern.compile(
                    "WARN .*(a linearizable read took|MiB free|at the present rate|etcd has changed its leader|it has failed: ).*");

    /// A command ends before the first word that is neither an option nor a value.
    private static final Pattern COMMAND =
            Pattern.compile(
                    "tamada ((?:node|cluster|config|backup|operation|upgrade|rotate|db) [a-z-]+|restart|switchover|failover)"
                            + "((?: (?:--?[a-z][a-z-]*|main|[\\w.=-]*[\\d=][\\w=-]*))*)");

    boolean hasFailure() {
        return !output.contains("OK ") || output.lines().anyMatch(it -> it.startsWith("FAIL"));
    }

    /// Returns the failures, and the warnings that an operator can resolve.
    List<String> problems() {
        return output.lines()
                .filter(it ->
                        it.matches("(WARN|FAIL) .*") && !NEEDS_NO_ACTION.matcher(it).matches())
                .filter(it -> !(isAlone && it.matches("WARN +(votes|successor): .*")))
                .toList();
    }

    /// Returns the commands that the problems name, in their order.
    List<String> advice() {
        List<String> commands = new ArrayList<>();
        for (String problem : problems()) {
            Matcher command = COMMAND.matcher(problem);
            while (command.find()) {
                // A placeholder such as NAME cannot be typed as it is.
                if (!problem.substring(command.end()).matches(" [A-Z]{2}.*")) {
                    commands.add(command.group());
                }
            }
        }
        return commands;
    }
}
