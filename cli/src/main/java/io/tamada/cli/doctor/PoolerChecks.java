package io.tamada.cli.doctor;

import io.tamada.cli.common.MemberPooler;
import java.util.List;

/// Reports the state of each member's poolers, and the limits of their configuration.
final class PoolerChecks {

    private PoolerChecks() {}

    static void check(List<MemberPooler> poolers, Diagnosis diagnosis) {
        for (MemberPooler pooler : poolers) {
            if (pooler.trouble().isEmpty()) {
                diagnosis.ok(pooler.name(), "takes clients");
            } else {
                diagnosis.fail(
                        pooler.name(), pooler.trouble(), "its log is in DATA_DIR.tamada/pooler");
            }
        }
        MemberPooler.warnings(poolers).forEach(warning -> diagnosis.warn("pooling", warning, ""));
    }
}
