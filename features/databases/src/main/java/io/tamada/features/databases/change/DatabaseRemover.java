package io.tamada.features.databases.change;

import static io.tamada.postgres.sql.SqlSession.identifier;
import static io.tamada.postgres.sql.SqlSession.literal;

import io.tamada.core.cluster.EventKind;
import io.tamada.features.databases.catalog.DisabledOwner;
import io.tamada.features.databases.catalog.SqlRunner;
import io.tamada.features.databases.model.CatalogSite;
import io.tamada.features.databases.model.ManagedDatabase;
import io.tamada.features.databases.model.PendingDrop;
import io.tamada.features.logical.RowReplication;
import io.tamada.features.logical.StandInRoles;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.rest.api.ProblemException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Disables a database, waits for a backup and for the delay, and then drops the database.
///
/// A disabled database has the connection limit 0. Superusers can still dump it, which would be
/// impossible with `ALLOW_CONNECTIONS false`. It belongs to the [DisabledOwner], so only a
/// superuser can change that limit.
public final class DatabaseRemover {

    /// PostgreSQL sets this connection limit while it drops a database.
    private static final int BEING_DROPPED = -2;

    private final ChangeSession session;

    public DatabaseRemover(ChangeSession session) {
        this.session = session;
    }

    /// Disables the database. A repeated request can bring the drop forward, but never delays it.
    public ManagedDatabase disable(String name, Duration delay, boolean wantsBackup)
            throws SqlFailure {
        ManagedDatabase database = session.catalog().get(name);
        if (database.isImporting() && session.site().hasActiveImport(name)) {
            throw new ProblemException(
                    409,
                    "database_importing",
                    "The database %1$s is being imported. To remove it, run tamada db import cancel %1$s."
                            .formatted(name));
        }
        requireUnused(name, database.applications(), session.site().settings().declares(name));
        boolean removesCluster = removesCluster(database);
        if (removesCluster && wantsBackup && !session.site().hasBackups()) {
            throw new ProblemException(
                    409,
                    "no_backup_repository",
                    "Dropping the database %s destroys its cluster, which has no backup repository. To drop it without a final backup, use --no-backup."
                            .formatted(name));
        }
        Integer limit = connectionLimit(name);
        Instant at = session.site().now().truncatedTo(ChronoUnit.SECONDS).plus(delay);
        PendingDrop before = database.drop();
        PendingDrop drop =
                before == null
                        ? new PendingDrop(
                                at,
                                limit == null ? -1 : limit,
                                wantsBackup && limit != null && session.site().hasBackups(),
                                null,
                                null,
                                removesCluster,
                                null)
                        : before.withAt(at.isBefore(before.at()) ? at : before.at())
                                .withNeedsBackup(wantsBackup && before.needsBackup())
                                .withProblem(null);
        database = database.withDrop(drop);
        DisabledOwner.install(session.sql());
        session.catalog().save(database, limitConnections(name, limit, 0));
        session.terminateSessions(
                "datname = %s AND usename NOT IN (SELECT rolname FROM pg_roles WHERE rolsuper)"
                        .formatted(literal(name)));
        if (before == null) {
            announceDrop(name, drop);
        }
        return database;
    }

    /// Refuses the drop of a database that has applications, or that `tamada.databases` lists.
    public static void requireUnused(String name, List<String> applications, boolean isDeclared) {
        if (!applications.isEmpty()) {
            throw new ProblemException(
                    409,
                    "database_attached",
                    "Applications are attached to the database %1$s: %2$s. Detach them first, with tamada db detach %1$s --app APPLICATION."
                            .formatted(name, String.join(", ", applications)));
        } else if (isDeclared) {
            throw new ProblemException(
                    409,
                    "database_declared",
                    "The database %s is listed in tamada.databases, so the leader would create it again. Remove it from that list first, with tamada config edit."
                            .formatted(name));
        }
    }

    /// Whether the cluster was created for this database, and has no other.
    public boolean removesCluster(ManagedDatabase database) throws SqlFailure {
        CatalogSite site = session.site().identity();
        return database.dedicated()
                && site.isDedicated()
                && site.owns(database.ownCredential())
                && !session.sql()
                        .finds(
                                "SELECT FROM pg_database WHERE datname NOT IN ('postgres', 'template0', 'template1', ?)",
                                database.name());
    }

    /// Lets an operation of the host destroy the cluster, provided that the drop is due.
    ///
    /// @param operation null to withdraw the permission.
    public void permitRemoval(String name, @Nullable String operation) throws SqlFailure {
        ManagedDatabase database = session.catalog().get(name);
        PendingDrop drop = database.drop();
        if (operation != null
                && (drop == null
                        || !drop.removesCluster()
                        || !drop.isDue(session.site().now())
                        || !removesCluster(database)
                        || !Objects.equals(connectionLimit(name), 0))) {
            throw new ProblemException(
                    409,
                    "drop_not_due",
                    "The drop of the database %s has been canceled or postponed, or the cluster has another database."
                            .formatted(name));
        } else if (drop != null) {
            session.catalog()
                    .save(database.withDrop(drop.withRemovalOperation(operation)), List.of());
        }
    }

    /// Cancels the drop. Nothing happens if the database is not disabled.
    public void enable(String name) throws SqlFailure {
        ManagedDatabase database = session.catalog().get(name);
        PendingDrop drop = database.drop();
        if (drop != null && drop.removalOperation() != null && removesCluster(database)) {
            throw new ProblemException(
                    409,
                    "removal_in_progress",
                    "Operation %s of the host is destroying the cluster of the database %s."
                            .formatted(drop.removalOperation(), name));
        } else if (drop != null) {
            Integer limit = connectionLimit(name);
            session.catalog()
                    .save(
                            database.withDrop(null),
                            Objects.equals(limit, 0)
                                    ? limitConnections(name, limit, drop.formerConnectionLimit())
                                    : List.of());
            session.event(
                    EventKind.DATABASE_ENABLED,
                    "The database %s is enabled, and will not be dropped.".formatted(name));
        }
    }

