package io.tamada.config;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.dcs.codec.Warnings;
import io.tamada.dcs.kv.Bytes;
import io.tamada.platform.json.Json;
import io.tamada.platform.settings.ClusterSettings;
import io.tamada.platform.settings.SettingsSchema;
import io.tamada.postgres.hooks.Scripts;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/// Validates a dynamic configuration, such as `bootstrap.dcs`, against [ClusterSettings]. The
/// values are checked by the codec that later reads them from etcd, and are not changed here.
final class DynamicCheck {

    private static final String REMOVE = "remove the setting, or keep this cluster on Patroni";

    private DynamicCheck() {}

    static void check(Section document) {
        Section section = checkKeys(document);
        ClusterConfig config = asStored(section);
        if (config != null) {
            leaseRule(section, config);
        }
    }

    /// Omits the checks of the codec, for which the whole document has to be copied.
    static Section checkKeys(Section document) {
        Section section = document.describedBy(ClusterSettings.schema(), "");
        section.warn(
                ClusterSettings.PRIMARY_RACE_BACKOFF,
                "not supported, ignored; the leader race always begins immediately");
        pause(section);
        UnsupportedCheck.dynamic(section);
        section.section(ClusterSettings.STANDBY_CLUSTER).warnAboutTheRest();
        postgresql(section.section("postgresql"));
        SlotCheck.check(section);
        warnAboutUnknownKeys(section.section("tamada"), "tamada");
        section.warnAboutTheRest();
        return section;
    }

    /// Checks the keys of a section and of all its subsections in the schema.
    private static void warnAboutUnknownKeys(Section section, String key) {
        SettingsSchema schema = ClusterSettings.schema();
        for (String name : schema.namesIn(key)) {
            String below = SettingsSchema.key(key, name);
            if (schema.setting(below) == null) {
                warnAboutUnknownKeys(section.section(name), below);
            }
        }
        section.warnAboutTheRest();
    }

    /// Reports every value that the codec rejects, and returns the effective configuration.
    private static @Nullable ClusterConfig asStored(Section section) {
        Warnings wrong =
                new Warnings() {
                    @Override
                    public void warn(String message) {
                        // This concerns the name of a parameter, which ParameterCheck reports.
                    }

                    @Override
                    public void wrong(
                            String document,
                            String setting,
                            String found,
                            String expected,
                            String instead) {
                        section.wrongBelow(setting, expected);
                    }
                };
        try {
            String json = Json.MAPPER.writeValueAsString(YamlValue.plainMap(section.tree()));
            return ClusterConfigCodec.decode(Bytes.utf8(json), wrong);
        } catch (JacksonException impossible) {
            throw new IllegalStateException("cannot write scalar values as JSON", impossible);
        }
    }

    /// Warns if the timeouts violate Patroni's rule, because the agent then lowers `loop_wait` and
    /// `retry_timeout`.
    private static void leaseRule(Section section, ClusterConfig config) {
        long ttl = config.ttl().toSeconds();
        long loopWait = config.loopWait().toSeconds();
        long retryTimeout = config.retryTimeout().toSeconds();
        long needed = loopWait + 2 * retryTimeout;
        if (ttl < needed) {
            YamlValue value = section.value(ClusterSettings.TTL);
            section.problems()
                    .warning(
                            value == null ? section.origin() : value.origin(),
                            section.key(ClusterSettings.TTL.name()),
                            "ttl must be at least loop_wait + 2 * retry_timeout: "
                                    + ttl
                                    + " < "
                                    + loopWait
                                    + " + 2 * "
                                    + retryTimeout
                                    + " = "
                                    + needed
                                    + "; loop_wait and retry_timeout are lowered to fit");
        }
    }

    /// A cluster cannot be created in a pause, and ignoring the setting would be unsafe.
    private static void pause(Section section) {
        Boolean pause = section.find(ClusterSettings.PAUSE);
        YamlValue value = section.value(ClusterSettings.PAUSE);
        if (Boolean.TRUE.equals(pause) && value != null) {
            section.problems()
                    .notBuilt(
                            value.origin(),
                            section.key(ClusterSettings.PAUSE.name()),
                            "true",
                            REMOVE);
        }
    }

    private static void postgresql(Section section) {
        var _ = section.find(ClusterSettings.PG_CTL_TIMEOUT);
        for (Map.Entry<String, YamlValue.Scalar> entry :
                section.scalars(ClusterSettings.PARAMETERS).entrySet()) {
            ParameterCheck.check(section, entry.getKey(), entry.getValue());
        }
        var _ = RoleSettingsReader.parameters(section);
        Scripts _ = ScriptsReader.read(section);
        List<String> _ = PostgresqlReader.baseBackup(section);
        section.warnAboutTheRest();
    }
}
