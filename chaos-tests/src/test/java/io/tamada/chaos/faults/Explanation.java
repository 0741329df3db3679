package io.tamada.chaos.faults;

import io.tamada.features.observability.journal.Cause;
import io.tamada.platform.runtime.WrittenMoment;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Whether `tamada why` names what was done to the cluster, and nothing that it could be taken for.
final class Explanation {

    /// One of these excludes the others.
    private static final Set<Cause> RIVALS =
            EnumSet.of(
                    Cause.AGENT_KILLED,
                    Cause.NODE_DIED,
                    Cause.NODE_STOOD_STILL,
                    Cause.CUT_OFF,
                    Cause.ETCD_WENT_BACK,
                    Cause.SWITCHOVER);

    private Explanation() {}

    private static List<Cause> injected(Row row) {
        return switch (row.name()) {
            case "agent-stop-half", "agent-stop-one", "agent-stop-two" ->
                    List.of(Cause.AGENT_STOOD_STILL);
            case "agent-kill", "agent-kill-restart", "sync-both-kill" ->
                    List.of(Cause.AGENT_KILLED);
            case "postmaster-stop" -> List.of(Cause.POSTMASTER_HANGS);
            case "backend-stop" -> List.of(Cause.PROCESS_STOPPED);
            case "node-freeze", "sync-node-freeze" -> List.of(Cause.NODE_STOOD_STILL);
            case "cut-to-etcd", "cut-from-etcd", "cut-both-ways" -> List.of(Cause.CUT_OFF);
            case "node-kill", "sync-node-kill", "quorum-node-kill" -> List.of(Cause.NODE_DIED);
            case "sync-server-kill", "quorum-server-kill" -> List.of(Cause.POSTMASTER_DIED);
            case "switchover" -> List.of(Cause.SWITCHOVER);
            case "etcd-minority" -> List.of(Cause.ETCD_MEMBER_DOWN);
            case "etcd-majority", "failsafe-outage" -> List.of(Cause.ETCD_DOWN);
            case "etcd-leader-kill" -> List.of(Cause.ETCD_ELECTION, Cause.ETCD_MEMBER_DOWN);
            case "etcd-slow" -> List.of(Cause.ETCD_SLOW);
            case "etcd-wiped-soon", "etcd-wiped-late" -> List.of(Cause.ETCD_WENT_BACK);
            case "disk-full", "disk-full-data", "disk-hang" -> List.of(Cause.STORAGE);
            case "rewind-impossible", "rewind-wrong-password" ->
                    List.of(Cause.NODE_DIED, Cause.OPERATION_FAILED);
            case "standby-wal-gone" -> List.of(Cause.NODE_DIED, Cause.WAL_GONE);
            default -> throw new IllegalArgumentException("no cause is expected of " + row.name());
        };
    }

    /// @param since what was noticed before belongs to an earlier repeat.
    static List<String> complaints(Row row, String why, Instant since) {
        String noticed =
                why.lines()
                        .map(String::strip)
                        .filter(
                                line ->
                                        line.matches("\\d{4}-.*")
                                                && line.compareTo(WrittenMoment.utc(since)) > 0)
                        .collect(Collectors.joining("\n"));
        List<String> complaints = new ArrayList<>();
        for (Cause cause : Cause.values()) {
            boolean named = noticed.contains(cause.sentence());
            if (injected(row).contains(cause) ? !named : named && RIVALS.contains(cause)) {
                complaints.add(
                        "why %s %s: %s"
                                .formatted(named ? "names" : "does not name", cause, noticed));
            }
        }
        return complaints;
    }
}
