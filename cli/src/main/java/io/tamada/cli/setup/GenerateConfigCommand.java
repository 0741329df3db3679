package io.tamada.cli.setup;

import io.tamada.cli.query.ConnectionString;
import io.tamada.command.DcsOptions;
import io.tamada.command.GroupedAs;
import io.tamada.command.NodeFile;
import io.tamada.command.OperatorCommand;
import io.tamada.config.SettingTrees;
import io.tamada.config.SettingsReader;
import io.tamada.config.SettingsResult;
import io.tamada.config.YamlDocument;
import io.tamada.postgres.RunningServer;
import io.tamada.rest.api.Unaudited;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Writes an initial configuration file.
@Unaudited
@GroupedAs(parent = "config", name = "generate")
@Command(
        name = "generate-config",
        description = {
            "Generate a configuration file for a running server, or a sample.",
            "The server must run on this machine. The values of PATRONI_* environment variables"
                    + " are included in the file."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tamada config generate --sample /etc/tamada/tamada.yml",
            "  tamada config generate --dsn postgresql://postgres@localhost db1.yml"
        })
public final class GenerateConfigCommand extends OperatorCommand {

    private static final String ALPHABET =
            "abcdefghijkmnpqrstuvwxyzABCDEFGHJKLMNPQRSTUVWXYZ23456789";
    private static final int PASSWORD_LENGTH = 24;

    @Option(
            names = {"--sample"},
            description =
                    "Generate a sample for a new cluster, without connecting to a"
                            + " server. Default: read the settings of the running server.")
    private boolean sample;

    @Option(
            names = {"--dsn"},
            paramLabel = "DSN",
            description =
                    "Connection string with which a superuser connects to the server."
                            + " Default: PGHOST, PGPORT, PGUSER and the other libpq environment"
                            + " variables.")
    private @Nullable String dsn;

    @Parameters(
            arity = "0..1",
            paramLabel = "FILE",
            description = "File to write. Only its owner can read it. Default: standard output.")
    private @Nullable Path file;

    @Option(
            names = "--overwrite",
            description =
                    "Replace FILE if it exists. The passwords in it are lost. Default:"
                            + " refuse to replace a file.")
    private boolean overwrites;

    @Option(names = "--force", hidden = true)
    private boolean force;

    private final SecureRandom random = new SecureRandom();

    @Override
    public DcsOptions place() {
        return DcsOptions.of(null, null);
    }

    @Override
    protected boolean acceptsClusterOption() {
        return false;
    }

    @Override
    public void run(DcsOptions store) throws DcsOptions.CommandException {
        if (file != null) {
            NodeFile.refuseToReplace(file, overwrites || force);
        }
        List<String> notes = new ArrayList<>();
        Map<String, Object> config =
                sample
                        ? GeneratedConfig.sample(hostName(), address(), this::password)
                        : ofServer(notes);
        String text =
                GeneratedConfig.text(
                        SettingTrees.overlaid(config, YamlDocument.ofEnvironment(System.getenv())),
                        notes);
        if (file == null) {
            print(text);
            return;
        }
        NodeFile.write(file, text, null);
        SettingsResult result = SettingsReader.read(file, Map.of());
        result.warnings().forEach(this::warn);
        if (result instanceof SettingsResult.Refused(var errors, var _)) {
            throw new DcsOptions.CommandException(1, String.join("\n", errors));
        }
    }

    private Map<String, Object> ofServer(List<String> notes) throws DcsOptions.CommandException {
        Map<String, String> words = new HashMap<>(ConnectionString.of(dsn, System.getenv()));
        words.putIfAbsent("user", System.getProperty("user.name", "postgres"));
        if (!words.containsKey("password")) {
            words.put("password", dialogue().secret("Please enter the user password"));
        }
        RunningServer.InspectionResult answer = RunningServer.inspect(words);
        return switch (answer) {
            case RunningServer.InspectionResult.Failed(String reason) ->
                    throw new DcsOptions.CommandException(
                            1, "Failed to establish PostgreSQL connection: " + reason);
            case RunningServer.ServerFacts facts -> {
                notes.add(
                        facts.replicationRole() == null
                                ? "To do: no role has the REPLICATION attribute. Create the role"
                                        + " replicator with the password below: CREATE ROLE replicator"
                                        + " REPLICATION LOGIN"
                                : "To do: the password of "
                                        + facts.replicationRole()
                                        + " below is randomly generated. Replace it with the role's actual"
                                        + " password, or assign it to the role.");
                notes.add(
                        "To do: set etcd3.hosts, and check that scope is the cluster name"
                                + " that you want.");
                yield GeneratedConfig.of(facts, words, hostName(), address(), this::password);
            }
        };
    }

    /// Generates a password of letters and digits, which needs no quoting anywhere.
    private String password() {
        StringBuilder word = new StringBuilder();
        for (int i = 0; i < PASSWORD_LENGTH; i++) {
            word.append(ALPHABET.charAt(random.nextInt(ALPHABET.length())));
        }
        return word.toString();
    }

    static String hostName() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException nameless) {
            return "node1";
        }
    }

    /// Returns an address of this machine, preferably an IPv4 address.
    private static String address() {
        try {
            InetAddress local = InetAddress.getLocalHost();
            for (InetAddress one : InetAddress.getAllByName(local.getHostName())) {
                if (one instanceof Inet4Address) {
                    return one.getHostAddress();
                }
            }
            return "[" + local.getHostAddress() + "]";
        } catch (UnknownHostException nameless) {
            return "127.0.0.1";
        }
    }
}
