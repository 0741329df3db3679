package io.tamada.config;

import io.tamada.core.cluster.ConfiguredRole;
import io.tamada.platform.settings.ClusterSettings;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingEffect;
import io.tamada.platform.settings.SettingScope;
import io.tamada.platform.settings.SettingsSchema;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The difference between two readings of a node's settings. Effective values are compared, so
/// another spelling or an explicit default is not a change. The schema says which changes need a
/// restart.
///
/// @param changed the keys of the settings or sections that differ.
/// @param needRestart those of the keys whose change takes effect only after a restart.
public record SettingsChange(List<String> changed, List<String> needRestart) {

    /// @param label how the log names the change.
    /// @param key the setting or section in the schema.
    /// @param value selects its effective value.
    private record ComparedValue(
            String label, String key, Function<AgentSettings, @Nullable Object> value) {

        boolean needsRestart() {
            return NodeSchema.schema().settingsAt(key).stream()
                    .anyMatch(setting -> setting.effect() == SettingEffect.RESTART);
        }
    }

    /// Where [AgentSettings] holds the built-in settings. The settings of features need no entry.
    private static final List<ComparedValue> BUILT_IN =
            List.of(
                    setting(NodeSchema.SCOPE, AgentSettings::scope),
                    setting(NodeSchema.NAMESPACE, AgentSettings::namespace),
                    setting(NodeSchema.NAME, AgentSettings::name),
                    setting(NodeSchema.SITE, AgentSettings::site),
                    setting(RestSchema.LISTEN, s -> s.rest().listen()),
                    setting(RestSchema.CONNECT_ADDRESS, s -> s.rest().connectAddress()),
                    setting(RestSchema.CERTFILE, s -> s.rest().tls()),
                    setting(RestSchema.VERIFY_CLIENT, s -> s.rest().verifyClient()),
                    section("restapi.authentication", s -> s.rest().authentication()),
                    setting(RestSchema.ALLOWLIST, s -> s.rest().allowlist()),
                    setting(
                            RestSchema.ALLOWLIST_INCLUDE_MEMBERS,
                            s -> s.rest().allowlistIncludesMembers()),
                    setting(RestSchema.HTTP_EXTRA_HEADERS, s -> s.rest().httpExtraHeaders()),
                    setting(RestSchema.HTTPS_EXTRA_HEADERS, s -> s.rest().httpsExtraHeaders()),
                    section(
                            EtcdSchema.SECTION,
                            s ->
                                    s.tamada().followsEtcd()
                                            ? null
                                            : s.etcd3().withUsername(null).withPassword(null)),
                    setting(EtcdSchema.USERNAME, s -> s.etcd3().username()),
                    setting(EtcdSchema.PASSWORD, s -> s.etcd3().password()),
                    section("bootstrap", AgentSettings::bootstrap),
                    setting(PostgresqlSchema.LISTEN, s -> s.postgresql().listen()),
                    setting(PostgresqlSchema.CONNECT_ADDRESS, s -> s.postgresql().connectAddress()),
                    setting(PostgresqlSchema.PROXY_ADDRESS, s -> s.postgresql().proxyAddress()),
                    setting(PostgresqlSchema.DATA_DIR, s -> s.postgresql().dataDirectory()),
                    setting(PostgresqlSchema.CONFIG_DIR, s -> s.postgresql().configDirectory()),
                    setting(PostgresqlSchema.BIN_DIR, s -> s.postgresql().binaryDirectory()),
                    section("postgresql.bin_name", s -> s.postgresql().binaryNames()),
                    setting(PostgresqlSchema.DATABASE, s -> s.postgresql().database()),
                    setting(PostgresqlSchema.PGPASS, s -> s.postgresql().passfile()),
                    setting(PostgresqlSchema.USE_UNIX_SOCKET, s -> s.postgresql().useUnixSocket()),
                    setting(
                            PostgresqlSchema.USE_UNIX_SOCKET_REPL,
                            s -> s.postgresql().useUnixSocketForReplication()),
                    section("postgresql.authentication.superuser", s -> s.postgresql().superuser()),
                    section(
                            "postgresql.authentication.replication",
                            s -> s.postgresql().replication()),
                    new ComparedValue(
                            "rotated passwords", "restapi.authentication", AgentSettings::rotated),
                    section("postgresql.authentication.rewind", s -> s.postgresql().rewind()),
                    setting(PostgresqlSchema.PARAMETERS, s -> s.postgresql().parameters()),
                    setting(ClusterSettings.PG_HBA, s -> s.postgresql().hba()),
                    setting(ClusterSettings.PG_IDENT, s -> s.postgresql().ident()),
                    new ComparedValue(
                            "postgresql.parameters_*, pg_hba_*, pg_ident_*",
                            ConfiguredRole.PRIMARY.keyOf(ClusterSettings.PG_HBA.key()),
                            s -> s.postgresql().byRole()),
                    setting(ClusterSettings.BASEBACKUP, s -> s.postgresql().baseBackupOptions()),
                    setting(ClusterSettings.RECOVERY_CONF, s -> s.postgresql().recoveryConf()),
                    new ComparedValue(
                            "postgresql.callbacks, before_stop, create_replica_methods",
                            ClusterSettings.CALLBACKS.key(),
                            s -> s.postgresql().scripts()),
                    setting(ClusterSettings.CUSTOM_CONF, s -> s.postgresql().customConf()),
                    setting(
                            ClusterSettings.PG_CTL_TIMEOUT,
                            s -> s.postgresql().stopAndStartTimeoutSeconds()),
                    new ComparedValue(
                            "postgresql.use_pg_rewind, remove_data_directory_on_*",
                            ClusterSettings.USE_PG_REWIND.key(),
                            s -> s.postgresql().overrides()),
                    section("tags", AgentSettings::tags),
                    section("ctl", AgentSettings::ctl),
                    setting(TamadaSchema.TUNING_MEMORY, s -> s.tamada().tuningMemoryMb()),
                    section("watchdog", AgentSettings::watchdog),
                    setting(TamadaSchema.WITNESS, s -> s.tamada().witness()),
                    setting(TamadaSchema.GUARD, s -> s.tamada().guard()),
                    section("tamada.node", s -> s.tamada().node()),
                    section("tamada.plain_health_checks", s -> s.tamada().plainHealthChecks()),
                    section("tamada.pooler", s -> s.tamada().pooler()),
                    section("log", AgentSettings::log));

