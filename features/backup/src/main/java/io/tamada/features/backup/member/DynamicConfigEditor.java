package io.tamada.features.backup.member;

import io.tamada.core.cluster.ConfigChange;
import io.tamada.core.port.ClusterStore.WriteResult;
import io.tamada.core.port.ControlStore;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.rest.api.ApiJson;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.ObjectNode;

/// Changes single settings in the dynamic configuration, and leaves all others as they are.
public final class DynamicConfigEditor {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final int MAX_ATTEMPTS = 5;

    private final ControlStore store;

    public DynamicConfigEditor(ControlStore store) {
        this.store = store;
    }

    /// Returns the present values of these keys. The value of an absent key is a null node.
    ///
    /// @param keys paths with dots, such as `postgresql.parameters.archive_mode`.
    public ObjectNode values(Collection<String> keys) throws BackupException {
        JsonNode config = ApiJson.parse(read().json());
        ObjectNode values = ApiJson.MAPPER.createObjectNode();
        for (String key : keys) {
            JsonNode value = config.at("/" + key.replace('.', '/'));
            values.set(key, value.isMissingNode() ? NullNode.getInstance() : value);
        }
        return values;
    }

    /// Sets the values by their keys. A null node removes its key.
    ///
    /// @param how what makes the change, for the history of the configuration.
    public void apply(JsonNode values, String actor, String how) throws BackupException {
        String problem = "";
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            ControlStore.StoredConfig stored = read();
            if (!(ApiJson.parse(stored.json()) instanceof ObjectNode config)) {
                throw new BackupException("The dynamic configuration is not a JSON object.");
            }
            values.forEachEntry((key, value) -> set(config, key, value));
            var author = new ConfigChange.Author(actor, how, Instant.now().toEpochMilli());
            switch (store.replaceConfig(config.toString(), stored.revision(), author, TIMEOUT)) {
                case WriteResult.Done() -> {
                    return;
                }
                case WriteResult.Refused(String reason) -> problem = reason;
                case WriteResult.Unknown(String reason) -> problem = reason;
            }
        }
        throw new BackupException("The dynamic configuration cannot be changed: " + problem);
    }

    private static void set(ObjectNode parent, String key, JsonNode value) {
        int dot = key.indexOf('.');
        if (dot < 0) {
            var _ = value.isNull() ? parent.remove(key) : parent.replace(key, value);
        } else if (parent.get(key.substring(0, dot)) instanceof ObjectNode section) {
            set(section, key.substring(dot + 1), value);
        } else if (!value.isNull()) {
            set(parent.putObject(key.substring(0, dot)), key.substring(dot + 1), value);
        }
    }

    private ControlStore.StoredConfig read() throws BackupException {
        return switch (store.read(TIMEOUT)) {
            case ControlStore.ClusterReadResult.Unreachable(String reason) ->
                    throw new BackupException("etcd is unreachable: " + reason);
            case ControlStore.ClusterReadResult.Seen(_, var config) -> {
                if (config == null) {
                    throw new BackupException("The cluster has no dynamic configuration yet.");
                }
                yield config;
            }
        };
    }
}
