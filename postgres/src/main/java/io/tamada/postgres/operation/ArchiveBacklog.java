package io.tamada.postgres.operation;

import io.tamada.platform.os.PosixKill;
import io.tamada.platform.process.CleanEnvironment;
import io.tamada.platform.process.Tool;
import io.tamada.platform.runtime.Deadline;
import io.tamada.postgres.config.ManagedArchiveCommand;
import io.tamada.postgres.files.ConfiguredSettings;
import io.tamada.postgres.files.StateDirectory;
import io.tamada.postgres.server.InstanceParts;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// WAL that a former primary had not archived when it stopped. A standby archives nothing, the new
/// primary treats received WAL as archived, and a rewind may remove the files. The archive would
/// have a permanent gap.
public final class ArchiveBacklog {

    private static final Logger LOG = LoggerFactory.getLogger(ArchiveBacklog.class);

    /// Segments, backup history files and timeline history files.
    private static final Pattern READY =
            Pattern.compile(
                    "([0-9A-F]{24}(?:\\.partial|\\.[0-9A-F]{8}\\.backup)?|[0-9A-F]{8}\\.history)\\.ready");

    private static final Pattern PLACEHOLDER = Pattern.compile("%([%fp])");

    private static final int FIRST_WITH_ARCHIVE_LIBRARY = 15;
    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(15);

    /// The exit code of a process that SIGKILL has terminated.
    private static final int KILLED = 128 + PosixKill.SIGKILL;

    /// This is shorter than the time after which a task counts as stalled.
    static final Duration SEGMENT_TIMEOUT = Duration.ofMinutes(2);

    /// How long the whole backlog may delay a rewind if Tamada manages the archive. Commits in
    /// strict synchronous mode may be waiting for this member, and the new leader archives all WAL
    /// that it has received.
    private static final Duration MANAGED_BACKLOG_TIMEOUT = Duration.ofSeconds(10);

    /// Returns the major version of the server.
    private interface MajorVersionSource {
        int get() throws IOException, InterruptedException;
    }

    /// Waits for the user's command.
    interface CommandWaiter {
        Tool.ToolResult finish(Tool started) throws IOException, InterruptedException;
    }

    private final InstanceSettings settings;
    private final StateDirectory state;
    private final MajorVersionSource version;
    private final Path data;
    private final String log;

    /// @param log a name that is unique to the caller, because two callers may run concurrently.
    public ArchiveBacklog(InstanceParts instance, String log) {
        this(instance.settings(), instance.state(), () -> instance.directory().serverMajor(), log);
    }

    /// @param major the version of the data.
    public ArchiveBacklog(InstanceSettings settings, int major, String log) {
        this(settings, new StateDirectory(settings.stateDirectory()), () -> major, log);
    }

    private ArchiveBacklog(
            InstanceSettings settings,
            StateDirectory state,
            MajorVersionSource version,
            String log) {
        this.settings = settings;
        this.state = state;
        this.version = version;
        this.data = settings.dataDirectory();
        this.log = log;
    }

    /// Archives everything that a stopped primary has left.
    ///
    /// @param timeout applies to all files together.
    /// @throws IOException if the server has an archive, and a file is not in it afterward.
    public void archiveAll(Duration timeout) throws IOException, InterruptedException {
        Deadline deadline = Deadline.after(timeout);
        SortedSet<String> segments = ready();
        if (segments.isEmpty() || configured().of("archive_mode").equals("off")) {
            return;
        } else if (usesLibrary()) {
            throw new IOException("archive_library has not archived " + segments.first());
        }
        String command = configured().of("archive_command");
        if (ManagedArchiveCommand.isNone(command)) {
            return;
        }
        for (String segment : segments) {
            String failure = archive(command, segment, tool -> await(tool, deadline.remaining()));
            if (failure != null) {
                throw new IOException(failure);
            }
        }
    }

    /// Waits for the command, and kills it at the timeout.
    static Tool.ToolResult await(Tool started, Duration timeout)
            throws IOException, InterruptedException {
        try {
            var _ = started.await(timeout);
        } finally {
            started.kill();
        }
        if (!started.await(KILL_TIMEOUT)) {
            throw new IOException("archive_command (pid " + started.pid() + ") cannot be killed");
        }
        return started.result();
    }

