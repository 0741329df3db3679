package io.tamada.features.sites;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.membership.MembershipStatus;
import io.tamada.features.api.Feature;
import io.tamada.features.api.FeatureContext;
import io.tamada.node.NodeServices;
import io.tamada.rest.api.ProblemException;
import java.util.List;

/// Answers from the agent's latest view, so the answer needs no request to another site.
record SitesFeature(FeatureContext context) implements Feature {

    SiteReport report() {
        Snapshot snapshot = context.snapshot();
        ClusterView view =
                snapshot == null || snapshot.storeFailure() != null ? null : snapshot.view();
        NodeServices node = context.node();
        MembershipStatus etcd = node == null ? null : node.membership();
        if (view == null || (etcd != null && etcd.nodes().isEmpty())) {
            throw ProblemException.unavailable("etcd is not responding.");
        }
        return etcd == null
                ? SiteFailureRules.report(view, List.of(), List.of())
                : SiteFailureRules.report(view, etcd.nodes(), etcd.members());
    }
}
