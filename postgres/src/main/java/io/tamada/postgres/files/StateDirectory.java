package io.tamada.postgres.files;

import static java.util.stream.Collectors.joining;

import io.tamada.core.cluster.SystemIdentifier;
import io.tamada.core.member.MemberName;
import io.tamada.core.postgres.DataDirectory.BootstrapStage;
import io.tamada.core.wal.Timeline;
import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.settings.PostgresBinDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.SortedSet;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The agent's own records about a data directory, kept beside it: base backups and rewinds copy
/// what is inside, and a copied record would speak for another member.
public final class StateDirectory {

    /// An operation that leaves the data directory unusable until it has ended.
    public enum Mark {
        INITDB,
        CLONE,
        REWIND,
        RESTORE,
        UPGRADE;

        String operation() {
            return name().toLowerCase(java.util.Locale.ROOT);
        }
    }

    private static final String UNFINISHED = "This operation on the data directory has not ended.";
    private static final String CHANGED =
            "This operation on the data directory has changed files and has not ended.";

    private static final Pattern REWIND_ORIGIN = Pattern.compile("(?m)^origin=([1-9]\\d{0,8})$");

    private final Path directory;

    public StateDirectory(Path directory) {
        this.directory = directory;
    }

    /// A place for small files that are there for a moment.
    public Path scratch() throws IOException {
        create();
        return directory;
    }

    public void create() throws IOException {
        if (Files.isDirectory(directory)) {
            return;
        }
        Files.createDirectories(directory, DurableFiles.PRIVATE_DIRECTORY);
    }

    /// The id of this installation, made once.
    public String identity() throws IOException {
        Path file = directory.resolve("identity");
        String known = DurableFiles.readOrNull(file);
        if (known != null && !known.isBlank()) {
            return known.strip();
        }
        String fresh = UUID.randomUUID().toString();
        DurableFiles.replace(file, fresh + "\n");
        return fresh;
    }

    /// Notes that this member has been a proven part of its cluster with this very instance.
    public void remember(SystemIdentifier system, String scope, MemberName member)
            throws IOException {
        DurableFiles.replace(membership(), membershipText(system, scope, member));
    }

    boolean knows(SystemIdentifier system, String scope, MemberName member) throws IOException {
        return membershipText(system, scope, member).equals(DurableFiles.readOrNull(membership()));
    }

    public void forget() throws IOException {
        DurableFiles.remove(membership());
    }

    private Path membership() {
        return directory.resolve("member");
    }

    private static String membershipText(SystemIdentifier system, String scope, MemberName member) {
        return "system=" + system + "\nscope=" + scope + "\nmember=" + member + "\n";
    }

    public void mark(Mark mark) throws IOException {
        // First, so that there is no moment without any.
        DurableFiles.replace(markFile(mark), UNFINISHED + "\n");
        for (Mark other : Mark.values()) {
            if (other != mark) {
                DurableFiles.remove(markFile(other));
            }
        }
    }

    /// A rewind to this timeline begins.
    ///
    /// @param origin the timeline that the data had before the first attempt; null if not known.
    /// @param hasChangedFiles whether one before it has changed files and has not ended. If that
    ///     was one to another timeline, none is named from now on.
    public void markRewind(@Nullable Timeline origin, Timeline timeline, boolean hasChangedFiles)
            throws IOException {
        boolean mixed = hasChangedFiles && !isRewindTo(timeline);
        DurableFiles.replace(
                markFile(Mark.REWIND),
                (hasChangedFiles ? CHANGED : UNFINISHED)
                        + (mixed ? "\n" : "\ntimeline=" + timeline + "\n")
                        + (origin == null ? "" : "origin=" + origin + "\n")
                        + boot());
    }

