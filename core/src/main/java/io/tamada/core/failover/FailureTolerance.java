package io.tamada.core.failover;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberState;
import io.tamada.core.site.SyncSites;
import java.util.List;
import java.util.stream.Stream;

/// Predicts which failures of data nodes a cluster survives, by holding the election that would
/// follow each of them. It assumes that etcd keeps its majority.
public final class FailureTolerance {

    /// Larger sets of failures are not examined.
    private static final int MAX_FAILURES = 3;

    private FailureTolerance() {}

    /// Returns how many members can fail at the same time, whichever they are, so that the cluster
    /// accepts writes again without an operator.
    public static int of(ClusterConfig config, ClusterView view) {
        int tolerated = 0;
        while (view.leaderMember() != null
                && tolerated < MAX_FAILURES
                && survivesAny(tolerated + 1, List.of(), view.members(), config, view)) {
            tolerated++;
        }
        return tolerated;
    }

    /// @param spared the members that have been chosen to survive.
    /// @param open the members of which this many more fail.
    private static boolean survivesAny(
            int failures,
            List<Member> spared,
            List<Member> open,
            ClusterConfig config,
            ClusterView view) {
        if (failures == 0) {
            return survives(Stream.concat(spared.stream(), open.stream()).toList(), config, view);
        }
        for (int i = 0; i + failures <= open.size(); i++) {
            List<Member> before =
                    Stream.concat(spared.stream(), open.subList(0, i).stream()).toList();
            if (!survivesAny(
                    failures - 1, before, open.subList(i + 1, open.size()), config, view)) {
                return false;
            }
        }
        return true;
    }

    private static boolean survives(
            List<Member> survivors, ClusterConfig config, ClusterView view) {
        Member leader = view.leaderMember();
        List<Member> leaders =
                leader != null && survivors.contains(leader)
                        ? List.of(leader)
                        : successors(survivors, config, view);
        return !leaders.isEmpty()
                && leaders.stream().allMatch(it -> canCommit(it, survivors, config, view));
    }

    /// Returns the members that could be elected if only these survive. A candidate fetches the WAL
    /// of the others, so all of them are assumed to be at the same position.
    public static List<Member> successors(
            List<Member> survivors, ClusterConfig config, ClusterView view) {
        if (config.pause() || !config.automaticFailover()) {
            return List.of();
        }
        List<Member> standbys = survivors.stream().filter(FailureTolerance::isStreaming).toList();
        return standbys.stream().filter(it -> isElectable(it, standbys, config, view)).toList();
    }

    private static boolean isStreaming(Member member) {
        return member.state() == MemberState.RUNNING && member.reportsStreaming();
    }

    private static boolean isElectable(
            Member candidate, List<Member> standbys, ClusterConfig config, ClusterView view) {
        MemberName name = candidate.name();
        List<MemberName> remaining = standbys.stream().map(Member::name).toList();
        return candidate.whyNot() == null
                && LeaderRace.whyMemberMayNotLead(candidate.tags(), config, view) == null
                && FailsafeRaceRule.whyNotAsked(name, config, view) == null
                && SyncRace.whyNotElected(name, remaining, config, view) == null;
    }

    /// In strict mode, a primary needs a standby that can confirm its commits.
    public static boolean canCommit(
            Member primary, List<Member> survivors, ClusterConfig config, ClusterView view) {
        if (!config.synchronous().isOn() || !config.synchronous().strict()) {
            return true;
        }
        SyncSites sites = SyncSites.of(primary.name(), primary.site(), view, config.sites());
        return survivors.stream()
                .filter(it -> !it.equals(primary) && isStreaming(it))
                .anyMatch(it ->
                        sites.hasOtherSite()
                                ? sites.isElsewhere(it) && SyncSites.canHold(it, primary.name())
                                : !it.tags().neverSynchronous()
                                        && !isCascading(it, primary, survivors));
    }

    /// A standby that streams from another one confirms nothing to the primary.
    private static boolean isCascading(Member standby, Member primary, List<Member> survivors) {
        return survivors.stream()
                .anyMatch(it ->
                        it.name().equals(standby.tags().replicateFrom())
                                && !it.equals(primary)
                                && !it.equals(standby));
    }
}
