package io.tamada.features.observability.events;

import io.tamada.config.AgentSettings;
import java.util.ArrayList;
import java.util.List;

/// A receiver of the cluster's events.
public sealed interface EventDestination permits Webhook, EmailDestination {

    /// Identifies the destination in the stored delivery positions and in the metrics.
    String name();

    /// The kinds of events that are sent; empty for all.
    List<String> kinds();

    /// Returns the destinations in a node's file.
    static List<EventDestination> allOf(AgentSettings settings) {
        List<EventDestination> all = new ArrayList<>(WebhookSettings.of(settings));
        all.addAll(EmailSettings.of(settings));
        return all;
    }

    /// Returns the words for a destination in messages, such as `webhook chat` or `email oncall`.
    static String label(String name) {
        return name.startsWith(EmailDestination.PREFIX)
                ? "email " + name.substring(EmailDestination.PREFIX.length())
                : "webhook " + name;
    }
}
