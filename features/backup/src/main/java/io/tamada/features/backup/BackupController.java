package io.tamada.features.backup;

import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.QueryValue;
import io.tamada.features.api.RunningFeatures;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.report.ArchiverStatus;
import io.tamada.features.backup.report.BackupOverview;
import io.tamada.features.backup.report.MemberReadiness;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.RequiresAccess;
import io.tamada.rest.api.UnavailableException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Shows the backups. Changes are durable operations, which `POST /v1/operations` starts.
@Controller(BackupOverview.PATH)
@RequiresAccess(AccessLevel.PUBLIC)
final class BackupController {

    private static final Duration DEFAULT_MAX_AGE = Duration.ofMinutes(1);

    private final RunningFeatures features;

    BackupController(RunningFeatures features) {
        this.features = features;
    }

    /// Returns the backups, the recovery window, the state of archiving and the last test restore.
    ///
    /// @param maxAge the greatest acceptable age of the repository's listing, in seconds. The
    ///     default is 60.
    @Get
    BackupOverview getBackups(@QueryValue("max_age") @Nullable String maxAge)
            throws UnavailableException, InterruptedException {
        return overview(RepositoryNumber.FIRST, maxAge);
    }

    /// Returns the same as `/v1/backups`, for the second repository.
    ///
    /// @param maxAge the greatest acceptable age of the repository's listing, in seconds. The
    ///     default is 60.
    @Get("/second")
    BackupOverview getSecondBackups(@QueryValue("max_age") @Nullable String maxAge)
            throws UnavailableException, InterruptedException {
        return overview(RepositoryNumber.SECOND, maxAge);
    }

    private BackupOverview overview(RepositoryNumber repositoryNumber, @Nullable String maxAge)
            throws UnavailableException, InterruptedException {
        if (maxAge != null && !maxAge.matches("\\d{1,6}(\\.\\d{1,3})?")) {
            throw ProblemException.invalidRequest(
                    "max_age: found other text, expected a number of seconds");
        }
        return features.get(BackupFeature.class)
                .overview(repositoryNumber)
                .read(maxAge == null ? DEFAULT_MAX_AGE : Duration.parse("PT" + maxAge + "S"));
    }

    /// Returns the state of WAL archiving, if this member runs the primary.
    @Get("/archiver")
    ArchiverStatus getArchiver() {
        return archiver(RepositoryNumber.FIRST);
    }

    /// Returns the state of WAL archiving to the second repository, if this member runs the
    /// primary.
    @Get("/second/archiver")
    ArchiverStatus getSecondArchiver() {
        return archiver(RepositoryNumber.SECOND);
    }

    private ArchiverStatus archiver(RepositoryNumber repositoryNumber) {
        ArchiverStatus status = features.get(BackupFeature.class).archiver(repositoryNumber);
        if (status == null) {
            throw ProblemException.unavailable("This member is not archiving WAL.");
        }
        return status;
    }

    /// Returns whether this member can archive WAL and take backups.
    @Get("/member")
    MemberReadiness getBackupReadiness() {
        return features.get(BackupFeature.class).readiness().get();
    }
}
