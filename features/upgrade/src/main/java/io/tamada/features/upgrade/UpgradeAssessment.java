package io.tamada.features.upgrade;

import io.tamada.features.api.Diagnosis;
import io.tamada.rest.api.ApiJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// The result of the checks before an upgrade in place.
///
/// @param keepers the standbys that can keep the old version. If there is none, the primary does.
record UpgradeAssessment(
        int from,
        int to,
        boolean inPlacePossible,
        List<String> keepers,
        List<Diagnosis.DoctorFinding> findings) {

    /// The key in the notes of an operation.
    static final String NOTE = "assessment";

    static UpgradeAssessment of(Map<String, String> notes) {
        return parse(Objects.requireNonNull(notes.get(NOTE)));
    }

    static UpgradeAssessment parse(String json) {
        return ApiJson.convert(ApiJson.parse(json), UpgradeAssessment.class);
    }

    /// Adds a reason for which the operation would not start.
    UpgradeAssessment refusedBecause(String reason) {
        List<Diagnosis.DoctorFinding> all = new ArrayList<>(findings);
        all.add(new Diagnosis.DoctorFinding(Diagnosis.Grade.FAIL, "cluster", reason, ""));
        return inPlacePossible
                ? new UpgradeAssessment(from, to, /* inPlacePossible= */ false, keepers, all)
                : this;
    }

    String text(Diagnosis.Grade least) {
        return Diagnosis.text(findings, least);
    }
}