    /// Returns the timeline that the data had before the rewind that is marked, if it is recorded.
    public @Nullable Timeline rewindOrigin() throws IOException {
        String text = DurableFiles.readOrNull(markFile(Mark.REWIND));
        Matcher origin = REWIND_ORIGIN.matcher(text == null ? "" : text);
        return origin.find() ? new Timeline(Integer.parseInt(origin.group(1))) : null;
    }

    /// What tells whether the machine has been rebooted since, and has lost what was not on
    /// the disk.
    private static String boot() throws IOException {
        return "boot=" + DurableFiles.readOrNull(Path.of("/proc/sys/kernel/random/boot_id"));
    }

    /// Whether the rewind that is marked began after the latest start of the machine.
    public boolean isRewindOfThisBoot() throws IOException {
        String text = DurableFiles.readOrNull(markFile(Mark.REWIND));
        return text != null && text.endsWith(boot());
    }

    public boolean isMarkedChanged() throws IOException {
        String text = DurableFiles.readOrNull(markFile(Mark.REWIND));
        return text != null && text.startsWith(CHANGED);
    }

    /// Whether the rewind that is marked was one to this timeline.
    public boolean isRewindTo(Timeline timeline) throws IOException {
        String text = DurableFiles.readOrNull(markFile(Mark.REWIND));
        return text != null && text.lines().anyMatch(("timeline=" + timeline)::equals);
    }

    public void unmark(Mark mark) throws IOException {
        DurableFiles.remove(markFile(mark));
    }

    public @Nullable Mark marked() {
        for (Mark mark : Mark.values()) {
            if (Files.exists(markFile(mark))) {
                return mark;
            }
        }
        return null;
    }

    /// When the operation that is marked began.
    public Instant markedAt(Mark mark) throws IOException {
        return Files.getLastModifiedTime(markFile(mark)).toInstant();
    }

    public Path markFile(Mark mark) {
        return directory.resolve(mark.operation() + ".unfinished");
    }

    /// Whether our own initdb has ended, but not yet what belongs to it: roles and hooks.
    public boolean isBootstrapPending() {
        return Files.exists(bootstrapFile());
    }

    BootstrapStage bootstrapStage(Path data) {
        if (!isBootstrapPending()) {
            return BootstrapStage.DONE;
        }
        return isUnused(data) ? BootstrapStage.UNUSED : BootstrapStage.PENDING;
    }

    /// Returns whether a new instance comes from initdb rather than from `bootstrap.method`, and
    /// has not run except as a standby. Every postmaster leaves `postmaster.opts` behind.
    private boolean isUnused(Path data) {
        return !Files.exists(directory.resolve("restored"))
                && (!Files.exists(data.resolve("postmaster.opts"))
                        || (Files.exists(onlyStandbyFile())
                                && Files.exists(data.resolve("standby.signal"))));
    }

    /// Must be called before each start, and before `standby.signal` is changed for it. A new
    /// instance has no user data until it has been a primary.
    public void beforeStart(Path data, boolean asStandby) throws IOException {
        if (asStandby && bootstrapStage(data) == BootstrapStage.UNUSED) {
            DurableFiles.replace(
                    onlyStandbyFile(), "The new instance has run only as a standby.\n");
        } else {
            DurableFiles.remove(onlyStandbyFile());
        }
    }

    private Path onlyStandbyFile() {
        return directory.resolve("bootstrap.standby");
    }

    /// Whether what is in the data directory was made by this agent and never used: a copy or a
    /// bootstrap that was broken off, or overtaken by another member's.
    public boolean hasOwnRemains(Path data) {
        Mark mark = marked();
        return mark == Mark.CLONE
                || mark == Mark.INITDB
                || bootstrapStage(data) == BootstrapStage.UNUSED;
    }

    public void bootstrapPending() throws IOException {
        DurableFiles.replace(bootstrapFile(), "Roles and hooks of the bootstrap have not run.\n");
    }

    public void bootstrapDone() throws IOException {
        DurableFiles.remove(onlyStandbyFile());
        DurableFiles.remove(directory.resolve("restored"));
        DurableFiles.remove(bootstrapFile());
    }

