package io.tamada.features.logical;

import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Copies a database without its rows, and relaxes the copy so that it accepts them. An object that
/// the target rejects does not stop the others. [DefinitionComparison] then reports it.

public final class SchemaCopy {

    /// The database in which other databases are created and dropped.
    private static final String MAINTENANCE = "postgres";

    private static final int MAX_REJECTIONS = 5;

    /// A line of `pg_restore --list`, with the OID of the object and the rest of the line.
    private static final Pattern ENTRY = Pattern.compile("\\d+; \\d+ (\\d+) (.*)", Pattern.DOTALL);

    /// A dump gives the sequence of an identity column the type of that column.
    private static final String SEQUENCE_TYPES =
            """
            SELECT format('ALTER SEQUENCE %s AS %s MINVALUE %s MAXVALUE %s;', seqrelid::regclass, seqtypid::regtype, seqmin, seqmax)
            FROM pg_sequence JOIN pg_depend ON classid = 'pg_class'::regclass AND objid = seqrelid AND deptype = 'i'
                JOIN pg_attribute ON (attrelid, attnum) = (refobjid, refobjsubid) JOIN pg_class AS c ON c.oid = seqrelid
            WHERE seqtypid <> atttypid AND relpersistence <> 't'
            """;

    /// Before 17, a dump leaves the multirange type of a range type to the role that restores it.
    private static final String MULTIRANGE_OWNERS =
            "SELECT format('ALTER TYPE %s OWNER TO %s;', oid::regtype, typowner::regrole) FROM pg_type WHERE typtype = 'm' AND oid >= 16384";

    private static final int FIRST_WITH_MULTIRANGE_OWNERS = 17;

    private final DatabasePair pair;
    private final CopyTools tools;
    private final Path dump;
    private final Path script;
    private final Path entries;
    private final List<String> rejections = new ArrayList<>();

    /// The entries of the dump that are to be added to the script next.
    private final Path pending;

    private boolean hasRelations;

    private interface EntryAction {
        void accept(String entry) throws IOException, SqlFailure, InterruptedException;
    }

    private SchemaCopy(DatabasePair pair, CopyTools tools) {
        this.pair = pair;
        this.tools = tools;
        this.dump = tools.file("schema.dump");
        this.script = tools.file("schema.sql");
        this.entries = tools.file("all.list");
        this.pending = tools.file("part.list");
    }

    /// Replaces the remains of an earlier attempt. The databases of `initdb` are added to instead.
    ///
    /// @return the first objects that the target has rejected, with the errors.
    public static List<String> run(DatabasePair pair, CopyTools tools)
            throws IOException, SqlFailure, InterruptedException {
        var copy = new SchemaCopy(pair, tools);
        Files.deleteIfExists(copy.pending);
        copy.createDatabase();
        copy.createObjects();
        new CopyRelaxation(pair).apply();
        return copy.rejections;
    }

    private void createDatabase() throws IOException, SqlFailure, InterruptedException {
        tools.run(
                "pg_dump",
                "--format=custom",
                "--schema-only",
                "--create",
                "--no-subscriptions",
                "--no-password",
                "--no-sync",
                "--file=" + dump,
                tools.sourceConnection(pair.name()));
        if (!pair.name().matches("postgres|template1")) {
            pair.close();
            try (SqlSession session =
                    pair.targetServer().connect(MAINTENANCE, DatabasePair.LONG_TIMEOUT)) {
                String name = SqlSession.identifier(pair.name());
                if (!session.rows("SELECT FROM pg_database WHERE datname = ?", pair.name())
                        .isEmpty()) {
                    session.execute("ALTER DATABASE %s IS_TEMPLATE false".formatted(name));
                    session.execute("DROP DATABASE %s WITH (FORCE)".formatted(name));
                }
            }
        }
        list("--create");
        forEachEntry(entry -> {
            if (rest(entry)
                    .matches(
                            "(?s)(DATABASE( PROPERTIES)? -|(ACL|COMMENT|SECURITY LABEL) - DATABASE) .*")) {
                add(entry);
            }
        });
        flush("--create");
        execute(MAINTENANCE);
    }

