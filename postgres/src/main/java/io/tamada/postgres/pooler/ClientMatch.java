package io.tamada.postgres.pooler;

import org.jspecify.annotations.Nullable;

/// The clients to which a line of PgBouncer's HBA file applies.
///
/// @param type `host`, `hostssl` or `hostnossl`.
/// @param database [#ALL], [#SAME_USER], or a name in double quotes.
/// @param user [#ALL], or a name in double quotes.
record ClientMatch(String type, String database, String user, Network network) {

    static final String ANY_TYPE = "host";
    static final String ALL = "all";
    static final String SAME_USER = "sameuser";

    /// Returns the clients that match both, or null if there are none.
    @Nullable ClientMatch intersect(ClientMatch other) {
        String bothTypes = narrower(type, other.type, ANY_TYPE);
        String bothUsers = narrower(user, other.user, ALL);
        String bothDatabases = narrower(database, other.database, ALL);
        Network bothNetworks = network.intersect(other.network);
        if (bothUsers != null
                && bothDatabases == null
                && (database.equals(SAME_USER) || other.database.equals(SAME_USER))) {
            bothDatabases = database.equals(SAME_USER) ? other.database : database;
            bothUsers = narrower(bothUsers, bothDatabases, ALL);
        }
        return bothTypes == null
                        || bothDatabases == null
                        || bothUsers == null
                        || bothNetworks == null
                ? null
                : new ClientMatch(bothTypes, bothDatabases, bothUsers, bothNetworks);
    }

    private static @Nullable String narrower(String one, String other, String wildcard) {
        if (one.equals(wildcard)) {
            return other;
        }
        return other.equals(wildcard) || one.equals(other) ? one : null;
    }

    String text() {
        return String.join(" ", type, database, user, network.text());
    }
}
