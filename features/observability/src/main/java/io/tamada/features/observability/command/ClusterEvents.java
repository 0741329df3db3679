package io.tamada.features.observability.command;

import io.tamada.command.StoreOptions;
import io.tamada.command.StoreOptions.Failure;
import io.tamada.command.Watch;
import io.tamada.config.StoreSettings;
import io.tamada.dcs.PatroniControlStore;
import io.tamada.features.observability.events.ClusterEvent;
import io.tamada.features.observability.events.EventLog;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// The events of the cluster as a whole, from etcd.
public final class ClusterEvents {

    private static final Duration PATIENCE = Duration.ofSeconds(5);
    private static final double LOOK_AGAIN_SECONDS = 1;

    private ClusterEvents() {}

    public static EventLog read(StoreSettings settings) throws Failure {
        return StoreOptions.ask(settings, StoreOptions.scope(null, settings), ClusterEvents::read)
                .orElseThrow(() -> Failure.ofStore("etcd does not answer"));
    }

    private static Optional<EventLog> read(PatroniControlStore store) {
        return Optional.ofNullable(store.events(PATIENCE))
                .map(stored -> EventLog.of(stored.json()));
    }

    /// Reports each event that is not in `known`, until the process ends or its output is closed.
    static void follow(
            StoreSettings settings,
            EventLog known,
            Consumer<ClusterEvent> each,
            Consumer<String> warn)
            throws Failure {
        var _ =
                StoreOptions.ask(
                        settings,
                        StoreOptions.scope(null, settings),
                        store -> {
                            EventLog seen = known;
                            while (Watch.awaitNextOutput(LOOK_AGAIN_SECONDS)) {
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
        return plain("%s  %-16s  %s".formatted(event.time(), event.kind(), event.sentence()));
    }

    /// Names come from outside, and must not steer a terminal.
    public static String plain(String text) {
        return text.replaceAll("\\p{Cc}", " ");
    }
}
