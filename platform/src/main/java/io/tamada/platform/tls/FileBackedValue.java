package io.tamada.platform.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A value that is loaded from files that may be replaced while it is in use. The value is reloaded
/// shortly after the files change. While the files are unusable, the previous value stays in use.
public final class FileBackedValue<T> {

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    /// Reads the files.
    @FunctionalInterface
    public interface ValueLoader<T> {

        T make() throws TlsFileException;
    }

    private final List<@Nullable Path> files;
    private final ValueLoader<T> maker;
    private final Consumer<@Nullable TlsFileException> reloadListener;
    private List<String> seen;
    private T made;
    private long checkedAtNanos = System.nanoTime();

    /// @param reloadListener receives null after a successful reload, or the exception after a
    ///     failed one.
    /// @throws TlsFileException if the initial load fails.
    public FileBackedValue(
            List<@Nullable Path> files,
            ValueLoader<T> maker,
            Consumer<@Nullable TlsFileException> reloadListener)
            throws TlsFileException {
        this.files = files;
        this.maker = maker;
        this.reloadListener = reloadListener;
        seen = stamps(files);
        made = maker.make();
    }

    /// Returns the same instance as before, unless the value has been reloaded.
    public synchronized T current() {
        long now = System.nanoTime();
        if (now - checkedAtNanos >= CHECK_INTERVAL.toNanos()) {
            checkedAtNanos = now;
            List<String> stamps = stamps(files);
            if (!stamps.equals(seen)) {
                seen = stamps;
                try {
                    made = maker.make();
                    reloadListener.accept(null);
                } catch (TlsFileException unusable) {
                    reloadListener.accept(unusable);
                }
            }
        }
        return made;
    }

    /// Returns values that change whenever one of the files changes.
    public static List<String> stamps(List<@Nullable Path> files) {
        List<String> stamps = new ArrayList<>();
        for (Path file : files) {
            if (file != null) {
                try {
                    stamps.add(
                            Files.readAttributes(file, "unix:lastModifiedTime,size,ino")
                                    .toString());
                } catch (IOException absent) {
                    stamps.add("absent");
                }
            }
        }
        return stamps;
    }
}
