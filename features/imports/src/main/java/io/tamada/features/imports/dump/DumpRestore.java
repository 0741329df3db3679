package io.tamada.features.imports.dump;

import io.tamada.dcs.secret.SecretCipher;
import io.tamada.features.imports.model.ImportFailure;
import io.tamada.features.imports.model.ImportPlan;
import io.tamada.features.logical.CopyDifference;
import io.tamada.platform.process.Tool;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Restores a dump as an ordinary role. Each method returns the objects that the server has
/// rejected, with their errors.
///
/// @param connection the connection string of that role.
public record DumpRestore(ImportPlan plan, ImportTools tools, String connection) {

    private static final int MAX_REJECTIONS = 1000;
    private static final Pattern DAMAGE =
            Pattern.compile(
                    "could not (find block|read from input|uncompress|decompress|open input)|end of file");
    private static final Pattern SCRIPT_ERROR =
            Pattern.compile("psql:.*?:(\\d+): (?:ERROR|error): +(.*)");
    private static final Pattern ENTRY_OF_ERROR =
            Pattern.compile("pg_restore: from TOC entry (\\d+);.*");

    /// @param jobs must be 1 for the tar format.
    public Map<DumpEntry, String> ofArchive(Path archive, int jobs)
            throws IOException, SqlFailure, InterruptedException {
        Path wanted = tools.work().resolve("wanted.list");
        tools.require("pg_restore", List.of("--list", "--file=" + listing(), archive.toString()));
        try (BufferedWriter out = Files.newBufferedWriter(wanted)) {
            forEachEntry((id, entry) -> {
                if (entry == null || !entry.isOmittedBy(plan)) {
                    out.write(id + ";\n");
                }
            });
        }
        boolean hasSucceeded =
                tools.run(
                        tools.programs().apply("pg_restore").toString(),
                        List.of(
                                "--verbose",
                                "--no-owner",
                                "--no-privileges",
                                "--no-tablespaces",
                                "--no-password",
                                "--jobs=" + jobs,
                                "--use-list=" + wanted,
                                "--dbname=" + connection,
                                archive.toString()));
        return hasSucceeded ? Map.of() : archiveRejections();
    }

    private Path listing() {
        return tools.work().resolve("all.list");
    }

    private interface ListedEntryAction {
        /// @param entry null if its line has an unknown form.
        void accept(String id, @Nullable DumpEntry entry) throws IOException;
    }

    private void forEachEntry(ListedEntryAction action) throws IOException {
        List<String> schemas = new ArrayList<>();
        try (BufferedReader lines = ImportTools.lines(listing())) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                DumpEntry entry = DumpEntry.ofListing(line, schemas);
                if (entry != null && entry.type().equals("SCHEMA") && entry.name().contains(" ")) {
                    schemas.add(entry.name());
                }
                if (line.matches("(?s)\\d+;.*")) {
                    action.accept(line.substring(0, line.indexOf(';')), entry);
                }
            }
        }
    }

    private Map<DumpEntry, String> archiveRejections() throws IOException {
        Map<String, String> errors = new HashMap<>();
        // The lines of several workers can alternate.
        Deque<String> failed = new ArrayDeque<>();
        boolean hasReachedEnd = false;
        try (BufferedReader lines = ImportTools.lines(tools.log())) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                Matcher entry = ENTRY_OF_ERROR.matcher(line);
                if (entry.matches()) {
                    failed.addLast(entry.group(1));
                } else if (line.startsWith("pg_restore: error: ") && !failed.isEmpty()) {
                    String rejected = failed.removeFirst();
                    if (!line.contains("ERROR:")) {
                        // The connection was lost, so another attempt can succeed.
                        throw new IOException(tools.failureOf("pg_restore"));
                    } else if (errors.size() < MAX_REJECTIONS) {
                        errors.putIfAbsent(rejected, line.replaceFirst(".*?ERROR: +", ""));
                    }
                }
                hasReachedEnd |= line.startsWith("pg_restore: warning: errors ignored on restore");
            }
        }
        Map<DumpEntry, String> rejections = new LinkedHashMap<>();
        forEachEntry((id, entry) -> {
            String error = errors.get(id);
            if (error != null) {
                rejections.putIfAbsent(
                        entry == null ? new DumpEntry("ENTRY", "-", id) : entry, error);
            }
        });
        if (!hasReachedEnd || rejections.isEmpty()) {
            String failure = tools.failureOf("pg_restore");
            throw DAMAGE.matcher(failure).find()
                    ? new ImportFailure("The dump is damaged. " + failure)
                    : new IOException(failure);
        }
        return rejections;
    }

    /// Changes the script.
    ///
    /// @param hasRows whether to stop at the first error. After a `COPY` that has failed, `psql`
    ///     would run the rows as statements.
    public Map<DumpEntry, String> ofScript(PlainScript script, boolean hasRows)
            throws IOException, SqlFailure, InterruptedException {
        script.reduceTo(plan);
        String psql = tools.programs().apply("psql").toString();
        // The script cannot leave the restricted mode, because it does not know the key.
        List<String> arguments =
                new ArrayList<>(
                        List.of(
                                "--no-psqlrc",
                                "--no-password",
                                "--set=VERBOSITY=terse",
                                "--dbname=" + connection,
                                "--command=\\restrict "
                                        + HexFormat.of().formatHex(SecretCipher.randomBytes(16))));
        if (!tools.run(psql, arguments)) {
            throw Tool.lastLines(tools.log(), 0).contains("invalid command")
                    ? new ImportFailure(
                            "%s has no restricted mode, without which a dump could run commands on this machine. Install the latest minor release of PostgreSQL."
                                    .formatted(psql))
                    : new IOException(tools.failureOf("psql"));
        }
        // The last command fails if the script has left a transaction open, which psql would roll
        // back silently.
        Collections.addAll(
                arguments,
                "--set=ON_ERROR_STOP=" + hasRows,
                "--command=SELECT pg_catalog.set_config('search_path', %s, false)"
                        .formatted(SqlSession.literal(plan.searchPath())),
                "--file=" + script.file(),
                "--command=DISCARD ALL");
        boolean hasSucceeded = tools.run(psql, arguments);
        NavigableMap<Long, String> errors = new TreeMap<>();
        try (BufferedReader lines = ImportTools.lines(tools.log())) {
            lines.lines()
                    .map(SCRIPT_ERROR::matcher)
                    .filter(Matcher::matches)
                    .filter(error -> !error.group(2).startsWith("current transaction is aborted"))
                    .limit(MAX_REJECTIONS)
                    .forEach(error ->
                            errors.putIfAbsent(
                                    Long.parseLong(error.group(1)),
                                    error.group(2).replaceFirst(" at character \\d+$", "")));
        }
        if (!hasSucceeded && Tool.lastLines(tools.log(), 0).contains("DISCARD ALL")) {
            throw new ImportFailure("The file begins a transaction, and does not commit it.");
        } else if (!hasSucceeded
                && (errors.isEmpty()
                        || (!hasRows
                                && !Tool.lastLines(tools.log(), 0)
                                        .contains("current transaction is aborted"))
                        || errors.lastEntry().getValue().startsWith("connection to server"))) {
            throw new IOException(tools.failureOf("psql"));
        }
        return script.objectsOf(errors);
    }

    /// Returns the rejected objects as differences.
    public static List<CopyDifference> differences(
            ImportPlan plan, Map<DumpEntry, String> rejections) {
        return rejections.entrySet().stream()
                .map(it ->
                        new CopyDifference(
                                plan.differenceOf(it.getKey().label()),
                                "is rejected here: " + it.getValue()))
                .toList();
    }
}
