package io.tamada.config;

import io.tamada.platform.log.LogSettings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads `log`.
final class LogReader {

    private static final Pattern PLACE = Pattern.compile("%\\((\\w+)\\)");
    private static final int MAX_MODE = 0777;

    private LogReader() {}

    static LogSettings read(Section section) {
        String directory = section.find(LogSchema.DIR);
        LogFormat format = format(section);
        LogSettings settings =
                new LogSettings(
                        section.get(LogSchema.TYPE),
                        section.get(LogSchema.LEVEL),
                        section.get(LogSchema.TRACEBACK_LEVEL),
                        format.pattern(),
                        format.fields(),
                        dateFormat(section),
                        section.get(LogSchema.MAX_QUEUE_SIZE),
                        directory == null || directory.isEmpty() ? null : Path.of(directory),
                        mode(section),
                        section.get(LogSchema.FILE_NUM),
                        section.unsignedLong(LogSchema.FILE_SIZE),
                        loggers(section),
                        YamlValue.plainMap(section.section(LogSchema.STATIC_FIELDS).tree()));
        var _ = section.find(LogSchema.DEDUPLICATE_HEARTBEAT_LOGS);
        section.warnAboutTheRest();
        return settings;
    }

    private static @Nullable String dateFormat(Section section) {
        String format = section.find(LogSchema.DATEFORMAT);
        return format == null || format.isEmpty() ? null : format;
    }

    private static Map<String, LogSettings.Level> loggers(Section section) {
        Map<String, LogSettings.Level> levels = new LinkedHashMap<>();
        Section loggers = section.section(LogSchema.LOGGERS);
        for (String name : loggers.names()) {
            levels.put(
                    name,
                    LogSchema.LOGGER_LEVEL.orDefault(loggers.find(name, LogSchema.LOGGER_LEVEL)));
        }
        return levels;
    }

    /// YAML 1.1 reads `0644` as an octal number. This method does the same if it is in quotes.
    private static @Nullable Integer mode(Section section) {
        YamlValue value = section.value(LogSchema.MODE);
        if (value == null) {
            return null;
        }
        Integer mode = null;
        if (value instanceof YamlValue.Scalar scalar) {
            mode =
                    switch (scalar.value()) {
                        case Long number when number >= 0 && number <= MAX_MODE ->
                                number.intValue();
                        case String text when text.matches("0?[0-7]{3}") ->
                                Integer.parseInt(text, 8);
                        case null, default -> null;
                    };
        }
        if (mode == null) {
            section.wrong(
                    LogSchema.MODE.name(), value, "the permission bits of a file such as 0644");
        }
        return mode;
    }

    private record LogFormat(String pattern, List<LogSettings.Field> fields) {}

    /// Reads a text with placeholders or, for JSON, a list whose items are names or `name: key`.
    private static LogFormat format(Section section) {
        YamlValue value = section.value(LogSchema.FORMAT);
        return switch (value) {
            case null ->
                    new LogFormat(
                            LogSchema.FORMAT.requireDefault(), LogSettings.DEFAULTS.jsonFields());
            case YamlValue.Scalar scalar -> {
                if (scalar.text().indexOf("%(") < 0) {
                    section.wrong(
                            LogSchema.FORMAT.name(),
                            scalar,
                            "a format with placeholders such as %(message)s");
                }
                yield new LogFormat(scalar.text(), places(scalar.text()));
            }
            case YamlValue.Listing list ->
                    new LogFormat(LogSchema.FORMAT.requireDefault(), fields(section, list));
            case YamlValue.Mapping mapping -> {
                section.wrong(LogSchema.FORMAT.name(), mapping, "text, or a list of fields");
                yield new LogFormat(LogSchema.FORMAT.requireDefault(), List.of());
            }
        };
    }

    private static List<LogSettings.Field> places(String pattern) {
        List<LogSettings.Field> fields = new ArrayList<>();
        Matcher matcher = PLACE.matcher(pattern);
        while (matcher.find()) {
            fields.add(new LogSettings.Field(matcher.group(1), matcher.group(1)));
        }
        return fields;
    }

    private static List<LogSettings.Field> fields(Section section, YamlValue.Listing list) {
        List<LogSettings.Field> fields = new ArrayList<>();
        for (YamlValue item : list.items()) {
            switch (item) {
                case YamlValue.Scalar(_, String name, _) ->
                        fields.add(new LogSettings.Field(name, name));
                case YamlValue.Mapping mapping -> {
                    for (Map.Entry<String, YamlValue> entry : mapping.entries().entrySet()) {
                        if (entry.getValue() instanceof YamlValue.Scalar key) {
                            fields.add(new LogSettings.Field(entry.getKey(), key.text()));
                        } else {
                            section.wrong(
                                    LogSchema.FORMAT.name(),
                                    entry.getValue(),
                                    "a field's new name");
                        }
                    }
                }
                default -> section.wrong(LogSchema.FORMAT.name(), item, "a field's name");
            }
        }
        return fields;
    }
}
