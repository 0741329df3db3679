package io.tamada.features.pooler;

import io.tamada.features.api.Diagnosis;
import io.tamada.postgres.settings.InstanceSettings;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reports the state of each member's poolers, and the limits of their configuration.
final class PoolerChecks {

    private PoolerChecks() {}

    /// @param dataDirectory the local member's data directory; null if the configuration file is
    ///     not that of an agent.
    static void check(
            List<MemberPooler> poolers, @Nullable Path dataDirectory, Diagnosis diagnosis) {
        for (MemberPooler pooler : poolers) {
            if (pooler.problem().isEmpty()) {
                diagnosis.ok(pooler.name(), "accepts clients");
            } else {
                diagnosis.fail(pooler.name(), pooler.problem(), logHint(pooler, dataDirectory));
            }
        }
        MemberPooler.warnings(poolers).forEach(warning -> diagnosis.warn("pooling", warning, ""));
    }

    private static String logHint(MemberPooler pooler, @Nullable Path dataDirectory) {
        String hint =
                "read the pooler's log on %s; its directory is postgresql.data_dir followed by .tamada/pooler"
                        .formatted(pooler.member().name());
        return dataDirectory == null
                ? hint
                : "%s (on this node: %s)"
                        .formatted(
                                hint,
                                InstanceSettings.stateDirectoryOf(dataDirectory).resolve("pooler"));
    }
}
