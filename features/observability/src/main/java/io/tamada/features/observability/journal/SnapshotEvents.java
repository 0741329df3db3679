package io.tamada.features.observability.journal;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.decision.Decision;
import io.tamada.core.decision.RuleId;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.MemberName;
import io.tamada.core.postgres.ServerTask;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Derives journal entries from the differences between consecutive snapshots. A decision that
/// differs from the previous one only in its numbers yields no entry, and a recurring entry is
/// limited to a few repetitions per minute.
public final class SnapshotEvents {

    /// Matches WAL positions, durations and counts, which change constantly.
    private static final Pattern NUMBERS = Pattern.compile("[0-9A-F]+/[0-9A-F]+|[0-9]+");

    private static final Duration WINDOW = Duration.ofMinutes(1);
    private static final int MAX_IN_WINDOW = 5;
    private static final int KINDS_REMEMBERED = 64;

    /// How often the same entry has occurred in the current window.
    private record Frequency(Instant since, int times) {}

    private final Map<String, Frequency> frequencies =
            new LinkedHashMap<>() {
                private static final long serialVersionUID = 1;

                @Override
                protected boolean removeEldestEntry(Map.Entry<String, Frequency> eldest) {
                    return size() > KINDS_REMEMBERED;
                }
            };
    private @Nullable Snapshot previous;
    private Set<IncidentCause> symptoms = Set.of();
    private volatile @Nullable RuleStart ruleStart;

    private record RuleStart(RuleId rule, Instant at) {}

    /// Returns when the rule took effect, or null if it is not the rule of the last snapshot. Any
    /// thread may call this method.
    public @Nullable Instant since(RuleId rule) {
        RuleStart start = ruleStart;
        return start != null && start.rule() == rule ? start.at() : null;
    }

    /// @param at the time of the snapshot by the wall clock.
    public List<JournalEntry> changes(Snapshot snapshot, Instant at) {
        List<JournalEntry> events = new ArrayList<>();
        causes(snapshot, at, events);
        leader(snapshot, at, events);
        operation(snapshot, at, events);
        decision(snapshot, at, events);
        previous = snapshot;
        return events;
    }

    private void causes(Snapshot snapshot, Instant at, List<JournalEntry> events) {
        var found = Symptoms.of(Objects.requireNonNullElse(previous, snapshot), snapshot);
        found.forEach((cause, detail) -> {
            if (!symptoms.contains(cause)) {
                events.add(cause.event(detail, at));
            }
        });
        symptoms = found.keySet();
    }

    private void leader(Snapshot snapshot, Instant at, List<JournalEntry> events) {
        ClusterView before = previous == null ? null : previous.view();
        ClusterView view = snapshot.view();
        String leader = leaderIn(view);
        String former = leaderIn(before);
        if (view == null || (before != null && Objects.equals(leader, former))) {
            return;
        }
        Map<String, Object> fields = new LinkedHashMap<>();
        if (leader != null) {
            fields.put("leader", leader);
        }
        if (former != null) {
            fields.put("before", former);
        }
        fields.put("timeline", view.history().current().id());
        events.add(new JournalEntry(at, JournalEntry.EntryKind.LEADER, fields));
    }

    private void operation(Snapshot snapshot, Instant at, List<JournalEntry> events) {
        ServerTask task = snapshot.postgres().task();
        if (previous != null && task.equals(previous.postgres().task())) {
            return;
        }
        Map<String, Object> fields = new LinkedHashMap<>();
        switch (task) {
            case ServerTask.Succeeded(ServerTask.TaskKind kind, _) -> {
                fields.put("operation", label(kind));
                fields.put("result", "succeeded");
            }
            case ServerTask.Failed(ServerTask.TaskKind kind, _, String reason, int attempt) -> {
                fields.put("operation", label(kind));
                fields.put("result", "failed");
                fields.put("reason", reason);
                fields.put("attempt", attempt);
            }
            case ServerTask.None _, ServerTask.Running _ -> {
                return;
            }
        }
        if (isRare("operation " + fields.get("operation") + fields.get("reason"), at)) {
            events.add(new JournalEntry(at, JournalEntry.EntryKind.OPERATION, fields));
        }
    }

    private void decision(Snapshot snapshot, Instant at, List<JournalEntry> events) {
        RuleId rule = snapshot.decision().rule();
        String because = snapshot.decision().because();
        if (since(rule) == null) {
            ruleStart = new RuleStart(rule, at);
        }
        String decision = withoutNumbers(snapshot);
        if ((previous != null && decision.equals(withoutNumbers(previous)))
                || !isRare(decision, at)) {
            return;
        }
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("rule", rule.code());
        fields.put("sentence", rule.message());
        if (!because.isEmpty()) {
            fields.put("because", because);
        }
        if (snapshot.postgres().status() != null) {
            fields.put("timeline", snapshot.postgres().status().timeline().id());
        }
        String leader =
                snapshot.lease() instanceof LeaderLease.HeldByOther(MemberName other)
                        ? other.value()
                        : leaderIn(snapshot.view());
        if (leader != null) {
            fields.put("leader", leader);
        }
        events.add(new JournalEntry(at, JournalEntry.EntryKind.DECISION, fields));
    }

    private static String withoutNumbers(Snapshot snapshot) {
        Decision decision = snapshot.decision();
        return decision.rule().code() + " " + NUMBERS.matcher(decision.because()).replaceAll("#");
    }

    private static @Nullable String leaderIn(@Nullable ClusterView view) {
        return view == null || view.leader() == null ? null : view.leader().name().value();
    }

    private boolean isRare(String line, Instant at) {
        Frequency seen = frequencies.get(line);
        if (seen == null || seen.since().plus(WINDOW).isBefore(at) || at.isBefore(seen.since())) {
            frequencies.put(line, new Frequency(at, 1));
            return true;
        }
        frequencies.put(line, new Frequency(seen.since(), seen.times() + 1));
        return seen.times() < MAX_IN_WINDOW;
    }

    static String label(Enum<?> constant) {
        return constant.name().toLowerCase(java.util.Locale.ROOT).replace('_', ' ');
    }
}
