package io.tamada.features.backup.monitoring;

import io.micrometer.core.instrument.MeterRegistry;
import io.tamada.features.backup.member.BackupServices;
import io.tamada.features.backup.report.ArchiverStatus;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

public final class BackupMeters {
    public BackupMeters(
            BackupServices services,
            Supplier<@Nullable ArchiverStatus> archiver) {} // TO BE WRITTEN

    public void bind(MeterRegistry registry) {}

    public void refresh() {}
}
