package io.tamada.agent.run;

import io.tamada.config.AgentSettings;
import io.tamada.config.UnknownKeys;
import io.tamada.config.mapping.SettingsAsWritten;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterConfig.PostgresSection;
import io.tamada.core.cluster.ConfiguredRole;
import io.tamada.core.cluster.RemoteSource;
import io.tamada.postgres.LinuxPostgresControl;
import io.tamada.postgres.LocalParameters;
import io.tamada.postgres.config.RoleMessages;
import io.tamada.rest.control.ConfigCheck;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Validates a dynamic configuration before it is written. A value that every agent would ignore in
/// favor of the default is always an error. The `postgres` binary checks the server parameters,
/// because one bad value would prevent every server from starting again.
public final class ServerConfigCheck implements ConfigCheck {

    private static final Logger LOG = LoggerFactory.getLogger(ServerConfigCheck.class);

    /// An unknown parameter is skipped and not refused, because another server version may know it.
    private static final String UNKNOWN = "unrecognized configuration parameter";

    private static final String IGNORED = ": the parameter is ignored on this member";

    private static final String APPLY_DELAY = "recovery_min_apply_delay";

    private final Supplier<AgentSettings> settings;
    private final CheckedServer server;

    /// The checks that the local PostgreSQL performs.
    public interface CheckedServer {

        /// Returns the parameters that the server rejects, each with the reason.
        SortedMap<String, String> refused(PostgresSection wanted);

        /// Returns a message for each parameter that is lower than the server's data requires.
        List<String> tooLittle(PostgresSection wanted);

        /// Returns a message for each reason why the server would not start with this
        /// configuration.
        List<String> whyNoStart(PostgresSection wanted);
    }

    public ServerConfigCheck(Supplier<AgentSettings> settings, LinuxPostgresControl postgres) {
        this(
                settings,
                new CheckedServer() {
                    @Override
                    public SortedMap<String, String> refused(PostgresSection wanted) {
                        return postgres.configurationCheck().refused(wanted);
                    }

                    @Override
                    public List<String> tooLittle(PostgresSection wanted) {
                        return postgres.configurationCheck().tooLittle(wanted);
                    }

                    @Override
                    public List<String> whyNoStart(PostgresSection wanted) {
                        return postgres.configurationCheck().whyNoStart(wanted);
                    }
                });
    }

    public ServerConfigCheck(Supplier<AgentSettings> settings, CheckedServer server) {
        this.settings = settings;
        this.server = server;
    }

    /// Changes that do not affect PostgreSQL, such as a pause, skip the slow server checks.
    @Override
    public List<String> newErrors(@Nullable String before, String after) {
        if (before == null) {
            return errors(after);
        }
        SettingsAsWritten was = SettingsAsWritten.of(before);
        SettingsAsWritten is = SettingsAsWritten.of(after);
        if (was.config() == null
                || is.config() == null
                || !was.config().postgres().equals(is.config().postgres())
                || !Objects.equals(was.config().remote(), is.config().remote())) {
            return ConfigCheck.super.newErrors(before, after);
        }
        warnAboutTimes(is.config());
        List<String> errors = new ArrayList<>(is.errors());
        errors.removeAll(was.errors());
        return errors;
    }

    @Override
    public List<String> errors(String json) {
        SettingsAsWritten written = SettingsAsWritten.of(json);
        List<String> errors = new ArrayList<>(written.errors());
        ClusterConfig config = written.config();
        if (config == null) {
            return errors;
        }
        warnAboutTimes(config);
        LocalParameters.unusable(config.postgres().parameters())
                .forEach((name, expected) ->
                        errors.add(
                                "postgresql.parameters.%s is '%s', expected %s"
                                        .formatted(
                                                name,
                                                config.postgres().parameters().get(name),
                                                expected)));
        errors.addAll(ofRemote(config.remote()));
        errors.addAll(server.tooLittle(here(config, config.postgres())));
        // A role without settings of its own gives the same result as every other such role.
        Set<PostgresSection> checked = new HashSet<>();
        for (ConfiguredRole role : ConfiguredRole.values()) {
            if (checked.add(here(config, config.postgres()).in(role))) {
                ofRole(config, role).stream()
                        .filter(error -> !errors.contains(error))
                        .forEach(errors::add);
            }
        }
        return errors;
    }

