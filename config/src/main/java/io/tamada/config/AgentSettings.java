package io.tamada.config;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberTags;
import io.tamada.platform.log.LogSettings;

/// Everything one agent is told before it talks to the cluster.
///
/// @param scope the name of the cluster.
/// @param namespace the first part of every key in the store, without slashes at its ends.
/// @param values the settings that features declare.
@RecordBuilder
public record AgentSettings(
        String scope,
        String namespace,
        MemberName name,
        RestSettings rest,
        Etcd3Settings etcd3,
        BootstrapSettings bootstrap,
        PostgresqlSettings postgresql,
        MemberTags tags,
        WatchdogSettings watchdog,
        TamadaSettings tamada,
        CtlSettings ctl,
        LogSettings log,
        NodeValues values)
        implements AgentSettingsBuilder.With {

    /// These, and what they are silent about from the dynamic configuration.
    public AgentSettings over(DynamicPostgresql dynamic) {
        return withPostgresql(postgresql.over(dynamic));
    }

    /// The part of these that counts in an agent that runs already: its name and its addresses wait
    /// for a restart.
    ///
    /// @param running what it was started with.
    public AgentSettings reloadedInto(AgentSettings running) {
        return running.with()
                .rest(rest.reloadedInto(running.rest))
                .etcd3(etcd3)
                .bootstrap(bootstrap)
                .postgresql(postgresql.reloadedInto(running.postgresql))
                .tags(tags)
                .tamada(running.tamada.withWebhooks(tamada.webhooks()))
                .log(log)
                .values(values.reloadedInto(running.values))
                .build();
    }

    /// What a reload from these settings to others means.
    public SettingsChange reload(AgentSettings next) {
        return SettingsChange.between(this, next);
    }
}
