package io.tamada.features.backup.clone;

import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.clone.CloneRules.UseBackup;
import io.tamada.features.backup.member.CatalogCache;
import io.tamada.features.backup.member.LocalRepository;
import io.tamada.features.backup.member.RepositoryConfig;
import io.tamada.features.backup.member.RepositoryOwnership;
import io.tamada.features.backup.repository.BackupException;
import java.time.Duration;

/// Reads a repository for a clone, provided that the repository names this cluster as its owner.
public record OwnedRepository(
        RepositoryConfig config,
        LocalRepository localRepository,
        RepositoryOwnership ownership,
        CatalogCache catalogs) {

    private static final Duration CATALOG_TIMEOUT = Duration.ofMinutes(5);

    /// Reads the repository, which must belong to this cluster. A copy of the cluster has the same
    /// system identifier, and may have taken the repository over.
    Catalog catalog() throws BackupException, InterruptedException {
        requireOwner();
        return catalogs.get(Duration.ZERO, CATALOG_TIMEOUT)
                .require("The repository is not responding.");
    }

    void requireOwner() throws BackupException, InterruptedException {
        if (!ownership.isOwner(localRepository.pgBackRest())) {
            throw new BackupException("The repository does not name this cluster as its owner.");
        }
    }

    BackupRestore restoreOf(UseBackup chosen) throws BackupException, InterruptedException {
        return BackupRestore.of(config, this, localRepository.pgBackRest(), chosen);
    }
}
