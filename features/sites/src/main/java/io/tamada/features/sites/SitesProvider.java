package io.tamada.features.sites;

import io.tamada.core.membership.EtcdMembership;
import io.tamada.core.text.Quoting;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.api.DoctorContext;
import io.tamada.features.api.Feature;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.FeatureProvider;
import java.util.List;

/// Declares the feature that tells operators what the failure of each site would mean.
public final class SitesProvider implements FeatureProvider {

    @Override
    public String name() {
        return "sites";
    }

    @Override
    public boolean runsOnWitness() {
        return true;
    }

    @Override
    public Feature create(FeatureContext context) {
        return new SitesFeature(context);
    }

    /// The command applies the rules itself, because an agent learns of a new voter with a delay.
    @Override
    public void checkCluster(DoctorContext cluster, Diagnosis diagnosis) {
        EtcdMembership etcd = cluster.etcd();
        SiteReport report =
                SiteFailureRules.report(
                        cluster.view(),
                        etcd == null ? List.of() : etcd.nodes(),
                        etcd == null ? List.of() : etcd.members());
        if (report.sites().size() == 1 && report.warnings().isEmpty()) {
            diagnosis.ok(
                    "sites",
                    Quoting.printable(
                            "all nodes are in the site %s, so the cluster fails with it"
                                    .formatted(report.sites().getFirst().name())));
            return;
        }
        for (SiteReport.SiteOutlook site : report.sites()) {
            String about = Quoting.printable("site " + site.name());
            if (site.remedy() == null) {
                diagnosis.ok(about, site.summary());
            } else {
                diagnosis.warn(about, site.summary(), site.remedy());
            }
        }
        report.warnings()
                .forEach(it ->
                        diagnosis.warn(
                                "sites",
                                Quoting.printable(it.summary()),
                                Quoting.printable(it.remedy())));
    }
}
