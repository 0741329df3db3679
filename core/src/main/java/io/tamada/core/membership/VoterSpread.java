package io.tamada.core.membership;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The distribution of etcd's votes with which no site has a majority.
///
/// @param voters the number of voting members.
/// @param perSite the most votes that one site may have.
public record VoterSpread(int voters, int perSite) {

    private static final List<VoterSpread> BEST_FIRST =
            List.of(new VoterSpread(5, 2), new VoterSpread(3, 1));

    /// Returns null if the sites do not matter, because there are fewer than three, or because a
    /// node has none. A node of an earlier release has none, and would undo the distribution.
    public static @Nullable VoterSpread of(List<NodeRecord> nodes) {
        Map<String, Integer> sizes = new TreeMap<>();
        for (NodeRecord node : nodes) {
            if (node.wantsVote() && !node.leaves() && !node.isReplacedIn(nodes)) {
                if (node.site() == null) {
                    return null;
                }
                sizes.merge(node.site(), 1, Integer::sum);
            }
        }
        return BEST_FIRST.stream()
                .filter(it ->
                        sizes.values().stream().mapToInt(size -> Math.min(size, it.perSite)).sum()
                                >= it.voters)
                .findFirst()
                .orElse(null);
    }

    /// Whether this node gets no vote, because the other nodes of its site have all of its votes.
    public static boolean excludes(
            @Nullable String site, List<NodeRecord> nodes, List<EtcdMember> members) {
        VoterSpread spread = of(nodes);
        return spread != null && votesIn(site, nodes, members) >= spread.perSite;
    }

    boolean isReached(List<NodeRecord> nodes, List<EtcdMember> members) {
        return members.stream().filter(it -> !it.learner()).count() == voters
                && nodes.stream().allMatch(it -> votesIn(it.site(), nodes, members) <= perSite);
    }

    /// Counts the votes of the nodes that stay in the cluster, and that keep them.
    static long votesIn(@Nullable String site, List<NodeRecord> nodes, List<EtcdMember> members) {
        return nodes.stream()
                .filter(it ->
                        Objects.equals(site, it.site())
                                && !it.leaves()
                                && !it.yieldsVote()
                                && it.isVoterIn(members))
                .count();
    }
}
