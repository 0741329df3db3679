package io.tamada.platform.log;

import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The settings of the agent's log, from the `log` section of the configuration file.
///
/// @param pattern the layout of a line, with Python placeholders such as `%(name)s`. For JSON, only
///     the field names in it are relevant.
/// @param jsonFields the fields of a JSON line, in order.
/// @param dateFormat a `strftime` format; null for the format `2026-01-02 03:04:05,678`.
/// @param maximumQueued how many records may wait for a slow disk before further records are
///     dropped.
/// @param directory the directory of `patroni.log`; null for standard error.
/// @param fileMode the permission bits of the file; null if the umask determines them.
/// @param loggers the levels of individual loggers, by name.
/// @param staticFields the fields that are added to every JSON line.
public record LogSettings(
        Type type,
        Level level,
        Level tracebackLevel,
        String pattern,
        List<Field> jsonFields,
        @Nullable String dateFormat,
        int maximumQueued,
        @Nullable Path directory,
        @Nullable Integer fileMode,
        int fileNumber,
        long fileSizeBytes,
        Map<String, Level> loggers,
        Map<String, Object> staticFields) {

    public static final String DEFAULT_PATTERN = "%(asctime)s %(levelname)s: %(message)s";

    public static final LogSettings DEFAULTS =
            new LogSettings(
                    Type.PLAIN,
                    Level.INFO,
                    Level.ERROR,
                    DEFAULT_PATTERN,
                    List.of(
                            new Field("asctime", "asctime"),
                            new Field("levelname", "levelname"),
                            new Field("message", "message")),
                    null,
                    1000,
                    null,
                    null,
                    4,
                    25_000_000,
                    Map.of(),
                    Map.of());

    /// The format of a log line.
    public enum Type {
        PLAIN,
        JSON
    }

    /// The log levels of Python, whose names the configuration file uses.
    public enum Level {
        DEBUG,
        INFO,
        WARNING,
        ERROR,
        CRITICAL
    }

    /// A field of a log record and its key in a JSON line.
    public record Field(String name, String key) {}

    public LogSettings {
        jsonFields = List.copyOf(jsonFields);
        loggers = Collections.unmodifiableMap(new LinkedHashMap<>(loggers));
        staticFields = Collections.unmodifiableMap(new LinkedHashMap<>(staticFields));
    }
}
