package io.tamada.features.access;

import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import io.tamada.dcs.audit.AuditStore;
import io.tamada.platform.audit.AuditCategory;
import io.tamada.platform.audit.AuditEntry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// Holds a member's entries until etcd stores them. It limits both its own size and the rate of
/// writes, because etcd keeps the history of every write until it is compacted. Equal entries that
/// are waiting become one with a count. If too many different ones wait, further entries become one
/// summary. Each actor has its own limits, so that nobody can delay or suppress another's entries.
final class AuditQueue {

    /// A request that ends within this time needs no entry for its start.
    static final Duration START_DELAY = Duration.ofSeconds(1);

    private static final String SUMMARY = "further requests";
    private static final int MIN_WAITING = 3;
    private static final int MAX_WAITING = 2000;

    /// @param burst the number of entries that can be written at once.
    /// @param interval the time after which one more entry can be written.
    /// @param maxWaiting the number of entries that wait with their details beyond the burst.
    private record WriteLimit(int burst, Duration interval, int maxWaiting) {

        static WriteLimit of(AuditCategory category) {
            return category.isRefusal()
                    ? new WriteLimit(200, Duration.ofMinutes(1), 10)
                    : new WriteLimit(500, Duration.ofSeconds(10), 100);
        }
    }

    private static final class ActorQueue {
        final WriteLimit limit;
        final List<AuditEntry> waiting = new ArrayList<>();
        double allowance;
        Monotonic refilledAt;

        ActorQueue(WriteLimit limit, Monotonic now) {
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

    private record QueueOwner(AuditCategory category, String actor, String verifiedBy) {}

    private final TimeSource clock;
    private final Map<QueueOwner, ActorQueue> queues = new LinkedHashMap<>();
    private final Map<String, RunningRequest> running = new LinkedHashMap<>();

    /// The IDs of the running requests whose start has been queued.
    private final Set<String> announced = new HashSet<>();

    AuditQueue(TimeSource clock) {
        this.clock = clock;
    }

    private ActorQueue queue(AuditEntry entry) {
        return queues.computeIfAbsent(
                new QueueOwner(entry.part(), entry.actor(), entry.verifiedBy()),
                it -> new ActorQueue(WriteLimit.of(it.category()), clock.now()));
    }

    /// The total is limited too, because a cluster can have many tokens.
    private boolean isFull(ActorQueue queue) {
        return queue.isFull(clock.now())
                || (queue.waiting.size() >= MIN_WAITING
                        && queues.values().stream().mapToInt(it -> it.waiting.size()).sum()
                                >= MAX_WAITING);
    }

    synchronized void add(AuditEntry entry) {
        if (!entry.hasEnded()) {
            running.put(entry.id(), new RunningRequest(entry, clock.now()));
            return;
        }
        running.remove(entry.id());
        ActorQueue queue = queue(entry);
        if (announced.remove(entry.id())) {
            queue.waiting.add(entry);
        } else if (!queue.merge(entry)) {
            AuditEntry kept = isFull(queue) ? summary(entry) : entry;
            if (!queue.merge(kept)) {
                queue.waiting.add(kept);
            }
        }
    }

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
            queue(request.entry()).waiting.add(request.entry().withResult("ended"));
        }
    }

    /// Removes and returns entries of one actor and category that may be written now.
    synchronized List<AuditEntry> take() {
        Monotonic now = clock.now();
        for (RunningRequest request : List.copyOf(running.values())) {
            ActorQueue queue = queue(request.entry());
            if (request.since().until(now).compareTo(START_DELAY) >= 0
                    && !isFull(queue)
                    && announced.add(request.entry().id())) {
                queue.waiting.add(request.entry());
            }
        }
        queues.values().removeIf(it -> it.waiting.isEmpty() && it.allowed(now) == it.limit.burst());
        for (ActorQueue queue : queues.values()) {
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
            ActorQueue queue = queue(entry);
            queue.waiting.addFirst(entry);
            queue.allowance = Math.min(queue.limit.burst(), queue.allowance + 1);
        }
    }

    /// Whether [#take] will return more entries later.
    synchronized boolean hasWork() {
        return running.size() > announced.size() || hasWaiting();
    }

    synchronized boolean hasWaiting() {
        return queues.values().stream().anyMatch(it -> !it.waiting.isEmpty());
    }

    /// Whether an actor has used up its rate for changes or for reads of passwords.
    synchronized boolean hasWaitingChanges() {
        return queues.entrySet().stream()
                .anyMatch(it ->
                        !it.getKey().category().isRefusal()
                                && it.getValue().waiting.size()
                                        > it.getValue().allowed(clock.now()));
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
