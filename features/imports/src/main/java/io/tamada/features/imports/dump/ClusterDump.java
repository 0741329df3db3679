package io.tamada.features.imports.dump;

import io.tamada.features.imports.dump.ScriptReader.PieceKind;
import io.tamada.features.imports.dump.ScriptReader.ScriptPiece;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The output of `pg_dumpall`, which has the roles and then a dump of each database.
record ClusterDump(Path file) {

    private static final int MAX_NAMES = 1000;
    private static final int MAX_ROLE_STATEMENTS = 20_000;

    private static final Pattern CONNECT =
            Pattern.compile(
                    "\\\\c(?:onnect)? +(?:-reuse-previous=on \"dbname='(.*)'\"|(\"(?:[^\"]++|\"\")++\"|[^ ;]+).*)");

    private record ByteRange(long start, long end) {}

    /// Returns the database to which a meta-command connects, or null for any other command.
    static @Nullable String databaseOf(String command) {
        Matcher found = CONNECT.matcher(command);
        if (!found.matches()) {
            return null;
        } else if (found.group(1) != null) {
            return found.group(1).replace("\"\"", "\"").replaceAll("\\\\(.)", "$1");
        }
        return found.group(2).startsWith("\"")
                ? ScriptStatement.unquoted(found.group(2))
                : found.group(2);
    }

    static boolean isBuiltIn(String database) {
        return database.matches("postgres|template[01]");
    }

    boolean exists() throws IOException {
        try (var reader = new ScriptReader(file)) {
            for (ScriptPiece piece = reader.next();
                    piece != null && piece.kind() == PieceKind.COMMENT;
                    piece = reader.next()) {
                if (piece.text().equals("-- PostgreSQL database cluster dump")) {
                    return true;
                }
            }
        }
        return false;
    }

    /// Writes the dump of one database, after the settings and the memberships of the roles, and
    /// returns its name.
    ///
    /// @param wanted null to take the database with the new name, or else the only one.
    String extract(@Nullable String wanted, String newName, Path target) throws IOException {
        Map<String, ByteRange> databases = new LinkedHashMap<>();
        List<ByteRange> parts = new ArrayList<>();
        String database = "postgres";
        long start = -1;
        try (var reader = new ScriptReader(file)) {
            for (ScriptPiece piece = reader.next(); piece != null; piece = reader.next()) {
                String connected =
                        piece.kind() == PieceKind.META_COMMAND ? databaseOf(piece.text()) : null;
                if (connected != null) {
                    database = connected;
                } else if (piece.text().equals(PlainScript.FIRST_COMMENT)) {
                    start = piece.start();
                } else if (piece.text().equals(PlainScript.LAST_COMMENT) && start >= 0) {
                    if (databases.size() < MAX_NAMES || database.equals(wanted)) {
                        databases.put(database, new ByteRange(start, piece.end()));
                    }
                    start = -1;
                } else if (start < 0 && new ScriptStatement(piece.text()).describesRole()) {
                    if (parts.size() == MAX_ROLE_STATEMENTS) {
                        throw new IOException(
                                "the output of pg_dumpall has more than %d statements about roles; import the output of pg_dump"
                                        .formatted(MAX_ROLE_STATEMENTS));
                    }
                    parts.add(new ByteRange(piece.start(), piece.end()));
                }
            }
        }
        if (start >= 0) {
            throw new IOException("the output of pg_dumpall is truncated; use the complete file");
        }
        List<String> own = databases.keySet().stream().filter(it -> !isBuiltIn(it)).toList();
        String name =
                wanted != null
                        ? wanted
                        : own.size() == 1 ? own.getFirst() : own.isEmpty() ? "postgres" : newName;
        ByteRange dump = databases.get(name);
        if (dump == null) {
            throw new IOException(
                    "the file is the output of pg_dumpall, and has no database %s; name one of its databases in --source-database: %s"
                            .formatted(name, String.join(", ", databases.keySet())));
        }
        parts.add(dump);
        try (FileChannel from = FileChannel.open(file);
                FileChannel to =
                        FileChannel.open(
                                target, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            for (ByteRange part : parts) {
                for (long at = part.start(); at < part.end(); ) {
                    at += from.transferTo(at, part.end() - at, to);
                }
            }
            to.force(true);
        }
        return name;
    }
}
