package io.tamada.features.imports.dump;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Splits a script as `psql` does: into statements, meta-commands, comments, and the rows of a
/// `COPY`. Its memory does not depend on the script.
final class ScriptReader implements AutoCloseable {

    /// The longest `COPY` statement, with 1600 columns, fits into this.
    private static final int MAX_TEXT_BYTES = 256 << 10;

    private static final int MAX_TAG_LENGTH = 1000;

    private static final Pattern COPY = Pattern.compile("(?is)COPY\\s.*\\bFROM\\s+stdin\\b.*");

    enum PieceKind {
        STATEMENT,
        META_COMMAND,
        COMMENT,
        ROWS
    }

    /// @param text the beginning of the piece, without the comments in a statement; empty for rows.
    /// @param start the offset after the previous piece.
    /// @param end the offset after this piece.
    /// @param firstLine the number of the line in which the text begins.
    /// @param lineEnds the number of line ends between the two offsets.
    record ScriptPiece(
            PieceKind kind,
            String text,
            long start,
            long end,
            long firstLine,
            long lastLine,
            long lineEnds) {}

    private enum Quote {
        NONE,
        COMMENT,
        BLOCK_COMMENT,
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
    private long line = 1;
    private long startLine;
    private int length;
    private int comments;
    private boolean isTruncated;
    private boolean hasWindowsLines;

    private Quote quote = Quote.NONE;
    private boolean areRowsNext;
    private boolean hasStandardStrings = true;
    private boolean hasEscapes;
    private boolean isEscaped;
    private boolean isEscapePrefix;
    private int previous;

    /// The tag of a dollar quote, and the text since the latest dollar sign in its body.
    private final StringBuilder tag = new StringBuilder();

    private @Nullable StringBuilder closing;

    ScriptReader(Path script) throws IOException {
        this.in = Files.newInputStream(script);
    }

    private int peek() throws IOException {
        if (position == limit) {
            position = 0;
            limit = Math.max(0, in.read(buffer));
        }
        return limit == 0 ? -1 : buffer[position] & 0xff;
    }

    private int read() throws IOException {
        int c = peek();
        if (c >= 0) {
            position++;
            offset++;
            line += c == '\n' ? 1 : 0;
        }
        return c;
    }

    /// Whether the script has ended inside of quotes or rows.
    boolean isTruncated() {
        return isTruncated;
    }

    /// Whether a carriage return has appeared outside of quotes and rows.
    boolean hasWindowsLines() {
        return hasWindowsLines;
    }

    /// Returns null at the end of the script.
    @Nullable ScriptPiece next() throws IOException {
        long start = offset;
        long first = line;
        startLine = line;
        length = 0;
        if (areRowsNext) {
            areRowsNext = false;
            skipRows();
            return new ScriptPiece(
                    PieceKind.ROWS, "", start, offset, first, line - 1, line - startLine);
        }
        int parentheses = 0;
        for (int c = peek(); c >= 0; c = peek()) {
            boolean isOutside = quote == Quote.NONE;
            if (isOutside && c == '\\' && length > 0 && previous == '\n') {
                return statement(start, first);
            }
            first = length == 0 ? line : first;
            var _ = read();
            hasWindowsLines |= isOutside && c == '\r';
            if (isOutside && length == 0 && (c == '\\' || (c == '-' && peek() == '-'))) {
                return restOfLine(c, start);
            }
            boolean wasComment = isInComment();
            advance(c);
            if (!wasComment || c == '\n') {
                keep(isInComment() ? ' ' : c);
            }
            if (quote == Quote.NONE && !wasComment) {
                parentheses = Math.max(0, parentheses + (c == '(' ? 1 : c == ')' ? -1 : 0));
                if (c == ';' && parentheses == 0) {
                    return statement(start, first);
                }
            }
        }
        isTruncated |= quote != Quote.NONE && quote != Quote.COMMENT;
        return length == 0 ? null : statement(start, first);
    }

    private boolean isInComment() {
        return quote == Quote.COMMENT || quote == Quote.BLOCK_COMMENT;
    }

    private void keep(int c) {
        if (length < text.length && (length > 0 || !Character.isWhitespace(c))) {
            text[length++] = (byte) c;
        }
    }

    private String kept() {
        return new String(text, 0, length, StandardCharsets.UTF_8).strip();
    }

    private ScriptPiece statement(long start, long first) {
        String statement = kept();
        areRowsNext = COPY.matcher(statement).matches();
        hasStandardStrings &= !statement.equals("SET standard_conforming_strings = off;");
        return new ScriptPiece(
                PieceKind.STATEMENT, statement, start, offset, first, line, line - startLine);
    }

    private ScriptPiece restOfLine(int first, long start) throws IOException {
        keep(first);
        while (peek() >= 0 && peek() != '\n') {
            int c = read();
            hasWindowsLines |= c == '\r';
            keep(c);
        }
        long number = line;
        var _ = read();
        PieceKind kind = first == '\\' ? PieceKind.META_COMMAND : PieceKind.COMMENT;
        return new ScriptPiece(kind, kept(), start, offset, number, number, line - startLine);
    }

    /// The rows begin in the line after their statement.
    private void skipRows() throws IOException {
        // This counts the characters of the end marker with which the row has begun.
        int matched = -1;
        for (int c = read(); c >= 0; c = read()) {
            if (c == '\n') {
                if (matched == 2) {
                    return;
                }
                matched = 0;
            } else if (matched >= 0 && c != '\r') {
                matched = matched < 2 && c == "\\.".charAt(matched) ? matched + 1 : -1;
            }
        }
        isTruncated |= matched != 2;
    }

    private void advance(int c) throws IOException {
        quote =
                switch (quote) {
                    case NONE -> opened(c);
                    case COMMENT -> c == '\n' ? Quote.NONE : quote;
                    case BLOCK_COMMENT -> inBlockComment(c);
                    case IDENTIFIER -> c == '"' ? Quote.NONE : quote;
                    case STRING -> {
                        boolean isEnd = c == '\'' && !isEscaped;
                        isEscaped = hasEscapes && c == '\\' && !isEscaped;
                        yield isEnd ? Quote.NONE : quote;
                    }
                    case TAG -> inTag(c);
                    case BODY -> inBody(c);
                };
        isEscapePrefix = (c == 'E' || c == 'e') && !isWordCharacter(previous);
        previous = c;
    }

    private Quote opened(int c) throws IOException {
        if (c == '\'') {
            // A doubled quote continues the same string.
            hasEscapes = previous == '\'' ? hasEscapes : isEscapePrefix || !hasStandardStrings;
            return Quote.STRING;
        } else if (c == '$' && !isWordCharacter(previous) && previous != '$') {
            tag.setLength(0);
            return Quote.TAG;
        } else if (c == '/' && peek() == '*') {
            return inBlockComment(c);
        }
        return c == '"' ? Quote.IDENTIFIER : c == '-' && peek() == '-' ? Quote.COMMENT : Quote.NONE;
    }

    /// These comments can be nested.
    private Quote inBlockComment(int c) throws IOException {
        if ((c == '/' && peek() == '*') || (c == '*' && peek() == '/')) {
            comments += c == '/' ? 1 : -1;
            var _ = read();
        }
        return comments == 0 ? Quote.NONE : Quote.BLOCK_COMMENT;
    }

    private Quote inTag(int c) throws IOException {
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
