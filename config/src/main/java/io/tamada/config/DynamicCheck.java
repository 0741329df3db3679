package io.tamada.config;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.dcs.codec.TlsNames;
import io.tamada.dcs.codec.Warnings;
import io.tamada.dcs.kv.Bytes;
import io.tamada.platform.settings.SettingScope;
import io.tamada.platform.settings.SettingsSchema;
import io.tamada.postgres.hooks.Scripts;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Checks `bootstrap.dcs`, the first content of the cluster's dynamic configuration. It is kept
/// as it was written; here only what is wrong with it is reported, as those will read it who find
/// it in the store. What is asked for here is also the list of the keys that are known, see
/// [UnknownKeys].
final class DynamicCheck {

    private static final String REMOVE = "remove it, or keep this cluster on Patroni";

    private DynamicCheck() {}

    static void check(Section section) {
        section.ignore(
                "ttl",
                "loop_wait",
                "retry_timeout",
                "maximum_lag_on_failover",
                "maximum_lag_on_syncnode",
                "primary_start_timeout",
                "primary_stop_timeout",
                "master_start_timeout",
                "master_stop_timeout",
                "max_timelines_history",
                "synchronous_node_count",
                "member_slots_ttl",
                "check_timeline",
                "synchronous_mode",
                "synchronous_mode_strict",
                "failsafe_mode");
        section.warn(
                "primary_race_backoff",
                "in no release of Patroni yet: the race begins at once, ignored");
        pause(section);
        Section standby = section.section("standby_cluster");
        standby.ignore(
                "host",
                "port",
                "restore_command",
                "primary_slot_name",
                "archive_cleanup_command",
                "recovery_min_apply_delay",
                "create_replica_methods");
        standby.warnAboutTheRest();
        postgresql(section.section("postgresql"));
        SlotCheck.check(section);
        Section ours = section.section("tamada");
        ours.ignore(
                "storage_timeout",
                "slot_wal_time",
                "slot_wal_budget",
                "rejoin_patience",
                "rebuild_standby",
                "rebuild_lag",
                "restart_in_place",
                // Of a pause that has begun.
                "pause_reason",
                "pause_until");
        ours.ignore(TlsNames.KEY);
        Section pooling = ours.section("pooling");
        pooling.ignore(
                "enabled",
                "pool_mode",
                "default_pool_size",
                "max_client_conn",
                "reserve_pool_size",
                "ignore_startup_parameters",
                "pause_budget");
        pooling.warnAboutTheRest();
        features(ours, "tamada");
        ClusterConfig config = asStored(section);
        if (config != null) {
            leaseRule(section, config);
        }
        section.warnAboutTheRest();
    }

    private static void features(Section section, String key) {
        SettingsSchema features = SettingsSchema.ofFeatures(SettingScope.CLUSTER);
        for (String name : features.namesIn(key)) {
            section.ignore(name);
            if (features.setting(key + "." + name) == null) {
                features(section.section(name), key + "." + name);
            }
        }
        section.warnAboutTheRest();
    }

    /// Reports each setting that would not be used as it is written, and returns what would.
    private static @Nullable ClusterConfig asStored(Section section) {
        Warnings wrong =
                new Warnings() {
                    @Override
                    public void warn(String sentence) {
                        // Of names, which ParameterCheck has looked at.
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
            String json = new ObjectMapper().writeValueAsString(YamlValue.plainMap(section.tree()));
            return ClusterConfigCodec.decode(Bytes.utf8(json), wrong);
        } catch (JsonProcessingException impossible) {
            throw new IllegalStateException("scalars always have a JSON form", impossible);
        }
    }

    /// Patroni's rule; the lease arithmetic keeps it by lowering loop_wait and retry_timeout, and
    /// the operator should know by how much the wish was missed.
    private static void leaseRule(Section section, ClusterConfig config) {
        long ttl = config.ttl().toSeconds();
        long loopWait = config.loopWait().toSeconds();
        long retryTimeout = config.retryTimeout().toSeconds();
        long needed = loopWait + 2 * retryTimeout;
        if (ttl < needed) {
            YamlValue value = section.value("ttl");
            section.problems()
                    .warning(
                            value == null ? section.origin() : value.origin(),
                            section.key("ttl"),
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

    /// A setting that restricts who may lead is obeyed or refused, never passed over.
    private static void pause(Section section) {
        Boolean pause = section.flag("pause");
        YamlValue value = section.value("pause");
        if (Boolean.TRUE.equals(pause) && value != null) {
            section.problems().notBuilt(value.origin(), section.key("pause"), "true", REMOVE);
        }
    }

    private static void postgresql(Section section) {
        section.ignore(
                "use_pg_rewind",
                "use_slots",
                "remove_data_directory_on_rewind_failure",
                "remove_data_directory_on_diverged_timelines",
                "pg_hba",
                "pg_ident",
                "recovery_conf",
                "custom_conf",
                // See DynamicPostgresql.
                "use_unix_socket",
                "use_unix_socket_repl");
        section.seconds("pg_ctl_timeout", 60);
        for (Map.Entry<String, YamlValue.Scalar> entry : section.scalars("parameters").entrySet()) {
            ParameterCheck.check(section, entry.getKey(), entry.getValue());
        }
        for (String role : new String[] {"primary", "replica", "standby_leader"}) {
            for (String what : new String[] {"parameters_", "pg_hba_", "pg_ident_"}) {
                section.warn(
                        what + role, "settings by role are in no release of Patroni yet, ignored");
            }
        }
        Scripts _ = ScriptsReader.read(section);
        List<String> _ = PostgresqlReader.baseBackup(section);
        section.warnAboutTheRest();
    }
}
