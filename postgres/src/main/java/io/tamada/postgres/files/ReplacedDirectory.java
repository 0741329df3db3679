package io.tamada.postgres.files;

import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.files.StateDirectory.Aside;
import io.tamada.postgres.files.StateDirectory.Mark;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What a new copy replaces. It is kept beside the copy until the copy streams: until then it may
/// be the better one.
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
        String reason = whyNotMoved(copyBytes);
        if (reason == null) {
            Path aside =
                    data.resolveSibling(
                            data.getFileName()
                                    + ".old-"
                                    + STAMP.format(LocalDateTime.now(ZoneOffset.UTC)));
            try {
                // What a rewind has left half done is not whole, wherever it is put.
                state.movedAside(new Aside(aside, state.marked() == null ? identity(data) : ""));
                Files.move(data, aside);
                DurableFiles.syncDirectory(Objects.requireNonNull(data.getParent()));
                LOG.warn("Moved {} to {}, where it stays until the new copy streams", data, aside);
                return;
            } catch (IOException mountPoint) {
                reason = mountPoint.toString();
                state.nothingAside();
            }
        }
        LOG.warn("Removing the contents of {}, which cannot be moved aside: {}", data, reason);
        state.mark(Mark.CLONE);
        DataFiles.wipe(data);
    }

    /// Whether an operator has put the old directory back in its place, as no leader came whose
    /// copy would have replaced it. It is whole, whatever the mark of the copy says.
    static boolean isBack(Path data, StateDirectory state) throws IOException {
        Aside aside = state.aside();
        return aside != null
                && !Files.exists(aside.path())
                && Files.exists(data.resolve("global").resolve("pg_control"))
                && identity(data).equals(aside.identity());
    }

    /// Before a copy: what is noted of a directory that is not there any more would make the copy
    /// look whole, where it is written into the same place.
    public void forgetLost() throws IOException {
        Aside aside = state.aside();
        if (aside != null && !Files.exists(aside.path())) {
            state.nothingAside();
        }
    }

    /// A moved directory keeps its number, and nobody else has that number and age.
    private static String identity(Path directory) throws IOException {
        BasicFileAttributes attributes = Files.readAttributes(directory, BasicFileAttributes.class);
        return attributes.fileKey() + " " + attributes.creationTime();
    }

    private @org.jspecify.annotations.Nullable String whyNotMoved(long copyBytes)
            throws IOException {
        Aside kept = state.aside();
        if (kept != null && Files.exists(kept.path())) {
            return "an older one is there still, "
                    + kept.path()
                    + ", and this one has never streamed";
        }
        if (Files.isSymbolicLink(data)
                || Files.isSymbolicLink(data.resolve("pg_wal"))
                || hasTablespaces()) {
            // The copy wants the places that the links lead to.
            return "parts of it are behind symbolic links";
        }
        long needed = Math.max(DurableFiles.size(data), copyBytes);
        long free = Files.getFileStore(data).getUsableSpace();
        return free - needed / 10 > needed
                ? null
                : "a second copy needs %d MB and a tenth, %d MB are free"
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

    /// The copy has found no room beside it, though it had seemed to fit: what would have been
    /// emptied at once, had that been known, goes now.
    public void discardForSpace() throws IOException {
        Aside aside = state.aside();
        if (aside != null) {
            LOG.warn("Removing {}: the new copy has found no room beside it", aside.path());
            DurableFiles.deleteTree(aside.path());
            state.nothingAside();
        }
    }

    /// The copy streams: what it has replaced is removed, in the background.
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
            LOG.info("Removed {}: the copy that replaced it streams", aside);
        } catch (IOException failure) {
            LOG.warn("{} cannot be removed: {}", aside, failure.toString());
        } finally {
            removing.set(false);
        }
    }
}
