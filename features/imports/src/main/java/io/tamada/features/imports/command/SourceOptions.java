package io.tamada.features.imports.command;

import io.tamada.command.DcsOptions.CommandException;
import io.tamada.features.imports.model.ImportMethod;
import io.tamada.features.imports.model.ImportPlan;
import io.tamada.features.imports.model.ImportRequest;
import io.tamada.features.imports.model.SourceAddress;
import io.tamada.features.imports.model.SourceLogin;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that describe an import, for its check and its start.
final class SourceOptions {

    @Option(
            names = "--from",
            paramLabel = "SOURCE",
            description =
                    "URL of the source, a file that contains the URL, a dump in any format of pg_dump, or a file of SQL. Other users of this machine can see a password in an argument, so prefer a file, --from-env or PGPASSWORD.")
    private @Nullable String from;

    @Option(
            names = "--from-env",
            paramLabel = "VARIABLE",
            description = "Name of the environment variable that contains the URL of the source.")
    private @Nullable String variable;

    @Option(
            names = "--method",
            paramLabel = "METHOD",
            description =
                    "How to copy from a server: logical keeps the copy in step, and dump stops writes for the whole copy. Default: logical if the source allows it.")
    private @Nullable String method;

    @Option(
            names = "--max-wal",
            paramLabel = "SIZE",
            description =
                    "Most WAL that the source may retain for the import, which fails before it reaches this size. Default: a quarter of the database, but at least 2GB.")
    private @Nullable String maxWal;

    @Option(
            names = "--jobs",
            paramLabel = "COUNT",
            description =
                    "Number of tables that are dumped and restored at the same time. Default: the leader's processors, from 2 to 4.")
    private @Nullable Integer jobs;

    @Option(
            names = "--exclude-schema",
            paramLabel = "SCHEMA",
            description =
                    "Schema to leave out. Can be repeated. Default: only the schemas of the provider.")
    private List<String> excludedSchemas = new ArrayList<>();

    @Option(
            names = "--include-schema",
            paramLabel = "SCHEMA",
            description =
                    "Schema of the provider to import with its rows, such as Supabase's auth. Can be repeated. Default: none.")
    private @Nullable List<String> includedSchemas;

    @Option(
            names = "--app-role",
            paramLabel = "ROLE",
            description =
                    "Role as which the application logs in to the source. The logins that write get its settings and its policies. Default: the role that the check names.")
    private @Nullable String appRole;

    @Option(
            names = "--reader-role",
            paramLabel = "ROLE",
            description =
                    "Role of the source whose policies and privileges the read-only logins get. Default: the only read-only login that a policy names, or none.")
    private @Nullable String readerRole;

    @Option(
            names = "--replica-identity-full",
            description =
                    "Give large tables without a key REPLICA IDENTITY FULL in the source, and revert that at the end of the import. Default: such tables stop an import by logical replication.")
    private boolean setsFullIdentity;

    @Option(
            names = "--source-database",
            paramLabel = "DATABASE",
            description =
                    "Database to take out of the output of pg_dumpall. Default: the only one, or the one with the name of the new database.")
    private @Nullable String sourceDatabase;

    @Option(
            names = "--accept",
            paramLabel = "DIFFERENCE",
            description =
                    "Difference with which the import proceeds, by the name that the check prints. Can be repeated. Default: every difference stops the import.")
    private List<String> accepted = new ArrayList<>();

    /// @param dump the file or the directory to upload; null for a server.
    record PreparedRequest(ImportRequest request, @Nullable Path dump) {}

    /// Validates the options, and reads the files that they name.
    PreparedRequest prepare(String name) throws CommandException, IOException {
        if ((from == null) == (variable == null)) {
            throw CommandException.usage(
                    "options: found %s, expected either --from or --from-env, or one of the subcommands check, status, finish and cancel"
                            .formatted(from == null ? "no source" : "two sources"));
        }
        String url =
                from == null
                        ? urlOfVariable(Objects.requireNonNull(variable))
                        : SourceAddress.isAddress(from) ? from : urlInFile(from);
        var request =
                new ImportRequest(
                        name,
                        url == null ? null : login(url),
                        url == null ? ImportPlan.newId() : null,
                        method(),
                        maxWal,
                        jobs,
                        accepted,
                        excludedSchemas,
                        includedSchemas,
                        appRole,
                        readerRole,
                        setsFullIdentity ? Boolean.TRUE : null,
                        sourceDatabase);
        return new PreparedRequest(request.checked(), url == null ? Path.of(from) : null);
    }

