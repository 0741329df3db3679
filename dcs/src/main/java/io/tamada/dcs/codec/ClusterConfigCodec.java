package io.tamada.dcs.codec;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterPoolingSettings;
import io.tamada.core.cluster.ConfiguredRole;
import io.tamada.core.cluster.DivergedWalSettings;
import io.tamada.core.cluster.PauseNote;
import io.tamada.core.cluster.RemoteSource;
import io.tamada.core.cluster.SettingsByRole;
import io.tamada.core.cluster.SiteSettings;
import io.tamada.core.cluster.SynchronousMode;
import io.tamada.dcs.kv.Bytes;
import io.tamada.platform.os.VirtualIp;
import io.tamada.platform.settings.ClusterSettings;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingScope;
import io.tamada.platform.settings.SettingValues;
import io.tamada.platform.settings.SettingsSchema;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Decodes the `config` key according to [ClusterSettings]. An absent setting has its default. So
/// has an invalid one, and a warning then names the key, the value and what was expected.
public final class ClusterConfigCodec {

    private static final String OWN_SECTION = "tamada";
    private static final int MAX_PORT = 65_535;

    private record ParsedConfig(String json, SettingValues values) {}

    /// Features read their settings from every snapshot, and the configuration seldom changes.
    private static @Nullable ParsedConfig lastParsed;

    private final DynamicValues values;
    private final CustomValues custom;

    private ClusterConfigCodec(ObjectNode json, Warnings warnings) {
        values = new DynamicValues(json, warnings);
        custom = new CustomValues(values, warnings);
    }

    /// Returns the configuration, or null if the value is not a JSON object.
    public static @Nullable ClusterConfig decode(Bytes value, Warnings warnings) {
        ObjectNode json = DcsJson.parseObject(value);
        return json == null
                ? null
                : new ClusterConfigCodec(json, new LimitedWarnings(warnings)).config(value.text());
    }

    /// Returns the values of a configuration, from which a feature reads its cluster settings.
    /// Invalid values are not reported here, because [#decode] has reported them.
    ///
    /// All features call this at once after a change, each on its own thread. The heap has no room
    /// for so many trees of a large document, so only one thread parses it.
    public static synchronized SettingValues values(ClusterConfig config) {
        ParsedConfig parsed = lastParsed;
        if (parsed == null || !parsed.json().equals(config.json())) {
            ObjectNode json = DcsJson.parseObject(Bytes.utf8(config.json()));
            ObjectNode known =
                    json == null
                            ? DcsJson.object()
                            : json.retain(ClusterSettings.schema().namesIn(""));
            parsed = new ParsedConfig(config.json(), new DynamicValues(known, _ -> {}));
            lastParsed = parsed;
        }
        return parsed.values();
    }

    private ClusterConfig config(String json) {
        validateFeatureSettings();
        RemoteSource remote = remote();
        ClusterConfig.SyncSettings synchronous = synchronous();
        return ClusterConfig.DEFAULTS
                .with()
                .ttl(values.get(ClusterSettings.TTL))
                .loopWait(values.get(ClusterSettings.LOOP_WAIT))
                .retryTimeout(values.get(ClusterSettings.RETRY_TIMEOUT))
                .maximumLagOnFailoverBytes(values.get(ClusterSettings.MAXIMUM_LAG_ON_FAILOVER))
                .primaryStartTimeout(
                        renamed(
                                ClusterSettings.PRIMARY_START_TIMEOUT,
                                ClusterSettings.MASTER_START_TIMEOUT))
                .primaryStopTimeout(
                        renamed(
                                ClusterSettings.PRIMARY_STOP_TIMEOUT,
                                ClusterSettings.MASTER_STOP_TIMEOUT))
                .slots(SlotSettingsCodec.decode(values))
                .maxTimelinesHistory(values.get(ClusterSettings.MAX_TIMELINES_HISTORY))
                .checkTimeline(values.get(ClusterSettings.CHECK_TIMELINE))
                .pause(values.get(ClusterSettings.PAUSE))
                .pauseNote(pauseNote())
                .failsafeMode(values.get(ClusterSettings.FAILSAFE_MODE))
                .synchronous(remote == null ? synchronous : ClusterConfig.SyncSettings.OFF)
                .suspendedMode(remote == null ? SynchronousMode.OFF : synchronous.mode())
                .remote(remote)
                .hasOtherRegion(hasOtherRegion())
                .storageTimeout(values.get(ClusterSettings.STORAGE_TIMEOUT))
                .rejoin(
                        new ClusterConfig.RejoinSettings(
                                values.get(ClusterSettings.REBUILD_STANDBY),
                                values.get(ClusterSettings.REBUILD_LAG),
                                values.get(ClusterSettings.REJOIN_TIMEOUT)))
                .divergedWal(
                        new DivergedWalSettings(
                                values.get(ClusterSettings.DIVERGED_WAL_MAX_SIZE),
                                values.get(ClusterSettings.DIVERGED_WAL_MAX_AGE)))
                .pooling(pooling())
                .restartsInPlace(values.get(ClusterSettings.RESTART_IN_PLACE))
                .automaticFailover(values.get(ClusterSettings.AUTOMATIC_FAILOVER))
                .fastFailover(values.get(ClusterSettings.FAST_FAILOVER))
                .sites(
                        new SiteSettings(
                                values.get(ClusterSettings.SITES_SYNCHRONOUS),
                                values.get(ClusterSettings.SITES_PREFERRED)))
                .tlsNames(tlsNames())
                .postgres(postgres())
                .json(json)
                .build();
    }

