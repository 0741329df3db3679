package io.tamada.postgres.files;

import io.tamada.core.postgres.DataDirectory;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.process.CleanEnvironment;
import io.tamada.platform.runtime.Deadline;
import io.tamada.platform.runtime.RequestThread;
import io.tamada.postgres.files.StateDirectory.Mark;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The state of the data directory. Background threads inspect it, and the HA loop reads the
/// result.
public final class DirectoryWatch {

    private static final Logger LOG = LoggerFactory.getLogger(DirectoryWatch.class);

    /// A running server writes its control file often, and no decision depends on those details.
    private static final Duration CONTROL_FILE_REST = Duration.ofSeconds(10);

    /// How long a failed inspection is tolerated while the server runs. A machine that stalls, or
    /// cannot start processes, usually recovers.
    private static final Duration FORGIVEN = Duration.ofSeconds(60);

    /// The timeout for callers that must continue without a fresh result.
    public static final Duration TIMEOUT = Duration.ofSeconds(5);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private static final Duration VERSION_TIMEOUT = Duration.ofMinutes(5);

    public enum Freshness {
        /// The control file is read again whenever it has changed.
        EXACT,
        /// The control file of a running server is read at intervals, and a failed inspection is
        /// tolerated for a while.
        RELAXED
    }

    private final InstanceSettings settings;
    private final StateDirectory state;
    private final ControlFile controlFile;
    private final RestoredBackup backup;
    private final Object inspecting = new Object();

    private volatile DataDirectory latest = new DataDirectory.Unusable("not inspected yet");
    private volatile boolean follower;
    private volatile boolean unconfirmedRestore;
    private volatile SortedMap<String, Integer> standbyMinimums = new TreeMap<>();
    private volatile @Nullable String checkpointSegment;
    private ControlFile.@Nullable ControlFileResult control;
    private @Nullable FileTime controlChanged;
    private long controlReadNanos;
    private volatile @Nullable Long unclearSinceNanos;
    private volatile BooleanSupplier answers = () -> false;
    private volatile BooleanSupplier serverRuns = () -> false;
    private final Duration forgiven;
    private final Duration controlFileRest;
    private volatile @Nullable Integer serverMajor;

    public DirectoryWatch(InstanceSettings settings, StateDirectory state) {
        this(settings, state, FORGIVEN, CONTROL_FILE_REST);
    }

    DirectoryWatch(
            InstanceSettings settings,
            StateDirectory state,
            Duration forgiven,
            Duration controlFileRest) {
        this.forgiven = forgiven;
        this.controlFileRest = controlFileRest;
        this.settings = settings;
        this.state = state;
        this.controlFile = new ControlFile(settings);
        this.backup =
                new RestoredBackup(
                        settings, new ConfiguredSettings(settings, state, "backup-look"));
    }

    /// @param server whether the server responds. While it does, a failed inspection does not mean
    ///     that its data is gone.
    public void trustWhile(BooleanSupplier server) {
        answers = server;
    }

    /// @param server whether a postmaster runs. The directory then stays usable when only the next
    ///     start would fail; [#whyNoStart] reports that.
    public void tolerateWhile(BooleanSupplier server) {
        serverRuns = server;
    }

    /// Returns why the binaries, or the owner or mode of the directory, prevent a start; null if
    /// they do not.
    public @Nullable String whyNoStart() throws IOException {
        String binaries = missingBinaries();
        if (binaries != null) {
            return binaries;
        }
        String foreign = foreignOwner(settings.dataDirectory());
        return foreign == null ? null : settings.dataDirectory() + " " + foreign;
    }

    public DataDirectory latest() {
        return latest;
    }

    /// Whether the directory is known to be a follower's.
    public boolean isFollower() {
        return follower;
    }

    /// The cached value of [StateDirectory#isUnconfirmedRestore].
    public boolean isUnconfirmedRestore() {
        return unconfirmedRestore;
    }

    /// The lowest parameter values that a standby may have, from the control file.
    public SortedMap<String, Integer> standbyMinimums() {
        return standbyMinimums;
    }

    /// The WAL file with the latest checkpoint of a server that was shut down cleanly.
    public @Nullable String checkpointSegment() {
        return checkpointSegment;
    }

