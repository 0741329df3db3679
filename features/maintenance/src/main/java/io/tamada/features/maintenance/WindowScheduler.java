package io.tamada.features.maintenance;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.EventKind;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.api.EtcdRecord;
import io.tamada.features.api.MemberClient;
import io.tamada.features.api.MemberResponse;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationState;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.UnavailableException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Starts at most one rolling restart in each maintenance window, and reports its result.
///
/// The leader does this. The restart itself changes the leader, so the progress is kept in etcd.
/// If a leader fails before it has stored that, its successor finds the operation by its actor.
final class WindowScheduler {

    static final String ACTOR = "maintenance window";

    /// The stop of the leader waits this long for long pooled transactions, and aborts none.
    private static final String TRANSACTION_WAIT = "5min";

    private final ClusterAccess cluster;
    private final EtcdRecord<WindowRun> record;
    private final Supplier<List<DurableOperation>> operations;
    private final Function<Map<String, Object>, String> startRestart;

    /// Whether this leader has seen that nothing is left to report, so that it need not read etcd.
    private boolean isSettled;

    /// @param startRestart takes the parameters of a rolling restart, and returns its ID.
    WindowScheduler(
            ClusterAccess cluster,
            Supplier<List<DurableOperation>> operations,
            Function<Map<String, Object>, String> startRestart) {
        this.cluster = cluster;
        this.record = record(cluster);
        this.operations = operations;
        this.startRestart = startRestart;
    }

    static EtcdRecord<WindowRun> record(ClusterAccess cluster) {
        return new EtcdRecord<>(cluster, cluster.keys().maintenance, WindowRun.class);
    }

    /// @throws ProblemException if the operations cannot be read.
    void tick(@Nullable MaintenanceWindow window, Instant now) throws UnavailableException {
        Instant open = window != null && window.isOpen(now) ? window.start(now) : null;
        if (!isLeader(cluster.lastView())) {
            isSettled = false;
            return;
        } else if (open == null && isSettled) {
            return;
        }
        WindowRun last = record.find();
        isSettled = false;
        if (last != null && last.state().equals(WindowRun.RUNNING)) {
            reportResult(last);
        } else if (last != null
                && last.state().equals(WindowRun.WAITING)
                && !last.window().equals(open)) {
            record.write(new WindowRun(last.window(), WindowRun.SKIPPED, null, last.message()));
            cluster.record(
                    EventKind.MAINTENANCE_SKIPPED,
                    "",
                    "The maintenance window has closed without the restart. " + last.message(),
                    ACTOR);
        } else if (open == null) {
            isSettled = true;
        } else if (last == null
                || !last.window().equals(open)
                || last.state().equals(WindowRun.WAITING)) {
            attempt(open, last);
        }
    }

    private boolean isLeader(ClusterView view) {
        return view.leader() != null && view.leader().name().equals(cluster.self().name());
    }

    private void attempt(Instant window, @Nullable WindowRun last) throws UnavailableException {
        ClusterView view = cluster.view();
        if (!isLeader(view)) {
            return;
        }
        List<MemberResponse> responses =
                cluster.members()
                        .get(view.members(), ServerBinaries.PATH, MemberClient.QUERY_TIMEOUT);
        List<ServerBinaries> servers =
                responses.stream()
                        .map(it -> it.as(ServerBinaries.class))
                        .filter(Objects::nonNull)
                        .toList();
        List<ServerBinaries> due = servers.stream().filter(ServerBinaries::needsRestart).toList();
        String unreachable =
                responses.stream()
                        .filter(MemberResponse::isUnavailable)
                        .map(it ->
                                "The REST API of %s is not responding."
                                        .formatted(it.member().name()))
                        .findFirst()
                        .orElse(null);
        if (due.isEmpty()) {
            if (unreachable == null && last != null && last.state().equals(WindowRun.WAITING)) {
                // The servers have been restarted in another way.
                record.remove();
            }
            return;
        }
        List<String> members = due.stream().map(ServerBinaries::member).toList();
        List<DurableOperation> known = operations.get();
        for (DurableOperation operation : known) {
            if (operation.actor().equals(ACTOR) && !operation.startedAt().isBefore(window)) {
                reportStart(window, operation.id(), members);
                return;
            }
        }
        String obstacle =
                unreachable == null ? WindowRules.obstacle(view, servers, known) : unreachable;
        if (obstacle == null) {
            try {
                reportStart(
                        window,
                        startRestart.apply(Map.of("members", members, "wait", TRANSACTION_WAIT)),
                        members);
                return;
            } catch (ProblemException refused) {
                obstacle = refused.problem().detail();
            }
        }
        var waiting = new WindowRun(window, WindowRun.WAITING, null, obstacle);
        if (!waiting.equals(last)) {
            record.write(waiting);
        }
    }

    private void reportStart(Instant window, String id, List<String> members)
            throws UnavailableException {
        String text =
                "The operation %s restarts %s, because a package update has replaced binaries."
                        .formatted(id, String.join(", ", members));
        record.write(new WindowRun(window, WindowRun.RUNNING, id, text));
        cluster.record(EventKind.MAINTENANCE_STARTED, "", text, ACTOR);
    }

    private void reportResult(WindowRun run) throws UnavailableException {
        DurableOperation operation =
                operations.get().stream()
                        .filter(it -> it.id().equals(run.operation()))
                        .findFirst()
                        .orElse(null);
        if (operation != null && !operation.state().isFinished()) {
            return;
        }
        boolean hasSucceeded = operation != null && operation.state() == OperationState.SUCCEEDED;
        String text =
                "The operation %s has %s. %s"
                        .formatted(
                                run.operation(),
                                hasSucceeded ? "succeeded" : "not succeeded",
                                operation == null
                                        ? "Its record no longer exists."
                                        : operation.result());
        record.write(
                new WindowRun(
                        run.window(),
                        hasSucceeded ? WindowRun.SUCCEEDED : WindowRun.FAILED,
                        run.operation(),
                        text));
        cluster.record(
                hasSucceeded ? EventKind.MAINTENANCE_COMPLETED : EventKind.MAINTENANCE_FAILED,
                "",
                text,
                ACTOR);
    }
}
