package io.tamada.features.backup.inplace;

import io.tamada.command.ReadableUnits;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.EventKind;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.Member;
import io.tamada.core.postgres.ControlData;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.wal.Timeline;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.StoppedServer;
import io.tamada.features.backup.catalog.BackupEntry;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.catalog.RestorePlan;
import io.tamada.features.backup.catalog.WalMarker;
import io.tamada.features.backup.member.BackupEvents;
import io.tamada.features.backup.member.CatalogCache;
import io.tamada.features.backup.member.CurrentTimeline;
import io.tamada.features.backup.report.MemberReadiness;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.postgres.files.StateDirectory;
import io.tamada.postgres.server.InstanceProcesses;
import io.tamada.rest.api.UnavailableException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Connects the steps of an in-place restore to this agent's server and files.
public final class AgentRestoreSite implements RestoreSite {

    /// After an operation was abandoned, [InPlaceRestoreCleaner] can overlap with its last step.
    private static final Object FILES = new Object();

    private final FeatureContext context;
    private final RepositoryNumber number;
    private final CatalogCache catalogs;
    private final CurrentTimeline currentTimeline;
    private final PresentWal wal;
    private final CopyPreparation preparation;
    private final BackupEvents events;

    public AgentRestoreSite(
            FeatureContext context,
            RepositoryNumber number,
            CatalogCache catalogs,
            CurrentTimeline currentTimeline,
            PresentWal wal,
            CopyPreparation preparation,
            BackupEvents events) {
        this.context = context;
        this.number = number;
        this.catalogs = catalogs;
        this.currentTimeline = currentTimeline;
        this.wal = wal;
        this.preparation = preparation;
        this.events = events;
    }

    @Override
    public @Nullable String obstacle(ClusterView view) {
        Snapshot snapshot = context.snapshot();
        ControlData control = snapshot == null ? null : snapshot.postgres().control();
        if (view.leader() == null
                && (control == null || !view.restore().excludes(control.newestTimeline()))) {
            return "The cluster has no primary, but %s may be able to become one. Run tamada why."
                    .formatted(context.cluster().name());
        }
        try {
            for (Member member : view.members()) {
                // Every release that has this endpoint also obeys the key tamada/restore.
                if (!member.name().value().equals(context.cluster().name())) {
                    var _ =
                            context.cluster()
                                    .members()
                                    .get(member, MemberReadiness.PATH, MemberReadiness.class);
                }
            }
            return RestoreDirectory.obstacle(data());
        } catch (UnavailableException failure) {
            return failure.getMessage();
        } catch (IOException failure) {
            return unusable(failure).reason();
        }
    }

    /// Returns why the copy of this backup does not fit next to the present data, or null.
    @Nullable String whyNoSpace(BackupEntry backup) throws BackupException {
        long needed =
                backup.databaseBytes()
                        + backup.databaseBytes() / 10
                        + 2 * CopyPreparation.RESERVED_BYTES;
        try {
            long free = Files.getFileStore(data()).getUsableSpace();
            return free >= needed
                    ? null
                    : "The restored copy needs %s next to the present data, but the data directory of %s has only %s free."
                            .formatted(
                                    ReadableUnits.bytes(needed),
                                    context.cluster().name(),
                                    ReadableUnits.bytes(free));
        } catch (IOException failure) {
            throw unusable(failure);
        }
    }

    @Override
    public void prepareCopy(String operation, InPlaceRestoreRequest request, boolean hasPrimary)
            throws BackupException, UnavailableException, InterruptedException {
        removeFiles(operation);
        WalMarker marker = hasPrimary ? wal.archiveUpToNow() : null;
        Catalog catalog = catalogs.require(Duration.ofSeconds(5));
        RestorePlan plan =
                request.plan(number, catalog, currentTimeline.of(catalog), marker)
                        .orElseThrow(BackupException::new);
        String full = whyNoSpace(plan.backup());
        if (full != null) {
            throw new BackupException(full);
        }
        ClusterView view = context.cluster().view();
        Timeline timeline = InPlaceRules.unusedTimeline(view, catalog);
        ClusterAccess.require(context.cluster().barrier().claimTimeline(view, timeline));
        RestoreDirectory directory = directory(operation);
        try {
            directory.create();
            directory.recordReady(
                    preparation.run(directory, plan, timeline, request.choices().settings()));
        } catch (IOException failure) {
            throw unusable(failure);
        }
    }

    @Override
    public @Nullable RecoveredCopy copy(String operation) throws BackupException {
        try {
            return directory(operation).ready();
        } catch (IOException failure) {
            throw unusable(failure);
        }
    }

    @Override
    public boolean hasFiles(String operation) {
        return Files.exists(directory(operation).root());
    }

    @Override
    public void removeFiles(String operation) throws BackupException {
        RestoreDirectory directory = directory(operation);
        synchronized (FILES) {
            if (!new InstanceProcesses(directory.copy()).killAll()) {
                throw new BackupException(
                        "Processes of the copy's server survive SIGKILL. Check whether a disk is hung.");
            }
            try {
                directory.remove();
            } catch (IOException failure) {
                throw unusable(failure);
            }
        }
    }

    @Override
    public void prepareShutdown() throws BackupException, InterruptedException {
        wal.prepareShutdown();
    }

    @Override
    public boolean isStopped() {
        return new StoppedServer(context).state() != null;
    }

    @Override
    public @Nullable WalEnd walEnd() throws BackupException, InterruptedException {
        try {
            return wal.end();
        } catch (IOException failure) {
            throw unusable(failure);
        }
    }

    @Override
    public void archive(WalEnd end) throws BackupException, InterruptedException {
        wal.archive(end);
    }

    @Override
    public boolean isRestorable(WalEnd end) throws BackupException, InterruptedException {
        return wal.isRestorable(end);
    }

    /// The mark keeps the HA loop from starting a half-replaced directory, also after a reboot and
    /// while etcd is unreachable.
    @Override
    public void install(String operation) throws BackupException, InterruptedException {
        RestoreDirectory directory = directory(operation);
        StateDirectory state = new StateDirectory(context.stateDirectory());
        synchronized (FILES) {
            try {
                if (directory.ready() != null) {
                    directory.beginInstall();
                    state.mark(StateDirectory.Mark.RESTORE);
                    new StoppedServer(context).awaitMark(DataDirectory.Interrupted.RESTORE);
                    directory.install();
                }
                if (directory.isInstalled()) {
                    state.unmark(StateDirectory.Mark.RESTORE);
                }
                directory.remove();
            } catch (IOException failure) {
                throw unusable(failure);
            }
        }
    }

    @Override
    public void event(EventKind kind, String text, String actor) {
        events.record(kind, text, actor);
    }

    Path data() {
        return context.server().settings().dataDirectory();
    }

    private RestoreDirectory directory(String operation) {
        return new RestoreDirectory(data(), operation);
    }

    private BackupException unusable(IOException failure) {
        return new BackupException(
                "A file operation on %s has failed: %s"
                        .formatted(context.cluster().name(), failure));
    }
}
