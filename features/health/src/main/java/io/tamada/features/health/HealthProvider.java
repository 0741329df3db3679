package io.tamada.features.health;

import io.tamada.command.ApiClient;
import io.tamada.command.ApiResult;
import io.tamada.core.member.Member;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.api.Diagnosis.Grade;
import io.tamada.features.api.DoctorContext;
import io.tamada.features.api.Feature;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.FeatureProvider;
import io.tamada.features.health.HealthReport.HealthFinding;
import io.tamada.platform.http.UrlText;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingType;
import java.util.ArrayList;
import java.util.List;

/// Declares the feature that watches for problems that grow slowly.
public final class HealthProvider implements FeatureProvider {

    static final SettingDefinition<Boolean> ENABLED =
            SettingDefinition.cluster("tamada.health.enabled", SettingType.BOOLEAN)
                    .withDefault(true)
                    .describedAs(
                            "Runs the [health checks](../how-to/health-checks.md) that query PostgreSQL and the managed etcd. If it is off, their metrics and alerts are absent.");

    @Override
    public String name() {
        return "health";
    }

    @Override
    public List<SettingDefinition<?>> settings() {
        return List.of(ENABLED);
    }

    @Override
    public boolean runsOnWitness() {
        return true;
    }

    @Override
    public Feature create(FeatureContext context) {
        return new HealthFeature(context);
    }

    /// The findings contain names, so they cannot be part of the public [Feature#check].
    @Override
    public void checkCluster(DoctorContext cluster, Diagnosis diagnosis) {
        ApiClient client = new ApiClient(cluster.members());
        cluster.view().agents().parallelStream()
                .filter(Member::isTamada)
                .flatMap(member -> findings(client, member).stream())
                .forEachOrdered(diagnosis::add);
    }

    private static List<Diagnosis.DoctorFinding> findings(ApiClient client, Member member) {
        String name = member.name().value();
        String query = "?member=" + UrlText.component(name);
        ApiResult<HealthReport> result =
                client.get(
                        member,
                        HealthReport.DETAILS_PATH + query + "&refresh=true",
                        HealthReport.class);
        boolean lacksLogin =
                result instanceof ApiResult.Rejected<HealthReport>(var problem)
                        && (problem.status() == 401 || problem.status() == 403);
        if (lacksLogin) {
            result = client.get(member, HealthReport.PATH + query, HealthReport.class);
        }
        // Other checks report a member that is unreachable, or whose feature has failed.
        if (!(result instanceof ApiResult.Succeeded<HealthReport>(var report))) {
            return List.of();
        }
        List<HealthFinding> findings = new ArrayList<>(report.findings());
        findings.removeIf(finding -> finding.check().equals("etcd"));
        if (lacksLogin && findings.stream().anyMatch(finding -> finding.grade() != Grade.OK)) {
            findings.add(
                    HealthFinding.problem(
                            "health checks",
                            Grade.WARN,
                            "names and commands are shown only with the password of the REST API",
                            "set restapi.authentication, or use the queries in the runbooks"));
        }
        return findings.stream().map(finding -> finding.forDoctor(name + " ")).toList();
    }
}
