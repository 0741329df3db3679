package io.tamada.features.sites;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.failover.FailureTolerance;
import io.tamada.core.member.Member;
import io.tamada.core.membership.EtcdMember;
import io.tamada.core.membership.NodeRecord;
import io.tamada.core.site.SyncSites;
import io.tamada.features.sites.SiteReport.LayoutWarning;
import io.tamada.features.sites.SiteReport.SiteOutlook;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Predicts the consequences of the failure of each site. A node without a site is assumed to fail
/// with any of them.
final class SiteFailureRules {

    private record SiteRisk(String reason, String remedy) {}

    private static final String REPAIR =
            "start the standbys of the other sites, or add one; tamada why shows their state";

    private final ClusterView view;
    private final ClusterConfig config;
    private final List<NodeRecord> voters;

    /// The sites of the known nodes that have one, by the name of the node.
    private final SortedMap<String, String> sites = new TreeMap<>();

    private final SortedSet<String> nodesWithoutSite = new TreeSet<>();

    /// @param nodes empty if etcd is external.
    private SiteFailureRules(ClusterView view, List<NodeRecord> nodes, List<EtcdMember> etcd) {
        this.view = view;
        this.config = Objects.requireNonNullElse(view.config(), ClusterConfig.DEFAULTS);
        this.voters = nodes.stream().filter(it -> it.isVoterIn(etcd)).toList();
        sites.putAll(view.status().sites().holders());
        nodes.stream()
                .filter(it -> !it.leaves() && !it.isReplacedIn(nodes))
                .forEach(it -> place(it.name().value(), it.site()));
        view.agents().forEach(it -> place(it.name().value(), it.site()));
    }

    /// Overrides what an earlier call has recorded for the node.
    private void place(String node, @Nullable String site) {
        if (site == null) {
            sites.remove(node);
            nodesWithoutSite.add(node);
        } else {
            sites.put(node, site);
            nodesWithoutSite.remove(node);
        }
    }

    static SiteReport report(ClusterView view, List<NodeRecord> nodes, List<EtcdMember> etcd) {
        var rules = new SiteFailureRules(view, nodes, etcd);
        List<String> names = rules.sites.values().stream().distinct().sorted().toList();
        return new SiteReport(
                names.stream().map(rules::outlook).toList(),
                names.isEmpty() ? List.of() : rules.warnings(names));
    }

    private List<String> nodesIn(String site) {
        return sites.keySet().stream().filter(name -> site.equals(sites.get(name))).toList();
    }

    private boolean survives(String node, String site) {
        String own = sites.get(node);
        return own != null && !own.equals(site);
    }

    private boolean survives(Member member, String site) {
        return survives(member.name().value(), site);
    }

    private List<LayoutWarning> warnings(List<String> names) {
        List<LayoutWarning> warnings = new ArrayList<>();
        if (!nodesWithoutSite.isEmpty()) {
            warnings.add(
                    new LayoutWarning(
                            "these nodes have no site, and count as lost with any site: "
                                    + String.join(", ", nodesWithoutSite),
                            "set site in their configuration files, and restart their agents"));
        }
        if (names.size() == 2) {
            warnings.add(
                    new LayoutWarning(
                            "two sites cannot fail over automatically in both directions, because etcd needs a majority, which only one of them can have",
                            voters.isEmpty()
                                    ? "make sure that a third site has a member of etcd"
                                    : "add a witness in a third site with tamada setup --witness"));
        }
        List<String> unknown =
                config.sites().preferred().stream().filter(it -> !names.contains(it)).toList();
        if (!unknown.isEmpty()) {
            warnings.add(
                    new LayoutWarning(
                            "tamada.sites.preferred names sites that no node has: "
                                    + String.join(", ", unknown),
                            "use the exact names: " + String.join(", ", names)));
        }
        return warnings;
    }

