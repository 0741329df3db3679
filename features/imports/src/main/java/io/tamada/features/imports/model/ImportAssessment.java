package io.tamada.features.imports.model;

import io.tamada.features.api.Diagnosis;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The result of the check of an import.
///
/// @param complete false if the check is still running. Repeat the request to get its result.
/// @param possible whether no finding has the grade `FAIL`.
/// @param method the method that the import would use; absent if the source could not be examined.
/// @param locksSource whether the import can make the source reject writes.
public record ImportAssessment(
        boolean complete,
        boolean possible,
        @Nullable ImportMethod method,
        boolean locksSource,
        List<Diagnosis.DoctorFinding> findings) {

    public static final ImportAssessment RUNNING =
            new ImportAssessment(false, false, null, false, List.of());

    public ImportAssessment withFinding(Diagnosis.DoctorFinding finding) {
        return new ImportAssessment(
                complete,
                possible,
                method,
                locksSource,
                Stream.concat(findings.stream(), Stream.of(finding)).toList());
    }
}
