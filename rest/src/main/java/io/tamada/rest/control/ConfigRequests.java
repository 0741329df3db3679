package io.tamada.rest.control;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.ConfigChange.Author;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.loop.SnapshotBoard;
import io.tamada.core.member.Member;
import io.tamada.core.port.ClusterStore.WriteOutcome;
import io.tamada.core.port.ControlStore;
import io.tamada.core.port.ControlStore.Sight;
import io.tamada.core.port.ControlStore.StoredConfig;
import io.tamada.platform.settings.SettingsSchema;
import io.tamada.rest.api.Caller;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// `/config`: changes the dynamic configuration of the cluster.
final class ConfigRequests {

    private static final Logger LOG = LoggerFactory.getLogger(ConfigRequests.class);
    private static final Duration STORE_WITHIN = Duration.ofSeconds(5);

    /// Thousands of lines of pg_hba. Every member reads the whole of it between two renewals of its
    /// lease, and with its history it has to fit into one request to etcd.
    private static final int LARGEST = 500_000;

    private static final int PATCH_OF_A_PAUSE = 1000;
    private static final Duration SEEN_WITHIN = Duration.ofSeconds(1);

    private final ControlStore store;
    private final ConfigCheck check;
    private final SnapshotBoard snapshots;
    private final Waiting waits;

    ConfigRequests(ControlStore store, ConfigCheck check, SnapshotBoard snapshots, Waiting waits) {
        this.store = store;
        this.check = check;
        this.snapshots = snapshots;
        this.waits = waits;
    }

    Reply patch(ObjectNode patch, Caller caller) {
        Author author = caller.author();
        if (!(store.read(STORE_WITHIN) instanceof Sight.Seen(_, StoredConfig stored))) {
            return Reply.sentence(503, "the configuration cannot be read from the store");
        }
        ObjectNode config = stored == null ? null : Body.parse(stored.json());
        if (stored == null || config == null) {
            return Reply.sentence(503, "there is no configuration in the store");
        }
        if (!ConfigPatch.apply(config, patch)) {
            return Reply.json(200, Body.write(config));
        }
        Reply refused = whyRefused(stored.json(), config, caller);
        if (refused != null) {
            return refused;
        }
        Reply unusable = unusable(stored.json(), config);
        if (unusable != null) {
            return unusable;
        }
        String json = Body.write(config);
        return switch (store.replaceConfig(json, stored.revision(), author, STORE_WITHIN)) {
            case WriteOutcome.Done() -> {
                // Without what was set: rules of pg_hba and commands hold passwords.
                LOG.info(
                        "the configuration was changed over the API by {}: {}",
                        author.by(),
                        ConfigPatch.pathsIn(patch));
                awaitSeen(config);
                yield Reply.json(200, json);
            }
            case WriteOutcome.Refused(String reason) ->
                    Reply.sentence(409, "the configuration was changed meanwhile: " + reason);
            case WriteOutcome.Unknown(String reason) -> Reply.sentence(503, reason);
        };
    }

    Reply put(ObjectNode config, Caller caller) {
        Author author = caller.author();
        String before =
                store.read(STORE_WITHIN) instanceof Sight.Seen(_, StoredConfig stored)
                                && stored != null
                        ? stored.json()
                        : null;
        Reply refused = whyRefused(before, config, caller);
        if (refused == null) {
            refused = unusable(null, config);
        }
        if (refused != null) {
            return refused;
        }
        String json = Body.write(config);
        return switch (store.putConfig(json, author, STORE_WITHIN)) {
            case WriteOutcome.Done() -> {
                LOG.info("the configuration was replaced over the API by {}", author.by());
                awaitSeen(config);
                yield Reply.json(200, json);
            }
            case WriteOutcome.Refused(String reason) -> Reply.sentence(502, reason);
            case WriteOutcome.Unknown(String reason) -> Reply.sentence(502, reason);
        };
    }

    /// A Patroni below 4.0 would promote any standby that the `sync` key lists.
    private @Nullable String whyNoQuorum(ObjectNode config) {
        Snapshot now = snapshots.latest();
        ClusterView view = now == null ? null : now.view();
        if (view == null || !config.path("synchronous_mode").asText().equalsIgnoreCase("quorum")) {
            return null;
        }
        for (Member member : view.members()) {
            if (!member.knowsQuorum()) {
                return "synchronous_mode: quorum: %s runs Patroni %s, which does not know it; from 4.0 on it does"
                        .formatted(member.name(), member.version());
            }
        }
        return null;
    }

    /// Until this node knows it too: who asks next is to see what has been written.
    private void awaitSeen(ObjectNode config) {
        Waiting.Deadline patience = waits.until(SEEN_WITHIN);
        while (!isSeen(config)) {
            if (!patience.pause()) {
                return;
            }
        }
    }

    private boolean isSeen(ObjectNode config) {
        Snapshot now = snapshots.latest();
        ClusterView view = now == null ? null : now.view();
        return view != null
                && view.config() != null
                && config.equals(Body.parse(view.config().json()));
    }

    /// A change of a protected setting needs a password or a client certificate.
    private @Nullable Reply whyRefused(@Nullable String before, ObjectNode after, Caller caller) {
        SortedSet<String> commands =
                ConfigPatch.changedCommands(before == null ? null : Body.parse(before), after);
        if (commands.isEmpty() || caller.authenticated()) {
            return null;
        }
        // A mistyped key of `postgresql` looks like a way to make replicas that somebody may name.
        List<String> mistyped =
                check.newUnknownKeys(before, Body.write(after)).stream()
                        .filter(sentence -> commands.contains(sentence.split(":", 2)[0]))
                        .toList();
        if (mistyped.size() == commands.size()) {
            return Reply.sentence(422, String.join("; ", mistyped));
        }
        String reason =
                commands.stream().allMatch(key -> key.startsWith(SettingsSchema.OWN_PREFIX))
                        ? " is protected, because it runs code or determines where data goes"
                        : " would run a command on every node, or let somebody in who can";
        return Reply.sentence(
                403,
                String.join(", ", commands)
                        + reason
                        + "; it can be set only with credentials (restapi.authentication), or by `tamada edit-config`");
    }

    private static int bytes(String json) {
        return json.getBytes(StandardCharsets.UTF_8).length;
    }

    /// @param before what is stored, where the new one is a change of it.
    private @Nullable Reply unusable(@Nullable String before, ObjectNode config) {
        String tooOld = whyNoQuorum(config);
        if (tooOld != null) {
            return Reply.sentence(422, tooOld);
        }
        String json = Body.write(config);
        int bytes = bytes(json);
        // One that is too large already may be paused, and made smaller.
        if (bytes > LARGEST && (before == null || bytes > bytes(before) + PATCH_OF_A_PAUSE)) {
            return Reply.sentence(
                    413,
                    "the configuration would have %d bytes, at most %d are kept"
                            .formatted(bytes, LARGEST));
        }
        List<String> mistakes = check.newMistakes(before, json);
        return mistakes.isEmpty() ? null : Reply.sentence(422, String.join("; ", mistakes));
    }
}
