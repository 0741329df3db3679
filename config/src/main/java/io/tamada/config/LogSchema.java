package io.tamada.config;

import io.tamada.platform.log.LogSettings;
import io.tamada.platform.log.LogSettings.Level;
import io.tamada.platform.settings.SettingCatalog;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingEffect;
import io.tamada.platform.settings.SettingScope;
import io.tamada.platform.settings.SettingType;
import io.tamada.platform.settings.ValueShape;

/// Declares the settings of the section `log`.
final class LogSchema {

    static final SettingCatalog CATALOG = new SettingCatalog(SettingScope.NODE);
    private static final LogSettings DEFAULTS = LogSettings.DEFAULTS;

    private static final SettingType<Level> LEVELS =
            SettingType.choice("DEBUG", Level.DEBUG)
                    .or("INFO", Level.INFO)
                    .or("WARNING", Level.WARNING)
                    .or("WARN", Level.WARNING)
                    .or("ERROR", Level.ERROR)
                    .or("CRITICAL", Level.CRITICAL)
                    .or("FATAL", Level.CRITICAL);

    static final SettingDefinition<String> DIR =
            CATALOG.declare("log.dir", SettingType.NAME)
                    .variable("PATRONI_LOG_DIR")
                    .describedAs(
                            """
                            Specifies the directory in which the agent writes `patroni.log`. By
                            default, the agent logs to standard error.
                            """);

    static final SettingDefinition<String> FORMAT =
            CATALOG.declare(
                            "log.format",
                            new SettingType.CustomType<String>(
                                    "text or list of fields", ValueShape.LIST))
                    .withDefault(LogSettings.DEFAULT_PATTERN)
                    .variable("PATRONI_LOG_FORMAT", "PATRONI_LOGFORMAT")
                    .describedAs(
                            """
                            Specifies the layout of a line in the syntax of Python's `logging`
                            module. For the type `json`, the value can be a list of field names, or
                            of pairs that rename a field.
                            """);

    static final SettingDefinition<LogSettings.Type> TYPE =
            CATALOG.declare("log.type", SettingType.choice(LogSettings.Type.class))
                    .withDefault(DEFAULTS.type())
                    .variable("PATRONI_LOG_TYPE")
                    .describedAs("Specifies whether a line is plain text or a JSON object.");

    static final SettingDefinition<Level> LEVEL =
            CATALOG.declare("log.level", LEVELS)
                    .withDefault(DEFAULTS.level())
                    .variable("PATRONI_LOG_LEVEL", "PATRONI_LOGLEVEL")
                    .describedAs("Sets the lowest severity that is logged.");

    static final SettingDefinition<Level> TRACEBACK_LEVEL =
            CATALOG.declare("log.traceback_level", LEVELS)
                    .withDefault(DEFAULTS.tracebackLevel())
                    .variable("PATRONI_LOG_TRACEBACK_LEVEL")
                    .describedAs(
                            """
                            With `DEBUG`, stack traces are logged only if `log.level` is also
                            `DEBUG`. With any other value, they are always logged.
                            """);

    static final SettingDefinition<String> DATEFORMAT =
            CATALOG.declare("log.dateformat", SettingType.TEXT)
                    .variable("PATRONI_LOG_DATEFORMAT", "PATRONI_LOG_DATEFMT")
                    .describedAs(
                            """
                            Specifies the format of timestamps in the syntax of `strftime`. By
                            default, a timestamp looks like `2026-01-02 03:04:05,678`.
                            """);

    static final SettingDefinition<Integer> MAX_QUEUE_SIZE =
            CATALOG.declare("log.max_queue_size", SettingType.integerFrom(1))
                    .withDefault(DEFAULTS.maximumQueued())
                    .variable("PATRONI_LOG_MAX_QUEUE_SIZE")
                    .describedAs(
                            """
                            Sets how many log records may wait to be written. Further records are
                            dropped, so that a slow disk does not block the agent.
                            """);

    static final SettingDefinition<Void> MODE =
            CATALOG.declare("log.mode", SettingType.custom("octal number", ValueShape.SCALAR))
                    .variable("PATRONI_LOG_MODE")
                    .describedAs(
                            """
                            Sets the permissions of the log files, such as `0644`. By default, the
                            umask determines them.
                            """);

    static final SettingDefinition<Integer> FILE_NUM =
            CATALOG.declare("log.file_num", SettingType.integerFrom(0))
                    .withDefault(DEFAULTS.fileNumber())
                    .variable("PATRONI_LOG_FILE_NUM")
                    .describedAs(
                            """
                            Sets how many rotated log files are kept. The value 0 disables rotation.
                            """);

    static final SettingDefinition<Long> FILE_SIZE =
            CATALOG.declare(
                            "log.file_size",
                            new SettingType.CustomType<Long>(
                                    "integer, at least 0", ValueShape.SCALAR))
                    .withDefault(DEFAULTS.fileSizeBytes())
                    .variable("PATRONI_LOG_FILE_SIZE")
                    .describedAs(
                            """
                            Sets the size in bytes at which the log file is rotated. The value 0
                            disables rotation.
                            """);

    static final SettingDefinition<Void> LOGGERS =
            CATALOG.declare("log.loggers", SettingType.MAPPING)
                    .variable("PATRONI_LOG_LOGGERS")
                    .describedAs(
                            """
                            Overrides `log.level` for individual loggers. Each key is the name of a
                            logger.
                            """);

    static final SettingDefinition<Level> LOGGER_LEVEL =
            CATALOG.declare("log.loggers.*", LEVELS)
                    .withDefault(Level.INFO)
                    .describedAs("Sets the lowest severity that this logger logs.");

    static final SettingDefinition<Void> STATIC_FIELDS =
            CATALOG.declare("log.static_fields", SettingType.MAPPING)
                    .variable("PATRONI_LOG_STATIC_FIELDS")
                    .describedAs(
                            """
                            Specifies fields that are added to every line if `log.type` is `json`.
                            """);

    static final SettingDefinition<Boolean> DEDUPLICATE_HEARTBEAT_LOGS =
            CATALOG.declare("log.deduplicate_heartbeat_logs", SettingType.BOOLEAN)
                    .takesEffect(SettingEffect.NONE)
                    .variable("PATRONI_LOG_DEDUPLICATE_HEARTBEAT_LOGS")
                    .describedAs(
                            """
                            Tamada accepts and ignores this setting of Patroni. The agent logs a
                            decision only when it differs from the previous one.
                            """);

    private LogSchema() {}
}
