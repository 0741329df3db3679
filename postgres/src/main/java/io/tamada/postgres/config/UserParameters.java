package io.tamada.postgres.config;

import io.tamada.core.cluster.ClusterConfig.PostgresSection;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/// The parameters that the user has set, by their names in lower case.
///
/// @param included those in `postgresql.base.conf` or `custom_conf`, without the lines of initdb.
/// @param configured those in the dynamic configuration and the node's file.
/// @param altered those of `ALTER SYSTEM`.
public record UserParameters(
        Map<String, String> included, Map<String, String> configured, Map<String, String> altered) {

    /// What initdb writes for the parameters that are tuned, whatever the size of the machine.
    public static final Map<String, String> OF_INITDB =
            Map.of(
                    "shared_buffers", "128MB",
                    "dynamic_shared_memory_type", "posix",
                    "max_wal_size", "1GB",
                    "min_wal_size", "80MB");

    /// @param effective the dynamic configuration, merged with the node's file.
    public static UserParameters read(InstanceSettings settings, PostgresSection effective)
            throws IOException {
        Map<String, String> configured = new HashMap<>();
        effective
                .parameters()
                .forEach((name, value) -> configured.put(name.toLowerCase(Locale.ROOT), value));
        settings.parameters()
                .forEach((name, value) -> configured.put(name.toLowerCase(Locale.ROOT), value));
        String custom = effective.customConf();
        return new UserParameters(
                ParameterFiles.read(
                        settings.configFiles()
                                .resolve(custom == null ? ConfigurationFiles.BASE : custom),
                        initdbLines()),
                configured,
                ParameterFiles.read(settings.dataDirectory().resolve("postgresql.auto.conf")));
    }

    /// Matches each line of initdb once. The user has written any further one.
    private static Predicate<Map.Entry<String, String>> initdbLines() {
        Set<String> seen = new HashSet<>();
        return line ->
                seen.add(line.getKey()) && line.getValue().equals(OF_INITDB.get(line.getKey()));
    }

    /// Returns the values that take precedence.
    public Map<String, String> values() {
        Map<String, String> values = new HashMap<>(included);
        values.putAll(configured);
        values.putAll(altered);
        // These are passed on the command line, so only the dynamic configuration sets them.
        for (String name : Set.of("max_connections", "max_worker_processes")) {
            values.compute(name, (_, _) -> configured.get(name));
        }
        return values;
    }
}
