package io.tamada.features.backup.monitoring;

import io.tamada.features.api.Diagnosis;
import io.tamada.features.api.DoctorContext;

public final class BackupChecks {
    private BackupChecks() {}

    public static void checkCluster(DoctorContext cluster, Diagnosis diagnosis) {} // TO BE WRITTEN
}
