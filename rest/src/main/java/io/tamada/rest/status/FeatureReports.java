package io.tamada.rest.status;

import java.util.List;

/// The source of `GET /v1/features`.
public interface FeatureReports {

    /// Returns one report for each feature, ordered by name. It waits only for a limited time.
    List<FeatureReport> reports();
}
