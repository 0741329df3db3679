package io.tamada.cli.query;

import io.tamada.command.ClusterArgument;
import io.tamada.command.DcsOptions;
import io.tamada.command.GroupedAs;
import io.tamada.command.MemberRows;
import io.tamada.command.OperatorCommand;
import io.tamada.command.OutputFormat;
import io.tamada.command.RoleChoice;
import io.tamada.command.WatchOptions;
import io.tamada.config.DcsSettings;
import io.tamada.core.member.Member;
import io.tamada.core.net.HostPort;
import io.tamada.postgres.MemberQuery;
import io.tamada.rest.api.Unaudited;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Runs SQL on a member's server. As in patronictl, `-c` and `-d` mean the SQL command and the
/// database here, so the short options that locate the cluster must precede the command's name.
@Unaudited
@GroupedAs(parent = "cluster", name = "query")
@Command(
        name = "query",
        description = {
            "Run SQL on a member, by default on the leader.",
            "As in patronictl, -c is the SQL command and -d is the database. To name a configuration file, use --config-file, or put -c FILE before the word query."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tamada cluster query -U postgres --password --command 'SELECT now()'",
            "  tamada cluster query --member db2 -U postgres --file check.sql --format json"
        })
public final class QueryCommand extends OperatorCommand {

    private static final DateTimeFormatter STAMP =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss");

    @Option(
            names = {"--config-file"},
            paramLabel = "FILE",
            description =
                    "Configuration file of an agent or of patronictl, like -c before the word query. Default: the same file as for the other commands.")
    private @Nullable Path configFile;

    @Option(
            names = {"--dcs-url", "--dcs"},
            paramLabel = "HOST:PORT",
            description =
                    "Address of etcd, which overrides the configuration file. Default: $DCS_URL.")
    private @Nullable String dcs;

    @Mixin private ClusterArgument clusterArgument = new ClusterArgument();

    @Option(
            names = {"-c", "--command"},
            paramLabel = "SQL",
            description = "SQL to run. Either this option or --file is required.")
    private @Nullable String command;

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            description = "File with the SQL to run. Use - for standard input.")
    private @Nullable String file;

    @Option(
            names = {"--format"},
            paramLabel = "FORMAT",
            defaultValue = "tsv",
            converter = OutputFormat.FormatConverter.class,
            completionCandidates = OutputFormat.FormatCandidates.class,
            description = "Output format: ${COMPLETION-CANDIDATES}. Default: ${DEFAULT-VALUE}.")
    private OutputFormat format = OutputFormat.TSV;

    @Option(
            names = {"--delimiter"},
            paramLabel = "TEXT",
            defaultValue = "\t",
            showDefaultValue = picocli.CommandLine.Help.Visibility.NEVER,
            description = "Column separator of the tsv format. Default: a tab.")
    private String delimiter = "\t";

    @Option(
            names = {"-r", "--role"},
            paramLabel = "ROLE",
            converter = RoleChoice.RoleConverter.class,
            completionCandidates = RoleChoice.RoleCandidates.class,
            description =
                    "Query a member with this role: ${COMPLETION-CANDIDATES}. Default: leader.")
    private @Nullable RoleChoice role;

    @Option(
            names = {"-m", "--member"},
            paramLabel = "MEMBER",
            description =
                    "Query this member. It cannot be combined with --role. Default: the leader.")
    private @Nullable String member;

    @Option(
            names = {"-U", "--username"},
            paramLabel = "USER",
            description =
                    "PostgreSQL user to connect as. Default: $PGUSER, then the operating system user.")
    private @Nullable String user;

    @Option(
            names = {"--password"},
            description = "Prompt for the password. Default: use $PGPASSWORD, then ~/.pgpass.")
    private boolean asksPassword;

    @Option(
            names = {"-d", "--dbname"},
            paramLabel = "DATABASE",
            description =
                    "Database to connect to. Default: $PGDATABASE, then the name of the PostgreSQL user.")
    private @Nullable String database;

    @Mixin private WatchOptions watch = new WatchOptions();

    @Override
    public DcsOptions place() {
        return DcsOptions.of(configFile, dcs);
    }

    @Override
    public void run(DcsOptions store) throws DcsOptions.CommandException {
        String sql = sql();
        MemberQuery.QueryLogin login =
                MemberQuery.QueryLogin.of(
                        user,
                        asksPassword ? dialogue().secret("Password") : null,
                        database,
                        System.getenv());
        DcsSettings settings = store.settings();
        String name = DcsOptions.scope(clusterArgument.name, settings);
        do {
            Member asked = RoleChoice.pick(DcsOptions.read(settings, name).view(), role, member);
            show(asked, login, sql);
        } while (watch.again());
    }

    private String sql() throws DcsOptions.CommandException {
        if (file != null && command != null) {
            throw new DcsOptions.CommandException(
                    1, "--file and --command are mutually exclusive options");
        }
        if (command != null) {
            return command;
        }
        if (file == null) {
            throw new DcsOptions.CommandException(
                    1, "You need to specify either --command or --file");
        }
        return text(file, "a file with SQL");
    }

    private void show(@Nullable Member asked, MemberQuery.QueryLogin login, String sql) {
        HostPort address =
                asked == null ? null : HostPort.ofUrl(asked.connUrl(), MemberRows.POSTGRES_PORT);
        if (address == null) {
            fail(nobody());
            return;
        }
        Boolean inRecovery = role == null ? null : role.inRecovery();
        switch (MemberQuery.query(address.host(), address.port(), login, inRecovery, sql)) {
            case MemberQuery.QueryResult.Rows rows -> {
                if (!rows.columns().isEmpty()) {
                    print(QueryText.of(rows, format, delimiter));
                }
            }
            case MemberQuery.QueryResult.OtherRole _ -> fail(nobody());
            case MemberQuery.QueryResult.Failed(String state, String message) -> {
                fail("ERROR, SQLSTATE: " + (state == null ? message : state));
                if (state != null) {
                    warn(message);
                }
            }
        }
    }

    private String nobody() {
        if (member != null) {
            return "No connection to member " + member + " is available";
        }
        return role == null
                ? "No connection is available"
                : "No connection to role " + role.label() + " is available";
    }

    /// Prints the error as a line with a timestamp. As in patronictl, the exit code remains 0.
    private void fail(String message) {
        List<Object> row =
                List.of(LocalDateTime.now(ZoneId.systemDefault()).format(STAMP), message);
        print(
                format == OutputFormat.TSV
                        ? row.getFirst() + delimiter + message + "\n"
                        : format.write(
                                "",
                                List.of("Field 1", "Field 2"),
                                Set.of(),
                                new ArrayList<>(List.of(row)),
                                true));
    }
}
