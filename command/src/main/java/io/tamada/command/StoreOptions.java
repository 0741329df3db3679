package io.tamada.command;

import io.tamada.config.AgentSettings;
import io.tamada.config.SettingsReader;
import io.tamada.config.SettingsResult;
import io.tamada.config.StoreSettings;
import io.tamada.config.mapping.SettingsMapping;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.port.ClusterStore.WriteOutcome;
import io.tamada.core.port.ControlStore;
import io.tamada.dcs.PatroniControlStore;
import io.tamada.dcs.grpc.EtcdConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that locate the cluster, shared by all commands that read the DCS.
public final class StoreOptions {

    /// The file that `tamada setup` writes when it runs as root.
    public static final Path MACHINES_FILE = Path.of("/etc/tamada/tamada.yml");

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    @Option(
            names = {"-c", "--config-file"},
            paramLabel = "FILE",
            description =
                    "An agent's YAML file or patronictl's; default: $PATRONICTL_CONFIG_FILE, then"
                            + " that of `tamada setup`, then ~/.config/patroni/patronictl.yaml.")
    private @Nullable Path file;

    @Option(
            names = {"-d", "--dcs-url", "--dcs"},
            paramLabel = "HOST:PORT",
            description = "etcd, in the place of what the file says; default: $DCS_URL.")
    private @Nullable String store;

    @Option(
            names = {"-k", "--insecure"},
            description = "Do not check the certificates of the members' API.")
    private boolean insecure;

    /// Aborts the command with an error message and an exit code.
    public static final class Failure extends Exception {

        private static final long serialVersionUID = 1;

        public final int code;
        final boolean isBare;
        public final boolean isOfStore;

        public Failure(int code, String message) {
            this(code, message, false, false);
        }

        private Failure(int code, String message, boolean isBare, boolean isOfStore) {
            super(message);
            this.code = code;
            this.isBare = isBare;
            this.isOfStore = isOfStore;
        }

        /// Creates the failure for an unreachable DCS, from which some commands can recover.
        public static Failure ofStore(String message) {
            return new Failure(1, message, false, true);
        }

        /// Creates a failure whose message is printed without the prefix `Error:`.
        public static Failure bare(int code, String message) {
            return new Failure(code, message, true, false);
        }
    }

    /// The state of one cluster as read from the DCS.
    public record Cluster(String scope, ControlStore.Sight.Seen seen) {

        public ClusterView view() {
            return seen.view();
        }
    }

    public static StoreOptions of(@Nullable Path file, @Nullable String store) {
        StoreOptions options = new StoreOptions();
        options.file = file;
        options.store = store;
        return options;
    }

    /// Fills in the options that the command lacks from those given before the command's name.
    public StoreOptions or(StoreOptions outer) {
        file = file == null ? outer.file : file;
        store = store == null ? outer.store : store;
        insecure |= outer.insecure;
        return this;
    }

    public StoreSettings settings() throws Failure {
        return switch (StoreSettings.read(place(), url(), System.getenv())) {
            case StoreSettings.Result.Loaded(var settings) ->
                    insecure ? settings.insecure() : settings;
            case StoreSettings.Result.Refused(var errors) ->
                    throw new Failure(
                            ExitCodes.BAD_CONFIGURATION,
                            hasNothing(errors)
                                    ? "no configuration: give -c FILE or set PATRONICTL_CONFIG_FILE"
                                            + " (looked for %s)".formatted(usual())
                                    : String.join("\n", errors));
        };
    }

    /// Whether no DCS is configured at all, by an option, a file or the environment.
    private boolean hasNothing(List<String> errors) {
        return place() == null
                && url() == null
                && errors.stream()
                        .allMatch(error -> error.startsWith("environment: etcd3: found nothing"));
    }

    /// Reads the file as an agent's configuration. Returns null if there is no file, or if it has
    /// neither a member name nor a data directory, as is the case for patronictl's file.
    public @Nullable SettingsResult agentFile() {
        Path place = place();
        if (place == null) {
            return null;
        }
        SettingsResult read = SettingsReader.read(place, System.getenv());
        boolean operators =
                read instanceof SettingsResult.Refused(var errors, _)
                        && errors.stream().anyMatch(line -> line.contains(": name: found nothing"))
                        && errors.stream()
                                .anyMatch(l -> l.contains(": postgresql.data_dir: found nothing"));
        return operators ? null : read;
    }

