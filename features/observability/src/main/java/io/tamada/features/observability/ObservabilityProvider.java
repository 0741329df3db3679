package io.tamada.features.observability;

import io.tamada.features.api.Feature;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.FeatureProvider;
import io.tamada.features.observability.command.EventsCommand;
import io.tamada.features.observability.command.WatchCommand;
import io.tamada.features.observability.command.WhyCommand;
import io.tamada.features.observability.events.EmailSettings;
import io.tamada.features.observability.events.WebhookSettings;
import io.tamada.features.observability.report.ReportCommand;
import io.tamada.platform.settings.SettingDefinition;
import java.util.List;
import java.util.stream.Stream;

/// Declares the observability feature.
public final class ObservabilityProvider implements FeatureProvider {

    @Override
    public String name() {
        return "observability";
    }

    @Override
    public Feature create(FeatureContext context) {
        return new Observability(context);
    }

    @Override
    public List<SettingDefinition<?>> settings() {
        return Stream.concat(WebhookSettings.ALL.stream(), EmailSettings.ALL.stream()).toList();
    }

    @Override
    public List<Class<?>> commands() {
        return List.of(
                WhyCommand.class, EventsCommand.class, ReportCommand.class, WatchCommand.class);
    }
}
