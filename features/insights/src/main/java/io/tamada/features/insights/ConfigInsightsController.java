package io.tamada.features.insights;

import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.Post;
import io.tamada.config.AgentSettings;
import io.tamada.core.port.ControlStore;
import io.tamada.dcs.PatroniControlStore;
import io.tamada.dcs.codec.ConfigHistory;
import io.tamada.dcs.codec.ViewerFilter;
import io.tamada.dcs.grpc.EtcdConnection;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.RunningFeatures;
import io.tamada.platform.settings.ClusterSettings;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.AccessRole;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.Caller;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.RequiresAccess;
import io.tamada.rest.api.RequiresRole;
import io.tamada.rest.api.Unaudited;
import io.tamada.rest.control.ConfigMemory;
import io.tamada.rest.control.ConfigPatch;
import io.tamada.rest.control.ConfigValidation;
import io.tamada.rest.control.ControlPorts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Supports the editing of the dynamic configuration, which `PATCH /config` changes.
@Controller("/v1/config")
final class ConfigInsightsController {

    private static final Duration ETCD_TIMEOUT = Duration.ofSeconds(5);

    /// A change of the dynamic configuration.
    ///
    /// @param patch the body that would be sent to `PATCH /config`.
    record ConfigPreviewRequest(Object patch) {}

    private final RunningFeatures features;
    private final ControlPorts ports;

    ConfigInsightsController(RunningFeatures features, ControlPorts ports) {
        this.features = features;
        this.ports = ports;
    }

    /// Describes the type, the default and the limits of each setting of the dynamic configuration.
    @Get("/schema")
    @RequiresAccess(AccessLevel.PUBLIC)
    ConfigSchema getConfigSchema() {
        return ConfigSchema.of(ClusterSettings.schema());
    }

    /// Validates a change of the dynamic configuration without storing it.
    @Post("/preview")
    @RequiresRole(AccessRole.ADMIN)
    @Unaudited
    @RequiresAccess(AccessLevel.AUTHENTICATED)
    ConfigPreview previewConfigChange(@Body ConfigPreviewRequest request) {
        return ConfigMemory.run(
                ports.snapshots(),
                () -> preview(request),
                () -> {
                    throw new ProblemException(503, "busy", ConfigMemory.BUSY);
                });
    }

    private ConfigPreview preview(ConfigPreviewRequest request) {
        JsonNode body = ApiJson.MAPPER.valueToTree(request.patch());
        if (!(body instanceof ObjectNode patch)) {
            throw ProblemException.invalidRequest("The field patch must be a JSON object.");
        }
        if (!(ports.store().read(ETCD_TIMEOUT)
                        instanceof
                        ControlStore.ClusterReadResult.Seen(_, ControlStore.StoredConfig stored))
                || stored == null
                || !(ApiJson.parse(stored.json()) instanceof ObjectNode before)) {
            throw ProblemException.unavailable("The configuration cannot be read from etcd.");
        }
        ObjectNode after = before.deepCopy();
        if (!ConfigPatch.apply(after, patch)) {
            return new ConfigPreview(List.of(), List.of(), List.of());
        }
        List<String> warnings =
                new ArrayList<>(ports.check().newUnknownKeys(stored.json(), after.toString()));
        List<String> errors =
                new ConfigValidation(ports.check(), ports.snapshots())
                        .errors(stored.json(), after)
                        .messages();
        if (errors.isEmpty()) {
            warnings.addAll(ports.check().newWarnings(stored.json(), after.toString()));
        }
        Set<String> startParameters = new HashSet<>();
        if (!before.at("/postgresql/parameters").equals(after.at("/postgresql/parameters"))) {
            try (SqlSession session = InspectionSessions.open(context().server())) {
                startParameters.addAll(
                        session.column(
                                "SELECT lower(name) FROM pg_settings WHERE context = 'postmaster'"));
            } catch (SqlFailure _) {
                warnings.add(
                        "PostgreSQL is not answering on this member, so it is unknown which parameters need a restart");
            }
        }
        return new ConfigPreview(
                ConfigPreview.differences(before, after, startParameters::contains),
                errors,
                warnings);
    }

    /// Lists the latest changes of the dynamic configuration and their authors.
    @Get("/history")
    @RequiresRole(AccessRole.VIEWER)
    @RequiresAccess(AccessLevel.AUTHENTICATED)
    ConfigChangeList getConfigHistory(Caller caller) {
        EtcdConnection etcd = context().etcd();
        AgentSettings settings = context().settings();
        ConfigHistory history =
                etcd == null
                        ? null
                        : new PatroniControlStore(etcd.kv(), settings.namespace(), settings.scope())
                                .configHistory(ETCD_TIMEOUT);
        if (history == null) {
            throw ProblemException.unavailable("The history cannot be read from etcd.");
        }
        return ConfigChangeList.of(
                caller.account().maySeeCredentials() ? history : ViewerFilter.history(history));
    }

    private FeatureContext context() {
        return features.get(InsightsFeature.class).context();
    }
}
