package io.tamada.features.upgrade;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.VersionChange;
import io.tamada.core.postgres.ControlData;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.api.StoppedServer;
import io.tamada.postgres.files.ControlFile;
import io.tamada.postgres.files.DataEntries;
import io.tamada.postgres.files.DataFiles;
import io.tamada.postgres.files.StateDirectory;
import io.tamada.postgres.sql.SqlFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Brings this member's data directory in line with the key `tamada/upgrade`. That key alone
/// decides which data is valid, so the work also completes after an operation was abandoned, and on
/// a member that was down.
///
/// The data directory changes only under the mark `upgrade.unfinished`, which keeps the HA loop
/// from starting the server, also after a reboot and while etcd is unreachable.
final class DataReconciler {

    private static final Logger LOG = LoggerFactory.getLogger(DataReconciler.class);
    private static final String OPERATION = "operation";
    private static final String PHASE = "phase";

    /// The phases of a replacement. In the file, each is followed by the name of the directory that
    /// takes over and by the system identifier under which the present data is kept.
    private static final String MOVING_OUT = "moving-out";

    private static final String MOVING_IN = "moving-in";
    private static final String NONE = "-";

    /// Work on the files of an operation.
    interface FileWork {
        void run() throws IOException, SqlFailure, InterruptedException;
    }

    private final UpgradeSite site;
    private final ReentrantLock lock = new ReentrantLock();
    private volatile List<Path> keptDirectories = List.of();

    DataReconciler(UpgradeSite site) {
        this.site = site;
    }

    List<Path> keptDirectories() {
        return keptDirectories;
    }

    private StateDirectory state() {
        return new StateDirectory(site.context().stateDirectory());
    }

    /// Runs work on `new` and `old` for an operation. What another operation has left there is
    /// undone first.
    void runFor(String operation, FileWork work)
            throws IOException, SqlFailure, InterruptedException {
        lock.lockInterruptibly();
        try {
            if (!isOwnedBy(operation)) {
                var _ = reconcile();
                if (site.directory().read(OPERATION) != null) {
                    throw new IOException("The files of another upgrade are still in use.");
                }
                site.directory().write(OPERATION, operation);
            }
            work.run();
        } finally {
            lock.unlock();
        }
    }

    boolean isOwnedBy(String operation) throws IOException {
        return operation.equals(site.directory().read(OPERATION));
    }

    /// Undoes the work of an operation that has not switched the cluster to the new version.
    void undo(String operation) throws IOException, InterruptedException {
        lock.lockInterruptibly();
        try {
            if (isOwnedBy(operation)) {
                restoreFormerData();
                site.directory().emptyTrash();
            }
        } finally {
            lock.unlock();
        }
    }

    private void restoreFormerData() throws IOException {
        UpgradeDirectory directory = site.directory();
        PgUpgradeRun.killLeftovers(directory);
        directory.remove("ready");
        if (Files.exists(directory.former())) {
            LOG.info(
                    "Moving the data back to {}, because the upgrade was undone", directory.data());
            directory.moveIn(directory.former());
            directory.discard(directory.former());
        }
        directory.discard(directory.fresh());
        unmark();
        directory.remove(OPERATION);
    }

    /// Returns false if work is left for a later call.
    boolean reconcile() throws IOException, InterruptedException {
        lock.lockInterruptibly();
        try {
            UpgradeDirectory directory = site.directory();
            finishReplacement();
            String owner = directory.read(OPERATION);
            // The operation is read before the cluster. If it has ended, and does not hold the
            // barrier any more, it can no longer switch the cluster to the new version.
            boolean isOwnerActive = owner != null && site.isActive(owner);
            ClusterView view = site.cluster().view();
            String stoppedBy = view.restore().stoppedBy();
            if (stoppedBy != null && !site.isActive(stoppedBy)) {
                ClusterAccess.require(site.cluster().barrier().releaseServers(view));
                LOG.info("The servers may start again, because operation {} has ended", stoppedBy);
                return false;
            }
            VersionChange change = view.versionChange();
            boolean isSettled = change == null || apply(change, view);
            if (owner != null && !isOwnerActive && isOwnedBy(owner)) {
                restoreFormerData();
            }
            directory.emptyTrash();
            keptDirectories = directory.keptSystems().stream().map(directory::kept).toList();
            return isSettled && !isOwnerActive;
        } finally {
            lock.unlock();
        }
    }

