package io.tamada.postgres.config;

import io.tamada.core.text.Quoting;
import io.tamada.postgres.settings.InstanceSettings.DatabaseRole;
import java.util.regex.Pattern;

/// The line of `pg_hba.conf` by which the agent comes into its own server whatever the others say.
/// It is for an address of this machine from which nobody else connects, so it stands first and
/// changes nothing for anybody.
public final class AgentHbaLine {

    /// All of 127.0.0.0/8 is this machine; the numbers say TMD.
    public static final String ADDRESS = "127.84.77.68";

    private static final String COMMENT =
            "# the agent's own way in, from an address that nobody else uses\n";

    private AgentHbaLine() {}

    /// Returns the text of a `pg_hba.conf` without the line and its comment.
    public static String removedFrom(String hba) {
        return hba.replaceFirst(
                Pattern.quote(COMMENT) + "host .* " + Pattern.quote(ADDRESS) + "/32 md5\n", "");
    }

    /// @return the whole line; empty for a superuser without a password, whom any user of this
    ///     machine could pretend to be.
    static String of(DatabaseRole superuser) {
        // `md5` takes passwords that are kept either way.
        return superuser.password() == null
                ? ""
                : COMMENT
                        + "host all,replication "
                        + Quoting.identifier(superuser.name())
                        + " "
                        + ADDRESS
                        + "/32 md5\n";
    }
}
