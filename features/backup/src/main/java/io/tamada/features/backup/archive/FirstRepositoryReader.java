package io.tamada.features.backup.archive;

import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.member.CatalogCache;
import io.tamada.features.backup.member.LocalRepository;
import io.tamada.features.backup.member.RepositoryOwnership;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.PgBackRest;
import java.time.Duration;

/// Reads the first repository, from which the gaps of the second one are filled.
public record FirstRepositoryReader(
        LocalRepository localRepository, RepositoryOwnership ownership, CatalogCache catalogs) {

    private static final Duration READ_TIMEOUT = Duration.ofMinutes(1);

    /// Fails if the repository belongs to another cluster. After a takeover, it can have that
    /// cluster's WAL under the same names.
    PgBackRest open() throws BackupException, InterruptedException {
        PgBackRest pgBackRest = localRepository.pgBackRest();
        ownership.require(pgBackRest);
        return pgBackRest;
    }

    Catalog catalog() throws BackupException, InterruptedException {
        return catalogs.get(Duration.ZERO, READ_TIMEOUT).require("It is not responding.");
    }
}
