package io.tamada.cli.change;

import io.tamada.agent.run.ServerConfigCheck;
import io.tamada.command.DcsOptions;
import io.tamada.command.MemberApi;
import io.tamada.command.RemoteCluster;
import io.tamada.config.AgentSettings;
import io.tamada.config.DcsSettings;
import io.tamada.config.UnknownKeys;
import io.tamada.config.mapping.SettingsAsWritten;
import io.tamada.config.mapping.SettingsMapping;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterConfig.PostgresSection;
import io.tamada.core.cluster.ConfiguredRole;
import io.tamada.core.text.Quoting;
import io.tamada.features.api.FeatureProvider;
import io.tamada.features.api.InstalledFeatures;
import io.tamada.platform.json.Json;
import io.tamada.postgres.LocalParameters;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.control.ConfigCheck;
import io.tamada.rest.control.ConfigPatch;
import io.tamada.rest.control.JsonBody;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Validates a dynamic configuration as the REST API does before it stores one. If this machine
/// runs PostgreSQL, the parameters are checked against that server.
final class ConfigTrial {

    /// @param errors the problems that prevent storing the configuration.
    /// @param notes the checks that could not be made.
    /// @param warnings the problems that do not prevent storing it.
    record TrialResult(List<String> errors, List<String> notes, List<String> warnings) {}

    private ConfigTrial() {}

    /// @param before the stored configuration, whose existing errors are not reported again.
    /// @param agent the settings of the local agent, or null if the file is not an agent's.
    static TrialResult of(String before, String after, @Nullable AgentSettings agent) {
        SortedSet<String> notes = new TreeSet<>();
        List<String> errors = new ArrayList<>(check(agent, notes).newErrors(before, after));
        for (FeatureProvider feature : InstalledFeatures.providers()) {
            String error = errorOf(feature, after, agent);
            if (error != null && !error.equals(errorOf(feature, before, agent))) {
                errors.add(error);
            }
        }
        List<String> warnings = new ArrayList<>(UnknownKeys.added(before, after));
        if (agent != null && agent.postgresql().hba() != null && !hba(after).equals(hba(before))) {
            warnings.add(
                    "postgresql.pg_hba has no effect on this member, because its configuration file has rules that override it. In a container, those rules are fixed.");
        }
        for (ConfiguredRole role : ConfiguredRole.values()) {
            String own = role.keyOf("pg_hba");
            if (agent != null
                    && agent.postgresql().byRole().hba().containsKey(role)
                    && !lines(after, own).equals(lines(before, own))) {
                warnings.add(
                        "postgresql.%s has no effect on this member, because its configuration file overrides it."
                                .formatted(own));
            }
        }
        return new TrialResult(errors, List.copyOf(notes), warnings);
    }

    /// Lets a member make the trial, for a command that runs with a token.
    ///
    /// @return null if the member has not made it.
    static @Nullable TrialResult onMember(DcsSettings settings, String before, ObjectNode after)
            throws DcsOptions.CommandException {
        ObjectNode request = JsonBody.empty();
        request.set("patch", ConfigPatch.between(ApiJson.parse(before), after, Set.of()));
        MemberApi.MemberApiResponse response =
                new MemberApi(settings)
                        .send(
                                RemoteCluster.members(settings).getFirst(),
                                "POST",
                                "/v1/config/preview",
                                JsonBody.write(request));
        JsonNode preview = response.isSuccess() ? response.json() : null;
        return preview == null
                ? null
                : new TrialResult(
                        texts(preview.path("errors")), List.of(), texts(preview.path("warnings")));
    }

    private static List<String> texts(JsonNode array) {
        return Json.texts(array).stream().map(Quoting::printable).toList();
    }

    private static JsonNode hba(String json) {
        return lines(json, "pg_hba");
    }

    private static JsonNode lines(String json, String name) {
        return ApiJson.parse(json).path("postgresql").path(name);
    }

    private static @Nullable String errorOf(
            FeatureProvider feature, String json, @Nullable AgentSettings agent) {
        return agent == null
                ? null
                : feature.checkConfig(ClusterConfig.DEFAULTS.withJson(json), agent);
    }

    private static ConfigCheck check(@Nullable AgentSettings agent, SortedSet<String> notes) {
        if (agent == null) {
            notes.add(
                    "PostgreSQL parameters were not checked: the configuration file is not that of an agent");
            return json -> SettingsAsWritten.of(json).errors();
        }
        Path binDirectory = SettingsMapping.binDirectory(agent);
        InstanceSettings server =
                binDirectory == null ? null : SettingsMapping.postgres(() -> agent, binDirectory);
        InstanceSettings local =
                server != null && LocalParameters.isAvailable(server) ? server : null;
        if (local == null) {
            notes.add(
                    "PostgreSQL parameters were not checked: no PostgreSQL server is available on this machine");
        }
        return new ServerConfigCheck(() -> agent, new LocalServerTrial(local, notes));
    }

    private interface TrialQuery<T> {
        T query(InstanceSettings server, PostgresSection wanted)
                throws IOException, InterruptedException;
    }

    /// @param server null if this machine has none.
    private record LocalServerTrial(@Nullable InstanceSettings server, SortedSet<String> notes)
            implements ServerConfigCheck.CheckedServer {

        @Override
        public SortedMap<String, String> refused(PostgresSection wanted) {
            return query(LocalParameters::refused, wanted, new TreeMap<>());
        }

        @Override
        public List<String> tooLittle(PostgresSection wanted) {
            return query(LocalParameters::tooLittle, wanted, List.of());
        }

        @Override
        public List<String> whyNoStart(PostgresSection wanted) {
            return query(LocalParameters::whyNoStart, wanted, List.of());
        }

        private <T> T query(TrialQuery<T> query, PostgresSection wanted, T unknown) {
            try {
                return server == null ? unknown : query.query(server, wanted);
            } catch (IOException failure) {
                notes.add("PostgreSQL parameters were not checked: " + failure.getMessage());
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
            return unknown;
        }
    }
}