    /// Whether the next start is the first one of a restored backup, which recovers and becomes a
    /// primary when that has ended.
    public boolean isRestored() {
        return Files.exists(restoredFile());
    }

    public void restored() throws IOException {
        DurableFiles.replace(restoredFile(), "What was restored has not yet recovered.\n");
    }

    public void recovered() throws IOException {
        DurableFiles.remove(restoredFile());
    }

    private Path restoredFile() {
        return directory.resolve("restored.pending");
    }

    /// Whether the superuser's password in a restored backup may be another than ours.
    public boolean isForeignPassword() {
        return isBootstrapPending() && Files.exists(directory.resolve("restored"));
    }

    public void foreignPassword() throws IOException {
        DurableFiles.replace(
                directory.resolve("restored"), "Made by the command of bootstrap.method.\n");
    }

    private Path bootstrapFile() {
        return directory.resolve("bootstrap.pending");
    }

    /// Whether this directory is known to be a follower's: since it was copied, was rewound or last
    /// streamed, no server was a primary on it. The control file forgets that as soon as the
    /// server has run as a standby once.
    public boolean isFollower() {
        return Files.exists(followerFile());
    }

    public void follower() throws IOException {
        DurableFiles.replace(
                followerFile(), "No server was a primary here since it last followed another.\n");
    }

    /// Must be called before a server may become a primary here.
    public void noFollower() throws IOException {
        DurableFiles.remove(followerFile());
    }

    private Path followerFile() {
        return directory.resolve("follower");
    }

    /// The run of the server that was last asked to leave recovery; empty when none was.
    public String promotionAsked() throws IOException {
        String run = DurableFiles.readOrNull(directory.resolve("promotion"));
        return run == null ? "" : run.strip();
    }

    public void promotionAsked(String run) throws IOException {
        DurableFiles.replace(directory.resolve("promotion"), run + "\n");
    }

    /// A data directory that was moved to make room for a clone.
    ///
    /// @param identity what it is known by; empty when that was not noted.
    record Aside(Path path, String identity) {}

    /// What was moved last, or null.
    @Nullable Aside aside() throws IOException {
        String text = DurableFiles.readOrNull(directory.resolve("moved-aside"));
        if (text == null || text.isBlank()) {
            return null;
        }
        List<String> lines = text.lines().toList();
        return new Aside(Path.of(lines.getFirst()), lines.size() < 2 ? "" : lines.get(1));
    }

    void movedAside(Aside aside) throws IOException {
        DurableFiles.replace(
                directory.resolve("moved-aside"), aside.path() + "\n" + aside.identity() + "\n");
    }

    void nothingAside() throws IOException {
        DurableFiles.remove(directory.resolve("moved-aside"));
    }

    /// The places of the tablespaces of a base backup that has not ended.
    public List<Path> copiedTablespaces() throws IOException {
        String text = DurableFiles.readOrNull(directory.resolve("tablespaces"));
        return text == null ? List.of() : text.lines().map(Path::of).toList();
    }

    public void copiesTablespaces(List<Path> places) throws IOException {
        Path file = directory.resolve("tablespaces");
        if (places.isEmpty()) {
            DurableFiles.remove(file);
        } else {
            DurableFiles.replace(
                    file, places.stream().map(place -> place + "\n").collect(joining()));
        }
    }

    /// An attempt to clone from the backup repository, after which the member has not streamed yet.
    ///
    /// @param number counts the attempts from 1. An interrupted attempt is resumed by the next.
    /// @param firstSegment the WAL segment that the label of the backup names.
    public record RestoreAttempt(int number, String firstSegment) {

        private static final int LIMIT = 3;

        /// Whether the next clone uses pg_basebackup.
        public boolean isLast() {
            return number >= LIMIT;
        }
    }

