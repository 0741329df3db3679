package io.tamada.features.backup.setup;

import io.tamada.core.loop.Snapshot;
import io.tamada.features.backup.member.BackupServices;

public final class AutomaticSetup {
    public AutomaticSetup(BackupServices services) {} // TO BE WRITTEN

    /// Called on the feature's thread for every snapshot, so it must return at once.
    public void observe(Snapshot snapshot) {}
}
