package io.tamada.rest.http;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/// The three files of the dashboard. `dashboard/` has their sources.
public enum PageFile {
    HTML("index.html", Answer.ContentType.HTML),
    SCRIPT("app.js", Answer.ContentType.SCRIPT),
    STYLE("app.css", Answer.ContentType.STYLE);

    /// The browser loads nothing from elsewhere, and runs no script that stands in a text.
    static final String POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src data:;"
                    + " base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    /// Read once: an event loop must not wait for a disk again and again.
    private static final Map<PageFile, Answer> READ = new ConcurrentHashMap<>();

    private final String file;
    private final Answer.ContentType type;

    PageFile(String file, Answer.ContentType type) {
        this.file = file;
        this.type = type;
    }

    Answer answer() {
        return READ.computeIfAbsent(this, PageFile::read);
    }

    private Answer read() {
        try (InputStream in =
                Objects.requireNonNull(PageFile.class.getResourceAsStream("/ui/" + file), file)) {
            return new Answer(200, type, in.readAllBytes(), null);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
