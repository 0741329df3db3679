package io.tamada.features.insights;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.swagger.v3.oas.annotations.media.Schema;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingEffect;
import io.tamada.platform.settings.SettingType;
import io.tamada.platform.settings.SettingsSchema;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The settings of the dynamic configuration that a form can edit. Older names, settings without
/// effect, and settings below a name that the user chooses are left out.
record ConfigSchema(List<SettingDescription> settings) {

    private static final Pattern LINK = Pattern.compile("\\[([^\\[\\]]*)\\]\\([^)]*\\)");

    /// The kind of input that a setting needs. `json` is a mapping or a structured list.
    enum SettingInputType {
        @JsonProperty("boolean")
        BOOLEAN,
        @JsonProperty("integer")
        INTEGER,
        @JsonProperty("duration")
        DURATION,
        @JsonProperty("size")
        SIZE,
        @JsonProperty("choice")
        CHOICE,
        @JsonProperty("text")
        TEXT,
        @JsonProperty("text_list")
        TEXT_LIST,
        @JsonProperty("json")
        JSON
    }

    /// One setting of the dynamic configuration.
    ///
    /// @param key the path of the setting, with dots.
    /// @param defaultValue the default as it would be written: a duration in seconds, a size in
    ///     bytes.
    /// @param defaultText describes a default that is not a fixed value.
    /// @param expected describes a valid value.
    /// @param isProtected whether a change requires a password or a client certificate.
    /// @param description plain text, in which names and values are enclosed in backticks.
    record SettingDescription(
            String key,
            SettingInputType type,
            @Nullable List<String> choices,
            @Schema(ref = "SettingValue") @Nullable Object defaultValue,
            @Nullable String defaultText,
            @Nullable Integer minimum,
            @Nullable Integer maximum,
            @Nullable String expected,
            boolean isProtected,
            String description) {}

    static ConfigSchema of(SettingsSchema schema) {
        return new ConfigSchema(
                schema.settings().stream()
                        .filter(setting ->
                                setting.effect() != SettingEffect.NONE
                                        && !setting.isOlderName()
                                        && !setting.key().contains(SettingsSchema.ANY_NAME))
                        .map(setting -> describe(setting, schema.setting(setting.section())))
                        .toList());
    }

    private static SettingDescription describe(
            SettingDefinition<?> setting, @Nullable SettingDefinition<?> parent) {
        List<String> choices = choices(setting);
        SettingType.IntegerType range =
                setting.type() instanceof SettingType.IntegerType integer ? integer : null;
        return new SettingDescription(
                setting.key(),
                choices == null ? inputType(setting) : SettingInputType.CHOICE,
                choices,
                defaultValue(setting),
                setting.defaultText(),
                range == null || range.minimum() == Integer.MIN_VALUE ? null : range.minimum(),
                range == null || range.maximum() == Integer.MAX_VALUE ? null : range.maximum(),
                expected(setting.type()),
                setting.isProtected() || (parent != null && parent.isProtected()),
                LINK.matcher(setting.description()).replaceAll("$1"));
    }

    private static @Nullable List<String> choices(SettingDefinition<?> setting) {
        if (setting.type() instanceof SettingType.ChoiceType<?> choice) {
            return choice.words().values().stream().distinct().map(choice::label).toList();
        }
        // An enum that has a parser of its own, such as synchronous_mode, is a choice too.
        return setting.defaultValue() instanceof Enum<?> constant
                ? Stream.of(constant.getDeclaringClass().getEnumConstants())
                        .map(ConfigSchema::word)
                        .toList()
                : null;
    }

    private static SettingInputType inputType(SettingDefinition<?> setting) {
        return switch (setting.type()) {
            case SettingType.BooleanType _ -> SettingInputType.BOOLEAN;
            case SettingType.IntegerType _ -> SettingInputType.INTEGER;
            case SettingType.DurationType _ -> SettingInputType.DURATION;
            case SettingType.SizeType _ -> SettingInputType.SIZE;
            case SettingType.ChoiceType<?> _ -> SettingInputType.CHOICE;
            case SettingType.TextType _, SettingType.NameType _, SettingType.CheckedTextType _ ->
                    SettingInputType.TEXT;
            case SettingType.TextListType _, SettingType.CheckedNamesType _ ->
                    SettingInputType.TEXT_LIST;
            case SettingType.JsonListType _ -> SettingInputType.JSON;
            case SettingType.CustomType<?> custom ->
                    switch (custom.shape()) {
                        case LIST, MAPPING -> SettingInputType.JSON;
                        case TEXT, SCALAR ->
                                setting.defaultValue() instanceof Integer
                                        ? SettingInputType.INTEGER
                                        : SettingInputType.TEXT;
                    };
        };
    }

    private static @Nullable String expected(SettingType<?> type) {
        return switch (type) {
            case SettingType.DurationType(boolean allowsZero) ->
                    "a number of seconds%s, or a value with units, such as 1h30m"
                            .formatted(allowsZero ? "" : " above 0");
            case SettingType.SizeType _ ->
                    "a number of bytes, or a value with a unit, such as 16MB";
            case SettingType.CheckedTextType text -> text.expected();
            case SettingType.CheckedNamesType names -> names.expected();
            case SettingType.TextListType list -> list.expected();
            case SettingType.JsonListType list -> list.expected();
            case SettingType.CustomType<?> custom -> custom.label();
            default -> null;
        };
    }

    private static @Nullable Object defaultValue(SettingDefinition<?> setting) {
        return switch (setting.defaultValue()) {
            case null -> null;
            case Object value when setting.type() instanceof SettingType.ChoiceType<?> choice ->
                    choice.label(value);
            case Duration time when time.toMillisPart() == 0 -> time.toSeconds();
            case Duration time -> time.toMillis() + "ms";
            case Enum<?> constant -> word(constant);
            case Object value -> value;
        };
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
