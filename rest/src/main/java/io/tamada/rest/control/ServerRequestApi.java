package io.tamada.rest.control;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.decision.RuleId;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.loop.SnapshotHolder;
import io.tamada.core.member.Member;
import io.tamada.core.order.ServerRequest;
import io.tamada.core.order.ServerRequestSlot;
import io.tamada.core.order.ServerRequestSlot.ServerRequestResult;
import io.tamada.core.order.ServerRequestSlot.Ticket;
import io.tamada.core.port.TimeSource;
import io.tamada.core.postgres.ControlData;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.time.Durations;
import io.tamada.platform.dependency.ClusterResource;
import io.tamada.platform.dependency.Dependencies;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Handles `/restart` and `/reinitialize`, the requests for this member's own server. The HA loop
/// executes them, and the client of a restart waits for the result.
final class ServerRequestApi {

    private static final Logger LOG = LoggerFactory.getLogger(ServerRequestApi.class);

    /// A restart that has not ended then is reported as failed, though it may still end well.
    private static final Duration RESTART_TIMEOUT = Duration.ofMinutes(10);

    private static final Duration START_CHECK_TIMEOUT = Duration.ofSeconds(60);
    private static final String SKIP_START_CHECK = "skip_start_check";

    private static final String NO_TIMEOUT = "Timeout should be a positive number of seconds";

    static final Set<String> REINITIALIZE_FIELDS = Set.of("force", "from-leader", "from_leader");

    private final SnapshotHolder snapshots;
    private final ServerRequestSlot serverRequests;
    private final TimeSource time;
    private final ResultWaiter waits;
    private final Runnable wake;
    private final RestartSchedule planned;
    private final PlannedStopReport stopReport;
    private final TrialStartCheck startCheck;

    ServerRequestApi(
            SnapshotHolder snapshots,
            ServerRequestSlot serverRequests,
            TimeSource time,
            ResultWaiter waits,
            Runnable wake,
            RestartSchedule planned,
            PlannedStopReport stopReport,
            TrialStartCheck startCheck) {
        this.startCheck = startCheck;
        this.stopReport = stopReport;
        this.planned = planned;
        this.snapshots = snapshots;
        this.serverRequests = serverRequests;
        this.time = time;
        this.waits = waits;
        this.wake = wake;
    }

    /// The conditions of a restart. Null parts are no condition.
    private record Filter(
            boolean ifPending,
            @Nullable String role,
            @Nullable Integer belowVersion,
            @Nullable Duration timeout) {}

    CommandResponse restart(ObjectNode body) {
        LOG.debug("received restart request: {}", body);
        Snapshot now = snapshots.latest();
        if (now == null) {
            return CommandResponse.ofMessage(503, "the agent is still starting; retry later");
        }
        if (body.has("schedule") && now.config().pause()) {
            return CommandResponse.ofMessage(500, "Can't schedule restart in the paused state");
        }
        String error = validationError(body);
        if (error != null) {
            return CommandResponse.ofMessage(400, error);
        }
        if (body.has("schedule")) {
            return plan(body.path("schedule").asString(""), body, now);
        }
        if (!isMet(filter(body), now)) {
            return CommandResponse.ofMessage(503, "restart conditions are not satisfied");
        }
        String refusal = whyNotStopped(body, now);
        if (refusal != null) {
            LOG.warn("{}", refusal);
            return CommandResponse.ofMessage(503, refusal);
        }
        Ticket ticket = serverRequests.submit(requestOf(body), time.now());
        if (ticket == null) {
            return CommandResponse.ofMessage(503, underWay());
        }
        wake.run();
        CommandResponse response =
                switch (await(ticket, RESTART_TIMEOUT.plus(RequestOptions.stop(body).waitTime()))) {
                    case ServerRequestResult.Done() ->
                            CommandResponse.ofMessage(200, "restarted successfully");
                    case ServerRequestResult.Failed(String reason) -> {
                        LOG.warn("the restart has failed: {}", reason);
                        yield CommandResponse.ofMessage(503, "restart failed");
                    }
                };
        return now.self() == null
                ? response
                : response.followedBy(
                        stopReport.describe(now.self(), ticket.at().until(time.now())));
    }

