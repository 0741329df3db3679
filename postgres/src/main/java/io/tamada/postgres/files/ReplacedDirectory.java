package io.tamada.postgres.files;

import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.files.StateDirectory.Aside;
import io.tamada.postgres.files.StateDirectory.Mark;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The data directory that a re-clone replaces. It is kept until the new standby streams, because
/// until then it may be the better copy.
public final class ReplacedDirectory {

    private static final Logger LOG = LoggerFactory.getLogger(ReplacedDirectory.class);

    private static final DateTimeFormatter STAMP = DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss");

    private final Path data;
    private final StateDirectory state;
    private final AtomicBoolean removing = new AtomicBoolean();

    public ReplacedDirectory(InstanceSettings settings, StateDirectory state) {
        this.data = settings.dataDirectory();
        this.state = state;
    }

    /// Moves the directory aside while space permits, and empties it otherwise.
    ///
    /// @param copyBytes how large the copy is going to be; zero when that is not known.
    public void moveAsideOrWipe(long copyBytes) throws IOException {
        if (DurableFiles.isEmptyOrAbsent(data)) {
            return;
        }
        if (moveAside(copyBytes) == null) {
            state.mark(Mark.CLONE);
            DataFiles.wipe(data);
        }
    }

    /// Returns the new location of the directory, or null if it cannot be moved.
    public @Nullable Path moveAside(long copyBytes) throws IOException {
        String reason = whyNotMoved(copyBytes);
        if (reason == null) {
            Path aside = newLocation();
            try {
                // A half-rewound directory stays inconsistent, even if it is moved back.
                state.movedAside(new Aside(aside, state.marked() == null ? identity(data) : ""));
                Files.move(data, aside);
                DurableFiles.syncDirectory(Objects.requireNonNull(data.getParent()));
                LOG.warn(
                        "Moved {} to {}. It is kept there until the re-cloned standby is"
                                + " streaming",
                        data,
                        aside);
                return aside;
            } catch (IOException mountPoint) {
                reason = mountPoint.toString();
                state.nothingAside();
            }
        }
        LOG.warn("Removing the contents of {}, which cannot be moved aside: {}", data, reason);
        return null;
    }

    /// Keeps the WAL of a directory that a delta restore overwrites. With the repository, that WAL
    /// reproduces the old state. It is not kept if that would take a copy, or most of the space.
    public void moveWalAside() throws IOException {
        Path wal = data.resolve(DataEntries.WAL);
        if (state.aside() != null
                || !Files.isDirectory(wal, LinkOption.NOFOLLOW_LINKS)
                || DurableFiles.size(wal) > Files.getFileStore(wal).getUsableSpace()) {
            return;
        }
        Path aside = newLocation();
        state.movedAside(new Aside(aside, ""));
        try {
            Files.createDirectory(aside, DurableFiles.PRIVATE_DIRECTORY);
            DataEntries.move(DataEntries.WAL, data, aside);
            LOG.info(
                    "Moved {} to {}. It is kept there until the re-cloned standby is streaming",
                    wal,
                    aside);
        } catch (IOException mountPoint) {
            LOG.info("The old WAL is not kept: {}", mountPoint.toString());
            DurableFiles.deleteTree(aside);
            state.nothingAside();
        }
    }

    private Path newLocation() {
        return data.resolveSibling(
                data.getFileName() + ".old-" + STAMP.format(LocalDateTime.now(ZoneOffset.UTC)));
    }

    /// Whether an operator has moved the old directory back, for example because there was no
    /// leader to clone from. That directory is consistent, regardless of the clone mark.
    static boolean isBack(Path data, StateDirectory state) throws IOException {
        Aside aside = state.aside();
        return aside != null
                && !Files.exists(aside.path())
                && Files.exists(data.resolve("global").resolve("pg_control"))
                && identity(data).equals(aside.identity());
    }

    /// Must be called before a clone. A stale record of a moved directory would make an incomplete
    /// clone in the same location look consistent.
    public void forgetLost() throws IOException {
        Aside aside = state.aside();
        if (aside != null && !Files.exists(aside.path())) {
            state.nothingAside();
        }
    }

    /// A moved directory keeps its inode number, which is unique together with its creation time.
    private static String identity(Path directory) throws IOException {
        BasicFileAttributes attributes = Files.readAttributes(directory, BasicFileAttributes.class);
        return attributes.fileKey() + " " + attributes.creationTime();
    }

    private @Nullable String whyNotMoved(long copyBytes) throws IOException {
        Aside kept = state.aside();
        if (kept != null && Files.exists(kept.path())) {
            return "an earlier data directory is still kept in "
                    + kept.path()
                    + ", and the current one has never streamed";
        }
        if (Files.isSymbolicLink(data)
                || Files.isSymbolicLink(data.resolve("pg_wal"))
                || hasTablespaces()) {
            // The clone needs the directories that the links point to.
            return "the directory, its pg_wal or a tablespace is behind a symbolic link";
        }
        long needed = Math.max(DurableFiles.size(data), copyBytes);
        long free = Files.getFileStore(data).getUsableSpace();
        return free - needed / 10 > needed
                ? null
                : "a second copy needs %d MB plus 10%%, but only %d MB are free"
                        .formatted(needed >> 20, free >> 20);
    }

    private boolean hasTablespaces() throws IOException {
        Path tablespaces = data.resolve("pg_tblspc");
        if (!Files.isDirectory(tablespaces)) {
            return false;
        }
        try (DirectoryStream<Path> links = Files.newDirectoryStream(tablespaces)) {
            return links.iterator().hasNext();
        }
    }

    /// Whether an old directory has been moved aside, and is still kept.
    public boolean exists() throws IOException {
        return state.aside() != null;
    }

    /// Removes the old directory after the clone has run out of disk space. With a correct size
    /// estimate, the directory would have been emptied at the start.
    ///
    /// @return whether there was such a directory.
    public boolean discardForSpace() throws IOException {
        Aside aside = state.aside();
        if (aside != null) {
            LOG.warn(
                    "Removing the old data directory {}, because the re-clone ran out of disk"
                            + " space",
                    aside.path());
            DurableFiles.deleteTree(aside.path());
            state.nothingAside();
        }
        return aside != null;
    }

    /// Removes the old directory in the background, once the new standby streams.
    public void discard() throws IOException {
        Aside aside = state.aside();
        if (aside == null || !removing.compareAndSet(false, true)) {
            return;
        }
        Thread.ofPlatform().name("old-data-directory").daemon().start(() -> remove(aside.path()));
    }

    private void remove(Path aside) {
        try {
            DurableFiles.deleteTree(aside);
            state.nothingAside();
            LOG.info(
                    "Removed the old data directory {}, because the re-cloned standby is"
                            + " streaming",
                    aside);
        } catch (IOException failure) {
            LOG.warn("{} cannot be removed: {}", aside, failure.toString());
        } finally {
            removing.set(false);
        }
    }
}