    public SettingsChange {
        changed = List.copyOf(changed);
        needRestart = List.copyOf(needRestart);
    }

    public boolean isEmpty() {
        return changed.isEmpty();
    }

    static SettingsChange between(AgentSettings before, AgentSettings after) {
        List<ComparedValue> all = new ArrayList<>(BUILT_IN);
        SettingsSchema.ofFeatures(SettingScope.NODE)
                .settings()
                .forEach(setting -> all.add(ofFeature(setting)));
        Set<String> changed = new LinkedHashSet<>();
        Set<String> needRestart = new LinkedHashSet<>();
        for (ComparedValue compared : all) {
            if (!Objects.equals(compared.value().apply(before), compared.value().apply(after))) {
                changed.add(compared.label());
                if (compared.needsRestart()) {
                    needRestart.add(compared.label());
                }
            }
        }
        return new SettingsChange(List.copyOf(changed), List.copyOf(needRestart));
    }

    /// As with the built-in sections, the log names only the section if all its settings take
    /// effect at the same time.
    private static ComparedValue ofFeature(SettingDefinition<?> setting) {
        int anyName = setting.key().indexOf("." + SettingsSchema.ANY_NAME);
        if (anyName >= 0) {
            String section = setting.key().substring(0, anyName);
            return section(section, settings -> settings.values().entries(section));
        }
        boolean isUniform =
                NodeSchema.schema().settingsAt(setting.section()).stream()
                        .allMatch(other -> other.effect() == setting.effect());
        return new ComparedValue(
                isUniform ? setting.section() : setting.key(),
                setting.key(),
                settings -> {
                    Object value = settings.values().find(setting);
                    return value == null ? setting.defaultValue() : value;
                });
    }

    private static ComparedValue setting(
            SettingDefinition<?> setting, Function<AgentSettings, @Nullable Object> value) {
        return section(setting.key(), value);
    }

    private static ComparedValue section(
            String key, Function<AgentSettings, @Nullable Object> value) {
        return new ComparedValue(key, key, value);
    }
}