    /// Postpones the drops that are overdue when a server becomes the primary. The operator may
    /// have restored a backup in order to get just these databases back.
    public void postponeOverdue() throws SqlFailure {
        Instant now = session.site().now().truncatedTo(ChronoUnit.SECONDS);
        for (ManagedDatabase database : session.catalog().disabled()) {
            DisabledOwner.install(session.sql());
            PendingDrop drop = Objects.requireNonNull(database.drop());
            if (drop.isDue(now) && Objects.equals(connectionLimit(database.name()), 0)) {
                drop = drop.withAt(now.plus(PendingDrop.DEFAULT_DELAY));
                session.catalog().save(database.withDrop(drop), List.of());
                announceDrop(database.name(), drop);
            }
        }
    }

    /// Takes the next step for a disabled database, without waiting.
    ///
    /// @return what remains to be done; null if the database is gone or no longer disabled.
    public @Nullable PendingDrop advance(ManagedDatabase database) throws SqlFailure {
        PendingDrop drop = Objects.requireNonNull(database.drop());
        Integer limit = connectionLimit(database.name());
        if (limit != null && limit != 0 && limit != BEING_DROPPED) {
            // A superuser has enabled the database with SQL, or has put another one in its place.
            enable(database.name());
            return null;
        }
        if (drop.removesCluster()) {
            if (limit != null && removesCluster(database)) {
                return drop;
            }
            // The cluster has gained another database, or is a copy, so it must stay.
            drop = drop.withRemovesCluster(false);
            session.catalog().save(database.withDrop(drop), List.of());
        }
        if (drop.needsBackup() && limit != null) {
            PendingDrop next = withBackupProgress(database.name(), drop);
            if (!next.equals(drop)) {
                session.catalog().save(database.withDrop(next), List.of());
            }
            drop = next;
        }
        if (limit != null && (drop.needsBackup() || !drop.isDue(session.site().now()))) {
            return drop;
        }
        dropNow(database);
        return null;
    }

    private PendingDrop withBackupProgress(String name, PendingDrop drop) {
        String operation = drop.backupOperation();
        if (operation == null) {
            try {
                return drop.withProblem(null)
                        .withBackupOperation(
                                session.site()
                                        .startBackup(
                                                "before the database %s is dropped".formatted(name),
                                                session.actor()));
            } catch (ProblemException refusal) {
                return drop.withProblem(refusal.problem().detail());
            }
        }
        return switch (session.site().backupProgress(operation)) {
            case PrimarySite.BackupProgress.Running() -> drop;
            case PrimarySite.BackupProgress.Complete() -> drop.withNeedsBackup(false);
            case PrimarySite.BackupProgress.Failed(String reason) ->
                    drop.withBackupOperation(null).withProblem(reason);
        };
    }

    /// Drops the database and its roles, without a backup and without a delay.
    public void dropNow(ManagedDatabase database) throws SqlFailure {
        String name = database.name();
        SqlRunner sql = session.sql();
        if (sql.finds("SELECT FROM pg_database WHERE datname = ? AND datistemplate", name)) {
            sql.transaction(DatabaseAccess.alteration(name, "IS_TEMPLATE false"));
        }
        session.access().rollBackPrepared("database = " + literal(name));
        if (sql.finds(
                "SELECT FROM pg_subscription WHERE subname = ?",
                Objects.requireNonNullElse(database.importName(), ""))) {
            session.changeInside(
                    name,
                    inside -> {
                        for (String statement :
                                RowReplication.detachment(
                                        Objects.requireNonNull(database.importName()))) {
                            inside.execute(statement);
                        }
                    });
        }
        sql.execute("DROP DATABASE IF EXISTS %s WITH (FORCE)".formatted(identifier(name)));
        String sessions = session.sessionsOf(database.loginRoles());
        var roles = new RoleChanges(session);
        database.loginRoles().forEach(login -> roles.drop(database, login));
        roles.drop(database, database.reader());
        if (database.createdOwner()) {
            roles.drop(database, database.owner());
        }
        session.catalog().remove(database, roles.statements());
        if (database.importName() != null) {
            sql.execute(StandInRoles.REMOVAL);
        }
        session.terminateSessions(sessions);
        if (!database.isImporting() || database.drop() != null) {
            session.event(
                    EventKind.DATABASE_DROPPED,
                    "The database %s has been dropped.".formatted(name));
        }
    }

    private void announceDrop(String name, PendingDrop drop) {
        session.event(
                EventKind.DATABASE_DISABLED,
                "The database %1$s is disabled, and will be dropped at %2$s. To keep it, run tamada db undrop %1$s."
                        .formatted(name, drop.at()));
    }

    /// Returns null if the database does not exist.
    private @Nullable Integer connectionLimit(String name) throws SqlFailure {
        List<String> limit =
                session.sql()
                        .column("SELECT datconnlimit FROM pg_database WHERE datname = ?", name);
        return limit.isEmpty() ? null : Integer.valueOf(limit.getFirst());
    }

    private static List<String> limitConnections(
            String name, @Nullable Integer present, int limit) {
        return present == null || present == BEING_DROPPED
                ? List.of()
                : DatabaseAccess.alteration(name, "CONNECTION LIMIT " + limit);
    }
}
