package io.tamada.config;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberTags;
import io.tamada.platform.log.LogSettings;
import org.jspecify.annotations.Nullable;

/// The settings of one agent, from its file and its environment.
///
/// @param scope the name of the cluster.
/// @param namespace the first part of every key in etcd, without slashes at its ends.
/// @param site null if the node has none.
/// @param values the settings that features declare.
/// @param rotated the passwords of `tamada rotate` that have replaced those of the file.
@RecordBuilder
public record AgentSettings(
        String scope,
        String namespace,
        MemberName name,
        @Nullable String site,
        RestSettings rest,
        Etcd3Settings etcd3,
        BootstrapSettings bootstrap,
        PostgresqlSettings postgresql,
        MemberTags tags,
        WatchdogSettings watchdog,
        TamadaSettings tamada,
        CtlSettings ctl,
        LogSettings log,
        NodeValues values,
        RotatedPasswords rotated)
        implements AgentSettingsBuilder.With {

    /// Returns these settings, with those that the file omits taken from the dynamic configuration.
    public AgentSettings over(DynamicPostgresql dynamic) {
        return withPostgresql(postgresql.over(dynamic));
    }

    /// Returns the settings that are effective after a reload. Those that need a restart keep their
    /// running values.
    ///
    /// @param running the settings with which the agent was started.
    public AgentSettings reloadedInto(AgentSettings running) {
        return running.with()
                .rest(rest.reloadedInto(running.rest))
                .etcd3(etcd3)
                .bootstrap(bootstrap)
                .postgresql(postgresql.reloadedInto(running.postgresql))
                .tags(tags)
                .tamada(tamada.reloadedInto(running.tamada))
                .log(log)
                .rotated(rotated)
                .values(values.reloadedInto(running.values))
                .build();
    }

    /// Compares these settings with those that a reload has read.
    public SettingsChange reload(AgentSettings next) {
        return SettingsChange.between(this, next);
    }
}
