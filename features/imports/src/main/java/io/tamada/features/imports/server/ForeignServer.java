package io.tamada.features.imports.server;

import io.tamada.features.imports.model.ImportPlan;
import io.tamada.features.imports.model.SourceAddress;
import io.tamada.features.imports.model.SourceLogin;
import io.tamada.features.logical.CopyScope;
import io.tamada.features.logical.CopyServer;
import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.server.ClientLogin;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/// The connections to the source of an import. Its sessions have the name of the import as their
/// application.
///
/// @param work the private directory of the import.
public record ForeignServer(ClientLogin login, Path work) implements CopyServer {

    public static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final int POOLER_PROBES = 5;

    /// Selects the large objects that the login cannot read, with the statement that solves that.
    public static final String UNREADABLE_LARGE_OBJECTS =
            """
            SELECT oid, format('GRANT %s TO %I;', lomowner::regrole, session_user) FROM pg_largeobject_metadata
            WHERE NOT pg_has_role(lomowner, 'USAGE') AND NOT EXISTS (
              SELECT FROM aclexplode(lomacl) WHERE privilege_type = 'SELECT' AND CASE grantee WHEN 0 THEN true ELSE pg_has_role(grantee, 'USAGE') END)\
            """;

    private static final List<Path> SYSTEM_CERTIFICATES =
            List.of(
                    Path.of("/etc/ssl/certs/ca-certificates.crt"),
                    Path.of("/etc/pki/tls/certs/ca-bundle.crt"));

    /// Writes the certificates into the directory. The paths in the URL are those of the operator's
    /// machine.
    public static ForeignServer of(SourceLogin source, String name, Path work) throws IOException {
        SourceAddress address = source.address();
        Files.createDirectories(work, DurableFiles.PRIVATE_DIRECTORY);
        NavigableMap<String, String> options = new TreeMap<>(address.keywords());
        String password = options.getOrDefault("password", source.password());
        boolean wantsSystem = "system".equals(options.get("sslrootcert"));
        options.remove("password");
        SourceLogin.FILE_KEYWORDS.forEach(options::remove);
        for (Map.Entry<String, String> file : source.files().entrySet()) {
            Path path = work.resolve(file.getKey() + ".pem");
            write(path, file.getValue());
            options.put(file.getKey(), path.toString());
        }
        options.putIfAbsent("sslmode", wantsSystem ? "verify-full" : "prefer");
        if (options.containsKey("sslrootcert")) {
            // As in libpq, a CA certificate makes this mode verify the server.
            options.replace("sslmode", "require", "verify-ca");
        } else if (options.getOrDefault("sslmode", "").startsWith("verify-")) {
            options.put(
                    "sslrootcert",
                    SYSTEM_CERTIFICATES.stream()
                            .filter(Files::exists)
                            .findFirst()
                            .orElse(SYSTEM_CERTIFICATES.getFirst())
                            .toString());
        }
        return new ForeignServer(
                new ClientLogin(
                        address.server(),
                        new InstanceSettings.DatabaseRole(address.user(), password, options),
                        address.database(),
                        name),
                work);
    }

    /// The runner and the watch of an import write the same files.
    private static synchronized void write(Path file, String text) throws IOException {
        var _ = DurableFiles.replace(file, text);
    }

    public SqlSession connect() throws IOException {
        return connect(login.database(), TIMEOUT);
    }

    /// @param database is ignored, because the copy may have another name.
    @Override
    public SqlSession connect(String database, Duration timeout) throws IOException {
        try {
            return SqlSession.of(login, timeout);
        } catch (SqlFailure failure) {
            throw new IOException(
                    "The source %s cannot be reached: %s."
                            .formatted(login.server(), reason(failure)),
                    failure);
        }
    }

    /// Whether a pooler would let the statements of one session affect other clients, or has
    /// ignored the settings of the login. This changes no session.
    public boolean isPooled() throws SqlFailure {
        String process = "SELECT pg_catalog.pg_backend_pid()";
        try (SqlSession one = SqlSession.unchanged(login)) {
            if (!"pg_catalog".equals(one.value("SHOW search_path"))
                    && !login.role()
                            .options()
                            .getOrDefault("options", "")
                            .contains("search_path")) {
                return true;
            }
            try (SqlSession other = SqlSession.unchanged(login)) {
                String first = one.row(process).text(1);
                for (int round = 0; round < POOLER_PROBES; round++) {
                    if (!first.equals(one.value(process)) || first.equals(other.value(process))) {
                        return true;
                    }
                }
                return false;
            }
        }
    }

    /// Returns the first line of an error, with its cause where the driver has only a general text.
    public static String reason(SqlFailure failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        String text =
                root instanceof java.net.UnknownHostException
                        ? "the name of the host is unknown"
                        : Objects.requireNonNullElse(
                                root.getMessage(), String.valueOf(failure.getMessage()));
        if (text.contains("hostnameverifier")) {
            return "its certificate does not have this host name";
        }
        return text.lines()
                .findFirst()
                .orElse("")
                .replaceFirst("^(FATAL|ERROR): +", "")
                .replaceFirst("[.]$", "");
    }

    /// Returns the connection string for `pg_dump` and the subscription. Its password file exists
    /// only on this machine, so no copy of the cluster can use the slot.
    public String toolConnection(String settings) throws IOException {
        return login.forTool(work.resolve("source.pgpass"), settings);
    }

    /// Returns the arguments with which `pg_dump` reads what the import covers.
    public List<String> dumpArguments(ImportPlan plan) throws IOException, SqlFailure {
        // The text of an amount of money depends on this setting.
        List<String> arguments =
                new ArrayList<>(
                        List.of(
                                "--no-password",
                                "--no-sync",
                                "--no-owner",
                                "--no-privileges",
                                "--no-publications",
                                "--no-subscriptions",
                                "--no-security-labels",
                                "--exclude-schema=" + CopyScope.IMPORT_PREFIX + "*",
                                "--dbname="
                                        + toolConnection(
                                                "-c lc_monetary=C -c default_transaction_isolation=read\\ committed")));
        plan.omittedSchemas()
                .forEach(schema ->
                        arguments.add("--exclude-schema=" + SqlSession.identifier(schema)));
        try (SqlSession session = connect()) {
            if (plan.accepts("large objects")
                    && session.value(UNREADABLE_LARGE_OBJECTS + " LIMIT 1") != null) {
                arguments.add("--no-blobs");
            }
            session.column(
                            "SELECT unnest(extconfig)::regclass::text FROM pg_extension WHERE extname::text <> ALL (%s)"
                                    .formatted(CopyScope.array(plan.scope().extensions())))
                    .forEach(table -> arguments.add("--exclude-table=" + table));
        }
        return arguments;
    }
}
