package io.tamada.features.tuning;

import io.tamada.core.cluster.ClusterConfig.PostgresSection;
import io.tamada.core.loop.Snapshot;
import io.tamada.features.api.Feature;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.tuning.TuningReport.TunedParameter;
import io.tamada.postgres.config.ServerTuning;
import io.tamada.postgres.config.UserParameters;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import io.tamada.postgres.tuning.NodeResources;
import io.tamada.postgres.tuning.SizingRule;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Compares the parameters of this member's server with those that suit its node.
final class TuningFeature implements Feature {

    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(5);

    /// If this session, its role or its database overrides a value, the files tell the server's.
    private static final String PARAMETERS =
            """
            SELECT s.name,
                   CASE WHEN is_own THEN coalesce(f.setting, s.boot_val) ELSE current_setting(s.name) END,
                   CASE WHEN is_own THEN f.sourcefile ELSE s.sourcefile END = current_setting('config_file'),
                   s.pending_restart
            FROM pg_settings AS s LEFT JOIN pg_file_settings AS f ON lower(f.name) = s.name AND f.applied,
                 LATERAL (SELECT s.source NOT IN ('default', 'configuration file', 'command line') AS is_own) AS o
            WHERE s.name = ANY (string_to_array(?, ','))
            """;

    private final FeatureContext context;

    TuningFeature(FeatureContext context) {
        this.context = context;
    }

    /// @param usesSaved whether to use the measurement for which the server is tuned, if any.
    TuningReport report(boolean usesSaved) throws IOException, SqlFailure {
        Snapshot now = context.snapshot();
        PostgresSection config =
                context.clusterConfig()
                        .postgres()
                        .ofServer(now == null || !now.postgres().isPrimary());
        var tuning = new ServerTuning(context.server().settings());
        ServerTuning.Measurement saved = tuning.saved();
        NodeResources node =
                usesSaved && saved != null ? saved.resources() : tuning.measure(config.tuning());
        UserParameters own = UserParameters.read(context.server().settings(), config);
        SizingRule.Sizing sizing = SizingRule.of(node, own.values());
        String names =
                sizing.parameters().stream()
                        .map(SizingRule.Recommendation::name)
                        .collect(Collectors.joining(","));
        Map<String, SqlRow> rows;
        try (SqlSession session =
                context.server()
                        .connect(context.settings().postgresql().database(), QUERY_TIMEOUT)) {
            rows =
                    session.rows(PARAMETERS, names).stream()
                            .collect(
                                    Collectors.toMap(
                                            row -> row.text(1), row -> row, (_, last) -> last));
        }
        List<TunedParameter> parameters = new ArrayList<>();
        for (SizingRule.Recommendation wanted : sizing.parameters()) {
            SqlRow row = rows.get(wanted.name());
            if (row != null) {
                String setBy = setBy(own, wanted.name(), config);
                parameters.add(
                        new TunedParameter(
                                wanted.name(),
                                row.text(2),
                                wanted.value(),
                                wanted.reason(),
                                setBy,
                                setBy == null && row.isTrue(3),
                                row.isTrue(4)));
            }
        }
        return new TuningReport(
                context.settings().name().value(),
                node.memoryMb(),
                node.memorySource(),
                node.processors(),
                node.diskMb(),
                saved == null ? "" : saved.settings().requestedAt(),
                parameters,
                sizing.warnings());
    }

    private @Nullable String setBy(UserParameters own, String name, PostgresSection config) {
        if (own.altered().containsKey(name)) {
            return "ALTER SYSTEM";
        } else if (context.settings().postgresql().parameters().keySet().stream()
                .anyMatch(name::equalsIgnoreCase)) {
            return "the node's file";
        } else if (own.configured().containsKey(name)) {
            return "the dynamic configuration";
        } else if (own.included().containsKey(name)) {
            return config.customConf() == null ? "postgresql.base.conf" : "custom_conf";
        }
        return null;
    }
}
