package io.tamada.chaos.faults;

import io.tamada.features.observability.journal.IncidentCause;
import io.tamada.platform.runtime.IsoTimestamp;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Whether `tamada why` names what was done to the cluster, and nothing that it could be taken for.
final class Explanation {

    /// One of these excludes the others.
    private static final Set<IncidentCause> RIVALS =
            EnumSet.of(
                    IncidentCause.AGENT_KILLED,
                    IncidentCause.NODE_DIED,
                    IncidentCause.NODE_STOOD_STILL,
                    IncidentCause.CUT_OFF,
                    IncidentCause.ETCD_WENT_BACK,
                    IncidentCause.SWITCHOVER);

    private Explanation() {}

    private static List<IncidentCause> injected(Row row) {
        return switch (row.name().replace(FastFailoverRows.SUFFIX, "")) {
            case "fast-sync-freeze",
                    "fast-quorum-freeze",
                    "fast-sync-partition",
                    "fast-quorum-partition" ->
                    List.of(IncidentCause.LEADER_GONE);
            case "agent-stop-half", "agent-stop-one", "agent-stop-two" ->
                    List.of(IncidentCause.AGENT_STOOD_STILL);
            case "agent-kill", "agent-kill-restart", "sync-both-kill" ->
                    List.of(IncidentCause.AGENT_KILLED);
            case "postmaster-stop" -> List.of(IncidentCause.POSTMASTER_HANGS);
            case "backend-stop" -> List.of(IncidentCause.PROCESS_STOPPED);
            case "node-freeze", "sync-node-freeze" -> List.of(IncidentCause.NODE_STOOD_STILL);
            case "cut-to-etcd", "cut-from-etcd", "cut-both-ways" -> List.of(IncidentCause.CUT_OFF);
            case "node-kill", "sync-node-kill", "quorum-node-kill" ->
                    List.of(IncidentCause.NODE_DIED);
            case "sync-server-kill", "quorum-server-kill" -> List.of(IncidentCause.POSTMASTER_DIED);
            case "switchover" -> List.of(IncidentCause.SWITCHOVER);
            case "etcd-minority" -> List.of(IncidentCause.ETCD_MEMBER_DOWN);
            case "etcd-majority", "failsafe-outage" -> List.of(IncidentCause.ETCD_DOWN);
            case "etcd-leader-kill" ->
                    List.of(IncidentCause.ETCD_ELECTION, IncidentCause.ETCD_MEMBER_DOWN);
            case "etcd-slow" -> List.of(IncidentCause.ETCD_SLOW);
            case "etcd-wiped-soon", "etcd-wiped-late" -> List.of(IncidentCause.ETCD_WENT_BACK);
            case "disk-full", "disk-full-data", "disk-hang" -> List.of(IncidentCause.STORAGE);
            case "rewind-impossible", "rewind-wrong-password" ->
                    List.of(IncidentCause.NODE_DIED, IncidentCause.OPERATION_FAILED);
            case "standby-wal-gone" -> List.of(IncidentCause.NODE_DIED, IncidentCause.WAL_GONE);
            default -> throw new IllegalArgumentException("no cause is expected of " + row.name());
        };
    }

    /// @param since what was noticed before belongs to an earlier repeat.
    static List<String> errors(Row row, String why, Instant since) {
        String noticed =
                why.lines()
                        .map(String::strip)
                        .filter(line ->
                                line.matches("\\d{4}-.*")
                                        && line.compareTo(IsoTimestamp.utc(since)) > 0)
                        .collect(Collectors.joining("\n"));
        List<String> errors = new ArrayList<>();
        for (IncidentCause cause : IncidentCause.values()) {
            boolean named = noticed.contains(cause.message());
            if (injected(row).contains(cause) ? !named : named && RIVALS.contains(cause)) {
                errors.add(
                        "why %s %s: %s"
                                .formatted(named ? "names" : "does not name", cause, noticed));
            }
        }
        return errors;
    }
}
