package io.tamada.features.backup;

import io.tamada.features.backup.member.LocalRepository;
import io.tamada.features.backup.member.RepositoryConfig;
import io.tamada.features.backup.member.RepositoryOwnership;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.features.backup.repository.PgBackRestConfig;
import io.tamada.features.backup.repository.PgBackRestProgram;
import io.tamada.features.backup.repository.Repository;
import io.tamada.features.backup.repository.RepositorySecrets;
import io.tamada.features.backup.repository.StanzaInfo;
import io.tamada.features.backup.settings.BackupSettings;
import io.tamada.features.backup.shared.SharedRepository.SetupInvocation;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.files.WorkDirectories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// Prepares and removes the repositories that other clusters have below this cluster's repository.
final class NestedRepositories {

    private static final Duration REMOVAL_TIMEOUT = Duration.ofHours(1);

    private final LocalRepository localRepository;
    private final RepositoryOwnership ownership;
    private final Path stateDirectory;
    private final Repository own;

    NestedRepositories(
            RepositoryConfig config,
            LocalRepository localRepository,
            RepositoryOwnership ownership,
            Path stateDirectory)
            throws IOException {
        Repository repository = BackupSettings.of(config.clusterConfig()).repository();
        if (repository == null) {
            throw new IOException("The host cluster has no backup repository.");
        }

        this.localRepository = localRepository;
        this.ownership = ownership;
        this.stateDirectory = stateDirectory;
        this.own = repository;
    }

    SetupInvocation prepareSetup(String location) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("backup", "setup", "--to=" + location));
        arguments.addAll(own.arguments());
        if (own.isDirectory() && Files.isDirectory(Path.of(own.location(), "archive"))) {
            // Without that directory, the file system is probably not mounted.
            Files.createDirectories(Path.of(location));
        }
        return new SetupInvocation(arguments, secrets().variables());
    }

    boolean removeUnlessContinued(String location, String cluster, Instant since)
            throws IOException, InterruptedException {
        Repository nested = own.withLocation(location);
        Path work = WorkDirectories.create(stateDirectory, "expiry");
        try {
            // A clone of the host has the same list of destroyed clusters.
            ownership.require(localRepository.pgBackRest());
            PgBackRest tool =
                    PgBackRest.configure(
                            PgBackRestProgram.find(),
                            new PgBackRestConfig(nested, secrets(), cluster, work),
                            work);
            StanzaInfo info = StanzaInfo.of(tool);
            // Code 1 means that there is no stanza, and 2 that it has no backup.
            int status = info.stanza().at("/status/code").asInt(-1);
            if (status < 0 || status > 2) {
                throw new IOException("%s cannot be read.".formatted(location));
            }
            if (info.backups().stream().anyMatch(it -> it.startedAt().isAfter(since))) {
                return false;
            }
            for (String part : List.of("archive", "backup")) {
                var _ = tool.run(REMOVAL_TIMEOUT, "repo-rm", "--recurse", part);
            }
        } catch (BackupException failure) {
            throw new IOException(failure.reason(), failure);
        } finally {
            DurableFiles.deleteTree(work);
        }
        if (own.isDirectory()) {
            // The directory stays if it has other contents.
            boolean _ = Path.of(location).toFile().delete();
        }
        return true;
    }

    private RepositorySecrets secrets() throws IOException {
        try {
            return localRepository.secrets(own);
        } catch (BackupException failure) {
            throw new IOException(failure.reason(), failure);
        }
    }
}
