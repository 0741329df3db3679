package io.tamada.features.access;

import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import io.tamada.dcs.audit.AuditStore;
import io.tamada.platform.audit.AuditCategory;
import io.tamada.platform.audit.AuditEntry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// Holds a member's entries until etcd stores them. It limits both its own size and the rate of
/// writes, because etcd keeps the history of every write until it is compacted. Equal entries that
/// are waiting become one with a count. If too many different ones wait, each actor's further
/// entries become one summary.
final class AuditQueue {

    /// A request that ends within this time needs no entry for its start.
    static final Duration START_DELAY = Duration.ofSeconds(1);

    static final String SUMMARY = "further requests";

    /// @param burst the number of entries that can be written at once.
    /// @param interval the time after which one more entry can be written.
    /// @param maxWaiting the number of entries that wait with their details beyond the burst.
    private record WriteLimit(int burst, Duration interval, int maxWaiting) {

        static WriteLimit of(AuditCategory category) {
            return category.isRefusal()
                    ? new WriteLimit(200, Duration.ofMinutes(1), 10)
                    : new WriteLimit(1000, Duration.ofSeconds(10), 500);
        }
    }

    private static final class CategoryQueue {
        final WriteLimit limit;
        final List<AuditEntry> waiting = new ArrayList<>();
        double allowance;
        Monotonic refilledAt;

        CategoryQueue(WriteLimit limit, Monotonic now) {
            this.limit = limit;
            this.allowance = limit.burst();
            this.refilledAt = now;
        }

        int allowed(Monotonic now) {
            allowance =
                    Math.min(
                            limit.burst(),
                            allowance
                                    + (double) refilledAt.until(now).toNanos()
                                            / limit.interval().toNanos());
            refilledAt = now;
            return (int) allowance;
        }

        boolean isFull(Monotonic now) {
            return waiting.size() >= allowed(now) + limit.maxWaiting();
        }

        boolean merge(AuditEntry entry) {
            for (int i = waiting.size() - 1; i >= 0; i--) {
                AuditEntry other = waiting.get(i);
                if (other.action().equals(entry.action())
                        && other.details().equals(entry.details())
                        && other.equals(
                                entry.with()
                                        .id(other.id())
                                        .time(other.time())
                                        .count(other.count())
                                        .build())) {
                    waiting.set(i, other.withCount(other.count() + entry.count()));
                    return true;
                }
            }
            return false;
        }
    }

    private record RunningRequest(AuditEntry entry, Monotonic since) {}

    private final TimeSource clock;
    private final Map<AuditCategory, CategoryQueue> queues = new EnumMap<>(AuditCategory.class);
    private final Map<String, RunningRequest> running = new LinkedHashMap<>();

    /// The IDs of the running requests whose start has been queued.
    private final Set<String> announced = new HashSet<>();

    AuditQueue(TimeSource clock) {
        this.clock = clock;
    }

    private CategoryQueue queue(AuditCategory category) {
        return queues.computeIfAbsent(
                category, _ -> new CategoryQueue(WriteLimit.of(category), clock.now()));
    }

    synchronized void add(AuditEntry entry) {
        if (!entry.hasEnded()) {
            running.put(entry.id(), new RunningRequest(entry, clock.now()));
            return;
        }
        running.remove(entry.id());
        CategoryQueue queue = queue(entry.part());
        if (announced.remove(entry.id())) {
            queue.waiting.add(entry);
        } else if (!queue.merge(entry)) {
            AuditEntry kept = queue.isFull(clock.now()) ? summary(entry) : entry;
            if (!queue.merge(kept)) {
                queue.waiting.add(kept);
            }
        }
    }

    /// The number of actors is limited by that of the tokens.
    private static AuditEntry summary(AuditEntry entry) {
        return entry.with()
                .claimedName("")
                .source("")
                .action(SUMMARY)
                .details("They were too many to record singly.")
                .result(entry.part().isRefusal() ? "refused" : "not recorded")
                .build();
    }

    synchronized void withdraw(String id) {
        RunningRequest request = running.remove(id);
        if (announced.remove(id) && request != null) {
            queue(request.entry().part()).waiting.add(request.entry().withResult("ended"));
        }
    }

    /// Removes and returns the entries of one category that may be written now.
    synchronized List<AuditEntry> take() {
        Monotonic now = clock.now();
        for (RunningRequest request : List.copyOf(running.values())) {
            CategoryQueue queue = queue(request.entry().part());
            if (request.since().until(now).compareTo(START_DELAY) >= 0
                    && !queue.isFull(now)
                    && announced.add(request.entry().id())) {
                queue.waiting.add(request.entry());
            }
        }
        for (CategoryQueue queue : queues.values()) {
            int count =
                    Math.min(
                            Math.min(queue.waiting.size(), queue.allowed(now)),
                            AuditStore.MAX_BATCH);
            if (count > 0) {
                List<AuditEntry> batch = List.copyOf(queue.waiting.subList(0, count));
                queue.waiting.subList(0, count).clear();
                queue.allowance -= count;
                return batch;
            }
        }
        return List.of();
    }

    /// Puts back entries that were taken but not stored, or that an earlier agent has saved.
    synchronized void putBack(List<AuditEntry> entries) {
        for (AuditEntry entry : entries.reversed()) {
            CategoryQueue queue = queue(entry.part());
            queue.waiting.addFirst(entry);
            queue.allowance = Math.min(queue.limit.burst(), queue.allowance + 1);
        }
    }

    /// Whether [#take] will return more entries later.
    synchronized boolean hasWork() {
        return running.size() > announced.size()
                || queues.values().stream().anyMatch(it -> !it.waiting.isEmpty());
    }

    /// Returns all entries that have not been taken.
    synchronized List<AuditEntry> contents() {
        return Stream.concat(
                        queues.values().stream().flatMap(it -> it.waiting.stream()),
                        running.values().stream()
                                .map(RunningRequest::entry)
                                .filter(it -> !announced.contains(it.id())))
                .toList();
    }
}
