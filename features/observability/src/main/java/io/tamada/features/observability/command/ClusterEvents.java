package io.tamada.features.observability.command;

import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.WatchOptions;
import io.tamada.config.DcsSettings;
import io.tamada.core.text.Quoting;
import io.tamada.dcs.EtcdGrant;
import io.tamada.dcs.PatroniControlStore;
import io.tamada.dcs.kv.KvResult;
import io.tamada.features.api.RecordedEvents;
import io.tamada.features.observability.events.ClusterEvent;
import io.tamada.features.observability.events.EventLog;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Reads the cluster's events from etcd, and formats them for a terminal.
public final class ClusterEvents implements RecordedEvents {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final double POLL_INTERVAL_SECONDS = 1;

    @Override
    public long last(DcsSettings settings) throws CommandException {
        return read(settings).last();
    }

    @Override
    public String describeAfter(DcsSettings settings, long seq) throws CommandException {
        StringBuilder text = new StringBuilder();
        for (ClusterEvent event : read(settings).after(seq)) {
            text.append("    ").append(line(event)).append('\n');
            event.phases()
                    .forEach((phase, millis) ->
                            text.append("        %-8s %6d ms\n".formatted(phase, millis)));
        }
        return text.toString();
    }

    @Override
    public Set<String> members(DcsSettings settings) throws CommandException {
        return read(settings).told().members().keySet();
    }

    public static EventLog read(DcsSettings settings) throws CommandException {
        String scope = DcsOptions.scope(null, settings);
        return switch (DcsOptions.query(settings, scope, store -> store.events(TIMEOUT))) {
            case KvResult.Answered(var stored) -> EventLog.of(stored.json());
            case KvResult.NotApplied(_, String reason) when EtcdGrant.isDenied(reason) ->
                    throw CommandException.ofStore("etcd has refused the request: " + reason);
            case KvResult.NotApplied<?> _, KvResult.Unknown<?> _ ->
                    throw CommandException.ofStore("etcd is unreachable");
        };
    }

    private static Optional<EventLog> read(PatroniControlStore store) {
        return store.events(TIMEOUT)
                        instanceof KvResult.Answered<PatroniControlStore.StoredEvents>(var stored)
                ? Optional.of(EventLog.of(stored.json()))
                : Optional.empty();
    }

    /// Reports each event that is not in `known`, until the process ends or its output is closed.
    static void follow(
            DcsSettings settings,
            EventLog known,
            Consumer<ClusterEvent> each,
            Consumer<String> warn)
            throws CommandException {
        var _ =
                DcsOptions.query(
                        settings,
                        DcsOptions.scope(null, settings),
                        store -> {
                            EventLog seen = known;
                            while (WatchOptions.awaitNextOutput(POLL_INTERVAL_SECONDS)) {
                                EventLog now = read(store).orElse(seen);
                                reportNew(seen, now, each, warn);
                                seen = now;
                            }
                            return seen;
                        });
    }

    /// Events are compared by id, because the numbering restarts when etcd is emptied.
    static void reportNew(
            EventLog seen, EventLog now, Consumer<ClusterEvent> each, Consumer<String> warn) {
        long missed = now.events().isEmpty() ? 0 : now.events().getFirst().seq() - seen.last() - 1;
        if (missed > 0) {
            warn.accept(missed + " events were removed from etcd before they could be shown");
        }
        Set<String> ids = seen.events().stream().map(ClusterEvent::id).collect(Collectors.toSet());
        now.events().stream().filter(event -> !ids.contains(event.id())).forEach(each);
    }

    public static String line(ClusterEvent event) {
        return Quoting.printable(
                "%s  %-16s  %s".formatted(event.time(), event.kind(), event.message()));
    }
}
