package io.tamada.features.operations.restart;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.tamada.core.decision.RuleId;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.MemberState;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// What a rolling restart uses of a member's `GET /patroni`. Patroni sends the same fields, except
/// for those below `tamada`.
///
/// @param startTime identifies the run of the postmaster; empty if the server does not answer.
/// @param version as `server_version_num`.
/// @param received the WAL position that a standby has received, or that a primary has written.
/// @param replayed the WAL position that a standby has replayed, or that a primary has written.
/// @param delayed whether replay waits for `recovery_min_apply_delay` or has been paused.
/// @param rule the code of the rule that the member's HA loop applies; empty for Patroni.
@RecordBuilder
record ServerReport(
        String state,
        @Nullable MemberRole role,
        String startTime,
        int version,
        long received,
        long replayed,
        boolean streaming,
        boolean delayed,
        boolean pendingRestart,
        boolean blocksClients,
        boolean lacksFencing,
        String rule)
        implements ServerReportBuilder.With {

    /// @param member its record decides whether it streams if an old Patroni does not report that.
    static ServerReport of(JsonNode status, Member member) {
        JsonNode wal = status.path("xlog");
        JsonNode tamada = status.path("tamada");
        long written = wal.path("location").asLong(0);
        long replayed = wal.path("replayed_location").asLong(written);
        return new ServerReport(
                status.path("state").asString(""),
                MemberRole.of(status.path("role").asString("")),
                inUtc(status.path("postmaster_start_time").asString("")),
                status.path("server_version").asInt(0),
                Math.max(replayed, wal.path("received_location").asLong(0)),
                replayed,
                status.has("replication_state")
                        ? status.path("replication_state").asString("").equals(Member.STREAMING)
                        : !member.isTamada() && member.replicationState() == null,
                wal.path("paused").asBoolean(false)
                        || tamada.path("replay_wait").asString("").equals("apply_delay"),
                status.path("pending_restart").asBoolean(false),
                tamada.path("client_gate_shut").asBoolean(false),
                status.path("watchdog_failed").asBoolean(false),
                tamada.path("rule").path("code").asString(""));
    }

    /// A change of the server's time zone must not look like a restart.
    private static String inUtc(String timestamp) {
        try {
            return OffsetDateTime.parse(timestamp.replace(' ', 'T')).toInstant().toString();
        } catch (DateTimeException _) {
            return timestamp;
        }
    }

    boolean isRunning() {
        return state.equals(MemberState.RUNNING.text()) && !startTime.isEmpty();
    }

    /// Whether the member has accepted a restart. Its server may still be running.
    boolean isAboutToStop() {
        return state.equals(MemberState.RESTARTING.text())
                || Stream.of(RuleId.RESTART_PREPARES, RuleId.POOLERS_PAUSE, RuleId.RESTART_STOPS)
                        .anyMatch(preparation -> preparation.code().equals(rule));
    }

    boolean hasFailedToRestart() {
        MemberState known = MemberState.of(state);
        return known == MemberState.START_FAILED
                || known == MemberState.RESTART_FAILED
                || known == MemberState.STOP_FAILED;
    }

    String versionText() {
        return version / 10_000 + "." + version % 10_000;
    }
}