    private SiteOutlook outlook(String site) {
        Member leader = view.leaderMember();
        SiteRisk stop =
                leader == null
                        ? new SiteRisk("the cluster has no leader now", "run tamada why")
                        : whyWritesStop(site, leader);
        SiteRisk loss =
                leader == null
                        ? new SiteRisk("it is not known which member has them", "run tamada why")
                        : whyCommitsAreLost(site, leader);
        boolean isStandby = config.remote() != null;
        String writes = isStandby ? "this standby cluster keeps a leader" : "writes continue";
        if (stop != null) {
            writes = isStandby ? "this standby cluster has no leader" : "writes stop";
            writes += " (%s)".formatted(stop.reason());
        } else {
            writes += leader != null && survives(leader, site) ? "" : " after a failover";
            writes += voters.isEmpty() ? " (if etcd keeps its majority)" : "";
        }
        String commits =
                loss == null
                        ? "no commit is lost"
                        : "commits can be lost (%s)".formatted(loss.reason());
        SiteRisk worst = loss == null ? stop : loss;
        return new SiteOutlook(
                site,
                nodesIn(site),
                stop == null,
                loss != null,
                "if it fails, %s, and %s".formatted(writes, commits),
                worst == null ? null : worst.remedy());
    }

    private @Nullable SiteRisk whyWritesStop(String site, Member leader) {
        long left =
                voters.stream()
                        .filter(it -> view.hasAgent(it.name()) && survives(it.name().value(), site))
                        .count();
        if (!voters.isEmpty() && left <= voters.size() / 2) {
            return new SiteRisk(
                    "etcd keeps %d of %d votes, which is no majority"
                            .formatted(left, voters.size()),
                    "etcd needs running nodes in three sites; after such a failure, run tamada node recover-etcd");
        }
        if (survives(leader, site)) {
            return whyCommitsWait(site, leader);
        }
        if (config.pause() || !config.automaticFailover()) {
            return new SiteRisk(
                    config.pause() ? "the cluster is paused" : "automatic failover is off",
                    config.pause() ? "run tamada cluster resume" : "run tamada expand ha");
        }
        List<Member> successors = FailureTolerance.successors(survivors(site), config, view);
        if (successors.isEmpty()) {
            return new SiteRisk(
                    "no standby in another site could be promoted",
                    config.sites().synchronous() ? REPAIR : "set tamada.sites.synchronous to true");
        }
        return successors.stream()
                .map(it -> whyCommitsWait(site, it))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    private List<Member> survivors(String site) {
        return view.members().stream().filter(it -> survives(it, site)).toList();
    }

    private @Nullable SiteRisk whyCommitsWait(String site, Member primary) {
        SyncSites rule = SyncSites.of(primary.name(), primary.site(), view, config.sites());
        return FailureTolerance.canCommit(primary, survivors(site), config, view)
                ? null
                : new SiteRisk(
                        "in strict mode, commits wait for a standby"
                                + (rule.hasOtherSite() ? " in a second site" : ""),
                        "add a standby in a third site, or turn synchronous_mode_strict off after such a failure");
    }

    private @Nullable SyncState sync() {
        return config.synchronous().isOn() ? view.sync() : null;
    }

    private @Nullable SiteRisk whyCommitsAreLost(String site, Member leader) {
        // The commits of a standby cluster are also in the cluster that it follows.
        if (survives(leader, site) || config.remote() != null) {
            return null;
        }
        if (!config.synchronous().isOn()) {
            return new SiteRisk(
                    "replication is asynchronous",
                    "run tamada config edit -s synchronous_mode=quorum");
        }
        SyncState sync = sync();
        if (sync != null
                && sync.standbys().stream().filter(it -> !survives(it, site)).count()
                        < sync.standbys().size() - sync.quorum()) {
            return null;
        }
        return new SiteRisk(
                "they do not wait for a standby in another site",
                config.sites().synchronous() ? REPAIR : "set tamada.sites.synchronous to true");
    }
}
