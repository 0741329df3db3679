package io.tamada.command;

import io.tamada.core.time.Durations;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// Parses the value of an option as a positive duration.
public final class TimeOption implements ITypeConverter<Duration> {

    @Override
    public Duration convert(String text) {
        Duration time = Durations.parse(text);
        if (time == null || !time.isPositive()) {
            throw new TypeConversionException(
                    "'" + text + "' is not a time such as 60s, 5min or 1h30m");
        }
        return time;
    }
}