    private @Nullable ImportMethod method() throws CommandException {
        return method == null
                ? null
                : switch (method.toLowerCase(Locale.ROOT)) {
                    case "logical" -> ImportMethod.LOGICAL;
                    case "dump" -> ImportMethod.DUMP;
                    default ->
                            throw CommandException.usage(
                                    "--method: found '%.20s', expected logical or dump"
                                            .formatted(method));
                };
    }

    private static String urlOfVariable(String name) throws CommandException {
        String url = System.getenv(name);
        if (url == null || url.isBlank()) {
            throw CommandException.usage(
                    "--from-env: found %s, expected the name of a variable that contains a URL"
                            .formatted(
                                    name.matches("\\w{1,80}")
                                            ? name + ", which is not set"
                                            : "other text"));
        }
        return url;
    }

    /// Returns null if the file is a dump.
    private static @Nullable String urlInFile(String name) throws CommandException, IOException {
        // Text with these characters may be a mistyped URL with a password.
        String shown = name.matches("[^@:=\\p{Cntrl}]{1,200}") ? name : "other text";
        if (name.isEmpty() || name.contains("\0") || !Files.isReadable(Path.of(name))) {
            throw CommandException.usage(
                    "--from: found %s, expected a URL that begins with postgresql://, or a file that you can read"
                            .formatted(shown));
        }
        Path file = Path.of(name);
        if (Files.isDirectory(file)) {
            if (!Files.exists(file.resolve("toc.dat"))) {
                throw CommandException.usage(
                        "--from: found the directory %s without toc.dat, expected the output of pg_dump --format=directory"
                                .formatted(shown));
            }
            return null;
        }
        byte[] beginning;
        try (InputStream in = Files.newInputStream(file)) {
            beginning = in.readNBytes(SourceAddress.MAX_LENGTH + 1);
        }
        String text = new String(beginning, StandardCharsets.UTF_8).replace("\uFEFF", "").strip();
        if (text.lines().count() == 1
                && !text.startsWith("PGDMP")
                && SourceAddress.isAddress(text)) {
            return text;
        } else if (text.isEmpty() || !Files.isRegularFile(file)) {
            throw CommandException.usage(
                    "--from: found %s, which is %s, expected a URL or a dump in a file"
                            .formatted(shown, text.isEmpty() ? "empty" : "a pipe"));
        }
        return null;
    }

    /// The leader cannot read the files of this machine.
    private static SourceLogin login(String url) throws CommandException {
        Map<String, String> keywords = SourceAddress.parse(url).keywords();
        Map<String, String> files = new TreeMap<>();
        for (String keyword : SourceLogin.FILE_KEYWORDS) {
            String file = keywords.getOrDefault(keyword, "system");
            if (!file.equals("system")) {
                files.put(keyword, certificate(keyword, file));
            }
        }
        return new SourceLogin(url.strip(), System.getenv("PGPASSWORD"), files);
    }

    private static String certificate(String keyword, String file) throws CommandException {
        try (InputStream in = Files.newInputStream(Path.of(file))) {
            byte[] bytes = in.readNBytes(SourceLogin.MAX_FILE_BYTES + 1);
            if (bytes.length > SourceLogin.MAX_FILE_BYTES) {
                throw CommandException.usage(
                        "%s: found %s, expected a file of at most %d kB, such as the certificates of one region, or sslrootcert=system"
                                .formatted(keyword, file, SourceLogin.MAX_FILE_BYTES >> 10));
            }
            return new String(bytes, StandardCharsets.UTF_8);
        } catch (IOException _) {
            throw CommandException.usage(
                    "%s: found %s, expected a file that you can read".formatted(keyword, file));
        }
    }
}
