package io.tamada.features.observability.journal;

import java.time.Instant;
import java.util.Locale;
import java.util.Map;

/// A problem that the journal records, with the message that `tamada why` shows for it.
public enum IncidentCause {
    AGENT_KILLED("its agent was killed or crashed while the node kept running"),
    NODE_DIED("the node went down: the agent, the guard and PostgreSQL had all stopped"),
    AGENT_STOOD_STILL("its agent was frozen"),
    NODE_STOOD_STILL("the entire node was frozen"),
    POSTMASTER_DIED("its postmaster crashed"),
    POSTMASTER_HANGS("its postmaster is not accepting new connections"),
    LOGINS_FAIL("every new login to its server fails"),
    PROCESS_STOPPED("a process of its server is stopped by a signal"),
    STORAGE("it has a storage problem"),
    OPERATION_FAILED("an operation has failed"),
    WAL_GONE("WAL that it needs has been removed"),
    ETCD_SILENT("it cannot reach etcd"),
    CUT_OFF("a network partition separates it from etcd"),
    ETCD_DOWN("etcd is down or has lost quorum"),
    ETCD_MEMBER_DOWN("an etcd member is unreachable"),
    ETCD_ELECTION("etcd has elected a new Raft leader"),
    ETCD_SLOW("etcd is responding slowly"),
    ETCD_WENT_BACK("etcd was emptied or restored from a snapshot"),
    LEADER_GONE("the leader has failed"),
    SWITCHOVER("it was asked to step down for a switchover");

    private final String message;

    IncidentCause(String message) {
        this.message = message;
    }

    public String message() {
        return message;
    }

    JournalEntry event(String detail, Instant at) {
        return new JournalEntry(
                at,
                JournalEntry.EntryKind.CAUSE,
                Map.of(
                        "cause",
                        name().toLowerCase(Locale.ROOT),
                        "what",
                        detail.isEmpty() ? message : message + ": " + detail));
    }
}
