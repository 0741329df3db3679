package io.tamada.node;

import io.tamada.config.SafeText;
import io.tamada.config.Secret;
import io.tamada.config.TextFile;
import io.tamada.core.net.HostPort;
import io.tamada.core.time.Durations;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reads environment variables. Each variable can also be given as `NAME_FILE`, the path of a file
/// that contains the value. Errors are collected, so that a single start reports all of them.
final class Variables {

    private static final String FILE_SUFFIX = "_FILE";
    private static final int MAX_PORT = 65_535;

    private final Map<String, String> environment;
    private final List<String> errors = new ArrayList<>();

    Variables(Map<String, String> environment) {
        this.environment = Map.copyOf(environment);
    }

    /// Returns one line for each error, with the variable, the value found and the value expected.
    /// The lines never contain a secret.
    List<String> errors() {
        return List.copyOf(errors);
    }

    /// Returns a reader of the same variables whose errors are not reported.
    Variables withoutErrors() {
        return new Variables(environment);
    }

    /// @param found must not contain a secret, and must describe any invisible character.
    void wrong(String name, String found, String expected) {
        errors.add("environment variable " + name + ": found " + found + ", expected " + expected);
    }

    /// Returns the value, or null if the variable is unset or empty.
    @Nullable String text(String name) {
        String value = environment.getOrDefault(name, "");
        String file = environment.getOrDefault(name + FILE_SUFFIX, "");
        if (file.isEmpty()) {
            return value.isEmpty() ? null : value;
        }
        if (!value.isEmpty()) {
            wrong(name, name + FILE_SUFFIX + " as well", "one of the two");
            return null;
        }
        try {
            String read = TextFile.read(Path.of(file)).stripTrailing();
            if (read.isEmpty()) {
                wrong(
                        name + FILE_SUFFIX,
                        file + ", which is empty",
                        "a file that contains the value");
            }
            return read.isEmpty() ? null : read;
        } catch (IOException | IllegalArgumentException unreadable) {
            wrong(
                    name + FILE_SUFFIX,
                    file + " (" + unreadable.getClass().getSimpleName() + ")",
                    "a readable file that contains the value");
            return null;
        }
    }

    String text(String name, String absent) {
        String value = text(name);
        return value == null ? absent : value;
    }

    /// Returns the value if it matches the pattern. `expected` describes the pattern in the error
    /// message.
    @Nullable String matching(String name, String pattern, String expected) {
        String value = text(name);
        if (value != null && !value.matches(pattern)) {
            wrong(name, SafeText.text(value), expected);
            return null;
        }
        return value;
    }

    @Nullable Secret secret(String name) {
        String value = text(name);
        if (value != null && value.chars().anyMatch(Character::isISOControl)) {
            wrong(name, "a line break or another control character in it", "one line");
            return null;
        }
        return value == null ? null : new Secret(value);
    }

    /// If the secret is missing, records an error and returns an empty secret, so that reading can
    /// continue.
    Secret required(String name, String meaning) {
        int before = errors.size();
        Secret value = secret(name);
        if (value == null && errors.size() == before) {
            wrong(name, "nothing", meaning + " (or " + name + FILE_SUFFIX + ")");
        }
        return value == null ? new Secret("") : value;
    }

    int port(String name, int absent) {
        return (int) number(name, absent, 1, MAX_PORT, "a port between 1 and 65535");
    }

    long number(String name, long absent, long least, long most, String expected) {
        String value = text(name);
        if (value == null) {
            return absent;
        }
        if (value.strip().matches("[0-9]{1,9}")) {
            long number = Long.parseLong(value.strip());
            if (number >= least && number <= most) {
                return number;
            }
        }
        wrong(name, SafeText.text(value), expected);
        return absent;
    }

    boolean flag(String name, boolean absent) {
        return choice(name, absent ? "true" : "false", "true", "false").equals("true");
    }

    /// Returns the value in lower case. The usual spellings of a Boolean are converted to `true`
    /// and `false`.
    String choice(String name, String absent, String... choices) {
        String value = text(name);
        if (value == null) {
            return absent;
        }
        String small = value.strip().toLowerCase(Locale.ROOT);
        String plain =
                switch (small) {
                    case "yes", "on", "1" -> "true";
                    case "no", "off", "0" -> "false";
                    default -> small;
                };
        if (!List.of(choices).contains(plain)) {
            wrong(name, SafeText.text(value), "one of " + String.join(", ", choices));
            return absent;
        }
        return plain;
    }

    Duration duration(String name, Duration absent) {
        String value = text(name);
        Duration time = value == null ? absent : Durations.parse(value);
        if (time == null || !time.isPositive()) {
            wrong(name, SafeText.text(String.valueOf(value)), "a duration such as 90min, 3h or 2d");
            return absent;
        }
        return time;
    }

    /// Splits the value at commas and white space.
    List<String> list(String name) {
        List<String> parts = new ArrayList<>();
        for (String part : text(name, "").split("[,\\s]+", -1)) {
            if (!part.isEmpty()) {
                parts.add(part);
            }
        }
        return parts;
    }

    /// Reads a list of host names or addresses, each with an optional port. An IPv6 address is
    /// written in brackets.
    List<HostPort> hosts(String name, int absentPort) {
        List<HostPort> hosts = new ArrayList<>();
        for (String part : list(name)) {
            HostPort host = HostPort.parse(part, absentPort);
            if (host == null || host.host().equals("*")) {
                wrong(
                        name,
                        SafeText.text(part),
                        "a host name or an address, with or without a port");
            } else {
                hosts.add(host);
            }
        }
        return hosts;
    }

    Path path(String name, String absent) {
        String value = text(name, absent);
        // Such a path is rejected, because it may name an unintended directory whether or not it is
        // trimmed.
        boolean unclean =
                !value.equals(value.strip()) || value.chars().anyMatch(Character::isISOControl);
        if (!value.startsWith("/") || unclean) {
            wrong(
                    name,
                    SafeText.text(value),
                    "an absolute path"
                            + (unclean ? " without surrounding spaces or line breaks" : ""));
            return Path.of(absent);
        }
        return Path.of(value);
    }
}
