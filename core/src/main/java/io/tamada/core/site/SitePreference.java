package io.tamada.core.site;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.member.MemberName;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/// Orders the candidates of a leader race by their sites: the site that a switchover names, then
/// the preferred sites, then the site of the last leader. The order applies only to candidates with
/// the same WAL position, and takes precedence over `failover_priority`, as in Patroni.
public final class SitePreference {

    private SitePreference() {}

    /// Returns a negative number if the first member is in the better site, and zero if the sites
    /// do not decide. All members read the sites from etcd, so they agree on the result.
    public static int compare(
            MemberName one, MemberName other, ClusterConfig config, ClusterView view) {
        FailoverRequest request = view.failover();
        String requested = request == null ? null : request.options().site();
        String current = view.leaderSite();
        Comparator<@Nullable String> order =
                Comparator.<@Nullable String, Boolean>comparing(
                                site -> site == null || !site.equals(requested))
                        .thenComparingInt(config.sites()::rank)
                        .thenComparing(site -> site == null || !site.equals(current));
        return order.compare(view.siteOf(one), view.siteOf(other));
    }
}
