package io.tamada.features.observability.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.EventKind;
import io.tamada.core.time.Monotonic;
import io.tamada.features.api.ReferencePages;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/// Generates `docs/reference/events.md`. The kinds, fields and phases come from the code, and each
/// of them needs a description here. To update the page, run:
///
///     ./tamada test EventsPageTest -Dtamada.events.write=true
class EventsPageTest {

    private static String page() {
        return """
        # Events

        This page lists the kinds of cluster events and the fields of an event. [Events and webhooks](../how-to/monitoring.md#send-events-by-webhook-or-email)
        explains how to read the events and how to send them to another system.

        This page is generated from the code by `EventsPageTest`. Do not edit it by hand.

        ## Event kinds

        Most problems are reported only after they have lasted for some time, because every switchover causes them briefly.

        | kind | severity | meaning |
        |---|---|---|
        %s
        ## Fields of an event

        An event is a JSON object. All fields are always present. A string is empty if its value is unknown or does not apply.
        A later release may add fields and kinds, so a client should ignore those that it does not know.

        | field | type | meaning |
        |---|---|---|
        %s
        ## Phases of a failover or switchover

        The new leader measures these phases with its own clock. `phases` is empty if another member records the event, for
        example because the new leader runs Patroni.

        | phase | meaning |
        |---|---|
        %s\
        """
                .formatted(kindRows(), fieldRows(), phaseRows());
    }

    private static final long LASTING_SECONDS = ClusterChangeDetector.LASTING.toSeconds();

    @Test
    void theReferencePageIsUpToDate() throws IOException {
        ReferencePages.check(
                ReferencePages.root().resolve("docs/reference/events.md"),
                page(),
                "tamada.events.write");
    }

    private static String kindRows() {
        StringBuilder rows = new StringBuilder();
        for (EventKind kind : EventKind.values()) {
            rows.append("| `%s` | %s | %s |\n".formatted(kind.label(), kind.severity(), of(kind)));
        }
        return rows.toString();
    }

    private static String fieldRows() {
        StringBuilder rows = new StringBuilder();
        JsonNode event = ApiJson.parse(ClusterEvent.of(EventKind.FAILOVER, "", "").json());
        event.forEachEntry((name, value) -> {
            String type = value.getNodeType().name().toLowerCase(Locale.ROOT);
            rows.append("| `%s` | %s | %s |\n".formatted(name, type, ofField(name)));
        });
        return rows.toString();
    }

    private static String phaseRows() {
        Monotonic at = new Monotonic(0);
        Map<String, Long> phases =
                new Takeover(at, null, null, at, at, at).phases(Duration.ZERO, /* ranOut= */ true);
        assertThat(phases).isNotEmpty();
        StringBuilder rows = new StringBuilder();
        phases.keySet()
                .forEach(name -> rows.append("| `%s` | %s |\n".formatted(name, ofPhase(name))));
        return rows.toString();
    }

