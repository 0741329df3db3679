package io.tamada.features.sites;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the failure of each site would mean at this moment.
///
/// @param sites the sites, ordered by name. The list is empty if no node has a site.
/// @param warnings the problems that concern the layout as a whole.
record SiteReport(List<SiteOutlook> sites, List<LayoutWarning> warnings) {

    static final String PATH = "/v1/sites";

    /// The consequences of the failure of one site.
    ///
    /// @param nodes the members and witnesses in this site.
    /// @param writesContinue whether the cluster would accept writes without an operator's help. In
    ///     a standby cluster, it says whether the cluster would have a leader.
    /// @param canLoseCommits whether an acknowledged commit may exist only in this site.
    /// @param summary both answers and their reasons.
    /// @param remedy what the operator can do; absent if there is nothing to do.
    record SiteOutlook(
            String name,
            List<String> nodes,
            boolean writesContinue,
            boolean canLoseCommits,
            String summary,
            @Nullable String remedy) {}

    /// A problem of the layout, and its remedy.
    record LayoutWarning(String summary, String remedy) {}
}
