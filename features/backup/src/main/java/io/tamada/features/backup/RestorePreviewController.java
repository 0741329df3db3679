package io.tamada.features.backup;

import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.QueryValue;
import io.tamada.features.api.RunningFeatures;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.inplace.InPlaceRestoreRequest;
import io.tamada.features.backup.inplace.RestorePreview;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.RequiresAccess;
import org.jspecify.annotations.Nullable;

/// Lets a command check an in-place restore before it asks for confirmation.
@Controller(RestorePreview.PATH)
@RequiresAccess(AccessLevel.PUBLIC)
final class RestorePreviewController {

    private final RunningFeatures features;

    RestorePreviewController(RunningFeatures features) {
        this.features = features;
    }

    /// Returns the backup that an in-place restore would use, or why the restore is not possible.
    ///
    /// @param at the target: a time with an offset, an LSN or the label of a backup.
    /// @param timeline the timeline to recover along. By default, it is derived from the target.
    /// @param baseBackup the backup to start from. By default, it is the newest one before the
    ///     target.
    /// @param second `true` to restore from the second repository.
    @Get
    RestorePreview getRestorePreview(
            @QueryValue("at") @Nullable String at,
            @QueryValue("timeline") @Nullable String timeline,
            @QueryValue("base_backup") @Nullable String baseBackup,
            @QueryValue("second") @Nullable String second)
            throws InterruptedException {
        if (timeline != null && !timeline.matches("\\d{1,9}")) {
            throw ProblemException.invalidRequest(
                    "timeline: found other text, expected a number of at least 1");
        }
        var request =
                new InPlaceRestoreRequest(
                        at, timeline == null ? null : Integer.valueOf(timeline), baseBackup, null);
        String problem = request.problem();
        if (problem != null) {
            throw ProblemException.invalidRequest(problem);
        }
        try {
            return features.get(BackupFeature.class)
                    .restorePreviewer(
                            "true".equals(second)
                                    ? RepositoryNumber.SECOND
                                    : RepositoryNumber.FIRST)
                    .preview(request);
        } catch (BackupException failure) {
            throw ProblemException.unavailable(failure.reason());
        }
    }
}