    /// The section lists addresses for the present link, and for each removed link whose other
    /// region may still be promoted.
    private boolean hasOtherRegion() {
        return values.section(OWN_SECTION).path("region").findValues("addresses").stream()
                .anyMatch(addresses -> !addresses.isEmpty());
    }

    /// Reading a setting reports it if it is invalid. The features read the values themselves.
    private void validateFeatureSettings() {
        if (values.section(OWN_SECTION).isObject()) {
            for (var setting : SettingsSchema.ofFeatures(SettingScope.CLUSTER).settings()) {
                var _ = values.find(setting);
            }
        }
    }

    /// The older name is used only if the document does not have the current one, even as null.
    private Duration renamed(
            SettingDefinition<Duration> current, SettingDefinition<Duration> older) {
        return values.get(values.section(current.section()).has(current.name()) ? current : older);
    }

    private List<String> tlsNames() {
        VirtualIp address = VirtualIp.parse(values.find(ClusterSettings.VIRTUAL_IP));
        return Stream.concat(
                        custom.tlsNames(ClusterSettings.TLS_NAMES).stream(),
                        Stream.ofNullable(address).map(VirtualIp::host))
                .distinct()
                .toList();
    }

    private ClusterPoolingSettings pooling() {
        return new ClusterPoolingSettings(
                values.get(ClusterSettings.POOLING_ENABLED),
                values.get(ClusterSettings.POOL_MODE),
                values.get(ClusterSettings.PAUSE_BUDGET));
    }

    private ClusterConfig.SyncSettings synchronous() {
        return new ClusterConfig.SyncSettings(
                ClusterSettings.SYNCHRONOUS_MODE.orDefault(synchronousMode()),
                values.get(ClusterSettings.SYNCHRONOUS_MODE_STRICT),
                values.get(ClusterSettings.SYNCHRONOUS_NODE_COUNT),
                values.get(ClusterSettings.MAXIMUM_LAG_ON_SYNCNODE),
                values.get(ClusterSettings.AUTOMATIC_NODE_COUNT)
                        && values.node(ClusterSettings.SYNCHRONOUS_NODE_COUNT) == null);
    }

    private @Nullable SynchronousMode synchronousMode() {
        JsonNode node = values.node(ClusterSettings.SYNCHRONOUS_MODE);
        if (node == null) {
            return null;
        }
        if (node.isString() && node.stringValue(null).equalsIgnoreCase("quorum")) {
            return SynchronousMode.QUORUM;
        }
        Boolean on = DcsJson.booleanValue(node);
        if (on == null) {
            values.report(ClusterSettings.SYNCHRONOUS_MODE.key(), node, "on, off or quorum", "off");
            return null;
        }
        return on ? SynchronousMode.ON : SynchronousMode.OFF;
    }

    /// As in Patroni, a cluster is a standby cluster only if the source of its WAL is specified.
    private @Nullable RemoteSource remote() {
        JsonNode source = values.node(ClusterSettings.STANDBY_CLUSTER);
        if (source == null) {
            return null;
        }
        if (!source.isObject()) {
            reportMissingSource(source);
            return null;
        }
        String host = custom.nonEmptyText(ClusterSettings.STANDBY_HOST);
        String port = custom.nonEmptyText(ClusterSettings.STANDBY_PORT);
        String restore = custom.nonEmptyText(ClusterSettings.STANDBY_RESTORE_COMMAND);
        if (host == null && port == null && restore == null) {
            if (!source.isEmpty()) {
                reportMissingSource(source);
            }
            return null;
        }
        return new RemoteSource(
                host == null && port != null ? "localhost" : host,
                port(port, source),
                custom.nonEmptyText(ClusterSettings.STANDBY_SLOT),
                custom.lines(ClusterSettings.STANDBY_REPLICA_METHODS),
                restore,
                custom.nonEmptyText(ClusterSettings.STANDBY_CLEANUP_COMMAND),
                custom.nonEmptyText(ClusterSettings.STANDBY_APPLY_DELAY));
    }