    /// Archives the backlog before a rewind. It stops at the first failure, so that the member can
    /// still rejoin.
    public void archive(RunningTask operation) throws IOException, InterruptedException {
        SortedSet<String> segments = ready();
        String command = segments.isEmpty() ? null : command("on", "always");
        if (command == null) {
            warnIfLeftByLibrary(segments);
            return;
        }
        boolean isManaged =
                command.equals(
                        ManagedArchiveCommand.resolve(
                                ManagedArchiveCommand.ARCHIVE, settings.stateDirectory()));
        Deadline deadline = Deadline.after(MANAGED_BACKLOG_TIMEOUT);
        for (String segment : segments) {
            if (operation.isCancelled()) {
                return;
            }
            operation.progress("archiving " + segment);
            Duration timeout = isManaged ? deadline.remaining() : SEGMENT_TIMEOUT;
            String failure =
                    timeout.isNegative()
                            ? "the repository is too slow"
                            : archive(command, segment, tool -> operation.finish(tool, timeout));
            if (failure != null) {
                LOG.warn(
                        "{} of {} WAL files that the former primary left remain unarchived; {}",
                        segments.tailSet(segment).size(),
                        segments.size(),
                        failure);
                return;
            }
        }
        LOG.info("Archived {} WAL files that the former primary had left", segments.size());
    }

    /// @return why archiving failed, or null if it succeeded.
    @Nullable String archive(String command, String segment, CommandWaiter waiting)
            throws IOException, InterruptedException {
        Tool.ToolResult result =
                waiting.finish(
                        Tool.start(
                                List.of("/bin/sh", "-c", of(command, segment)),
                                CleanEnvironment.forServer(),
                                data,
                                state.toolLog(log)));
        if (!result.succeeded()) {
            return result.exitCode() == KILLED
                    ? "archive_command for %s has not finished in time, or was killed"
                            .formatted(segment)
                    : "archive_command has failed for %s: %s"
                            .formatted(segment, result.lastLines());
        }
        Path ready = status().resolve(segment + ".ready");
        if (Files.exists(ready)) {
            Files.move(
                    ready,
                    status().resolve(segment + ".done"),
                    StandardCopyOption.ATOMIC_MOVE,
                    StandardCopyOption.REPLACE_EXISTING);
        }
        return null;
    }

    private Path status() {
        return data.resolve("pg_wal/archive_status");
    }

    boolean exists(String segment) {
        return Files.exists(data.resolve("pg_wal").resolve(segment));
    }

    /// What PostgreSQL has marked to be archived, the oldest first.
    SortedSet<String> ready() throws IOException {
        SortedSet<String> segments = new TreeSet<>();
        if (!Files.isDirectory(status())) {
            return segments;
        }
        try (DirectoryStream<Path> files = Files.newDirectoryStream(status())) {
            for (Path file : files) {
                Matcher name = READY.matcher(file.getFileName().toString());
                if (name.matches() && exists(name.group(1))) {
                    segments.add(name.group(1));
                }
            }
        }
        return segments;
    }

    /// The user's command; null if there is none, or if `archive_library` overrides it.
    ///
    /// @param modes the values of `archive_mode` in which the command applies.
    @Nullable String command(String... modes) throws InterruptedException {
        ConfiguredSettings configured = configured();
        try {
            if (!List.of(modes).contains(configured.of("archive_mode"))) {
                return null;
            }
            String command = configured.of("archive_command");
            boolean isAbsent = command.isBlank() || command.equals(ManagedArchiveCommand.NONE);
            return isAbsent || usesLibrary() ? null : command;
        } catch (IOException unreadable) {
            LOG.warn("{}", unreadable.getMessage());
            return null;
        }
    }

    /// Whether the server archives through `archive_library`, which the agent cannot call.
    private boolean usesLibrary() throws IOException, InterruptedException {
        return version.get() >= FIRST_WITH_ARCHIVE_LIBRARY
                && !configured().of("archive_library").isEmpty();
    }

    /// Names the files that a former primary will not archive as a standby, because its
    /// `archive_library` runs only on a primary.
    void warnIfLeftByLibrary(SortedSet<String> files) throws InterruptedException {
        try {
            if (!files.isEmpty() && usesLibrary() && configured().of("archive_mode").equals("on")) {
                LOG.warn(
                        "{} WAL files from {} to {} are not archived, and the agent cannot call"
                                + " archive_library. Copy them from pg_wal to the archive before"
                                + " the standby removes them, or take a new base backup",
                        files.size(),
                        files.first(),
                        files.last());
            }
        } catch (IOException unreadable) {
            LOG.warn("{}", unreadable.getMessage());
        }
    }

    private ConfiguredSettings configured() {
        return new ConfiguredSettings(settings, state, log);
    }

    /// Substitutes placeholders as PostgreSQL does (manual, section "Setting Up WAL Archiving").
    static String of(String command, String segment) {
        return PLACEHOLDER
                .matcher(command)
                .replaceAll(found ->
                        Matcher.quoteReplacement(
                                switch (found.group(1)) {
                                    case "f" -> segment;
                                    case "p" -> "pg_wal/" + segment;
                                    default -> "%";
                                }));
    }
}
