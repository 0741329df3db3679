package io.tamada.config;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A node of a YAML document. Every node records where it was written.
sealed interface YamlValue {

    Origin origin();

    /// Describes the value for an error message. It includes the content, so callers that expect a
    /// secret must use [#kind()] instead.
    String found();

    String kind();

    /// A single value.
    ///
    /// @param value null, Boolean, Long, BigInteger, Double or String, as Patroni reads it.
    /// @param text the value as it was written.
    record Scalar(Origin origin, @Nullable Object value, String text) implements YamlValue {

        @Override
        public String found() {
            return switch (value) {
                case null -> "nothing";
                case String string -> "'" + string + "'";
                case Boolean truth -> "the boolean " + (truth ? "true" : "false");
                default -> text;
            };
        }

        @Override
        public String kind() {
            return switch (value) {
                case null -> "nothing";
                case String _ -> "text";
                case Boolean _ -> "a boolean";
                default -> "a number";
            };
        }
    }

    record Listing(Origin origin, List<YamlValue> items) implements YamlValue {
        public Listing {
            items = List.copyOf(items);
        }

        @Override
        public String found() {
            return kind();
        }

        @Override
        public String kind() {
            return "a list";
        }
    }

    record Mapping(Origin origin, Map<String, YamlValue> entries) implements YamlValue {
        public Mapping {
            entries = Collections.unmodifiableMap(new LinkedHashMap<>(entries));
        }

        @Override
        public String found() {
            return kind();
        }

        @Override
        public String kind() {
            return "a mapping";
        }

        /// Returns this mapping overridden by another, as Patroni merges its sources. Mappings are
        /// merged, other values are replaced, and an explicit null removes the key.
        Mapping overlaidWith(Mapping over) {
            Map<String, YamlValue> merged = new LinkedHashMap<>(entries);
            for (Map.Entry<String, YamlValue> entry : over.entries.entrySet()) {
                YamlValue before = merged.get(entry.getKey());
                if (entry.getValue() instanceof Scalar(_, Object value, _) && value == null) {
                    merged.remove(entry.getKey());
                } else if (before instanceof Mapping lower
                        && entry.getValue() instanceof Mapping upper) {
                    merged.put(entry.getKey(), lower.overlaidWith(upper));
                } else {
                    merged.put(entry.getKey(), entry.getValue());
                }
            }
            return new Mapping(origin, merged);
        }
    }

    /// Converts a value to plain maps, lists and scalars for a JSON document. Keys without a value
    /// are omitted, because a null in the dynamic configuration means "remove".
    static @Nullable Object plain(YamlValue value) {
        return switch (value) {
            case Scalar scalar -> scalar.value();
            case Listing list -> {
                List<Object> items = new ArrayList<>();
                for (YamlValue item : list.items()) {
                    Object plain = plain(item);
                    if (plain != null) {
                        items.add(plain);
                    }
                }
                yield Collections.unmodifiableList(items);
            }
            case Mapping mapping -> plainMap(mapping);
        };
    }

    static Map<String, Object> plainMap(Mapping mapping) {
        Map<String, Object> map = new LinkedHashMap<>();
        mapping.entries()
                .forEach((key, value) -> {
                    Object plain = plain(value);
                    if (plain != null) {
                        map.put(key, plain);
                    }
                });
        return Collections.unmodifiableMap(map);
    }
}
