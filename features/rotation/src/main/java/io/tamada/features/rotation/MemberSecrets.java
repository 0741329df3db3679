package io.tamada.features.rotation;

import io.tamada.core.cluster.ClusterView;
import io.tamada.features.api.MemberClient;
import io.tamada.features.api.MemberResponse;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.node.EtcdTrust.TrustState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// What the nodes have reported about the cluster secret, and what follows from it for a step.
///
/// @param statuses the nodes that have responded, by name.
/// @param absent the nodes that are down or have not responded.
/// @param unsupported the members that cannot rotate the secret.
record MemberSecrets(
        SortedMap<String, ClusterSecretStatus> statuses,
        SortedSet<String> absent,
        SortedSet<String> unsupported) {

    /// Asks every member for its state, and makes it read the secret store again.
    ///
    /// @param nodes the names of the nodes that must respond even if they are not in the view.
    static MemberSecrets ask(MemberClient client, ClusterView view, List<String> nodes) {
        var found = new MemberSecrets(new TreeMap<>(), new TreeSet<>(nodes), new TreeSet<>());
        for (MemberResponse response :
                client.get(
                        view.agents(),
                        ClusterSecretStatus.PATH + "?refresh=true",
                        MemberClient.QUERY_TIMEOUT)) {
            String name = response.member().name().value();
            if (response.isUnavailable()) {
                found.absent.add(name);
                continue;
            }
            found.absent.remove(name);
            ClusterSecretStatus status = response.as(ClusterSecretStatus.class);
            if (status != null && status.managed()) {
                found.statuses.put(name, status);
            } else {
                found.unsupported.add(name);
            }
        }
        return found;
    }

    /// Returns why a rotation cannot begin or finish now, or null. A node that missed a phase could
    /// not connect to the others again, and etcd needs all its members while one is restarted.
    @Nullable String obstacle() {
        if (!unsupported.isEmpty()) {
            return "%s has no cluster secret, or runs a release that cannot rotate it. Upgrade it."
                    .formatted(unsupported.first());
        }
        return absent.isEmpty()
                ? null
                : "Every node must be running, but %s is not responding. Start it, or remove it from the cluster."
                        .formatted(absent.first());
    }

    /// Returns what a step has to wait for until all nodes have applied the entry, or null.
    @Nullable String lagBehind(SecretEntry entry) {
        for (Map.Entry<String, ClusterSecretStatus> member : statuses.entrySet()) {
            if (member.getValue().generation() < entry.generation()) {
                return "Waiting for %s. %s"
                        .formatted(
                                member.getKey(),
                                Objects.requireNonNullElse(member.getValue().problem(), ""))
                        .strip();
            }
        }
        return obstacle();
    }

    /// Returns why local clients would reject the new certificates, or null.
    @Nullable String outdatedCaFiles() {
        List<String> names = named(status -> status.outdatedCaFile() != null);
        return names.isEmpty()
                ? null
                : "The CA file for local clients lacks the new CA on %s. Run tamada access ca-certificate --publish there, and try again."
                        .formatted(String.join(", ", names));
    }

    /// Decides the next move of the rolling restart of etcd. One member is restarted at a time, and
    /// only while all others are available. A check that asks for execution is about
    /// [#nextToRestart].
    StepCheck restartCheck(SecretEntry entry) {
        String lag = lagBehind(entry);
        if (lag != null) {
            return StepCheck.waiting(lag);
        }
        List<String> pending =
                named(status -> !has(status, TrustState.CURRENT) && !has(status, TrustState.NONE));
        String turn = entry.restarts();
        if (pending.isEmpty()) {
            return StepCheck.done("No etcd member needs a restart any more.");
        } else if (turn != null && pending.contains(turn)) {
            return StepCheck.waiting(restarting(turn));
        }
        List<String> unavailable = new ArrayList<>(pending);
        unavailable.removeAll(named(status -> has(status, TrustState.OUTDATED)));
        return unavailable.isEmpty()
                ? StepCheck.execute(restarting(pending.getFirst()))
                : StepCheck.waiting(
                        "Waiting for the etcd member of %s.".formatted(unavailable.getFirst()));
    }

    private static String restarting(String node) {
        return "Restarting the etcd member of %s.".formatted(node);
    }

    String nextToRestart() {
        return named(status -> has(status, TrustState.OUTDATED)).getFirst();
    }

    private static boolean has(ClusterSecretStatus status, TrustState state) {
        return state.label().equals(status.etcd());
    }

    private List<String> named(Predicate<ClusterSecretStatus> which) {
        return statuses.entrySet().stream()
                .filter(member -> which.test(member.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }
}