    /// The switch has no default, so a new kind does not compile until it is described.
    private static String of(EventKind kind) {
        return switch (kind) {
            case FAILOVER_STARTED ->
                    "The leader has missed the deadline for renewing its lease, or has lost the leader lock unexpectedly. `member` is that leader, and `reason` names the members that can take over. The event is recorded once per term, and can be missing if the failover is very fast.";
            case FAILOVER ->
                    "Another member has become the leader, and the change was not planned. `member` is the new leader, and `reason` says why the previous leader's term ended.";
            case SWITCHOVER ->
                    "Another member has become the leader, because the previous leader was asked to step down or its agent was shut down cleanly. `member` is the new leader.";
            case LEADER_CHANGED ->
                    "A member has acquired the leader lock, which begins a new term. This event follows every `failover` and `switchover`. It is also recorded for the first leader, and when the same member acquires the lock again.";
            case LEADER_LOST ->
                    "The cluster has had no leader for %d s. `member` is the last leader. `reason` names the members that can take over, or says why none can."
                            .formatted(LASTING_SECONDS);
            case BACKUP_COMPLETED -> "A backup is complete. `member` has taken it.";
            case BACKUP_FAILED ->
                    "An attempt to take a backup has failed. The text has the cause. The backup is attempted again.";
            case BACKUP_DELETED ->
                    "An operator has deleted a backup. Backups that expire cause no event.";
            case ARCHIVE_FAILING ->
                    "The primary cannot archive WAL. Commits continue, and the WAL accumulates on its disk.";
            case ARCHIVE_RECOVERED ->
                    "The primary archives WAL again, or has filled the gaps of the second repository.";
            case ARCHIVE_GAP ->
                    "WAL is missing from the archive, or was discarded to keep the disk from filling up. The time from the gap to the next backup cannot be restored.";
            case PROOF_SUCCEEDED ->
                    "`member` has restored a backup, recovered it to the present, and checked it.";
            case PROOF_FAILED -> "A test restore has failed. The text has the cause.";
            case RESTORE_STARTED -> "An in-place restore is about to stop the servers.";
            case VERSION_CHANGED ->
                    "The cluster has been upgraded to another major version, or rolled back.";
            case RESTORE_COMPLETED -> "An in-place restore has rolled the cluster back.";
            case RESTORE_FAILED ->
                    "An in-place restore has failed or was cancelled, and the cluster has its previous state.";
            case DATABASE_CREATED -> "A database has been created or adopted.";
            case DATABASE_DISABLED ->
                    "`tamada db drop` has disabled a database, or its removal has been postponed. The text says when it will be dropped.";
            case DATABASE_ENABLED ->
                    "A disabled database accepts connections again, and will not be dropped.";
            case DATABASE_DROPPED -> "A database has been dropped permanently.";
            case DATABASE_VARIABLES_CHANGED ->
                    "The [variables of an application](../how-to/databases.md#attach-applications) have changed, because of an attachment, a rotation or a new address. The event contains no password.";
            case PASSWORD_ROTATED ->
                    "`tamada rotate` or its schedule has changed the password of the replication role, the superuser or the REST API. The event does not contain the password.";
            case SECRET_ROTATED ->
                    "`tamada rotate secret --finish` has replaced the cluster secret and the CA. The event does not contain the secret.";
            case CLUSTER_CREATED ->
                    "A [dedicated cluster](../how-to/dedicated-clusters.md) has been created on the machines of this cluster.";
            case MAINTENANCE_STARTED ->
                    "The [maintenance window](../how-to/maintenance.md#the-maintenance-window) has started a rolling restart of the servers that run replaced binaries.";
            case MAINTENANCE_COMPLETED ->
                    "The rolling restart of the maintenance window has succeeded.";
            case MAINTENANCE_FAILED ->
                    "The rolling restart of the maintenance window has failed or was cancelled. It is not repeated before the next window.";
            case MAINTENANCE_SKIPPED ->
                    "The maintenance window has closed without a restart that was needed. The event gives the reason.";
            case TOPOLOGY_CHANGED ->
                    "The cluster has been expanded or shrunk. The event names the change and the stages.";
            case TOPOLOGY_ROLLED_BACK ->
                    "A change of the topology has failed or was cancelled, and its steps have been undone.";
            case IMPORT_AT_RISK ->
                    "An [import](../how-to/import.md) needs attention: its slot retains much WAL on the source, the source is unreachable, or the schema of the source has changed.";
            case REGION_CHANGED ->
                    "The cluster has been linked with [another region](../how-to/second-region.md), or has changed its role. The event says whether it accepts writes.";
            case PROMOTION_FORCED ->
                    "An operator has authorized a promotion that may lose acknowledged commits. The event says why they may be lost.";
            case IMPORT_FAILED -> "An import has failed. The event gives the reason.";
            case CLUSTER_DESTROYED ->
                    "A dedicated cluster has been destroyed. The event says where its backups are kept, and until when.";
            case PROMOTED -> "The leader is running as the primary on a new timeline.";
            case NODE_UNHEALTHY ->
                    "A member's key has disappeared from etcd, or its server has not been running or streaming for %d s. A standby is not reported while there is no primary to stream from."
                            .formatted(LASTING_SECONDS);
            case NODE_RECOVERED -> "A member that was reported as unhealthy is healthy again.";
            case REPLICA_ADDED -> "A new member has joined the cluster and is streaming.";
            case WAL_DIVERGED ->
                    "`member` is being rewound or re-cloned, and had committed transactions that the cluster does not have. The text gives their number, their times, and up to five of their tables. `tamada why` shows all tables, and the command that [restores the transactions](../how-to/restore.md).";
            case CLONE_STARTED ->
                    "A member of a cluster with backups is being cloned. The text says [which method is used](../concepts/rejoin.md#where-the-copy-comes-from), and why.";
            case REPLICA_REMOVED ->
                    "A member has [left the cluster](../how-to/nodes.md), or has been absent for %d minutes."
                            .formatted(ClusterChangeDetector.REMOVED_AFTER.toMinutes());
            case SYNC_ESTABLISHED ->
                    "The set of synchronous standbys has changed and is not empty. `text` names them, and `member` is the leader.";
            case SYNC_LOST ->
                    "The cluster had a synchronous standby, and has had none for %d s. `member` is the leader."
                            .formatted(LASTING_SECONDS);
            case LAG_DETECTED ->
                    "The replay lag of a standby has exceeded both %d MiB and `maximum_lag_on_failover` for %d s."
                            .formatted(ClusterChangeDetector.MIN_LAG_BYTES >> 20, LASTING_SECONDS);
            case LAG_RECOVERED -> "The replay lag of that standby is within the limit again.";
            case CONFIG_CHANGED ->
                    "The dynamic configuration has changed. This includes pausing and resuming the cluster. `reason` lists the changed settings, and `member` is empty.";
            case COMMAND ->
                    "A command, such as a switchover or a restart, was sent to the REST API of `member`. The event is recorded whether or not the command succeeds.";
        };
    }