    private boolean apply(VersionChange change, ClusterView view)
            throws IOException, InterruptedException {
        UpgradeDirectory directory = site.directory();
        state().clusterMajor(change.major());
        String keepAs = site.name().equals(change.keeper()) ? change.formerSystem().value() : NONE;
        UpgradeDirectory.UpgradedData ready = directory.ready();
        Path kept = directory.kept(change.system().value());
        ControlData control = site.control();
        if (ready != null && ready.system().equals(change.system())) {
            replace(directory.fresh(), keepAs);
        } else if (site.name().equals(change.source()) && Files.exists(kept)) {
            replace(kept, keepAs);
        } else if (control != null && control.system().equals(change.formerSystem())) {
            // Until a primary runs on the present data, a rollback may need every copy.
            if (view.runningPrimary() == null
                    || view.restore().stoppedBy() != null
                    || !isFormer(change)) {
                return false;
            }
            replace(null, keepAs);
        }
        for (String system : directory.keptSystems()) {
            if (!system.equals(keepAs)) {
                LOG.info("Removing {}, because it is no longer needed", directory.kept(system));
                directory.discard(directory.kept(system));
            }
        }
        return true;
    }

    /// Reads the control file itself, because the HA loop may not have seen a replacement yet.
    private boolean isFormer(VersionChange change) throws IOException, InterruptedException {
        return site.stoppedControl() != null
                && new ControlFile(site.settings()).read() instanceof ControlFile.Parsed parsed
                && parsed.data().system().equals(change.formerSystem());
    }

    /// @param source the data that takes over; null to leave the directory empty for a re-clone.
    private void replace(@Nullable Path source, String keepAs)
            throws IOException, InterruptedException {
        site.directory()
                .write(
                        PHASE,
                        String.join(
                                " ",
                                MOVING_OUT,
                                source == null ? NONE : String.valueOf(source.getFileName()),
                                keepAs));
        finishReplacement();
    }

    private void finishReplacement() throws IOException, InterruptedException {
        UpgradeDirectory directory = site.directory();
        String phase = directory.read(PHASE);
        if (phase == null) {
            return;
        }
        String[] fields = phase.split(" ", -1);
        Path source = fields[1].equals(NONE) ? null : directory.root().resolve(fields[1]);
        if (fields[0].equals(MOVING_OUT)) {
            markAndAwaitStop();
            directory.moveOut();
            if (source == null) {
                directory.moveOutMemberFiles();
            }
            directory.write(PHASE, String.join(" ", MOVING_IN, fields[1], fields[2]));
        }
        // Without the mark, everything was done, and the server may be running again.
        if (state().marked() == StateDirectory.Mark.UPGRADE) {
            moveIn(source, fields[2]);
        }
        directory.remove("ready");
        directory.remove(OPERATION);
        directory.remove(PHASE);
    }

    private void moveIn(@Nullable Path source, String keepAs) throws IOException {
        UpgradeDirectory directory = site.directory();
        if (Files.exists(directory.former()) && !keepAs.equals(NONE)) {
            directory.keepFormer(keepAs);
            LOG.info("The former data is kept in {}", directory.kept(keepAs));
        }
        directory.discard(directory.former());
        if (source == null) {
            Path wal = directory.data().resolve(DataEntries.WAL);
            if (Files.isSymbolicLink(wal)) {
                state().walDisk(wal.toRealPath());
            }
            DataFiles.wipe(directory.data());
            LOG.info("Emptied {}, so that this member is re-cloned", directory.data());
        } else if (Files.exists(source)) {
            directory.moveIn(source);
            directory.discard(source);
            LOG.info("Moved the data in {} to {}", source, directory.data());
        }
        // These records describe the WAL of the former data.
        state().owesWal(new TreeSet<>());
        state().noFollower();
        unmark();
    }

    private void unmark() throws IOException {
        state().unmark(StateDirectory.Mark.UPGRADE);
        site.context().server().inspectDirectory().run();
    }

    void markAndAwaitStop() throws IOException, InterruptedException {
        state().mark(StateDirectory.Mark.UPGRADE);
        new StoppedServer(site.context()).awaitMark(DataDirectory.Interrupted.UPGRADE);
    }
}
