package io.tamada.features.maintenance;

import io.tamada.command.AbsentMembers;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.MemberHealth;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberState;
import io.tamada.features.operations.model.DurableOperation;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// The conditions of an unattended restart. They are stricter than those of a rolling restart that
/// an operator starts, who can judge a warning.
final class WindowRules {

    private WindowRules() {}

    /// Returns why no restart may begin now, or null.
    static @Nullable String obstacle(
            ClusterView view, List<ServerBinaries> servers, List<DurableOperation> operations) {
        if (view.config() != null && view.config().pause()) {
            return "The cluster is paused.";
        }
        for (DurableOperation operation : operations) {
            if (!operation.state().isFinished()) {
                return "The operation %s (%s) is active."
                        .formatted(operation.id(), operation.kind());
            }
        }
        for (ServerBinaries server : servers) {
            // A server would start with half of the update, and the rest may change collations.
            if (server.updating()) {
                return "Packages are being installed on %s.".formatted(server.member());
            }
        }
        SortedMap<String, String> absent = AbsentMembers.of(view, List.of(), Instant.EPOCH);
        if (!absent.isEmpty()) {
            return "The agent of %s is down.".formatted(absent.firstKey());
        }
        for (Member member : view.members()) {
            // A delayed standby is tagged nofailover, and does not stream at times.
            boolean isExcused = member.state() == MemberState.RUNNING && member.tags().neverLeads();
            String problem = MemberHealth.problem(view, member);
            if (problem != null && !isExcused) {
                return "%s is not healthy: %s.".formatted(member.name(), problem);
            }
        }
        return whyCollationsChange(
                view, servers.stream().filter(ServerBinaries::needsRestart).toList());
    }

    private static @Nullable String whyCollationsChange(
            ClusterView view, List<ServerBinaries> due) {
        String remedy = " Restart the servers manually, and then rebuild the indexes on text.";
        for (ServerBinaries server : due) {
            if (server.collationChange() != null) {
                return "A restart of %s may change the order of text, because %s.%s"
                        .formatted(server.member(), server.collationChange(), remedy);
            }
        }
        boolean switchesOver =
                due.stream()
                        .anyMatch(it ->
                                view.leader() != null
                                        && view.leader().name().value().equals(it.member()));
        List<String> differing =
                view.memberNames(it ->
                        !it.tags().neverLeads()
                                && it.collations().differsFrom(view.leaderCollations()));
        return switchesOver && !differing.isEmpty()
                ? "A switchover may change the order of text, because %s has other collation versions than the leader.%s"
                        .formatted(differing.getFirst(), remedy)
                : null;
    }
}
