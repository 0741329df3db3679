package io.tamada.features.databases.report;

import io.tamada.features.databases.model.PendingDrop;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One managed database with its logins. It contains no password.
///
/// @param declared whether `tamada.databases` lists the database.
/// @param drop present while the database is disabled.
public record DatabaseDetails(
        DatabaseSummary database,
        Instant createdAt,
        boolean adopted,
        boolean declared,
        List<LoginDetails> logins,
        @Nullable DropStatus drop) {

    /// @param application absent for the database's own logins.
    /// @param variable the variable whose URL has or had this login.
    /// @param state `current`, `previous` during the grace period of a rotation, or `expired`.
    /// @param validUntil the end of the grace period.
    /// @param clients the open sessions on all members that are reachable.
    public record LoginDetails(
            String role,
            @Nullable String application,
            String variable,
            boolean readOnly,
            String state,
            @Nullable Instant validUntil,
            List<LoginClient> clients) {}

    /// The sessions of one client.
    ///
    /// @param address the client's address, which is that of the proxy or pooler if there is one.
    /// @param applicationName the client's `application_name`.
    public record LoginClient(
            String member, String address, String applicationName, int sessions) {}

    /// The progress of a drop.
    ///
    /// @param state `awaiting_backup`, `disabled` or `dropped`.
    /// @param at the earliest time of the drop.
    /// @param backupOperation the ID of the operation that takes or has taken the backup.
    /// @param problem why the last attempt to take the backup has failed.
    public record DropStatus(
            String state, Instant at, @Nullable String backupOperation, @Nullable String problem) {

        public static final String AWAITING_BACKUP = "awaiting_backup";
        public static final String DROPPED = "dropped";

        public static DropStatus of(PendingDrop drop) {
            return new DropStatus(
                    drop.needsBackup() ? AWAITING_BACKUP : "disabled",
                    drop.at(),
                    drop.backupOperation(),
                    drop.problem());
        }
    }
}
