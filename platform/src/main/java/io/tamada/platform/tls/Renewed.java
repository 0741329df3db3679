package io.tamada.platform.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Something made from files that may be renewed on disk while it is in use. It is made anew a
/// moment after they have changed; while they cannot be used, that of before stays in use.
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

    /// @param news is told that it was made anew (null), or why it could not be.
    /// @throws TlsFileException when a file cannot be used at the beginning.
    public Renewed(
            List<@Nullable Path> files, Maker<T> maker, Consumer<@Nullable TlsFileException> news)
            throws TlsFileException {
        this.files = files;
        this.maker = maker;
        this.news = news;
        seen = stamps(files);
        made = maker.make();
    }

    /// The same one as before unless it was made anew.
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

    /// Other texts than before when one of the files is another.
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
