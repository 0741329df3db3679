package io.tamada.cli.doctor;

import io.tamada.command.DcsOptions;
import io.tamada.command.MemberApi;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.api.DoctorContext;
import io.tamada.features.api.FeatureProvider;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.status.FeatureReport;
import io.tamada.rest.status.FeatureReport.FeatureCheck;
import io.tamada.rest.status.FeatureReport.FeatureList;
import io.tamada.rest.status.FeatureReport.FeatureState;
import java.util.List;
import tools.jackson.core.JacksonException;

/// Reports the health of each member's features, and the checks that the features contribute.
final class FeatureChecks {

    private FeatureChecks() {}

    /// Patroni and older releases do not have the endpoint. Patroni treats an unknown path as a
    /// health check, so any answer that is not a list of features is ignored.
    ///
    /// @param answer the member's answer to `GET /v1/features`.
    static void member(String member, MemberApi.MemberApiResponse answer, Diagnosis diagnosis) {
        List<FeatureReport> features = parse(answer);
        List<String> healthy =
                features.stream().filter(FeatureReport::healthy).map(FeatureReport::name).toList();
        if (!healthy.isEmpty()) {
            diagnosis.ok(member + " features", "running: " + String.join(", ", healthy));
        }
        for (FeatureReport feature : features) {
            for (FeatureCheck check : feature.checks()) {
                diagnosis.add(
                        new Diagnosis.DoctorFinding(
                                Diagnosis.Grade.valueOf(check.grade().name()),
                                member + " " + check.subject(),
                                check.message(),
                                check.hint()));
            }
            if (feature.state() == FeatureState.STARTING && feature.checks().isEmpty()) {
                diagnosis.warn(
                        member + " feature " + feature.name(),
                        "has not started yet",
                        "run tamada doctor again in a few seconds");
            }
        }
    }

    private static List<FeatureReport> parse(MemberApi.MemberApiResponse answer) {
        try {
            FeatureList list =
                    answer.isSuccess()
                            ? ApiJson.MAPPER.readValue(answer.text(), FeatureList.class)
                            : null;
            return list == null || list.features() == null ? List.of() : list.features();
        } catch (JacksonException _) {
            return List.of();
        }
    }

    /// A check that throws must not hide the other findings.
    static void cluster(
            List<FeatureProvider> providers, DoctorContext cluster, Diagnosis diagnosis) {
        for (FeatureProvider provider : providers) {
            try {
                provider.checkCluster(cluster, diagnosis);
            } catch (DcsOptions.CommandException | RuntimeException failure) {
                diagnosis.fail(
                        "feature " + provider.name(),
                        "its checks could not be completed: "
                                + (failure instanceof DcsOptions.CommandException
                                        ? failure.getMessage()
                                        : failure.getClass().getName()),
                        "");
            }
        }
    }
}
