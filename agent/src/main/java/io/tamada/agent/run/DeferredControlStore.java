package io.tamada.agent.run;

import io.tamada.core.cluster.ConfigChange.Author;
import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.member.MemberName;
import io.tamada.core.port.ClusterStore.WriteResult;
import io.tamada.core.port.ControlStore;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The DCS access of the REST API, which starts before the agent has connected to etcd. Calls fail
/// until the connection exists.
public final class DeferredControlStore implements ControlStore {

    private static final String NOT_YET = "the agent is not connected to etcd yet";

    private final AtomicReference<@Nullable ControlStore> store = new AtomicReference<>();

    public void connect(ControlStore connected) {
        store.set(connected);
    }

    @Override
    public ClusterReadResult read(Duration timeout) {
        ControlStore connected = store.get();
        return connected == null
                ? new ClusterReadResult.Unreachable(NOT_YET)
                : connected.read(timeout);
    }

    @Override
    public WriteResult request(
            @Nullable String leader,
            @Nullable String candidate,
            @Nullable String scheduledAt,
            FailoverRequest.FailoverOptions options,
            Duration timeout) {
        return write(s -> s.request(leader, candidate, scheduledAt, options, timeout));
    }

    @Override
    public WriteResult clearRequest(long seenRevision, Duration timeout) {
        return write(s -> s.clearRequest(seenRevision, timeout));
    }

    @Override
    public WriteResult replaceConfig(
            String json, long seenRevision, Author author, Duration timeout) {
        return write(s -> s.replaceConfig(json, seenRevision, author, timeout));
    }

    @Override
    public WriteResult replaceConfigIfLeaderIs(
            MemberName leader, String json, long seenRevision, Author author, Duration timeout) {
        return write(s -> s.replaceConfigIfLeaderIs(leader, json, seenRevision, author, timeout));
    }

    @Override
    public WriteResult putConfig(String json, Author author, Duration timeout) {
        return write(s -> s.putConfig(json, author, timeout));
    }

    private WriteResult write(Function<ControlStore, WriteResult> call) {
        ControlStore connected = store.get();
        return connected == null ? new WriteResult.Unknown(NOT_YET) : call.apply(connected);
    }
}
