package io.tamada.rest.control;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.ConfigChange.Author;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.loop.SnapshotHolder;
import io.tamada.core.member.MemberName;
import io.tamada.core.port.ClusterStore.WriteResult;
import io.tamada.core.port.ControlStore;
import io.tamada.core.port.ControlStore.ClusterReadResult;
import io.tamada.core.port.ControlStore.StoredConfig;
import io.tamada.platform.settings.SettingsSchema;
import io.tamada.rest.api.Caller;
import java.time.Duration;
import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ObjectNode;

/// `/config`: changes the dynamic configuration of the cluster.
final class ConfigRequests {

    private static final Logger LOG = LoggerFactory.getLogger(ConfigRequests.class);
    private static final Duration DCS_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration VISIBILITY_TIMEOUT = Duration.ofSeconds(1);

    private final ControlStore store;
    private final ConfigCheck check;
    private final SnapshotHolder snapshots;
    private final ResultWaiter waits;

    ConfigRequests(
            ControlStore store, ConfigCheck check, SnapshotHolder snapshots, ResultWaiter waits) {
        this.store = store;
        this.check = check;
        this.snapshots = snapshots;
        this.waits = waits;
    }

    /// @param leader the member that must hold the leader lock; null for no such condition.
    CommandResponse patch(ObjectNode patch, @Nullable MemberName leader, Caller caller) {
        return ConfigMemory.run(
                snapshots, () -> merge(patch, leader, caller), ConfigRequests::busy);
    }

    /// @param revision the revision that the configuration must still have; null for any.
    CommandResponse put(ObjectNode config, @Nullable Long revision, Caller caller) {
        return ConfigMemory.run(
                snapshots, () -> replace(config, revision, caller), ConfigRequests::busy);
    }

    private static CommandResponse busy() {
        return CommandResponse.ofMessage(503, ConfigMemory.BUSY);
    }

    private CommandResponse merge(ObjectNode patch, @Nullable MemberName leader, Caller caller) {
        Author author = caller.author();
        if (!(store.read(DCS_TIMEOUT) instanceof ClusterReadResult.Seen(_, StoredConfig stored))) {
            return CommandResponse.ofMessage(503, "the configuration cannot be read from etcd");
        }
        ObjectNode config = stored == null ? null : JsonBody.parse(stored.json());
        if (stored == null || config == null) {
            return CommandResponse.ofMessage(503, "there is no configuration in etcd");
        }
        if (!ConfigPatch.apply(config, patch)) {
            return CommandResponse.json(200, JsonBody.write(config));
        }
        CommandResponse refused = whyRefused(stored.json(), config, caller);
        if (refused != null) {
            return refused;
        }
        CommandResponse unusable = unusable(stored.json(), config);
        if (unusable != null) {
            return unusable;
        }
        String json = JsonBody.write(config);
        WriteResult result =
                leader == null
                        ? store.replaceConfig(json, stored.revision(), author, DCS_TIMEOUT)
                        : store.replaceConfigIfLeaderIs(
                                leader, json, stored.revision(), author, DCS_TIMEOUT);
        return switch (result) {
            case WriteResult.Done() -> {
                // The values are not logged, because pg_hba rules and commands may contain
                // passwords.
                LOG.info(
                        "the configuration was changed through the REST API by {}: {}",
                        author.by(),
                        ConfigPatch.pathsIn(patch));
                awaitSeen(config);
                yield CommandResponse.json(200, json);
            }
            case WriteResult.Refused(String reason) ->
                    CommandResponse.ofMessage(
                            409,
                            (leader == null
                                            ? "the configuration was changed concurrently"
                                            : "the configuration was changed concurrently, or %s is not the leader"
                                                    .formatted(leader))
                                    + ", retry the request: "
                                    + reason);
            case WriteResult.Unknown(String reason) -> CommandResponse.ofMessage(503, reason);
        };
    }

    private CommandResponse replace(ObjectNode config, @Nullable Long revision, Caller caller) {
        Author author = caller.author();
        String before =
                store.read(DCS_TIMEOUT) instanceof ClusterReadResult.Seen(_, StoredConfig stored)
                                && stored != null
                        ? stored.json()
                        : null;
        CommandResponse refused = whyRefused(before, config, caller);
        if (refused == null) {
            refused = unusable(revision == null ? null : before, config);
        }
        if (refused != null) {
            return refused;
        }
        String json = JsonBody.write(config);
        WriteResult result =
                revision == null
                        ? store.putConfig(json, author, DCS_TIMEOUT)
                        : store.replaceConfig(json, revision, author, DCS_TIMEOUT);
        return switch (result) {
            case WriteResult.Done() -> {
                LOG.info("the configuration was replaced through the REST API by {}", author.by());
                caller.audit()
                        .replaceDetails(
                                ConfigPatch.changedKeys(
                                        before == null ? null : JsonBody.parse(before), config));
                awaitSeen(config);
                yield CommandResponse.json(200, json);
            }
            case WriteResult.Refused(String reason) ->
                    CommandResponse.ofMessage(revision == null ? 502 : 409, reason);
            case WriteResult.Unknown(String reason) -> CommandResponse.ofMessage(502, reason);
        };
    }

    /// Waits until this member has read the change, so that the next request sees it.
    private void awaitSeen(ObjectNode config) {
        ResultWaiter.ResultWait timeout = waits.until(VISIBILITY_TIMEOUT);
        while (!isSeen(config)) {
            if (!timeout.pause()) {
                return;
            }
        }
    }

    private boolean isSeen(ObjectNode config) {
        Snapshot now = snapshots.latest();
        ClusterView view = now == null ? null : now.view();
        return view != null
                && view.config() != null
                && config.equals(JsonBody.parse(view.config().json()));
    }

    /// A change of a protected setting needs a password or a client certificate.
    private @Nullable CommandResponse whyRefused(
            @Nullable String before, ObjectNode after, Caller caller) {
        SortedSet<String> commands =
                ConfigPatch.changedCommands(before == null ? null : JsonBody.parse(before), after);
        if (commands.isEmpty() || caller.account().hasCredentials()) {
            return null;
        }
        // A misspelled key under `postgresql` looks like a user-defined method for creating
        // standbys.
        List<String> mistyped =
                check.newUnknownKeys(before, JsonBody.write(after)).stream()
                        .filter(message -> commands.contains(message.split(":", 2)[0]))
                        .toList();
        if (mistyped.size() == commands.size()) {
            return CommandResponse.ofMessage(422, String.join("; ", mistyped));
        }
        String reason =
                commands.stream().allMatch(key -> key.startsWith(SettingsSchema.OWN_PREFIX))
                        ? " is protected, because it runs code or determines where data goes"
                        : " would run a command on every node, or give access to a user who can";
        return CommandResponse.ofMessage(
                403,
                String.join(", ", commands)
                        + reason
                        + "; it can be set only with credentials (restapi.authentication) or with"
                        + " `tamada config edit`");
    }

    /// @param before what is stored, where the new one is a change of it.
    private @Nullable CommandResponse unusable(@Nullable String before, ObjectNode config) {
        ConfigValidation.ConfigErrors errors =
                new ConfigValidation(check, snapshots).errors(before, config);
        return errors.messages().isEmpty()
                ? null
                : CommandResponse.ofMessage(errors.status(), String.join("; ", errors.messages()));
    }
}
