package io.tamada.config;

import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The logins of the cluster whose passwords `tamada rotate` changes.
public enum RotatedAccount {
    REPLICATION,
    SUPERUSER,
    API;

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// Returns the password that a node derives from the cluster secret if none is configured.
    public Secret derivedFrom(Secret clusterSecret) {
        return clusterSecret.derived(this == API ? "restapi" : label());
    }

    /// Returns null if the login has no password.
    public @Nullable Secret password(AgentSettings settings) {
        RestSettings.RestCredentials api = settings.rest().authentication();
        return switch (this) {
            case REPLICATION -> settings.postgresql().replication().password();
            case SUPERUSER -> settings.postgresql().superuser().password();
            case API -> api == null ? null : api.password();
        };
    }

    AgentSettings withPassword(AgentSettings settings, Secret password) {
        PostgresqlSettings postgresql = settings.postgresql();
        return switch (this) {
            case REPLICATION ->
                    settings.withPostgresql(
                            postgresql.withReplication(
                                    postgresql.replication().withPassword(password)));
            case SUPERUSER ->
                    settings.withPostgresql(
                            postgresql.withSuperuser(
                                    postgresql.superuser().withPassword(password)));
            case API -> {
                String user = Objects.requireNonNull(settings.rest().authentication()).username();
                yield settings.withRest(
                        settings.rest()
                                .withAuthentication(
                                        new RestSettings.RestCredentials(user, password)));
            }
        };
    }
}