    /// Runs the trial start. A server that is down has nothing to lose, and a check without a
    /// result does not prevent the restart.
    ///
    /// @return null if the server may be stopped.
    private @Nullable String whyNotStopped(ObjectNode request, Snapshot now) {
        if (now.postgres().isDown() || JsonBody.booleanValue(request, SKIP_START_CHECK)) {
            return null;
        }
        TrialStartCheck.TrialStartResult result = startCheck.run(START_CHECK_TIMEOUT);
        if (result.error() != null) {
            LOG.warn("The start check before the restart gave no result: {}", result.error());
        }
        return result.fails()
                ? "The restart was refused because PostgreSQL would not start again: "
                        + result.summary()
                        + "\nThe server is still running. Fix the problem and repeat the restart, or use"
                        + " tamada restart --skip-start-check to restart anyway."
                : null;
    }

    private static ServerRequest requestOf(ObjectNode body) {
        return new ServerRequest.Restart(filter(body).timeout(), RequestOptions.stop(body));
    }

    private CommandResponse plan(String when, ObjectNode body, Snapshot now) {
        return switch (Schedule.parse(when, "restart", Instant.now())) {
            case Schedule.Refused(CommandResponse response) -> response;
            case Schedule.At(OffsetDateTime time) -> plan(time, body, now);
        };
    }

    private CommandResponse plan(OffsetDateTime time, ObjectNode body, Snapshot now) {
        ObjectNode conditions = body.deepCopy();
        conditions.remove("schedule");
        ServerStatus status = now.postgres().status();
        RestartSchedule.PlannedRestart entry =
                new RestartSchedule.PlannedRestart(
                        time, conditions, status == null ? "" : status.postmasterStart());
        if (!planned.place(entry, () -> due(entry))) {
            return CommandResponse.ofMessage(409, "Another restart is already scheduled");
        }
        LOG.info("a restart is scheduled for {}", time);
        return CommandResponse.ofMessage(202, "Restart scheduled");
    }

    /// The scheduled time has come.
    private void due(RestartSchedule.PlannedRestart entry) {
        Snapshot now = snapshots.latest();
        ServerStatus status = now == null ? null : now.postgres().status();
        String why = null;
        if (now == null || now.config().pause()) {
            why = "the cluster is paused";
        } else if (status != null && !status.postmasterStart().equals(entry.postmasterStart())) {
            why = "the server was restarted after this restart was scheduled";
        } else if (!isMet(filter(entry.conditions()), now)) {
            why = "restart conditions are not satisfied";
        } else {
            why = whyNotStopped(entry.conditions(), now);
        }
        if (why == null
                && serverRequests.submit(requestOf(entry.conditions()), time.now()) == null) {
            why = underWay();
        }
        if (why == null) {
            LOG.info("starting the scheduled restart");
            wake.run();
        } else {
            LOG.warn("skipping the scheduled restart: {}", why);
        }
    }

    CommandResponse forget() {
        if (planned.cancel()) {
            return CommandResponse.ofMessage(200, "scheduled restart deleted");
        }
        Snapshot now = snapshots.latest();
        Ticket ticket = serverRequests.latest();
        if (now != null
                && now.decision().rule() == RuleId.RESTART_PREPARES
                && ticket != null
                && ticket.isOpen()
                && ticket.request() instanceof ServerRequest.Restart restart
                && restart.options().waitTime().isPositive()) {
            serverRequests.finish(
                    new ServerRequestResult.Failed(
                            "the restart was cancelled while it was waiting"));
            wake.run();
            return CommandResponse.ofMessage(200, "waiting restart cancelled");
        }
        return CommandResponse.ofMessage(404, "no restarts are scheduled");
    }

    private String underWay() {
        Ticket other = serverRequests.latest();
        return other != null && other.request() instanceof ServerRequest.Reinitialize
                ? "reinitialize already in progress"
                : "restart already in progress";
    }

    private ServerRequestResult await(Ticket ticket, Duration timeout) {
        ResultWaiter.ResultWait deadline = waits.until(timeout);
        do {
            Ticket now = serverRequests.latest();
            if (now != null && now.at().equals(ticket.at()) && now.result() != null) {
                return now.result();
            }
        } while (deadline.pause());
        ServerRequestResult late = new ServerRequestResult.Failed("no result within " + timeout);
        serverRequests.finish(late);
        return late;
    }

    private static @Nullable String validationError(ObjectNode body) {
        for (Map.Entry<String, JsonNode> field : body.properties()) {
            String value = field.getValue().asString("");
            switch (field.getKey()) {
                case "role" -> {
                    if (role(value) == null) {
                        return "PostgreSQL role should be either primary, standby_leader, or"
                                + " replica";
                    }
                }
                case "postgres_version" -> {
                    if (version(value) == null) {
                        return "Invalid PostgreSQL version: "
                                + value
                                + ". The only acceptable"
                                + " formats are X.Y or X";
                    }
                }
                case "timeout" -> {
                    if (seconds(value) == null) {
                        return NO_TIMEOUT;
                    }
                }
                case "restart_pending", SKIP_START_CHECK -> {
                    if (JsonBody.booleanValue(field.getValue()) == null) {
                        return JsonBody.notBoolean(field.getKey(), field.getValue());
                    }
                }
                case "schedule", RequestOptions.WAIT, RequestOptions.ABORT_TRANSACTIONS -> {
                    // Looked at later.
                }
                default -> {
                    return "Unknown filter for the scheduled restart: " + field.getKey();
                }
            }
        }
        return RequestOptions.whyInvalid(body);
    }