    private void reportMissingSource(JsonNode node) {
        values.report(
                ClusterSettings.STANDBY_CLUSTER.key(),
                node,
                "an object with host, port or restore_command",
                "no standby cluster");
    }

    private int port(@Nullable String port, JsonNode source) {
        SettingDefinition<Integer> setting = ClusterSettings.STANDBY_PORT;
        if (port != null && port.matches("[0-9]{1,5}") && Integer.parseInt(port) <= MAX_PORT) {
            return Integer.parseInt(port);
        }
        Integer fallback = setting.requireDefault();
        if (port != null) {
            values.report(
                    setting.key(), source.path(setting.name()), "a port", fallback.toString());
        }
        return fallback;
    }

    private ClusterConfig.PostgresSection postgres() {
        return ClusterConfig.PostgresSection.DEFAULTS
                .with()
                .usePgRewind(values.get(ClusterSettings.USE_PG_REWIND))
                .useSlots(values.get(ClusterSettings.USE_SLOTS))
                .removeDataDirectoryOnRewindFailure(
                        values.get(ClusterSettings.REMOVE_ON_REWIND_FAILURE))
                .removeDataDirectoryOnDivergedTimelines(
                        values.get(ClusterSettings.REMOVE_ON_DIVERGED_TIMELINES))
                .parameters(custom.parameters(ClusterSettings.PARAMETERS))
                .hba(custom.lines(ClusterSettings.PG_HBA))
                .ident(custom.lines(ClusterSettings.PG_IDENT))
                .byRole(
                        new SettingsByRole(
                                byRole(ClusterSettings.PARAMETERS_BY_ROLE, custom::parameters),
                                byRole(ClusterSettings.PG_HBA_BY_ROLE, custom::lines),
                                byRole(ClusterSettings.PG_IDENT_BY_ROLE, custom::lines)))
                .recoveryConf(custom.parameters(ClusterSettings.RECOVERY_CONF))
                .customConf(custom.nonEmptyText(ClusterSettings.CUSTOM_CONF))
                .tuning(
                        new ClusterConfig.TuningSettings(
                                values.get(ClusterSettings.TUNING_ENABLED),
                                ClusterSettings.megabytes(
                                        values.find(ClusterSettings.TUNING_MEMORY)),
                                Objects.requireNonNullElse(
                                        values.find(ClusterSettings.TUNING_REQUESTED_AT), "")))
                .build();
    }

    private <S, T> Map<ConfiguredRole, T> byRole(
            Map<ConfiguredRole, SettingDefinition<S>> settings,
            Function<SettingDefinition<S>, T> reader) {
        Map<ConfiguredRole, T> found = new EnumMap<>(ConfiguredRole.class);
        settings.forEach((role, setting) -> {
            if (values.node(setting) != null) {
                found.put(role, reader.apply(setting));
            }
        });
        return found;
    }

    private PauseNote pauseNote() {
        String until = custom.timestamp(ClusterSettings.PAUSE_UNTIL);
        return new PauseNote(
                custom.oneLine(ClusterSettings.PAUSE_REASON),
                until,
                RequestCodec.epochMillis(until));
    }

    /// Returns the document without the pause and its reason and end. Returns null if the pause now
    /// has a different end than the given note.
    public static @Nullable String withoutPause(String json, PauseNote note) {
        ObjectNode config = DcsJson.parseObject(Bytes.utf8(json));
        if (config == null) {
            return null;
        }
        JsonNode own = config.path(OWN_SECTION);
        String until = ClusterSettings.PAUSE_UNTIL.name();
        if (note.until() != null && !note.until().equals(DcsJson.scalar(own, until))) {
            return null;
        }
        config.remove(ClusterSettings.PAUSE.name());
        if (own instanceof ObjectNode object) {
            object.remove(List.of(ClusterSettings.PAUSE_REASON.name(), until));
            if (object.isEmpty()) {
                config.remove(OWN_SECTION);
            }
        }
        return DcsJson.text(config);
    }
}
