package io.tamada.features.pooler;

import io.tamada.postgres.pooler.ClientRules;
import io.tamada.postgres.pooler.ConnectionSlots;
import io.tamada.postgres.pooler.DumpGuard;
import io.tamada.postgres.pooler.PgBouncerRelease;
import org.jspecify.annotations.Nullable;

/// The part of a pooler's configuration that follows the state of the cluster.
///
/// @param writable whether the target is the primary of the cluster, and would accept writes.
/// @param targetRules the client rules of the target; null if they are not known.
record PoolRoute(
        PoolTarget target, boolean writable, @Nullable ClientRules targetRules, CancelPeers peers) {

    private static final String READ_ONLY = "SET default_transaction_read_only TO on";

    /// The steps of `DISCARD ALL` that a client can notice. That command cannot share a query with
    /// another one. Older minor releases do not return to the role that `ALTER ROLE ... SET role`
    /// has named without `RESET ROLE`.
    private static final String DISCARD_ALL =
            "CLOSE ALL; RESET SESSION AUTHORIZATION; RESET ROLE; RESET ALL; DEALLOCATE ALL; UNLISTEN *;"
                    + " SELECT pg_catalog.pg_advisory_unlock_all(); DISCARD TEMP;"
                    + " DISCARD SEQUENCES";

    /// The query that each new server connection runs first. PgBouncer cannot send more than 506
    /// bytes, here and in the reset query.
    ///
    /// A pooler whose agent has crashed no longer follows the leader, and must not serve writers
    /// from a server that has become a standby.
    String connectQuery(ConnectionSlots slots) {
        String role =
                target.primary()
                        ? "SELECT pg_catalog.pg_terminate_backend(pg_catalog.pg_backend_pid()) WHERE pg_catalog.pg_is_in_recovery()"
                        // The commit keeps the setting even if the next statement fails.
                        : "BEGIN; " + READ_ONLY + "; COMMIT";
        // A changed query makes PgBouncer replace the connections that it opened to a standby
        // before its promotion. Their clients may have reset the setting.
        String mark = protectsPrimary() ? " /* on the primary */" : "";
        return role + mark + "; " + slots.admissionCheck();
    }

    /// Whether only a session setting keeps the clients from writing. A client can reset that
    /// setting, so it has to be restored whenever a client releases a connection.
    boolean protectsPrimary() {
        return writable && !target.primary();
    }

    /// The query that runs after each transaction if sessions are reset. PgBouncer keeps a
    /// connection whose reset has failed, so the client's timeout must not apply to it, nor an
    /// isolation level that a standby refuses.
    String resetAfterTransaction(PgBouncerRelease release) {
        String reset =
                release.preparesStatements() && !release.noticesDeallocation()
                        ? DISCARD_ALL.replace(" DEALLOCATE ALL;", "")
                        : DISCARD_ALL;
        // The query fits into PgBouncer's 506 bytes only without the optional spaces.
        return "SET statement_timeout=0;SET transaction_isolation='read committed';%s;%s%s"
                .formatted(DumpGuard.CALL, reset, target.primary() ? "" : ";" + READ_ONLY)
                .replace("; ", ";");
    }

    /// The query that otherwise runs when a client releases a server connection.
    String resetQuery(boolean sessionMode) {
        if (target.primary()) {
            return "DISCARD ALL";
        }
        return sessionMode ? DISCARD_ALL + "; " + READ_ONLY : READ_ONLY;
    }
}
