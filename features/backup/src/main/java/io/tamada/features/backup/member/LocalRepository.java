package io.tamada.features.backup.member;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.time.Monotonic;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.dcs.secret.SecretStoreException;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.SecretStores;
import io.tamada.features.api.link.RegionLink;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.features.backup.repository.PgBackRestConfig;
import io.tamada.features.backup.repository.PgBackRestProgram;
import io.tamada.features.backup.repository.Repository;
import io.tamada.features.backup.repository.RepositoryPlacement;
import io.tamada.features.backup.repository.RepositorySecrets;
import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.config.ManagedArchiveCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Keeps this member's configuration of pgBackRest in line with the dynamic configuration.
public final class LocalRepository {

    /// Deriving a key from a wrong cluster secret takes seconds, so it is not repeated at once.
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(15);

    /// Finds the installed pgBackRest.
    public interface ProgramFinder {
        PgBackRestProgram find() throws BackupException;
    }

    private record FailedAttempt(Repository repository, String reason, Monotonic retryAt) {}

    private final FeatureContext context;
    private final RepositoryConfig config;
    private final MemberServer localServer;
    private final RepositoryOwnership ownership;
    private final ProgramFinder programs;

    private volatile @Nullable PgBackRest configured;
    private int archiveProcesses;
    private @Nullable FailedAttempt failed;

    public LocalRepository(
            FeatureContext context,
            RepositoryConfig config,
            MemberServer localServer,
            RepositoryOwnership ownership,
            ProgramFinder programs) {
        this.config = config;
        this.localServer = localServer;
        this.ownership = ownership;
        this.programs = programs;
        this.context = context;
    }

    /// Returns the directory that holds the files of the backup feature.
    public Path directory() {
        return config.number().directory(context.stateDirectory());
    }

    /// Returns pgBackRest for the cluster's repository and this member's data directory. A command
    /// that changes the repository fails if the repository belongs to another cluster.
    public PgBackRest pgBackRest() throws BackupException {
        return current(config.settings().repository());
    }

    /// If the repository has changed, this method first writes the configuration file and the
    /// archive script.
    private synchronized PgBackRest current(@Nullable Repository repository)
            throws BackupException {
        if (repository == null) {
            throw new BackupException(config.number().notConfigured());
        }
        boolean isFirst = config.number() == RepositoryNumber.FIRST;
        Path script = context.stateDirectory().resolve(ManagedArchiveCommand.SCRIPT);
        int processes =
                ClusterConfigCodec.values(config.clusterConfig()).get(ArchiveQueue.PROCESSES);
        PgBackRest known = configured;
        if (known != null
                && archiveProcesses == processes
                && known.config().repository().equals(repository)
                && Files.exists(known.configFile())
                && (!isFirst || Files.exists(script))) {
            return known;
        }
        FailedAttempt last = failed;
        if (last != null
                && last.repository().equals(repository)
                && context.clock().now().isBefore(last.retryAt())) {
            throw new BackupException(last.reason());
        }
        // After a start of the whole cluster, etcd is unreachable for the first seconds.
        Snapshot snapshot = context.snapshot();
        Duration delay =
                snapshot != null && snapshot.storeFailure() != null
                        ? Duration.ZERO
                        : RETRY_INTERVAL;
        String reason;
        try {
            PgBackRest fresh = prepare(repository, directory()).guardedBy(ownership::require);
            if (isFirst) {
                RestoreScript.write(context.stateDirectory(), fresh);
                ArchiveScript.write(script, fresh, processes);
            }
            archiveProcesses = processes;
            configured = fresh;
            String misplaced = RepositoryPlacement.problem(repository, context.settings());
            if (misplaced != null) {
                LoggerFactory.getLogger(LocalRepository.class)
                        .warn(
                                "Move the backups with {}. {}",
                                config.number().command("backup setup"),
                                misplaced);
            }
            return fresh;
        } catch (IOException failure) {
            reason = "%s cannot be written: %s".formatted(script, failure);
        } catch (BackupException failure) {
            reason = failure.reason();
        }
        failed = new FailedAttempt(repository, reason, context.clock().now().plus(delay));
        throw new BackupException(reason);
    }

    /// Tells the scripts which region this cluster follows. They may then read a repository that
    /// the other region owns, and add the WAL that a former primary has left.
    public void recordFollowedRegion() throws IOException {
        ClusterConfig dynamic = config.clusterConfig();
        RegionLink link = dynamic.standbyCluster() ? RegionLink.of(dynamic) : null;
        Path file = directory().resolve(ArchiveScript.FOLLOWED_REGION);
        if (link == null || link.superseded()) {
            Files.deleteIfExists(file);
        } else {
            var _ =
                    DurableFiles.replace(
                            file, "\"region\":\"%s\"\n".formatted(link.identityOf(link.other())));
        }
    }

    /// Whether the repository for which this member is configured has a passphrase.
    public boolean isEncrypted() {
        PgBackRest known = configured;
        return known != null && !known.config().secrets().passphrase().isEmpty();
    }

    /// Returns pgBackRest for any repository, with a configuration file in the given directory.
    public PgBackRest prepare(Repository repository, Path workDirectory) throws BackupException {
        return PgBackRest.configure(
                program(),
                new PgBackRestConfig(
                        repository,
                        secrets(repository),
                        context.settings().scope(),
                        localServer.settings().dataDirectory()),
                workDirectory);
    }

    /// Finds pgBackRest, and checks that it supports the version of the data directory.
    public PgBackRestProgram program() throws BackupException {
        PgBackRestProgram program = programs.find();
        program.requireSupportFor(localServer.postgresMajor());
        return program;
    }

    public RepositorySecrets secrets(Repository repository) throws BackupException {
        if (repository.credentials().isEmpty()) {
            return RepositorySecrets.NONE;
        }
        try {
            String stored = SecretStores.ofAgent(context).get(repository.credentials());
            if (stored == null) {
                throw new BackupException(
                        "The secret store has no keys for the repository %s. Run %s again with the keys and the passphrase."
                                .formatted(
                                        repository.location(),
                                        config.number().command("backup setup")));
            }
            return RepositorySecrets.decode(stored);
        } catch (SecretStoreException failure) {
            throw new BackupException(String.valueOf(failure.getMessage()));
        }
    }
}
