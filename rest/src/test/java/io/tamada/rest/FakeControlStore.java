package io.tamada.rest;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.ConfigChange.Author;
import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.member.MemberName;
import io.tamada.core.port.ClusterStore.WriteResult;
import io.tamada.core.port.ControlStore;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A store in memory. What it shows is what the tests hang up, one view after the other.
public final class FakeControlStore implements ControlStore {

    public final List<String> requests = new ArrayList<>();
    public final List<Author> authors = new ArrayList<>();
    public @Nullable StoredConfig config;
    public FailoverRequest.FailoverOptions options = FailoverRequest.FailoverOptions.NONE;
    public boolean reachable = true;

    /// What happens when the next write of the configuration arrives: another one came first.
    public boolean overtaken;

    private final Deque<ClusterView> later = new ArrayDeque<>();
    private final Supplier<@Nullable ClusterView> usual;

    public FakeControlStore(Supplier<@Nullable ClusterView> usual) {
        this.usual = usual;
    }

    /// After a request was written, the store shows these, the last one for ever.
    public void thenShows(ClusterView... views) {
        later.addAll(List.of(views));
    }

    @Override
    public synchronized ClusterReadResult read(Duration timeout) {
        if (!reachable) {
            return new ClusterReadResult.Unreachable("no answer");
        }
        ClusterView view = requests.isEmpty() || later.isEmpty() ? usual.get() : later.peek();
        if (!requests.isEmpty() && later.size() > 1) {
            later.removeFirst();
        }
        return view == null
                ? new ClusterReadResult.Unreachable("no view")
                : new ClusterReadResult.Seen(view, config);
    }

    @Override
    public synchronized WriteResult request(
            @Nullable String leader,
            @Nullable String candidate,
            @Nullable String scheduledAt,
            FailoverRequest.FailoverOptions options,
            Duration timeout) {
        this.options = options;
        requests.add(leader + " -> " + candidate + (scheduledAt == null ? "" : " " + scheduledAt));
        return new WriteResult.Done();
    }

    @Override
    public synchronized WriteResult clearRequest(long seenRevision, Duration timeout) {
        requests.add("clear " + seenRevision);
        return overtaken ? new WriteResult.Refused("changed") : new WriteResult.Done();
    }

    @Override
    public synchronized WriteResult replaceConfig(
            String json, long seenRevision, Author author, Duration timeout) {
        if (overtaken || config == null || config.revision() != seenRevision) {
            return new WriteResult.Refused("changed");
        }
        authors.add(author);
        config = new StoredConfig(json, seenRevision + 1);
        return new WriteResult.Done();
    }

    @Override
    public synchronized WriteResult replaceConfigIfLeaderIs(
            MemberName leader, String json, long seenRevision, Author author, Duration timeout) {
        requests.add("configuration under " + leader);
        return replaceConfig(json, seenRevision, author, timeout);
    }

    @Override
    public synchronized WriteResult putConfig(String json, Author author, Duration timeout) {
        authors.add(author);
        config = new StoredConfig(json, config == null ? 1 : config.revision() + 1);
        return new WriteResult.Done();
    }
}
