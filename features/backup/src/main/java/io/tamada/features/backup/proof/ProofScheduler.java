package io.tamada.features.backup.proof;

import io.tamada.features.backup.member.BackupServices;
import java.time.Duration;
import java.util.function.BooleanSupplier;

public final class ProofScheduler {
    public static final Duration INTERVAL = Duration.ofSeconds(10);

    public ProofScheduler(
            BackupServices services, BooleanSupplier isArchiveComplete) {} // TO BE WRITTEN

    public void tick() throws InterruptedException {}
}