    private void createObjects() throws IOException, SqlFailure, InterruptedException {
        list();
        // An interrupted attempt can have left the guard in a database of initdb.
        pair.target().execute(RestoreGuard.REMOVAL);
        var extensions = new ExtensionCopy(pair);
        forEachEntry(entry -> {
            if (rest(entry).startsWith("SCHEMA ")) {
                add(entry);
            }
        });
        forEachEntry(entry -> {
            if (rest(entry).startsWith("EXTENSION ")) {
                append(extensions.creation(oid(entry)));
            }
        });
        execute(pair.name());
        extensions.restoreOwners();
        pair.target().execute(RestoreGuard.INSTALLATION);

        // Functions of extensions have no entry.
        Map<String, String> paths = new CopyRelaxation(pair).searchPaths();
        Map<String, String> unlisted = new HashMap<>(paths);
        forEachEntry(entry -> unlisted.remove(oid(entry)));
        for (String statement : unlisted.values()) {
            append(statement);
        }
        ExtensionCopy.AddedTables added = extensions.addedTables();
        forEachEntry(entry -> {
            String rest = rest(entry);
            if (!hasRelations && rest.matches("(?s)(TABLE|SEQUENCE|(MATERIALIZED )?VIEW) .*")) {
                hasRelations = true;
                append(added.creation());
            }
            if (!rest.matches("(?s)(SCHEMA|EXTENSION) .*")) {
                add(entry);
            }
            if (rest.startsWith("FUNCTION ")) {
                append(paths.getOrDefault(oid(entry), ""));
            }
        });
        append((hasRelations ? "" : added.creation()) + added.completion());
        append(String.join("\n", pair.source().column(SEQUENCE_TYPES)));
        if (CopiedTables.major(pair.target()) < FIRST_WITH_MULTIRANGE_OWNERS) {
            append(String.join("\n", pair.source().column(MULTIRANGE_OWNERS)));
        }
        // A dump assumes that the target has this schema, and does not drop it.
        if (pair.source().value("SELECT to_regnamespace('public')") == null) {
            append("DROP SCHEMA IF EXISTS public;");
        }
        execute(pair.name());
        pair.target().execute(RestoreGuard.REMOVAL);
        append(PrivilegeCopy.statements(pair));
        execute(pair.name());
    }

    private void list(String... options) throws IOException, InterruptedException {
        restore(options, "--list", "--file=" + entries);
    }

    /// A dump can have several entries for each table, so they stay in their file.
    private void forEachEntry(EntryAction action)
            throws IOException, SqlFailure, InterruptedException {
        // This character set preserves all bytes.
        try (BufferedReader lines = Files.newBufferedReader(entries, StandardCharsets.ISO_8859_1)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (ENTRY.matcher(line).matches()) {
                    action.accept(line);
                }
            }
        }
    }

    private void add(String entry) throws IOException {
        Files.write(
                pending,
                List.of(entry),
                StandardCharsets.ISO_8859_1,
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }

    private void restore(String[] options, String... arguments)
            throws IOException, InterruptedException {
        tools.run(
                "pg_restore",
                Stream.of(options, arguments, new String[] {dump.toString()})
                        .flatMap(Arrays::stream)
                        .toArray(String[]::new));
    }

    private static String oid(String entry) {
        return ENTRY.matcher(entry).replaceFirst("$1");
    }

    private static String rest(String entry) {
        return ENTRY.matcher(entry).replaceFirst("$2");
    }

    /// Adds the pending entries to the script.
    private void flush(String... options) throws IOException, InterruptedException {
        if (!Files.exists(pending)) {
            return;
        }

        Path part = tools.file("part.sql");
        restore(options, "--use-list=" + pending, "--file=" + part);
        try (OutputStream out =
                Files.newOutputStream(
                        script, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            Files.copy(part, out);
        }
        Files.delete(pending);
    }

    /// Adds statements to the script, after the pending entries.
    private void append(String statements) throws IOException, InterruptedException {
        if (!statements.isEmpty()) {
            flush();
            Files.writeString(
                    script,
                    "\nSET client_encoding = 'UTF8'; SET search_path = pg_catalog;\n%s\n"
                            .formatted(statements),
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        }
    }

    private void execute(String database) throws IOException, InterruptedException {
        flush();
        if (!Files.exists(script)) {
            return;
        }
        try {
            tools.psql(database, script);
        } finally {
            noteRejections();
            Files.delete(script);
        }
    }

    /// Some errors are expected: an object exists, or an older minor release does not know the
    /// version number that a newer one keeps among the options of a column.
    private void noteRejections() throws IOException {
        try (Stream<String> lines = Files.lines(tools.output(), StandardCharsets.ISO_8859_1)) {
            for (String error :
                    lines.filter(line -> line.contains(" ERROR: "))
                            .filter(line -> !line.matches(".*(already exists|\"pg_attver\").*"))
                            .limit(MAX_REJECTIONS - rejections.size())
                            .toList()) {
                String text =
                        new String(
                                error.getBytes(StandardCharsets.ISO_8859_1),
                                StandardCharsets.UTF_8);
                String rejected = DumpFailure.describe(script, List.of(text));
                // Further errors of an object follow from its first one.
                if (rejected != null
                        && rejections.stream()
                                .noneMatch(
                                        it -> it.startsWith(rejected.split(": ", 2)[0] + ": "))) {
                    rejections.add(rejected.replaceFirst("^a role:", "a statement:"));
                }
            }
        }
    }
}
