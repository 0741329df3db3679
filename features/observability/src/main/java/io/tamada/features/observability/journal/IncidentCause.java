package io.tamada.features.observability.journal;

import java.time.Instant;
import java.util.Locale;
import java.util.Map;

/// A problem that the journal records, with the message that `tamada why` shows for it.
public enum IncidentCause {
    AGENT_KILLED("its agent had been killed or had crashed, while the node lived on"),
    NODE_DIED("the whole node had died: agent, guard and server were gone at this start"),
    AGENT_STOOD_STILL("its agent stood still"),
    NODE_STOOD_STILL("the whole node stood still"),
    POSTMASTER_DIED("its postmaster has died"),
    POSTMASTER_HANGS("its postmaster takes no new clients"),
    LOGINS_FAIL("every new login to its server fails"),
    PROCESS_STOPPED("a process of its server is stopped by a signal"),
    STORAGE("it has trouble with a disk"),
    OPERATION_FAILED("an operation has failed"),
    WAL_GONE("WAL that it needs is gone"),
    ETCD_SILENT("etcd does not answer it"),
    CUT_OFF("it is cut off from etcd"),
    ETCD_DOWN("etcd is down, or has lost its majority"),
    ETCD_MEMBER_DOWN("a member of etcd cannot be reached"),
    ETCD_ELECTION("etcd has elected its own leader anew"),
    ETCD_SLOW("etcd answers it slowly"),
    ETCD_WENT_BACK("etcd was emptied or restored"),
    LEADER_GONE("the leader is gone"),
    SWITCHOVER("it was asked to hand over");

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
