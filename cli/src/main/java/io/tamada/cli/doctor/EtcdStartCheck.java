package io.tamada.cli.doctor;

import io.tamada.core.membership.MembershipRule;
import io.tamada.features.api.Diagnosis;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Reports a node that does not start its etcd member, because etcd may have been recovered on
/// another node, or the only node's etcd that cannot start.
record EtcdStartCheck(Diagnosis diagnosis) {

    /// @param cluster the member's response to `GET /cluster`; null if it has none.
    void report(String member, @Nullable JsonNode cluster) {
        if (cluster == null) {
            return;
        }
        JsonNode rule = cluster.path("membership").path("rule");
        String code = rule.path("code").asString("");
        String because = rule.path("because").asString("");
        String override =
                "make sure that it is powered off, and run on %s: tamada node recover-etcd"
                        .formatted(member);
        if (code.equals(MembershipRule.AWAITS_LEARNER.code()) && !because.isEmpty()) {
            diagnosis.fail(
                    member + ", etcd",
                    "%s [%s]".formatted(because, code),
                    "start the other node; to continue without it and discard any commits that only it has, "
                            + override);
        } else if (code.equals(MembershipRule.ONLY_ETCD_FAILS.code())) {
            diagnosis.fail(
                    member + ", etcd",
                    "%s: %s [%s]"
                            .formatted(MembershipRule.ONLY_ETCD_FAILS.message(), because, code),
                    "correct that cause; if the data of etcd is damaged or missing, move DATA_DIR.tamada/node/etcd/data away and run tamada node recover-etcd, which keeps the databases and the configuration but loses the secret store");
        } else if (code.equals(MembershipRule.SUPERSEDED.code())) {
            diagnosis.fail(
                    member + ", etcd",
                    "%s [%s]".formatted(MembershipRule.SUPERSEDED.message(), code),
                    "restore the connection to the recovered node; to continue without it and discard the commits since the recovery, "
                            + override);
        }
    }
}
