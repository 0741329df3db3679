package io.tamada.features.observability.monitoring;

import io.tamada.core.membership.EtcdMember;
import io.tamada.core.port.EtcdCluster;
import io.tamada.core.port.EtcdCluster.EtcdMemberStatus;
import io.tamada.core.port.EtcdCluster.EtcdResult;
import io.tamada.core.port.EtcdCluster.Members;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/// Which members of etcd this agent cannot reach.
///
/// @param voters the number of voting members; zero if they cannot be checked one by one.
/// @param unreachable the names of voting members, or otherwise the addresses of endpoints.
record EtcdHealth(int voters, List<String> unreachable) {

    /// The timeout of each request.
    static final Duration TIMEOUT = Duration.ofSeconds(2);

    /// Checks each voter at its advertised client URL. If none answers there, as behind a proxy,
    /// the state of the agent's own connections is used instead.
    ///
    /// @param status queries the member at one client URL.
    static EtcdHealth check(
            EtcdResult<Members> list,
            Function<String, EtcdResult<EtcdMemberStatus>> status,
            Supplier<List<String>> unreachableEndpoints) {
        List<EtcdMember> voters =
                list instanceof EtcdResult.Done<Members>(Members members)
                        ? members.members().stream().filter(member -> !member.learner()).toList()
                        : List.of();
        List<String> down =
                voters.stream()
                        .filter(voter ->
                                voter.clientUrls().stream()
                                        .map(status)
                                        .noneMatch(EtcdResult.Done.class::isInstance))
                        .map(voter ->
                                voter.name().isEmpty()
                                        ? Long.toHexString(voter.id())
                                        : voter.name())
                        .toList();
        return down.size() < voters.size()
                ? new EtcdHealth(voters.size(), down)
                : new EtcdHealth(0, unreachableEndpoints.get());
    }

    static EtcdHealth check(EtcdCluster cluster, Supplier<List<String>> unreachableEndpoints) {
        return check(
                cluster.members(TIMEOUT),
                url -> cluster.status(url, TIMEOUT),
                unreachableEndpoints);
    }

    boolean isDegraded() {
        return !unreachable.isEmpty();
    }

    /// @param displayName converts the name of an etcd member to the name of its node.
    String message(UnaryOperator<String> displayName) {
        String names =
                unreachable.stream().map(displayName).sorted().collect(Collectors.joining(", "));
        if (voters == 0) {
            return isDegraded()
                    ? "Unreachable etcd endpoints: " + names + "."
                    : "etcd is reachable.";
        }
        int answering = voters - unreachable.size();
        String count = "Reachable voting etcd members: %d of %d.".formatted(answering, voters);
        if (!isDegraded()) {
            return count;
        }
        return "%s Unreachable: %s.%s"
                .formatted(
                        count,
                        names,
                        answering - 1 > voters / 2 ? "" : " etcd cannot tolerate another failure.");
    }
}