    private @Nullable String url() {
        String named = System.getenv("DCS_URL");
        return store != null || named == null || named.isEmpty() ? store : named;
    }

    /// Returns the agent's settings, or null if the file is not a valid agent configuration.
    public @Nullable AgentSettings agent() {
        return agentFile() instanceof SettingsResult.Loaded(var loaded, _) ? loaded : null;
    }

    /// Returns the agent's settings or fails. Commands that act on the local agent use this.
    public AgentSettings requireAgent() throws Failure {
        return switch (agentFile()) {
            case SettingsResult.Loaded(var loaded, _) -> loaded;
            case SettingsResult.Refused(var errors, _) ->
                    throw new Failure(ExitCodes.BAD_CONFIGURATION, String.join("\n", errors));
            case null ->
                    throw new Failure(
                            ExitCodes.BAD_CONFIGURATION,
                            "found no agent's configuration, expected -c FILE");
        };
    }

    /// Returns the configuration file to use, or null if there is none.
    public @Nullable Path place() {
        if (file != null) {
            return file;
        }
        String named = System.getenv("PATRONICTL_CONFIG_FILE");
        if (named != null && !named.isEmpty()) {
            return Path.of(named);
        }
        return Stream.of(usersFile(), MACHINES_FILE, usual())
                .filter(Files::isReadable)
                .findFirst()
                .orElse(null);
    }

    /// Returns the file that `tamada setup` writes when it does not run as root.
    public static Path usersFile() {
        return Path.of(System.getProperty("user.home", "/"), ".config/tamada/tamada.yml");
    }

    private static Path usual() {
        return Path.of(System.getProperty("user.home", "/"), ".config/patroni/patronictl.yaml");
    }

    /// Returns the name of the cluster, from the argument or else from the configuration.
    public static String scope(@Nullable String named, StoreSettings settings) throws Failure {
        String scope = named == null ? settings.scope() : named;
        if (scope == null) {
            throw new Failure(
                    ExitCodes.BAD_CONFIGURATION,
                    "scope: found nothing, expected the name of the cluster as an argument, or"
                            + " scope in the configuration file");
        }
        return scope;
    }

    /// Reads each of the clusters with a linearizable read.
    public static List<Cluster> read(StoreSettings settings, List<String> scopes) throws Failure {
        try (EtcdConnection etcd = open(settings)) {
            List<Cluster> clusters = new ArrayList<>();
            for (String scope : scopes) {
                var control = new PatroniControlStore(etcd.kv(), settings.namespace(), scope);
                switch (control.read(TIMEOUT)) {
                    case ControlStore.Sight.Seen seen -> clusters.add(new Cluster(scope, seen));
                    case ControlStore.Sight.Unreachable(String reason) ->
                            throw Failure.ofStore("etcd does not answer: " + reason);
                }
            }
            return clusters;
        }
    }

    /// Reads one cluster with a linearizable read.
    public static Cluster read(StoreSettings settings, String scope) throws Failure {
        return read(settings, List.of(scope)).getFirst();
    }

    /// Connects to the DCS, runs a request for one cluster and closes the connection.
    public static <T> T ask(
            StoreSettings settings, String scope, Function<PatroniControlStore, T> request)
            throws Failure {
        try (EtcdConnection etcd = open(settings)) {
            return request.apply(new PatroniControlStore(etcd.kv(), settings.namespace(), scope));
        }
    }

    /// Aborts the command if a write was refused or its result is unknown.
    public static void require(WriteOutcome outcome) throws Failure {
        switch (outcome) {
            case WriteOutcome.Done() -> {}
            case WriteOutcome.Refused(String reason) -> throw new Failure(1, reason);
            case WriteOutcome.Unknown(String reason) -> throw new Failure(1, reason);
        }
    }

    /// Opens a connection to etcd, which the caller has to close.
    public static EtcdConnection open(StoreSettings settings) throws Failure {
        try {
            return EtcdConnection.open(SettingsMapping.etcd(settings.etcd3()));
        } catch (IllegalArgumentException wrong) {
            throw new Failure(ExitCodes.BAD_CONFIGURATION, "etcd3: " + wrong.getMessage());
        }
    }
}