    private static Filter filter(ObjectNode body) {
        String role = JsonBody.text(body, "role");
        String version = JsonBody.text(body, "postgres_version");
        String timeout = JsonBody.text(body, "timeout");
        return new Filter(
                JsonBody.booleanValue(body, "restart_pending"),
                role == null ? null : role(role),
                version == null ? null : version(version),
                timeout == null ? null : seconds(timeout));
    }

    private static @Nullable String role(String text) {
        return switch (text) {
            case "master", "primary" -> "primary";
            case "standby_leader", "replica" -> text;
            default -> null;
        };
    }

    /// Converts a version to the form of `server_version_num`; returns null if it is invalid. The
    /// versions of PostgreSQL 10 and later have two parts.
    private static @Nullable Integer version(String text) {
        if (!text.matches("[0-9]{1,3}(\\.[0-9]{1,3}){0,2}")) {
            return null;
        }
        String[] parts = text.split("\\.", -1);
        int major = Integer.parseInt(parts[0]);
        int minor = parts.length < 2 ? 0 : Integer.parseInt(parts[1]);
        int patch = parts.length < 3 ? 0 : Integer.parseInt(parts[2]);
        if (major < 10) {
            return major * 10_000 + minor * 100 + patch;
        }
        return parts.length > 2 ? null : (Integer) (major * 10_000 + minor);
    }

    private static @Nullable Duration seconds(String text) {
        Duration timeout = Durations.parse(text);
        return timeout == null || !timeout.isPositive() ? null : timeout;
    }

    private static boolean isMet(Filter filter, Snapshot now) {
        ServerStatus status = now.postgres().status();
        String role =
                status != null && !status.inRecovery()
                        ? "primary"
                        : now.lease() instanceof LeaderLease.Held ? "standby_leader" : "replica";
        boolean pending = status != null && status.pendingRestart();
        boolean older =
                filter.belowVersion() == null
                        || (status != null && status.serverVersion() < filter.belowVersion());
        return (!filter.ifPending() || pending)
                && (filter.role() == null || filter.role().equals(role))
                && older;
    }

    CommandResponse reinitialize(ObjectNode body) {
        for (Map.Entry<String, JsonNode> field : body.properties()) {
            if (!field.getValue().isNull() && JsonBody.booleanValue(field.getValue()) == null) {
                return CommandResponse.ofMessage(
                        400, JsonBody.notBoolean(field.getKey(), field.getValue()));
            }
        }
        Snapshot now = snapshots.latest();
        ClusterView view = now == null ? null : now.view();
        if (now == null || view == null || view.leader() == null) {
            return CommandResponse.ofMessage(503, "Cluster has no leader, can not reinitialize");
        }
        if (now.lease() instanceof LeaderLease.Held || now.postgres().isPrimary()) {
            return CommandResponse.ofMessage(503, "I am the leader, can not reinitialize");
        }
        ControlData control = now.postgres().control();
        Member self = now.self();
        String conflict =
                control == null || self == null
                        ? null
                        : Dependencies.of(view)
                                .conflict(
                                        ClusterResource.dataDirectory(
                                                self.name(), control.system()),
                                        "The data directory cannot be replaced");
        if (conflict != null) {
            return CommandResponse.ofMessage(503, conflict);
        }
        boolean fromLeader =
                JsonBody.booleanValue(body, "from-leader")
                        || JsonBody.booleanValue(body, "from_leader");
        Ticket ticket =
                serverRequests.submit(new ServerRequest.Reinitialize(fromLeader), time.now());
        if (ticket == null && JsonBody.booleanValue(body, "force")) {
            serverRequests.finish(
                    new ServerRequestResult.Failed("cancelled by a forced reinitialize request"));
            ticket = serverRequests.submit(new ServerRequest.Reinitialize(fromLeader), time.now());
        }
        if (ticket == null) {
            return CommandResponse.ofMessage(503, underWay());
        }
        wake.run();
        return CommandResponse.ofMessage(200, "reinitialize started");
    }
}
