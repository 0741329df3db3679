package io.tamada.cli.view;

import io.tamada.agent.events.ClusterEvent;
import io.tamada.agent.events.EventLog;
import io.tamada.agent.settings.StoreSettings;
import io.tamada.cli.common.StoreOptions;
import io.tamada.cli.common.StoreOptions.Failure;
import io.tamada.cli.common.Watch;
import io.tamada.dcs.PatroniControlStore;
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

    /// Tells of each event that is not in `known`, until the process ends. It goes by ids: numbers
    /// begin anew in an etcd that was emptied.
    static void follow(StoreSettings settings, EventLog known, Consumer<ClusterEvent> each)
            throws Failure {
        var _ =
                StoreOptions.ask(
                        settings,
                        StoreOptions.scope(null, settings),
                        store -> {
                            EventLog seen = known;
                            while (Watch.slept(LOOK_AGAIN_SECONDS)) {
                                Set<String> told =
                                        seen.events().stream()
                                                .map(ClusterEvent::id)
                                                .collect(Collectors.toSet());
                                seen = read(store).orElse(seen);
                                seen.events().stream()
                                        .filter(event -> !told.contains(event.id()))
                                        .forEach(each);
                            }
                            return seen;
                        });
    }

    public static String line(ClusterEvent event) {
        return plain("%s  %-16s  %s".formatted(event.time(), event.kind(), event.sentence()));
    }

    /// Names come from outside, and must not steer a terminal.
    static String plain(String text) {
        return text.replaceAll("\\p{Cc}", " ");
    }
}
