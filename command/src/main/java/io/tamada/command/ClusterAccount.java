package io.tamada.command;

import io.tamada.config.AgentSettings;
import io.tamada.config.RestSettings;
import io.tamada.config.RotatedAccount;
import io.tamada.config.Secret;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The logins that must be the same on all nodes of a cluster.
public enum ClusterAccount {
    SUPERUSER("--superuser-password", "postgresql.authentication.superuser.password"),
    REPLICATION("--replication-password", "postgresql.authentication.replication.password"),
    RESTAPI("--api-password", "restapi.authentication.password");

    public final String option;
    public final String setting;

    ClusterAccount(String option, String setting) {
        this.option = option;
        this.setting = setting;
    }

    public String passwordVariable() {
        return "PATRONI_" + name() + "_PASSWORD";
    }

    public String userVariable() {
        return "PATRONI_" + name() + "_USERNAME";
    }

    /// Returns the password that applies unless the operator chooses one.
    public Secret derivedPassword(Secret secret) {
        return account().derivedFrom(secret);
    }

    /// @param takenOver whether the cluster started from an existing server.
    public String defaultUser(boolean takenOver) {
        return switch (this) {
            case SUPERUSER -> takenOver ? "tamada" : "postgres";
            case REPLICATION -> "tamada_replicator";
            case RESTAPI -> "tamada";
        };
    }

    public String user(AgentSettings settings) {
        RestSettings.RestCredentials api = settings.rest().authentication();
        return Objects.requireNonNullElse(
                switch (this) {
                    case SUPERUSER -> settings.postgresql().superuser().username();
                    case REPLICATION -> settings.postgresql().replication().username();
                    case RESTAPI -> api == null ? null : api.username();
                },
                defaultUser(false));
    }

    public @Nullable Secret password(AgentSettings settings) {
        return account().password(settings);
    }

    private RotatedAccount account() {
        return switch (this) {
            case SUPERUSER -> RotatedAccount.SUPERUSER;
            case REPLICATION -> RotatedAccount.REPLICATION;
            case RESTAPI -> RotatedAccount.API;
        };
    }
}
