package io.tamada.features.databases;

import io.tamada.rest.api.ApiJson;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The host leader's list of the applications that are attached to each fork. With it, a fork that
/// is down affects only its own applications. A fork without an entry may have any application.
///
/// A leader of an earlier release attaches applications without updating the list. The list is
/// therefore valid only if it was kept on the present timeline, or on the preceding one while this
/// agent was already running.
final class ForkApplications {

    /// Both methods throw a `ProblemException` if they fail.
    interface ForkListStore {
        @Nullable String read();

        void write(String document);
    }

    /// @param forks the applications by the ID of the fork.
    record StoredForks(int timeline, Map<String, Set<String>> forks) {}

    private final ForkListStore store;
    private volatile int firstTimeline;
    private volatile int timeline;

    ForkApplications(ForkListStore store) {
        this.store = store;
    }

    /// Notes the timeline of this member's server.
    void observe(int present) {
        firstTimeline = firstTimeline == 0 ? present : firstTimeline;
        timeline = present;
    }

    private Map<String, Set<String>> valid(@Nullable String document) {
        StoredForks stored =
                document == null
                        ? null
                        : ApiJson.convert(ApiJson.parse(document), StoredForks.class);
        return stored != null
                        && stored.timeline() >= Math.max(firstTimeline, timeline - 1)
                        && stored.timeline() <= timeline
                ? new TreeMap<>(stored.forks())
                : new TreeMap<>();
    }

    boolean isKnownToLack(String fork, String application) {
        Set<String> attached = valid(store.read()).get(fork);
        return attached != null && !attached.contains(application);
    }

    /// Must precede the attachment, whose result may remain unknown.
    void add(String fork, String application) {
        update(forks ->
                forks.computeIfPresent(
                        fork,
                        (_, before) -> {
                            Set<String> after = new TreeSet<>(before);
                            after.add(application);
                            return after;
                        }));
    }

    /// @param kept the forks whose entries stay, unless `found` replaces them.
    void replace(Set<String> kept, Map<String, Set<String>> found) {
        update(forks -> {
            forks.keySet().retainAll(kept);
            forks.putAll(found);
        });
    }

    private void update(Consumer<Map<String, Set<String>>> change) {
        String before = store.read();
        Map<String, Set<String>> forks = valid(before);
        change.accept(forks);
        String after = ApiJson.text(new StoredForks(timeline, forks));
        if (before == null ? !forks.isEmpty() : !before.equals(after)) {
            store.write(after);
        }
    }
}
