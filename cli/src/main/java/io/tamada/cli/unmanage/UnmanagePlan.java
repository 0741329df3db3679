package io.tamada.cli.unmanage;

import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The changes of `tamada node unmanage`. The plan is stored before the first of them, because it
/// cannot be derived again once the agent has stopped.
///
/// @param agentUnit the unit that has run the agent, without `.service`.
/// @param unit the unit that is to run PostgreSQL, without `.service`.
/// @param files are written in this order.
/// @param helperUnits the full names of the units for further ports and addresses.
/// @param ports the further ports, on which the server must be reachable at `host`.
/// @param virtualIp the further address that the machine must have; null for none.
/// @param pauses whether etcd continues to run, so that the cluster must be paused there.
/// @param changes describes the changes to the operator.
/// @param notes describes what stops working.
record UnmanagePlan(
        String agentUnit,
        String unit,
        String configFile,
        List<FileChange> files,
        List<String> slots,
        List<String> helperUnits,
        String host,
        List<Integer> ports,
        @Nullable String virtualIp,
        boolean pauses,
        String removalCommand,
        List<String> changes,
        List<String> notes) {

    String text() {
        return "These changes restart PostgreSQL once:\n"
                + list(changes)
                + "\nWithout the agent:\n"
                + list(notes);
    }

    static String list(List<String> items) {
        return items.stream().map(it -> "  - " + it + "\n").collect(Collectors.joining());
    }
}
