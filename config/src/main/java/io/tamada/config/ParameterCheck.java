package io.tamada.config;

import java.util.Map;

/// Validates PostgreSQL parameters as far as possible without a server. It checks their names, and
/// the minimum values of those that must match on all members (PostgreSQL manual, "Hot Standby",
/// section Administrator's Overview; the minimums are Patroni's). The server checks everything
/// else.
final class ParameterCheck {

    private static final Map<String, Integer> MINIMUM =
            Map.of(
                    "max_connections", 25,
                    "max_wal_senders", 3,
                    "max_prepared_transactions", 0,
                    "max_locks_per_transaction", 32,
                    "max_replication_slots", 4,
                    "max_worker_processes", 2);

    private ParameterCheck() {}

    /// Returns whether the name is valid, and reports an error if it is not.
    static boolean checkName(Section section, String key, String name, YamlValue.Scalar value) {
        if (!name.matches("[A-Za-z_][A-Za-z0-9_$]*+(?:\\.[A-Za-z_][A-Za-z0-9_$]*+)*+")) {
            section.problems()
                    .error(
                            value.origin(),
                            key,
                            "an invalid name",
                            "the name of a PostgreSQL parameter");
            return false;
        }
        return true;
    }

    static void check(Section section, String name, YamlValue.Scalar value) {
        String key = section.key("parameters." + name);
        if (!checkName(section, key, name, value)) {
            return;
        }
        Integer minimum = MINIMUM.get(name);
        if (minimum != null && value.value() != null) {
            Long number = Section.asNumber(value);
            if (number == null || number < 0 || number > Integer.MAX_VALUE) {
                section.problems()
                        .error(value.origin(), key, value, "an integer of at least " + minimum);
            } else if (number < minimum) {
                section.problems()
                        .warning(
                                value.origin(),
                                key,
                                number
                                        + " is below the minimum of "
                                        + minimum
                                        + ", the default is used instead, as Patroni does");
            }
        }
    }

    /// Returns the value as it is written to `postgresql.conf`, without quotes.
    static String text(YamlValue.Scalar value) {
        return switch (value.value()) {
            case null -> "";
            case Boolean truth -> truth ? "on" : "off";
            case Double _ -> value.text();
            case Object other -> other.toString();
        };
    }
}
