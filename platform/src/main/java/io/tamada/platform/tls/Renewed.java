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
public final class Renewed<T> {

    private static final Duration LOOKED_AT_EVERY = Duration.ofSeconds(1);

    /// Reads the files.
    @FunctionalInterface
    public interface Maker<T> {

        T make() throws TlsFileException;
    }

    private final List<@Nullable Path> files;
    private final Maker<T> maker;
    private final Consumer<@Nullable TlsFileException> news;
    private List<String> seen;
    private T made;
    private long lookedAtNanos = System.nanoTime();

    /// @param news receives null after a successful reload, or the exception after a failed one.
    /// @throws TlsFileException if the initial load fails.
    public Renewed(
            List<@Nullable Path> files, Maker<T> maker, Consumer<@Nullable TlsFileException> news)
            throws TlsFileException {
        this.files = files;
        this.maker = maker;
        this.news = news;
        seen = stamps(files);
        made = maker.make();
    }

    /// Returns the same instance as before, unless the value has been reloaded.
    public synchronized T current() {
        long now = System.nanoTime();
        if (now - lookedAtNanos >= LOOKED_AT_EVERY.toNanos()) {
            lookedAtNanos = now;
            List<String> stamps = stamps(files);
            if (!stamps.equals(seen)) {
                seen = stamps;
                try {
                    made = maker.make();
                    news.accept(null);
                } catch (TlsFileException unusable) {
                    news.accept(unusable);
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
