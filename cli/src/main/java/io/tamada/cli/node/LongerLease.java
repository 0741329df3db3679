package io.tamada.cli.node;

import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.StoredConfigEdit;
import io.tamada.config.DcsSettings;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.lease.LeaseTiming;
import io.tamada.core.loop.AgentRestart;
import io.tamada.rest.control.JsonBody;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import tools.jackson.databind.node.ObjectNode;

/// Raises `ttl` and `retry_timeout` while the leader's agent is restarted. The values are changed
/// in the dynamic configuration, and not only in the leader's lease, because all members must use
/// the same ttl.
final class LongerLease implements AutoCloseable {

    private final DcsSettings store;
    private final String scope;
    private final LeaseTiming usual;
    private final Map<String, Long> longer;
    private final ObjectNode before;

    LongerLease(DcsSettings store, String scope) throws CommandException {
        this.store = store;
        this.scope = scope;
        ClusterConfig config =
                Objects.requireNonNullElse(
                        DcsOptions.read(store, scope).view().config(), ClusterConfig.DEFAULTS);
        usual = config.timing(ClusterConfig.MemberKinds.TAMADA_ONLY);
        before = Objects.requireNonNullElseGet(JsonBody.parse(config.json()), JsonBody::empty);
        LeaseTiming wanted = AgentRestart.timing(usual);
        longer =
                Map.of(
                        "ttl",
                        wanted.ttl().toSeconds(),
                        "retry_timeout",
                        wanted.retryTimeout().toSeconds());
    }

    void begin() throws CommandException {
        change(config -> longer.forEach(config::put));
    }

    /// Whether the leader has switched to the longer lease, judging by its remaining time.
    boolean isEffective(double secondsLeft) {
        return secondsLeft > usual.ttl().plus(AgentRestart.AMPLE).toSeconds();
    }

    /// Restores the values that nobody else has changed in the meantime.
    @Override
    public synchronized void close() throws CommandException {
        try {
            change(config -> longer.forEach((key, value) -> restore(config, key, value)));
        } catch (CommandException failure) {
            throw new CommandException(
                    1,
                    ("%s; the cluster keeps the increased ttl and retry_timeout until"
                                    + " you run: tamada config edit -s ttl=%d -s retry_timeout=%d")
                            .formatted(
                                    failure.getMessage(),
                                    usual.ttl().toSeconds(),
                                    usual.retryTimeout().toSeconds()));
        }
    }

    private void restore(ObjectNode config, String key, long ours) {
        if (config.path(key).asLong(0) != ours) {
            return;
        }
        if (before.has(key)) {
            config.set(key, before.get(key));
        } else {
            config.remove(key);
        }
    }

    private void change(Consumer<ObjectNode> edit) throws CommandException {
        DcsOptions.require(
                StoredConfigEdit.apply(
                        store, scope, DcsOptions.read(store, scope), AgentRestart.COMMAND, edit));
    }
}
