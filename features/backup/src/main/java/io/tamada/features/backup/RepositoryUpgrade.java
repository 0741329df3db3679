package io.tamada.features.backup;

import io.tamada.features.api.Diagnosis;
import io.tamada.features.backup.member.BackupRecords;
import io.tamada.features.backup.member.CatalogCache;
import io.tamada.features.backup.member.LocalRepository;
import io.tamada.features.backup.member.RepositoryConfig;
import io.tamada.features.backup.member.RepositoryOwnership;
import io.tamada.features.backup.report.ProofResult;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.PgBackRestProgram;
import io.tamada.rest.api.UnavailableException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/// Carries the repository across a change of PostgreSQL's major version.
record RepositoryUpgrade(
        RepositoryConfig config,
        LocalRepository localRepository,
        RepositoryOwnership ownership,
        CatalogCache catalogs,
        BackupRecords records) {

    private static final String SUBJECT = "backups";
    private static final Duration RECENT = Duration.ofDays(1);

    private boolean hasRepository() {
        return config.settings().repository() != null;
    }

    void check(int major, Diagnosis diagnosis) {
        if (!hasRepository()) {
            diagnosis.warn(
                    SUBJECT,
                    "Tamada takes no backups of this cluster",
                    "take one before the upgrade, and check that your backup tool supports PostgreSQL "
                            + major);
            return;
        }
        try {
            ProofResult proof = records.of(ProofResult.RECORD, ProofResult.class).find();
            Instant proven = proof == null ? null : proof.lastSuccessAt();
            String text =
                    proven == null
                            ? "no backup has passed a test restore"
                            : "a backup last passed a test restore at "
                                    + proven.truncatedTo(ChronoUnit.SECONDS);
            if (proven != null && proven.plus(RECENT).isAfter(Instant.now())) {
                diagnosis.ok(SUBJECT, text);
            } else {
                diagnosis.warn(SUBJECT, text, "run tamada backup verify");
            }
        } catch (UnavailableException failure) {
            diagnosis.warn(
                    SUBJECT,
                    "the result of the last test restore cannot be read",
                    failure.getMessage());
        }
    }

    @Nullable String whyUnsupported(int major) {
        try {
            if (hasRepository()) {
                PgBackRestProgram.find().requireSupportFor(major);
            }
            return null;
        } catch (BackupException failure) {
            return failure.reason();
        }
    }

    boolean adoptVersion() throws IOException, InterruptedException {
        if (!hasRepository()) {
            return false;
        }
        try {
            ownership.adoptVersion(localRepository.pgBackRest());
            var _ = catalogs.require(Duration.ZERO);
            return true;
        } catch (BackupException failure) {
            throw new IOException(failure.reason(), failure);
        }
    }
}
