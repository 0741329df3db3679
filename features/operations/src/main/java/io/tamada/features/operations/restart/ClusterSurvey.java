package io.tamada.features.operations.restart;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The cluster's state in etcd, and what its members have just reported.
///
/// @param reports by the name of the member. A member that has not answered is missing.
record ClusterSurvey(ClusterView view, Map<String, ServerReport> reports) {

    @Nullable ServerReport report(Member member) {
        return reports.get(member.name().value());
    }
}
