package io.tamada.features.databases.report;

import io.soabase.recordbuilder.core.RecordBuilder;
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
    /// @param removesCluster whether the host destroys the whole cluster.
    /// @param finalBackup whether the host takes a final backup of that cluster first.
    /// @param removalOperation the ID of the host's operation that destroys the cluster.
    @RecordBuilder
    public record DropStatus(
            String state,
            Instant at,
            @Nullable String backupOperation,
            @Nullable String problem,
            boolean removesCluster,
            boolean finalBackup,
            @Nullable String removalOperation)
            implements DatabaseDetailsDropStatusBuilder.With {

        public static final String AWAITING_BACKUP = "awaiting_backup";
        public static final String DROPPED = "dropped";

        public static DropStatus of(PendingDrop drop) {
            return new DropStatus(
                    drop.needsBackup() && !drop.removesCluster() ? AWAITING_BACKUP : "disabled",
                    drop.at(),
                    drop.backupOperation(),
                    drop.problem(),
                    drop.removesCluster(),
                    drop.removesCluster() && drop.needsBackup(),
                    drop.removalOperation());
        }

        public static DropStatus dropped(Instant at, @Nullable String backupOperation) {
            return new DropStatus(DROPPED, at, backupOperation, null, false, false, null);
        }
    }
}
