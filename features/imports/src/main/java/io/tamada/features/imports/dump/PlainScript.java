package io.tamada.features.imports.dump;

import io.tamada.features.imports.dump.ScriptReader.PieceKind;
import io.tamada.features.imports.dump.ScriptReader.ScriptPiece;
import io.tamada.features.imports.model.ImportPlan;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A file of SQL: a dump in the plain format, or a script that a project has published. What is
/// left out of it is overwritten with spaces, so the script needs no second copy, and errors name
/// its original lines.
///
/// Nothing here has to recognize a harmful statement, because an ordinary role runs the script in
/// the restricted mode of `psql`.
public record PlainScript(Path file) {

    static final String FIRST_COMMENT = "-- PostgreSQL database dump";
    static final String LAST_COMMENT = FIRST_COMMENT + " complete";

    private static final Pattern HARMLESS_COMMAND =
            Pattern.compile(
                    "\\\\(c|connect|encoding +(?i:UTF-?8|UNICODE)|restrict|unrestrict|q?echo|timing|pset|(un)?set +(ON_ERROR_STOP|ECHO|QUIET|VERBOSITY))( .*)?");

    /// The later statements of a script can need its rows, so a small one is rehearsed whole.
    private static final long MAX_REHEARSED_BYTES = 16 << 20;

    /// Whether the result of a script is the same without this meta-command.
    static boolean isHarmlessCommand(String text) {
        return HARMLESS_COMMAND.matcher(text).matches();
    }

    /// Whether a comment of `pg_dump` precedes each object.
    private boolean isDump() throws IOException {
        boolean hasBegun = false;
        try (var reader = new ScriptReader(file)) {
            for (ScriptPiece piece = reader.next(); piece != null; piece = reader.next()) {
                hasBegun |= piece.text().equals(FIRST_COMMENT);
                if (DumpEntry.ofHeader(piece.text()) != null) {
                    break;
                } else if (new ScriptStatement(piece.text()).isAddition()) {
                    return false;
                }
            }
        }
        return hasBegun;
    }

    /// Reads the script, and writes a copy for the rehearsal, which lacks the rows.
    ///
    /// @param excluded the schemas that the operator leaves out, which must exist.
    public ScriptContents examine(Path definitions, List<String> excluded) throws IOException {
        var contents = new ScriptContents(excluded);
        boolean isDump = isDump();
        boolean isLarge = Files.size(file) > MAX_REHEARSED_BYTES;
        boolean isData = false;
        try (var reader = new ScriptReader(file);
                FileChannel from = FileChannel.open(file);
                OutputStream out = new BufferedOutputStream(Files.newOutputStream(definitions));
                WritableByteChannel to = Channels.newChannel(out)) {
            for (ScriptPiece piece = reader.next(); piece != null; piece = reader.next()) {
                contents.add(piece);
                DumpEntry entry = DumpEntry.ofHeader(piece.text());
                if (!isDump) {
                    isData =
                            isLarge
                                    && (piece.kind() == PieceKind.ROWS
                                            || new ScriptStatement(piece.text()).isData());
                } else if (entry != null) {
                    isData = entry.isData();
                    out.write('\n');
                }
                for (long at = piece.start(); !isData && at < piece.end(); ) {
                    at += from.transferTo(at, piece.end() - at, to);
                }
                // A statement without a comment is named by its line.
                for (long line = 0; isData && !isDump && line < piece.lineEnds(); line++) {
                    out.write('\n');
                }
            }
            contents.end(reader);
        }
        return contents;
    }

    private interface PieceAction {
        void accept(ScriptPiece piece, DumpEntry object) throws IOException;
    }

