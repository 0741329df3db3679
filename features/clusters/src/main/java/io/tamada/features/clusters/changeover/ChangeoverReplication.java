package io.tamada.features.clusters.changeover;

import io.tamada.config.NodeDirectory;
import io.tamada.features.clusters.host.NodeAccess;
import io.tamada.features.logical.DatabasePair;
import io.tamada.features.logical.RowReplication;
import io.tamada.features.operations.model.StepMove;
import io.tamada.postgres.config.ConnInfo;
import io.tamada.postgres.files.StateDirectory;
import io.tamada.postgres.pooler.PoolerRole;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import io.tamada.rest.document.ClusterMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts and watches the logical replication from the old cluster to the new one.

record ChangeoverReplication(ChangeoverCluster old, ChangeoverCluster target) {

    private static final Logger LOG = LoggerFactory.getLogger(ChangeoverReplication.class);

    /// A worker that fails is started again after five seconds, so this is about a minute.
    private static final int MAX_ERRORS = 12;

    /// The new cluster applies this much WAL within a fraction of a second.
    private static final long MAX_LAG_BYTES = 4 << 20;

    void subscribe(DatabasePair pair) throws IOException, SqlFailure, InterruptedException {
        ChangeoverGrant.grantMissing(pair.source(), pair.name());
        if (old.node().config().pooling().enabled()) {
            // The old poolers need this function as soon as they route to the new cluster.
            pair.target().execute(PoolerRole.FUNCTION);
        }
        RowReplication.start(pair, connection(old.node().leader(), pair.name(), pair.target()));
    }

    /// The connection string names files on the machine of the new primary, whose directories may
    /// differ from those of this machine.
    private String connection(ClusterMember primary, String database, SqlSession subscriber)
            throws IOException, SqlFailure {
        InstanceSettings local = target.node().instance();
        NodeDirectory node = NodeDirectory.of(local.dataDirectory());
        Path certificate = Path.of(subscriber.row("SHOW ssl_cert_file").text(1));
        UnaryOperator<Path> remote =
                file -> certificate.resolve(node.certificate().relativize(file)).normalize();
        InstanceSettings.DatabaseRole role = local.roles().replication();
        SortedMap<String, String> options =
                new TreeMap<>(old.node().instance().roles().replication().options());
        options.computeIfPresent(
                "sslrootcert", (_, _) -> remote.apply(node.caCertificate()).toString());
        return ConnInfo.forTool(
                NodeAccess.serverOf(primary),
                new InstanceSettings.DatabaseRole(role.name(), role.password(), options),
                remote.apply(local.pgpass()),
                database);
    }

    /// Returns why the slots can no longer be kept, or null. The free space is that of this
    /// machine, which has a node of the old cluster.
    static @Nullable String slotProblem(ChangeoverCluster old, SqlSession oldPrimary)
            throws IOException, SqlFailure {
        SqlRow slots =
                oldPrimary.row(
                        "SELECT coalesce(max(pg_current_wal_lsn() - restart_lsn), 0)::bigint, bool_or(wal_status = 'lost') FROM "
                                + RowReplication.SLOTS);
        Path wal = old.node().agent().postgresql().dataDirectory().resolve("pg_wal");
        if (slots.isTrue(2)) {
            return "The old cluster has removed WAL that the new cluster needs. Raise max_slot_wal_keep_size.";
        }
        return slots.number(1) > Files.getFileStore(wal).getUsableSpace()
                ? "The new cluster is so far behind that the WAL could fill the disk of the old one."
                : null;
    }

    /// Returns what the new cluster still lacks, or null if it and its standbys have caught up.
    @Nullable StepMove lag(SqlSession oldPrimary, SqlSession newPrimary)
            throws IOException, SqlFailure {
        // PostgreSQL 19 has renamed the column of the errors of the initial copy.
        List<String> failing =
                newPrimary.column(
                        "SELECT datname FROM pg_stat_subscription_stats AS t JOIN pg_subscription AS s ON s.oid = subid JOIN pg_database AS d ON d.oid = subdbid WHERE apply_error_count + coalesce(to_jsonb(t) ->> 'sync_table_error_count', to_jsonb(t) ->> 'sync_error_count')::bigint >= "
                                + MAX_ERRORS);
        if (!failing.isEmpty()) {
            return StepMove.fail(
                    "The replication of the database %s keeps failing. %s"
                            .formatted(failing.getFirst(), latestError(newPrimary)));
        }
        for (String database : RowReplication.subscribedDatabases(newPrimary)) {
            try (SqlSession session = target.connect(database)) {
                long percent = RowReplication.percentCopied(session);
                if (percent < 100) {
                    return StepMove.waiting(
                            "Copying the tables of the database %s: %d%% are complete."
                                    .formatted(database, percent / 10 * 10));
                }
            }
        }
        if (!oldPrimary
                .rows(
                        "SELECT FROM %s AND pg_current_wal_lsn() - confirmed_flush_lsn > %d"
                                .formatted(RowReplication.SLOTS, MAX_LAG_BYTES))
                .isEmpty()) {
            return StepMove.waiting("Waiting for the new cluster to apply the recent changes.");
        }
        boolean areStandbysBehind =
                !newPrimary
                        .rows(
                                "SELECT FROM pg_stat_replication WHERE pg_current_wal_lsn() - replay_lsn > "
                                        + MAX_LAG_BYTES)
                        .isEmpty();
        return areStandbysBehind
                ? StepMove.waiting("Waiting for the standbys of the new cluster.")
                : null;
    }

    /// The server's log is deleted when the operation is undone, so the error is copied to the
    /// agent's log. It can quote a row, and anybody can read the record of the operation.
    private String latestError(SqlSession newPrimary) throws IOException, SqlFailure {
        InstanceSettings local = target.node().instance();
        Path certificate = Path.of(newPrimary.row("SHOW ssl_cert_file").text(1));
        Path relative =
                NodeDirectory.of(local.dataDirectory())
                        .certificate()
                        .relativize(new StateDirectory(local.stateDirectory()).serverLog());
        List<String> errors =
                newPrimary.column(
                        """
                        SELECT line FROM (SELECT ?::text AS log) AS f, pg_stat_file(log, true),
                          string_to_table(encode(pg_read_binary_file(log, greatest(size - 20000, 0), 20000, true), 'escape'), chr(10))
                          WITH ORDINALITY AS l (line, n)
                        WHERE line ~ 'ERROR:' ORDER BY n DESC LIMIT 1
                        """,
                        certificate.resolve(relative).normalize().toString());
        if (errors.isEmpty()) {
            return "The log of PostgreSQL in the new cluster has the reason.";
        }
        LOG.warn(
                "The replication of the changeover fails: {}",
                errors.getFirst().replaceFirst(".*?ERROR: *", ""));
        return "The log of the host's agent on %s has the latest error."
                .formatted(target.node().agent().name());
    }
}