    private static String ofField(String name) {
        return switch (name) {
            case "seq" ->
                    "The sequence number of the event, which clients use as a cursor. The numbering restarts when etcd is emptied or restored from a snapshot.";
            case "id" -> "A unique identifier. It is the same in every delivery of the event.";
            case "time" -> "The time at which the event was recorded, in UTC and ISO 8601 format.";
            case "kind" -> "One of the [event kinds](#event-kinds).";
            case "severity" -> "`info`, `warning` or `critical`. It depends only on the kind.";
            case "member" -> "The member that the event is about.";
            case "text" ->
                    "A short description for people. Its wording can change between releases.";
            case "rule" -> "The code of the [rule](rules.md) that caused the event.";
            case "reason" -> "The cause of the event, or further details.";
            case "episode" ->
                    "A number that stays the same from one change of leader to the next. Use it to group the events of one term.";
            case "actor" -> "The user who requested the change, and the client's address.";
            case "phases" ->
                    "For a `failover` or `switchover`, the duration of each [phase](#phases-of-a-failover-or-switchover) in milliseconds. It is empty for other kinds.";
            default -> throw new AssertionError("the field " + name + " has no description");
        };
    }

    private static String ofPhase(String name) {
        return switch (name) {
            case "detect" ->
                    "From the last renewal of the previous leader's lease until the lease expires. The value is always `ttl`, because the exact time of the failure is unknown. The phase is present only if the lease expired.";
            case "race" ->
                    "The election: from the moment when the new leader finds the leader lock free, or sees a [takeover proposal](../concepts/fast-failover.md), until it holds the lock.";
            case "promote" -> "From then until its server responds as a primary.";
            case "open" ->
                    "From then until the server can acknowledge the first write: it accepts client connections and, in strict synchronous mode, a standby is streaming from it. The phase is absent if this is not reached within about %d s."
                            .formatted(LASTING_SECONDS);
            default -> throw new AssertionError("the phase " + name + " has no description");
        };
    }
}
