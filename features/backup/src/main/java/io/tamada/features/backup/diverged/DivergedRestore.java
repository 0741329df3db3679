package io.tamada.features.backup.diverged;

import io.tamada.command.DcsOptions.CommandException;
import io.tamada.config.SafeText;
import io.tamada.core.wal.Lsn;
import io.tamada.features.backup.catalog.Ancestry;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.DivergedTimeline;
import io.tamada.features.backup.catalog.RestorePlanner.RestoreChoice;
import io.tamada.features.backup.catalog.RestoreTarget;
import io.tamada.features.backup.changes.CommitSummary;
import io.tamada.features.backup.changes.LiveNames;
import io.tamada.features.backup.recovery.RecoveryResult;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.postgres.diverged.KeptWal;
import io.tamada.postgres.diverged.KeptWalStore;
import io.tamada.postgres.diverged.SegmentFile;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A restore that ends with the last transaction in diverged WAL. That WAL is read from the
/// member's state directory, and never enters the repository.
public record DivergedRestore(KeptWal kept, WalContents contents, DivergedTimeline timeline) {

    public static final String OPTION = "--diverged-wal";

    /// @param name the value of the option.
    public static DivergedRestore find(InstanceSettings member, String name)
            throws CommandException, IOException {
        List<KeptWal> all = new KeptWalStore(member.stateDirectory()).list();
        KeptWal kept = all.stream().filter(it -> it.name().equals(name)).findAny().orElse(null);
        if (kept == null) {
            throw CommandException.invalid(
                    OPTION,
                    SafeText.text(name),
                    "the name of WAL that %s has kept (%s). Run the command on the member that tamada why names."
                            .formatted(
                                    member.memberName(),
                                    all.isEmpty()
                                            ? "there is none"
                                            : String.join(
                                                    ", ",
                                                    all.stream().map(KeptWal::name).toList())));
        }
        // The agent's count reveals files that have been damaged since.
        WalContents contents = WalContents.storedFor(kept);
        if (contents == null || !contents.describes(kept)) {
            contents = KeptWalReader.read(kept, LiveNames.NONE);
        }
        String obstacle = whyNothingToRestore(kept, contents.commits());
        if (obstacle != null) {
            throw new CommandException(1, obstacle);
        }
        return new DivergedRestore(kept, contents, timelineOf(kept));
    }

    static @Nullable String whyNothingToRestore(KeptWal kept, CommitSummary commits) {
        if (kept.bytes() == 0) {
            return "The WAL cannot be restored. It is not kept, because %s."
                    .formatted(kept.shortfall());
        }
        return commits.lastRecord() == null ? "The WAL that is kept has no commit." : null;
    }

    static DivergedTimeline timelineOf(KeptWal kept) throws IOException {
        List<Ancestry.TimelineFork> forks =
                kept.history().entries().stream()
                        .map(it ->
                                new Ancestry.TimelineFork(
                                        it.timeline().id(), it.switchPoint(), it.reason()))
                        .toList();
        List<SegmentFile> segments = kept.segments();
        return new DivergedTimeline(
                kept.system(),
                new Ancestry(kept.timeline().id(), forks),
                // Without an exact fork, any backup before the kept WAL is worth an attempt.
                kept.isForkExact() || segments.isEmpty()
                        ? kept.fork()
                        : Lsn.max(kept.fork(), segments.getFirst().start()),
                segments.stream().map(KeptWalReader::segmentOf).toList());
    }

    private Lsn lastRecord() {
        return Lsn.parse(Objects.requireNonNull(contents.commits().lastRecord()));
    }

    public RestoreChoice plan(Catalog catalog) {
        return timeline.plan(
                catalog, new RestoreTarget.EndOfDivergedWal(kept.directory(), lastRecord()));
    }

    /// Checks that the last transaction has been replayed, and returns a sentence that says so.
    public String verify(RecoveryResult result) throws BackupException {
        if (!result.position().isAfter(lastRecord())) {
            throw new BackupException(
                    "The recovery has ended at %s, before the last transaction of the diverged WAL at %s."
                            .formatted(result.position(), lastRecord()));
        }
        return "The server has replayed the kept WAL of timeline %s up to its last transaction, at %s."
                .formatted(kept.timeline(), lastRecord());
    }
}
