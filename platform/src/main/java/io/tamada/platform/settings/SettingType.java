package io.tamada.platform.settings;

import io.tamada.core.time.Durations;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The values that a setting accepts. The readers of YAML and of JSON each have one case for every
/// type.
///
/// @param <T> the Java type of a value.
public sealed interface SettingType<T> {

    /// `true` or `false`, also in the spellings `on`, `off`, `yes`, `no`, `1` and `0`.
    SettingType<Boolean> BOOLEAN = new BooleanType();

    /// Any text, such as a command.
    SettingType<String> TEXT = new TextType();

    /// A name or a path. In a node's file, white space at either end is an error.
    SettingType<String> NAME = new NameType();

    SettingType<List<String>> TEXT_LIST = checkedList("a list of strings", _ -> true);

    /// A number of seconds, or a length of time with units, such as `1h30m`.
    SettingType<Duration> DURATION = new DurationType(true);

    SettingType<Duration> POSITIVE_DURATION = new DurationType(false);

    /// A number of bytes, with or without one of the units `B`, `kB`, `MB`, `GB` and `TB`.
    SizeType SIZE = new SizeType(false);

    /// As [#SIZE], except that a negative value is read as -1, which means that there is no limit.
    SettingType<Long> SIZE_OR_UNLIMITED = new SizeType(true);

    /// A mapping that has a parser of its own. See [CustomType].
    SettingType<Void> MAPPING = custom("mapping", ValueShape.MAPPING);

    /// A host and a port, which have a parser of their own. See [CustomType].
    SettingType<Void> ADDRESS = custom("host:port", ValueShape.TEXT);

    static SettingType<Integer> integer(int minimum, int maximum) {
        return new IntegerType(minimum, maximum);
    }

    static SettingType<Integer> integerFrom(int minimum) {
        return new IntegerType(minimum, Integer.MAX_VALUE);
    }

    /// One of the constants of an enum. Its name is written in either case.
    static <E extends Enum<E>> ChoiceType<E> choice(Class<E> type) {
        SequencedMap<String, E> words = new LinkedHashMap<>();
        for (E constant : type.getEnumConstants()) {
            words.put(constant.name().toLowerCase(Locale.ROOT), constant);
        }
        return new ChoiceType<>(words);
    }

    /// Begins a choice whose further words are added with [ChoiceType#or].
    static <T> ChoiceType<T> choice(String word, T value) {
        return new ChoiceType<>(new LinkedHashMap<>(Map.of(word, value)));
    }

    /// One of the given words, in either case.
    static ChoiceType<String> words(String... choices) {
        SequencedMap<String, String> words = new LinkedHashMap<>();
        for (String word : choices) {
            words.put(word, word);
        }
        return new ChoiceType<>(words);
    }

    /// Text in a syntax that the declaring feature defines, such as a schedule.
    ///
    /// @param label the name of the type on the reference page.
    /// @param expected completes the message "found X, expected ...".
    static SettingType<String> checkedText(
            String label, String expected, Predicate<String> isValid) {
        return new CheckedTextType(label, expected, isValid);
    }

    /// A list that is valid only if the declaring feature accepts each of its items.
    ///
    /// @param expected completes the message "found X, expected ...".
    static SettingType<List<String>> checkedList(String expected, Predicate<String> isValid) {
        return new TextListType(expected, isValid);
    }

    /// A list in the dynamic configuration whose items may be mappings. Each value is the JSON text
    /// of one item.
    ///
    /// @param label the name of the type on the reference page.
    /// @param expected completes the message "found X, expected ...".
    static SettingType<List<String>> jsonList(
            String label, String expected, Predicate<String> isValid) {
        return new JsonListType(label, expected, isValid);
    }

    /// Names that are written as a list, or as one text with commas. In the dynamic configuration,
    /// an invalid name is reported and the other names take effect.
    ///
    /// @param label the name of the type on the reference page.
    /// @param expected completes the message "found X, expected ...".
    static SettingType<List<String>> checkedNames(
            String label, String expected, Predicate<String> isValid) {
        return new CheckedNamesType(label, expected, isValid);
    }

    /// Returns a [CustomType] for a setting that has no default value.
    static SettingType<Void> custom(String label, ValueShape shape) {
        return new CustomType<>(label, shape);
    }

    /// The type of a built-in setting that has a parser of its own in `config` or `dcs`.
    /// [SettingValues] cannot read such a setting, so a feature cannot use this type.
    ///
    /// @param label the name of the type on the reference page.
    record CustomType<T>(String label, ValueShape shape) implements SettingType<T> {}

    record BooleanType() implements SettingType<Boolean> {}

    record TextType() implements SettingType<String> {}

    record CheckedTextType(String label, String expected, Predicate<String> isValid)
            implements SettingType<String> {

        /// Returns the text without white space at its ends, or null if it is not a valid value.
        public @Nullable String parse(String text) {
            return isValid.test(text.strip()) ? text.strip() : null;
        }
    }

    record CheckedNamesType(String label, String expected, Predicate<String> isValid)
            implements SettingType<List<String>> {

        /// Returns the names in a text with commas, whether they are valid or not.
        public List<String> split(String text) {
            return Stream.of(text.split(",", -1))
                    .map(String::strip)
                    .filter(name -> !name.isEmpty())
                    .toList();
        }
    }

    record JsonListType(String label, String expected, Predicate<String> isValid)
            implements SettingType<List<String>> {}

    record NameType() implements SettingType<String> {}

    record TextListType(String expected, Predicate<String> isValid)
            implements SettingType<List<String>> {}

    record DurationType(boolean allowsZero) implements SettingType<Duration> {

        /// Returns null if the text is not a valid value.
        public @Nullable Duration parse(String text) {
            Duration time = Durations.parse(text);
            return time != null && (allowsZero || time.toMillis() > 0) ? time : null;
        }
    }

    record SizeType(boolean allowsUnlimited) implements SettingType<Long> {

        /// Returns null if the text is not a valid value.
        public @Nullable Long parse(String text) {
            Long bytes = ByteSizes.parse(text);
            if (bytes == null || bytes >= 0) {
                return bytes;
            }
            return allowsUnlimited ? -1L : null;
        }
    }

    record IntegerType(int minimum, int maximum) implements SettingType<Integer> {

        /// Returns null if the number is null or out of range.
        public @Nullable Integer inRange(@Nullable Long number) {
            return number != null && number >= minimum && number <= maximum
                    ? number.intValue()
                    : null;
        }
    }

    /// @param words the accepted words and their values, in the order in which messages list them.
    record ChoiceType<T>(SequencedMap<String, T> words) implements SettingType<T> {

        public ChoiceType {
            words = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(words));
        }

        /// Returns this choice with one more word, which may be a synonym of another.
        public ChoiceType<T> or(String word, T value) {
            SequencedMap<String, T> more = new LinkedHashMap<>(words);
            more.put(word, value);
            return new ChoiceType<>(more);
        }

        /// Returns null if the text is none of the words, in either case.
        public @Nullable T parse(String text) {
            for (Map.Entry<String, T> entry : words.entrySet()) {
                if (entry.getKey().equalsIgnoreCase(text.strip())) {
                    return entry.getValue();
                }
            }
            return null;
        }

        /// Returns the first word for a value.
        public String label(Object value) {
            return words.entrySet().stream()
                    .filter(entry -> entry.getValue().equals(value))
                    .map(Map.Entry::getKey)
                    .findFirst()
                    .orElseThrow();
        }
    }
}