    public @Nullable RestoreAttempt restoreAttempt() throws IOException {
        String text = DurableFiles.readOrNull(restoreAttemptFile());
        return text == null || !text.matches("\\d \\w+\n")
                ? null
                : new RestoreAttempt(text.charAt(0) - '0', text.substring(2).strip());
    }

    public void restoreAttempt(@Nullable RestoreAttempt attempt) throws IOException {
        if (attempt == null) {
            DurableFiles.remove(restoreAttemptFile());
        } else {
            DurableFiles.replace(
                    restoreAttemptFile(), attempt.number() + " " + attempt.firstSegment() + "\n");
        }
    }

    /// Rules out another clone from the repository until this member has streamed.
    public void endRestoreAttempts() throws IOException {
        RestoreAttempt attempt = restoreAttempt();
        if (attempt != null) {
            restoreAttempt(new RestoreAttempt(RestoreAttempt.LIMIT, attempt.firstSegment()));
        }
    }

    private Path restoreAttemptFile() {
        return directory.resolve("restore-attempt");
    }

    /// Whether the data directory was cloned from the backup repository, and has not streamed yet.
    public boolean isUnconfirmedRestore() {
        return Files.exists(unconfirmedRestoreFile());
    }

    public void unconfirmedRestore(boolean isUnconfirmed) throws IOException {
        if (isUnconfirmed) {
            DurableFiles.replace(unconfirmedRestoreFile(), "This clone has not streamed yet.\n");
        } else {
            DurableFiles.remove(unconfirmedRestoreFile());
        }
    }

    private Path unconfirmedRestoreFile() {
        return directory.resolve("restore.unconfirmed");
    }

    /// The speed of the last large base backup in bytes per second; zero if there was none.
    public long copyRate() throws IOException {
        String text = DurableFiles.readOrNull(directory.resolve("copy-rate"));
        return text != null && text.matches("\\d{1,18}\n") ? Long.parseLong(text.strip()) : 0;
    }

    public void copyRate(long bytesPerSecond) throws IOException {
        DurableFiles.replace(directory.resolve("copy-rate"), bytesPerSecond + "\n");
    }

    /// The disk for WAL of a directory that was emptied for a copy; null when there was none.
    public @Nullable Path walDisk() throws IOException {
        String text = DurableFiles.readOrNull(directory.resolve("wal-disk"));
        return text == null || text.isBlank() ? null : Path.of(text.strip());
    }

    public void walDisk(@Nullable Path place) throws IOException {
        Path file = directory.resolve("wal-disk");
        if (place == null) {
            DurableFiles.remove(file);
        } else {
            DurableFiles.replace(file, place + "\n");
        }
    }

    /// The segments of WAL that a former primary has yet to archive.
    public List<String> owedWal() throws IOException {
        String text = DurableFiles.readOrNull(owedFile());
        return text == null ? List.of() : text.lines().toList();
    }

    public boolean owesWal() {
        return Files.exists(owedFile());
    }

    public void owesWal(SortedSet<String> segments) throws IOException {
        if (segments.isEmpty()) {
            DurableFiles.remove(owedFile());
        } else {
            DurableFiles.replace(owedFile(), String.join("\n", segments) + "\n");
        }
    }

    private Path owedFile() {
        return directory.resolve("owed-wal");
    }

    /// Records the major version to which an upgrade or a rollback has changed the cluster.
    public void clusterMajor(int major) throws IOException {
        DurableFiles.replace(directory.resolve(PostgresBinDirectory.VERSION_FILE), major + "\n");
    }

    /// What the server prints before its own logging begins.
    public Path serverLog() {
        return directory.resolve("postgres.log");
    }

    /// What the latest run of a tool has printed.
    public Path toolLog(String tool) {
        return directory.resolve(tool + ".log");
    }

    /// The passfile for our own tools, with every role.
    public Path passfile() {
        return directory.resolve("pgpass");
    }

    public Path temporary(String name) {
        return directory.resolve(name);
    }
}
