package io.tamada.features.imports.dump;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Reads a script of `pg_dump` line by line, and knows which lines begin inside a quoted text. The
/// rows of a `COPY` count as one line. Its memory does not depend on the script.
final class ScriptReader implements AutoCloseable {

    /// The longest `COPY` statement, with 1600 columns, fits into this.
    private static final int MAX_TEXT_BYTES = 256 << 10;

    private static final int MAX_TAG_LENGTH = 1000;

    /// @param text the beginning of the line, without its end; empty unless the line begins outside
    ///     of quotes and rows.
    /// @param end the offset after the line.
    /// @param lastNumber the number of the line, or of the last row.
    record ScriptLine(String text, long start, long end, long lastNumber) {}

    private enum Quote {
        NONE,
        COMMENT,
        STRING,
        IDENTIFIER,
        TAG,
        BODY
    }

    private final InputStream in;
    private final byte[] buffer = new byte[64 << 10];
    private final byte[] text = new byte[MAX_TEXT_BYTES];
    private int position;
    private int limit;
    private long offset;
    private long number;

    private Quote quote = Quote.NONE;
    private boolean areRowsNext;
    private boolean hasStandardStrings = true;
    private boolean hasEscapes;
    private boolean isEscaped;
    private int previous;

    /// The tag of a dollar quote, and the text since the latest dollar sign in its body.
    private final StringBuilder tag = new StringBuilder();
    private @Nullable StringBuilder closing;

    ScriptReader(Path script) throws IOException {
        this.in = Files.newInputStream(script);
    }

    private int read() throws IOException {
        if (position == limit) {
            position = 0;
            limit = Math.max(0, in.read(buffer));
            if (limit == 0) {
                return -1;
            }
        }
        offset++;
        return buffer[position++] & 0xff;
    }

    /// Returns null at the end of the script.
    @Nullable ScriptLine next() throws IOException {
        long start = offset;
        if (areRowsNext) {
            areRowsNext = false;
            skipRows();
            return new ScriptLine("", start, offset, number);
        }
        boolean isOutside = quote == Quote.NONE;
        int length = 0;
        for (int c = read(); c >= 0 && c != '\n'; c = read()) {
            if (length < text.length) {
                text[length++] = (byte) c;
            }
            if (isOutside && length == 1 && c == '\\') {
                quote = Quote.COMMENT;
            }
            advance(c);
        }
        boolean endsOutside = quote == Quote.NONE;
        advance('\n');
        number++;
        String line =
                new String(
                        text,
                        0,
                        length > 0 && text[length - 1] == '\r' ? length - 1 : length,
                        StandardCharsets.UTF_8);
        areRowsNext = endsOutside && line.endsWith(" FROM stdin;");
        hasStandardStrings &= !(isOutside && line.equals("SET standard_conforming_strings = off;"));
        return offset == start
                ? null
                : new ScriptLine(isOutside ? line : "", start, offset, number);
    }

    private void skipRows() throws IOException {
        // This counts the characters of the end marker with which the row has begun.
        int matched = 0;
        for (int c = read(); c >= 0; c = read()) {
            if (c == '\n') {
                number++;
                if (matched == 2) {
                    return;
                }
                matched = 0;
            } else if (matched >= 0 && c != '\r') {
                matched = matched < 2 && c == "\\.".charAt(matched) ? matched + 1 : -1;
            }
        }
    }

    private void advance(int c) {
        quote =
                switch (quote) {
                    case NONE -> opened(c);
                    case COMMENT -> c == '\n' ? Quote.NONE : quote;
                    case IDENTIFIER -> c == '"' ? Quote.NONE : quote;
                    case STRING -> {
                        boolean isEnd = c == '\'' && !isEscaped;
                        isEscaped = hasEscapes && c == '\\' && !isEscaped;
                        yield isEnd ? Quote.NONE : quote;
                    }
                    case TAG -> inTag(c);
                    case BODY -> inBody(c);
                };
        previous = c;
    }

    private Quote opened(int c) {
        if (c == '\'') {
            // A doubled quote continues the same string.
            hasEscapes = previous == '\'' ? hasEscapes : previous == 'E' || !hasStandardStrings;
            return Quote.STRING;
        } else if (c == '$' && !isWordCharacter(previous) && previous != '$') {
            tag.setLength(0);
            return Quote.TAG;
        }
        return c == '"'
                ? Quote.IDENTIFIER
                : c == '-' && previous == '-' ? Quote.COMMENT : Quote.NONE;
    }

    private Quote inTag(int c) {
        if (c == '$') {
            closing = null;
            return Quote.BODY;
        } else if (!isWordCharacter(c)
                || (tag.isEmpty() && Character.isDigit(c))
                || tag.length() > MAX_TAG_LENGTH) {
            return opened(c);
        }
        tag.append((char) c);
        return Quote.TAG;
    }

    private Quote inBody(int c) {
        if (c == '$') {
            if (closing != null && closing.compareTo(tag) == 0) {
                return Quote.NONE;
            }
            closing = new StringBuilder();
        } else if (closing != null && closing.length() <= tag.length()) {
            closing.append((char) c);
        }
        return Quote.BODY;
    }

    private static boolean isWordCharacter(int c) {
        return c >= 0x80 || c == '_' || Character.isLetterOrDigit(c);
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
