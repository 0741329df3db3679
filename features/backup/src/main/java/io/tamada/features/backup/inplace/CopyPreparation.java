package io.tamada.features.backup.inplace;

import io.tamada.core.postgres.ControlData;
import io.tamada.core.postgres.ControlState;
import io.tamada.core.wal.Timeline;
import io.tamada.features.backup.catalog.RestorePlan;
import io.tamada.features.backup.member.LocalRepository;
import io.tamada.features.backup.member.MemberServer;
import io.tamada.features.backup.member.RepositoryConfig;
import io.tamada.features.backup.recovery.RecoveryEngine;
import io.tamada.features.backup.recovery.RecoveryPurpose;
import io.tamada.features.backup.recovery.RecoveryResult;
import io.tamada.features.backup.recovery.RecoveryServer;
import io.tamada.features.backup.recovery.RecoverySite;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.features.backup.scratch.DiskSpaceWatch;
import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.config.ServerParameters;
import io.tamada.postgres.files.ControlFile;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Recovers a copy in a [RestoreDirectory] onto the claimed timeline, and shuts it down. Its WAL is
/// archived after the copy has become the cluster's primary.
public record CopyPreparation(
        RepositoryConfig config, MemberServer localServer, LocalRepository localRepository) {

    /// The cluster's primary is using the same disk, so the recovery leaves this much of it free.
    static final long RESERVED_BYTES = 256L << 20;

    private static final Logger LOG = LoggerFactory.getLogger(CopyPreparation.class);

    RestoreSite.RecoveredCopy run(
            RestoreDirectory directory,
            RestorePlan plan,
            Timeline timeline,
            Map<String, String> overrides)
            throws BackupException, IOException, InterruptedException {
        Path copy = directory.copy();
        Path work = localRepository.directory().resolve("in-place");
        PgBackRest own = localRepository.pgBackRest();
        var site =
                RecoverySite.nextTo(
                        member(),
                        RecoveryPurpose.IN_PLACE,
                        PgBackRest.configure(
                                own.program(), own.config().withDataDirectory(copy), work),
                        plan.catalog().postgresMajor(),
                        directory.root().resolve("pgsql_tmp.tablespaces"),
                        work.resolve("postgres.log"),
                        config.settings().processes());
        Files.deleteIfExists(site.log());
        RecoveryResult result;
        try (var recovery =
                new RecoveryEngine(site, plan, parameters(), overrides, LOG::info)
                        .promotingTo(timeline)) {
            result =
                    DiskSpaceWatch.run(
                            member().dataDirectory(),
                            RESERVED_BYTES,
                            copy.toFile()::getUsableSpace,
                            recovery::run);
            resetRoles(recovery.server());
            var _ = recovery.handOver();
        } catch (BackupException failure) {
            throw Files.exists(site.log())
                    ? new BackupException("%s See %s.".formatted(failure.reason(), site.log()))
                    : failure;
        }
        if (!DurableFiles.isEmptyOrAbsent(copy.resolve("pg_tblspc"))) {
            throw new BackupException(
                    "The cluster had tablespaces at the target, so it cannot be restored in place. Use tamada setup --restore-from.");
        }
        if (new ControlFile(member().withDataDirectory(copy)).read()
                        instanceof ControlFile.Parsed(ControlData control, _, _)
                && control.state() == ControlState.SHUT_DOWN
                && control.timeline().equals(timeline)) {
            return new RestoreSite.RecoveredCopy(timeline, control.checkpoint(), result.notices());
        }
        throw new BackupException(
                "The copy was not shut down cleanly on timeline %s. See %s."
                        .formatted(timeline, site.log()));
    }

    private Map<String, String> parameters() {
        // The copy records these values in its WAL, and the standbys have to match them.
        ServerParameters cluster =
                ServerParameters.of(member(), config.clusterConfig().postgres(), Map.of());
        Map<String, String> values = new TreeMap<>(cluster.controlled());
        values.put("cluster_name", member().scope() + " restore");
        // A rewound standby replays the WAL from the last checkpoint before the target.
        values.put("wal_keep_size", "512MB");
        values.put(
                "password_encryption",
                cluster.all().getOrDefault("password_encryption", "scram-sha-256"));
        return values;
    }

    /// Gives the agents' roles their present passwords, which may have changed since the target.
    private void resetRoles(RecoveryServer server) throws BackupException {
        InstanceSettings.DatabaseRoles roles = member().roles();
        try (SqlSession session = server.connect(member().localAccess().database())) {
            session.provideRole(roles.superuser(), "SUPERUSER");
            session.provideRole(roles.replication(), "REPLICATION");
            InstanceSettings.DatabaseRole rewind = roles.forRewind();
            if (!rewind.name().equals(roles.superuser().name())) {
                session.provideRole(rewind, "LOGIN");
                session.allowRewind(rewind);
            }
        } catch (SqlFailure failure) {
            throw new BackupException(
                    "The roles of the agents cannot be set up in the copy: "
                            + failure.getMessage());
        }
    }

    private InstanceSettings member() {
        return localServer.settings();
    }
}
