package io.tamada.features.backup.archive;

import io.tamada.features.backup.member.BackupServices;
import io.tamada.features.backup.report.ArchiverStatus;
import org.jspecify.annotations.Nullable;

public final class ArchiveKeeper {
    public ArchiveKeeper(BackupServices services) {} // TO BE WRITTEN

    /// Called once, when the cluster first has a repository.
    public void start() {}

    /// Whether archiving works, and this primary has archived what its predecessor had left.
    public boolean isArchiveComplete() {
        return true;
    }

    /// Answers from memory. Returns null unless this member runs the primary and has a repository.
    public @Nullable ArchiverStatus status() {
        return null;
    }
}