    private List<String> ofRole(ClusterConfig config, ConfiguredRole role) {
        List<String> errors = new ArrayList<>();
        PostgresSection general = here(config, config.postgres());
        PostgresSection wanted = general.in(role);
        SortedMap<String, String> refused = server.refused(wanted);
        refused.forEach((name, reason) -> {
            if (reason.contains(UNKNOWN)) {
                LOG.warn("{}", reason + IGNORED);
            } else if (config.postgres().in(role).parameters().containsKey(name)) {
                errors.add(
                        "postgresql.parameters."
                                + name
                                + ": PostgreSQL would not start with it: "
                                + reason);
            }
        });
        List<String> reasons = new ArrayList<>(server.whyNoStart(wanted));
        if (!reasons.isEmpty()) {
            // Problems that come only from this member's local file are not errors of the cluster.
            reasons.removeAll(server.whyNoStart(here(config, PostgresSection.DEFAULTS).in(role)));
            reasons.removeIf(reason -> refused.values().stream().anyMatch(reason::contains));
        }
        errors.addAll(reasons);
        return errors.stream().map(it -> RoleMessages.renamed(it, general.byRole(), role)).toList();
    }

    /// Checks the only `standby_cluster` setting that is copied unchanged to `postgresql.conf`.
    private List<String> ofRemote(@Nullable RemoteSource remote) {
        String delay = remote == null ? null : remote.applyDelay();
        if (delay == null) {
            return List.of();
        }
        SortedMap<String, String> parameters = new TreeMap<>(Map.of(APPLY_DELAY, delay));
        String reason =
                server.refused(PostgresSection.DEFAULTS.withParameters(parameters))
                        .get(APPLY_DELAY);
        return reason == null
                ? List.of()
                : List.of(
                        "standby_cluster."
                                + APPLY_DELAY
                                + ": PostgreSQL would not start with it: "
                                + reason);
    }

    /// Merges this member's local configuration into the dynamic configuration.
    private PostgresSection here(ClusterConfig config, PostgresSection dynamic) {
        return settings.get().postgresql().over(dynamic, config.remote());
    }

    @Override
    public List<String> newUnknownKeys(@Nullable String before, String after) {
        return UnknownKeys.added(before, after).stream()
                .map(message -> message.replace("unknown key, ignored", "unknown key"))
                .toList();
    }

    @Override
    public List<String> newWarnings(String before, String after) {
        ClusterConfig was = SettingsAsWritten.of(before).config();
        ClusterConfig is = SettingsAsWritten.of(after).config();
        if (is == null) {
            return List.of();
        }
        Set<String> warnings = new LinkedHashSet<>();
        String times = timesWarning(is);
        if (times != null && (was == null || !times.equals(timesWarning(was)))) {
            warnings.add(times);
        }
        Set<PostgresSection> checked = new HashSet<>();
        for (ConfiguredRole role : ConfiguredRole.values()) {
            Set<String> added = new HashSet<>(is.postgres().in(role).parameters().keySet());
            if (was != null) {
                added.removeAll(was.postgres().in(role).parameters().keySet());
            }
            PostgresSection wanted = here(is, is.postgres()).in(role);
            if (!added.isEmpty() && checked.add(wanted)) {
                server.refused(wanted)
                        .forEach((name, reason) -> {
                            if (added.contains(name) && reason.contains(UNKNOWN)) {
                                warnings.add(reason + IGNORED);
                            }
                        });
            }
        }
        return List.copyOf(warnings);
    }

    private static void warnAboutTimes(ClusterConfig config) {
        String warning = timesWarning(config);
        if (warning != null) {
            LOG.warn("{}", warning);
        }
    }

    /// This is only a warning, because `loop_wait` and `retry_timeout` are reduced until they fit.
    private static @Nullable String timesWarning(ClusterConfig config) {
        long ttl = config.ttl().toSeconds();
        long wait = config.loopWait().toSeconds();
        long retry = config.retryTimeout().toSeconds();
        if (ttl >= wait + 2 * retry) {
            return null;
        }
        return "ttl %d s is less than loop_wait + 2 * retry_timeout = %d + 2 * %d = %d s; loop_wait and retry_timeout are lowered until they fit"
                .formatted(ttl, wait, retry, wait + 2 * retry);
    }
}
