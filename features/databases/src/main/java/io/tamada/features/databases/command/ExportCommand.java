package io.tamada.features.databases.command;

import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.ReadableUnits;
import io.tamada.command.ShellWord;
import io.tamada.config.AgentSettings;
import io.tamada.config.mapping.SettingsMapping;
import io.tamada.core.member.Member;
import io.tamada.core.postgres.Upstream;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.os.FileFailure;
import io.tamada.platform.process.CleanEnvironment;
import io.tamada.platform.process.ForegroundCommand;
import io.tamada.postgres.config.ConnInfo;
import io.tamada.postgres.server.SessionSettings;
import io.tamada.postgres.server.Sessions;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.settings.PostgresBinDirectory;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import io.tamada.rest.api.RevealsPassword;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The command `tamada db export`. The file gets its name only when `pg_restore` has read all of
/// it.
@RevealsPassword
@Command(
        name = "export",
        description = {
            "Write a dump of a database to a file.",
            "The dump has no owners and no privileges, so any PostgreSQL server of the same or a later version can restore it."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tamada db export shop", "  tamada db export shop --to shop.sql.gz"})
final class ExportCommand extends DbSubcommand.SingleDatabaseCommand {

    /// Selects a script for `psql` with what a dump omits: the roles that policies name, and the
    /// settings of the database. Whoever restores the dump needs the policies of the owner. Custom
    /// settings come last, because they need a superuser.
    private static final String PREPARATION =
            """
            SELECT line FROM (
              SELECT 1, format('SELECT %L WHERE NOT EXISTS (SELECT FROM pg_roles WHERE rolname = %L) \\gexec', format('CREATE ROLE %I', rolname), rolname)
                || CASE WHEN r.oid = datdba THEN format(E'\\nSELECT %L WHERE NOT pg_has_role(%L, ''USAGE'') \\\\gexec', format('GRANT %I TO CURRENT_USER', rolname), rolname) ELSE '' END
              FROM pg_roles AS r, pg_database WHERE datname = current_database() AND r.oid >= 16384 AND r.oid IN (SELECT unnest(polroles) FROM pg_policy)
              UNION ALL SELECT CASE WHEN option_name ~ '[.]' THEN 3 ELSE 2 END, CASE option_name
                WHEN 'search_path' THEN format(E'SELECT set_config(''search_path'', %L, false) \\\\gset\\nALTER DATABASE :"DBNAME" SET search_path FROM CURRENT;', option_value)
                ELSE format('ALTER DATABASE :"DBNAME" SET %I = %L;', option_name, option_value) END
              FROM pg_db_role_setting JOIN pg_database AS d ON d.oid = setdatabase, pg_options_to_table(setconfig)
              WHERE datname = current_database() AND setrole = 0 AND option_name !~ 'read_only|tablespace|_libraries|^role$') AS t (part, line)
            ORDER BY part, line\
            """;

    private static final String PSQL =
            "psql --no-psqlrc --quiet --set=ON_ERROR_STOP=1 --dbname=\"$TARGET_URL\"";

    @Option(
            names = "--to",
            paramLabel = "FILE",
            description =
                    "File to create. A name that ends with .sql or .sql.gz gets plain SQL, and any other name the custom format of pg_dump. Default: DATABASE.dump.")
    private @Nullable Path file;

    @Mixin private CaFileOption caFile = new CaFileOption();

    @Override
    void run(DatabaseClient client, DcsOptions options) throws CommandException {
        String path = DatabaseClient.path(name, "/variables");
        Path target = (file == null ? Path.of(name + ".dump") : file).toAbsolutePath();
        Path directory = target.getParent();
        if (directory == null || Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
            throw CommandException.usage(
                    "--to: found %s, which exists, expected the name of a new file"
                            .formatted(target));
        } else if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
            throw CommandException.usage(
                    "--to: found %s, expected a file in a directory that you can write to"
                            .formatted(target));
        }
        Map<String, String> variables = caFile.forProgram(client, path, options).variables();
        Map<String, String> environment = CleanEnvironment.ofCaller();
        Path binaries = binaries(options);
        String prefix = binaries == null ? "" : binaries + "/";
        String connection =
                binaries == null ? null : asSuperuser(client, options, binaries, environment);
        if (connection == null) {
            connection =
                    ProgramCommands.connectionOption(
                            variables.getOrDefault(
                                    "DATABASE_DIRECT_URL",
                                    variables.getOrDefault("DATABASE_URL", "")),
                            environment);
        }
        try {
            Path partial = Files.createTempFile(directory, "." + target.getFileName(), ".partial");
            partial.toFile().deleteOnExit();
            dump(connection, environment, partial, target.toString(), prefix);
            Path preparation = Path.of(target + ".prepare.sql");
            boolean needsPreparation =
                    writePreparation(connection, environment, preparation, prefix);
            synchronize(partial);
            Files.move(partial, target);
            DurableFiles.syncDirectory(directory);
            printLine(
                    "The database %s has been exported to %s (%s)."
                            .formatted(name, target, ReadableUnits.bytes(Files.size(target))));
            printLine(
                    "To restore it, set TARGET_URL to an empty database on this version of PostgreSQL or a later one, and run:");
            if (needsPreparation) {
                printLine("  %s --file=%s".formatted(PSQL, ShellWord.of(preparation.toString())));
            }
            printLine("  " + restoration(target.toString()));
            if (needsPreparation) {
                printLine(
                        "The first command gives that database the settings of this one, and creates the roles that its policies name. Grant those roles to the logins of the applications, which otherwise see other rows.");
            }
            printLine(
                    "Untrusted extensions, custom settings and policies can need a superuser there.");
        } catch (IOException failure) {
            throw new CommandException(1, FileFailure.text(failure));
        }
    }

    private static void synchronize(Path path) throws IOException {
        try (FileChannel written = FileChannel.open(path, StandardOpenOption.WRITE)) {
            written.force(true);
        }
    }

    private static boolean isPlain(String target) {
        return target.matches("(?is).*[.]sql([.]gz)?");
    }

    private static String restoration(String target) {
        if (!isPlain(target)) {
            // A materialized view can read a table whose policies restrict the owner.
            return "pg_restore --no-owner --no-tablespaces --enable-row-security --exit-on-error --dbname=\"$TARGET_URL\" "
                    + ShellWord.of(target);
        }
        return target.matches("(?is).*[.]gz")
                ? "gzip -dc %s | %s".formatted(ShellWord.of(target), PSQL)
                : "%s --file=%s".formatted(PSQL, ShellWord.of(target));
    }

    /// Returns whether the database needs the script. Only its owner can read the file, because a
    /// setting can be a secret.
    private static boolean writePreparation(
            String connection, Map<String, String> environment, Path script, String binaries)
            throws IOException, CommandException {
        Path result = Files.createTempFile(script.getParent(), ".prepare", ".partial");
        try {
            require(
                    List.of(
                            binaries + "psql",
                            "--no-psqlrc",
                            "--no-password",
                            "--tuples-only",
                            "--no-align",
                            "--output=" + result,
                            "--quiet",
                            "--set=ON_ERROR_STOP=on",
                            "--command=SET search_path = pg_catalog; SET standard_conforming_strings = on",
                            "--command=" + PREPARATION,
                            connection),
                    environment);
            if (Files.size(result) == 0) {
                return false;
            }
            synchronize(result);
            Files.move(result, script, StandardCopyOption.ATOMIC_MOVE);
            return true;
        } finally {
            Files.deleteIfExists(result);
        }
    }

    /// A node has the programs of its server's version. Elsewhere, the shell's are used.
    private static @Nullable Path binaries(DcsOptions options) throws CommandException {
        AgentSettings agent = options.agent();
        return agent == null
                ? null
                : PostgresBinDirectory.forData(
                        agent.postgresql().binaryDirectory(),
                        System.getenv("PATH"),
                        agent.postgresql().dataDirectory());
    }

    /// The owner cannot read all rows of a table with `FORCE ROW LEVEL SECURITY`, or the tables of
    /// other roles.
    ///
    /// @return null unless this is a node of the database's cluster, whose superuser can log in.
    private @Nullable String asSuperuser(
            DatabaseClient client,
            DcsOptions options,
            Path binaries,
            Map<String, String> environment)
            throws CommandException {
        AgentSettings agent = Objects.requireNonNull(options.agent());
        Member leader =
                client.details(name).database().cluster().equals(agent.scope())
                        ? DcsOptions.readExisting(options.settings(), agent.scope()).leaderMember()
                        : null;
        Upstream server = leader == null ? null : Upstream.ofConnUrl(leader.connUrl());
        InstanceSettings member = SettingsMapping.postgres(() -> agent, binaries);
        InstanceSettings.DatabaseRole role = member.roles().superuser();
        if (server == null || role.password() == null) {
            return null;
        }
        try (SqlSession _ =
                SqlSession.remote(
                        new Sessions(member), server, role, Duration.ofSeconds(10), name)) {
            environment.put("PGPASSWORD", role.password());
            // The owner of the database may have given it other settings.
            environment.put("PGOPTIONS", SessionSettings.of(0));
            return "--dbname=" + ConnInfo.forTool(server, role, null, name);
        } catch (SqlFailure _) {
            return null;
        }
    }

    private static void dump(
            String connection,
            Map<String, String> environment,
            Path partial,
            String target,
            String binaries)
            throws IOException, CommandException {
        boolean isPlain = isPlain(target);
        List<String> line =
                new ArrayList<>(
                        List.of(
                                binaries + "pg_dump",
                                "--no-owner",
                                "--no-privileges",
                                "--no-tablespaces",
                                "--no-password",
                                "--no-sync",
                                "--file=" + partial,
                                isPlain ? "--format=plain" : "--format=custom",
                                connection));
        if (target.matches("(?is).*[.]gz") && isPlain) {
            line.add("--compress=6");
        }
        require(line, environment);
        if (!isPlain) {
            ArchiveOwners.remove(partial);
            require(
                    List.of(binaries + "pg_restore", "--file=/dev/null", partial.toString()),
                    environment);
        }
    }

    private static void require(List<String> line, Map<String, String> environment)
            throws IOException, CommandException {
        if (new ForegroundCommand(line, environment).awaitExit() != 0) {
            throw new CommandException(
                    1,
                    "%s has failed, so no file was written."
                            .formatted(Path.of(line.getFirst()).getFileName()));
        }
    }
}
