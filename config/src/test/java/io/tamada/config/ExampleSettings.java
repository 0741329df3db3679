package io.tamada.config;

import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingType;
import io.tamada.platform.settings.SettingsProvider;
import java.time.Duration;
import java.util.List;

/// The settings of an imaginary feature, which is installed for the tests of this module.
public final class ExampleSettings implements SettingsProvider {

    static final SettingDefinition<Integer> PORT =
            SettingDefinition.node("tamada.example.listen_port", SettingType.integer(1, 65_535))
                    .withDefault(7000)
                    .needsRestart()
                    .variable("TAMADA_EXAMPLE_PORT")
                    .describedAs("Sets the port.");

    static final SettingDefinition<Long> BUFFER =
            SettingDefinition.node("tamada.example.buffer", SettingType.SIZE)
                    .withDefault(1024L)
                    .describedAs("Sets the size of the buffer.");

    static final SettingDefinition<String> PIN =
            SettingDefinition.node("tamada.example.pin", SettingType.TEXT)
                    .secret()
                    .describedAs("Sets the PIN.");

    static final SettingDefinition<Duration> INTERVAL =
            SettingDefinition.cluster("tamada.example.interval", SettingType.POSITIVE_DURATION)
                    .withDefault(Duration.ofHours(1))
                    .describedAs("Sets the interval.");

    @Override
    public List<SettingDefinition<?>> settings() {
        return List.of(PORT, BUFFER, PIN, INTERVAL);
    }
}