    /// Passes on everything but the comments, each piece with the object to which it belongs.
    private void forEachPiece(PieceAction action) throws IOException {
        boolean isDump = isDump();
        DumpEntry commented = isDump ? DumpEntry.PREAMBLE : null;
        DumpEntry object = DumpEntry.PREAMBLE;
        try (var reader = new ScriptReader(file)) {
            for (ScriptPiece piece = reader.next(); piece != null; piece = reader.next()) {
                if (piece.kind() == PieceKind.COMMENT) {
                    DumpEntry entry = DumpEntry.ofHeader(piece.text());
                    commented =
                            entry != null || piece.text().equals(LAST_COMMENT) ? entry : commented;
                    continue;
                } else if (piece.kind() != PieceKind.ROWS) {
                    object = commented == null ? DumpEntry.ofLine(piece.firstLine()) : commented;
                    // In a file that somebody has edited, a comment describes only one statement.
                    commented = isDump ? commented : null;
                }
                action.accept(piece, object);
            }
        }
    }

    /// Removes what the import leaves out. This can be repeated.
    void reduceTo(ImportPlan plan) throws IOException {
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            List<ScriptPiece> stored = new ArrayList<>();
            forEachPiece((piece, object) -> {
                var statement = new ScriptStatement(piece.text());
                if (isOmitted(piece, object, plan)) {
                    blank(channel, piece);
                } else {
                    shorten(channel, piece, statement.withoutAuthorization());
                }
                // The session cannot be replaced, so it gets what a new one would have.
                if (object.isLine() && statement.asSessionSetting() != null) {
                    stored.add(piece);
                } else if (ClusterDump.databaseOf(piece.text()) != null) {
                    for (ScriptPiece it : stored) {
                        shorten(channel, it, new ScriptStatement(it.text()).asSessionSetting());
                    }
                    stored.clear();
                }
            });
        }
    }

    /// Replaces a statement. The same number of lines stays, and the statement ends in the last.
    private static void shorten(FileChannel channel, ScriptPiece piece, @Nullable String shorter)
            throws IOException {
        if (shorter == null
                || piece.end() - piece.start() >= MAX_REHEARSED_BYTES
                || shorter.contains("\n")
                || shorter.contains("\uFFFD")) {
            return;
        }
        String lines = "\n".repeat((int) piece.lineEnds());
        var bytes = ByteBuffer.allocate((int) (piece.end() - piece.start()));
        Arrays.fill(bytes.array(), (byte) ' ');
        bytes.put(0, (lines + shorter).getBytes(StandardCharsets.UTF_8));
        while (bytes.hasRemaining()) {
            var _ = channel.write(bytes, piece.start() + bytes.position());
        }
    }

    private static boolean isOmitted(ScriptPiece piece, DumpEntry object, ImportPlan plan) {
        var statement = new ScriptStatement(piece.text());
        String schema = statement.schema();
        return isHarmlessCommand(piece.text())
                || statement.isUnwanted()
                || (schema != null && plan.providesSchema(schema))
                || (object.isOmittedBy(plan) && !(statement.isSetting() && !object.isLine()));
    }

    private static void blank(FileChannel channel, ScriptPiece piece) throws IOException {
        var bytes = ByteBuffer.allocate((int) Math.min(64 << 10, piece.end() - piece.start()));
        for (long at = piece.start(); at < piece.end(); at += bytes.limit()) {
            bytes.clear().limit((int) Math.min(bytes.capacity(), piece.end() - at));
            int count = channel.read(bytes, at);
            for (int i = 0; i < count; i++) {
                bytes.put(i, bytes.get(i) == '\n' ? (byte) '\n' : (byte) ' ');
            }
            for (bytes.flip(); bytes.hasRemaining(); ) {
                var _ = channel.write(bytes, at + bytes.position());
            }
        }
    }

    /// Returns the first error of each object.
    ///
    /// @param errors by the numbers of their lines.
    Map<DumpEntry, String> objectsOf(NavigableMap<Long, String> errors) throws IOException {
        Map<DumpEntry, String> objects = new LinkedHashMap<>();
        NavigableMap<Long, String> remaining = new TreeMap<>(errors);
        if (!remaining.isEmpty()) {
            forEachPiece((piece, object) -> {
                while (!remaining.isEmpty() && remaining.firstKey() <= piece.lastLine()) {
                    objects.putIfAbsent(
                            object, Objects.requireNonNull(remaining.pollFirstEntry()).getValue());
                }
            });
        }
        remaining.forEach((line, error) -> objects.putIfAbsent(DumpEntry.ofLine(line), error));
        return objects;
    }
}