    /// Like [#refresh], but keeps the last result if the disk does not respond in time.
    public void refreshWithTimeout(Freshness freshness, Duration timeout) {
        try {
            if (!RequestThread.start("directory-look", () -> refresh(freshness)).join(timeout)) {
                LOG.warn(
                        "The file system of {} has not responded for {} s",
                        settings.dataDirectory(),
                        timeout.toSeconds());
            }
        } catch (IOException refusal) {
            LOG.warn("{} was not inspected: {}", settings.dataDirectory(), refusal.getMessage());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Runs the first inspection after the agent has started. There is no earlier result to fall
    /// back on, and a running server must not be stopped because the machine stalls at this moment,
    /// so the inspection is retried for a while. Meanwhile, the guard of the agent's previous run
    /// enforces its deadline.
    ///
    /// @param runs whether a server is running.
    public void begin(BooleanSupplier runs, Duration timeout) {
        Deadline deadline = Deadline.after(timeout);
        refresh(Freshness.EXACT);
        while (unclearSinceNanos != null && !deadline.hasPassed() && runs.getAsBoolean()) {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            refresh(Freshness.EXACT);
        }
    }

    public DataDirectory refresh(Freshness freshness) {
        synchronized (inspecting) {
            try {
                latest = clear(inspect(freshness));
            } catch (UnclearException unclear) {
                latest = unclear(unclear.reason, freshness);
            } catch (IOException failure) {
                latest = unclear("cannot be read: " + failure, freshness);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
            return latest;
        }
    }

    private DataDirectory clear(DataDirectory seen) {
        unclearSinceNanos = null;
        return seen;
    }

    /// Returns the state to use after a failed inspection. While the server runs, that is the last
    /// result, for a limited time. A healthy primary is stopped only on confirmed facts.
    private DataDirectory unclear(String reason, Freshness freshness) {
        long now = System.nanoTime();
        Long since = unclearSinceNanos;
        if (since == null) {
            since = now;
            unclearSinceNanos = now;
            LOG.warn("{} {}", settings.dataDirectory(), reason);
        }
        boolean isForgiven =
                (freshness == Freshness.RELAXED || answers.getAsBoolean())
                        && latest instanceof DataDirectory.Ready
                        && now - since < forgiven.toNanos();
        return isForgiven ? latest : unusable(reason);
    }

    /// The directory exists, but its contents cannot be determined.
    private static final class UnclearException extends IOException {

        private static final long serialVersionUID = 1L;

        final String reason;

        UnclearException(String reason) {
            super(reason);
            this.reason = reason;
        }
    }

    private DataDirectory inspect(Freshness freshness) throws IOException, InterruptedException {
        follower = state.isFollower();
        unconfirmedRestore = state.isUnconfirmedRestore();
        Mark mark = state.marked();
        if (mark == Mark.CLONE && ReplacedDirectory.isBack(settings.dataDirectory(), state)) {
            LOG.warn(
                    "The old data directory has been moved back to {}; using it",
                    settings.dataDirectory());
            state.nothingAside();
            state.unmark(Mark.CLONE);
            mark = null;
        }
        if (mark == Mark.REWIND
                && !Files.exists(settings.dataDirectory(), LinkOption.NOFOLLOW_LINKS)) {
            // An operator has moved the directory away to force a re-clone, so no half-rewound data
            // is left. An empty directory may be a mount point that is not mounted yet.
            state.unmark(Mark.REWIND);
            mark = null;
        }
        if (!serverRuns.getAsBoolean() && settings.binaries().reselect()) {
            LOG.info("Using the PostgreSQL binaries in {}", settings.binaries().directory());
            serverMajor = null;
            control = null;
        }
        if (mark != null) {
            control = null;
            return new DataDirectory.Interrupted(
                    mark.operation(), mark == Mark.REWIND ? state.rewindOrigin() : null);
        }
        Path directory = settings.dataDirectory();
        boolean isServing = latest instanceof DataDirectory.Ready && serverRuns.getAsBoolean();
        String binaries = isServing ? null : missingBinaries();
        if (binaries != null) {
            return new DataDirectory.Unusable(binaries);
        }
        if (!Files.exists(directory, LinkOption.NOFOLLOW_LINKS)) {
            return new DataDirectory.Empty();
        }
        if (!Files.isDirectory(directory)) {
            return unusable("is not a directory: choose another postgresql.data_dir");
        }
        boolean isAccessible =
                Files.isReadable(directory)
                        && Files.isWritable(directory)
                        && Files.isExecutable(directory);
        String foreign = isServing && isAccessible ? null : foreignOwner(directory);
        if (foreign != null) {
            return unusable(foreign);
        }
        if (DurableFiles.isEmptyOrAbsent(directory)) {
            return new DataDirectory.Empty();
        }
        String version = DurableFiles.readOrNull(directory.resolve("PG_VERSION"));
        if (version == null) {
            return unusable(
                    "is not empty and is not a PostgreSQL data directory (it has no PG_VERSION):"
                            + " empty it, or choose another postgresql.data_dir");
        }
        String other = otherVersion(version.strip());
        if (other != null) {
            return unusable(other);
        }
        return ready(directory, freshness);
    }

    private DataDirectory ready(Path directory, Freshness freshness)
            throws IOException, InterruptedException {
        Path file = directory.resolve("global/pg_control");
        if (!Files.exists(file)) {
            return unusable(
                    "has no global/pg_control: restore the data directory from a backup, or"
                            + " re-clone this member");
        }
        FileTime changed = Files.getLastModifiedTime(file);
        boolean rested = System.nanoTime() - controlReadNanos > controlFileRest.toNanos();
        if (control == null
                || (!changed.equals(controlChanged) && (rested || freshness == Freshness.EXACT))) {
            controlReadNanos = System.nanoTime();
            control = controlFile.read();
            controlChanged = changed;
        }
        return switch (control) {
            case ControlFile.Unreadable(String reason) -> {
                control = null;
                throw new UnclearException(
                        "has a control file that cannot be read: "
                                + reason
                                + " (if it is damaged, restore the data directory from a backup, or move it away to re-clone this member)");
            }
            case ControlFile.Parsed(var data, var minimums, var segment) -> {
                standbyMinimums = minimums;
                checkpointSegment = segment;
                boolean knownHere =
                        state.knows(data.system(), settings.scope(), settings.memberName());
                yield new DataDirectory.Ready(
                        data,
                        Files.exists(directory.resolve("standby.signal")),
                        knownHere,
                        backup.inspect(knownHere),
                        state.bootstrapStage(directory));
            }
        };
    }

    private DataDirectory.Unusable unusable(String reason) {
        return new DataDirectory.Unusable(settings.dataDirectory() + " " + reason);
    }

    private @Nullable String missingBinaries() {
        for (String name : new String[] {"postgres", "pg_controldata", "initdb"}) {
            if (!Files.isExecutable(settings.binary(name))) {
                return settings.binary(name)
                        + " is missing or not executable: install the PostgreSQL"
                        + " server, or set postgresql.bin_dir to the directory of its"
                        + " binaries";
            }
        }
        return null;
    }

    /// Returns why the agent cannot manage the directory, or null if it can.
    public static @Nullable String foreignOwner(Path directory) throws IOException {
        Path real = directory.toRealPath();
        int owner = CleanEnvironment.owner(real);
        int user = CleanEnvironment.effectiveUser();
        if (owner != user) {
            return "belongs to user "
                    + Files.getOwner(real).getName()
                    + ", but the agent runs as user "
                    + System.getProperty("user.name")
                    + " (uid "
                    + user
                    + "): run the agent as the owner, or change the owner";
        }
        Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(real);
        if (!permissions.contains(PosixFilePermission.OWNER_READ)
                || !permissions.contains(PosixFilePermission.OWNER_WRITE)
                || !permissions.contains(PosixFilePermission.OWNER_EXECUTE)) {
            return "has permissions "
                    + PosixFilePermissions.toString(permissions)
                    + ", but PostgreSQL needs rwx------ or rwxr-x---: run chmod 0700 on"
                    + " the directory";
        }
        boolean tooOpen =
                permissions.contains(PosixFilePermission.GROUP_WRITE)
                        || permissions.contains(PosixFilePermission.OTHERS_READ)
                        || permissions.contains(PosixFilePermission.OTHERS_WRITE)
                        || permissions.contains(PosixFilePermission.OTHERS_EXECUTE);
        // The permissions of an empty directory are restricted before it is filled.
        if (tooOpen && !DurableFiles.isEmptyOrAbsent(directory)) {
            return "has permissions "
                    + PosixFilePermissions.toString(permissions)
                    + ", but PostgreSQL accepts only rwx------ or rwxr-x---: run chmod"
                    + " 0700 on the directory";
        }
        return null;
    }

    private @Nullable String otherVersion(String directoryMajor)
            throws IOException, InterruptedException {
        int major = serverMajor();
        if (major != 0 && !directoryMajor.equals(Integer.toString(major))) {
            return "was initialized by PostgreSQL "
                    + directoryMajor
                    + ", but "
                    + settings.binary("postgres")
                    + " is version "
                    + major
                    + ": set postgresql.bin_dir to the binaries of version "
                    + directoryMajor
                    + ", or upgrade the data with pg_upgrade";
        }
        return null;
    }

    /// The cached major version of the binaries; zero until it has been read.
    public int knownMajor() {
        Integer known = serverMajor;
        return known == null ? 0 : known;
    }

    /// The major version of the binaries, or zero if it cannot be determined.
    public int serverMajor() throws IOException, InterruptedException {
        synchronized (inspecting) {
            if (serverMajor == null) {
                Process process =
                        new ProcessBuilder(settings.binary("postgres").toString(), "--version")
                                .redirectErrorStream(true)
                                .start();
                process.getOutputStream().close();
                if (!process.waitFor(VERSION_TIMEOUT)) {
                    process.destroyForcibly();
                    return 0;
                }
                serverMajor =
                        major(
                                new String(
                                        process.getInputStream().readAllBytes(),
                                        java.nio.charset.StandardCharsets.UTF_8));
            }
            return serverMajor;
        }
    }

    /// From `postgres (PostgreSQL) 15.18 (Debian 15.18-0+deb12u1)` or `... 18beta1`.
    static int major(String versionLine) {
        int mark = versionLine.indexOf("(PostgreSQL) ");
        int from = mark + "(PostgreSQL) ".length();
        int to = from;
        while (mark >= 0
                && to < versionLine.length()
                && Character.isDigit(versionLine.charAt(to))) {
            to++;
        }
        return mark < 0 || to == from ? 0 : Integer.parseInt(versionLine.substring(from, to));
    }
}
