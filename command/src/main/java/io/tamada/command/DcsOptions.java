package io.tamada.command;

import io.tamada.config.AgentSettings;
import io.tamada.config.DcsSettings;
import io.tamada.config.SettingsReader;
import io.tamada.config.SettingsResult;
import io.tamada.config.mapping.SettingsMapping;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.port.ClusterStore.WriteResult;
import io.tamada.core.port.ControlStore;
import io.tamada.dcs.EtcdClientSettings;
import io.tamada.dcs.EtcdGrant;
import io.tamada.dcs.PatroniControlStore;
import io.tamada.dcs.grpc.EtcdConnection;
import io.tamada.rest.api.Problem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that locate the cluster, shared by all commands that read the DCS.
public final class DcsOptions {

    /// The file that `tamada setup` writes when it runs as root.
    public static final Path MACHINES_FILE = Path.of("/etc/tamada/tamada.yml");

    /// The files of `patroni.service` in the packages of Red Hat and of Debian.
    private static final List<Path> PATRONI_FILES =
            List.of(Path.of("/etc/patroni/patroni.yml"), Path.of("/etc/patroni/config.yml"));

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    @Option(
            names = {"-c", "--config-file"},
            paramLabel = "FILE",
            description =
                    "Configuration file of an agent or of patronictl, or the name of another cluster on this machine. Default: $PATRONICTL_CONFIG_FILE, then the file that tamada setup wrote, then patronictl's default file.")
    private @Nullable Path file;

    @Option(
            names = {"-d", "--dcs-url", "--dcs"},
            paramLabel = "HOST:PORT",
            description =
                    "Address of etcd, which overrides the configuration file. Default: $DCS_URL.")
    private @Nullable String store;

    @Option(
            names = {"-k", "--insecure"},
            description = "Do not verify the TLS certificates of the members' REST API.")
    private boolean insecure;

    /// The name of the other cluster of this machine that the command has selected.
    @Nullable String selected;

    /// The cluster that `--cluster` or the argument `CLUSTER` names.
    private @Nullable String namedCluster;

    /// The value of `-c` before a cluster's name has replaced it with a dedicated cluster's file.
    private @Nullable Path hostFile;

    /// The settings of the [RemoteCluster], which cost a request.
    private @Nullable DcsSettings remote;

    /// Aborts the command with an error message and an exit code.
    public static final class CommandException extends Exception {

        private static final long serialVersionUID = 1;

        public final int code;
        final boolean isBare;
        public final boolean isOfStore;

        public CommandException(int code, String message) {
            this(code, message, false, false);
        }

        private CommandException(int code, String message, boolean isBare, boolean isOfStore) {
            super(message);
            this.code = code;
            this.isBare = isBare;
            this.isOfStore = isOfStore;
        }

        /// Creates the failure for an error in the command line or in the configuration.
        public static CommandException usage(String message) {
            return new CommandException(ExitCodes.BAD_CONFIGURATION, message);
        }

        /// Creates the failure for an option or a variable that has an unusable value.
        public static CommandException invalid(String option, Object found, String expected) {
            return usage("%s: found %s, expected %s".formatted(option, found, expected));
        }

        /// Creates the failure for a refused request. A malformed request is a usage error.
        static CommandException of(Problem problem) {
            return problem.status() == 400 || problem.status() == 413
                    ? usage(problem.detail())
                    : new CommandException(1, problem.detail());
        }

        /// Creates the failure for an unreachable DCS, from which some commands can recover.
        public static CommandException ofStore(String message) {
            return new CommandException(1, message, false, true);
        }

        /// Creates a failure whose message is printed without the prefix `Error:`.
        public static CommandException bare(int code, String message) {
            return new CommandException(code, message, true, false);
        }
    }

    /// The state of one cluster as read from the DCS.
    public record Cluster(String scope, ControlStore.ClusterReadResult.Seen seen) {

        public ClusterView view() {
            return seen.view();
        }
    }

    public static DcsOptions of(@Nullable Path file, @Nullable String store) {
        DcsOptions options = new DcsOptions();
        options.file = file;
        options.store = store;
        return options;
    }

    /// Fills in the options that the command lacks from those given before the command's name.
    public DcsOptions or(DcsOptions outer) {
        file = file == null ? outer.file : file;
        store = store == null ? outer.store : store;
        insecure |= outer.insecure;
        return this;
    }

    /// Switches to the file of a dedicated cluster if the command's argument or the option `-c` is
    /// the name of one.
    ///
    /// @param named the cluster that the command names; null if it names none.
    void selectDedicated(@Nullable String named) throws CommandException {
        namedCluster = named;
        if (isRemote()) {
            return;
        }
        Path given = file;
        if (given != null
                && DedicatedFiles.isName(given.toString())
                && !Files.isRegularFile(given)) {
            file = fileOfCluster(given.toString());
            selected = given.toString();
        } else if (named != null && DedicatedFiles.isName(named) && url() == null) {
            Path found = DedicatedFiles.find(this, named);
            hostFile =
                    found == null || (given != null && DedicatedFiles.isMarked(given))
                            ? null
                            : given;
            file = found == null ? given : found;
            selected = found == null ? null : named;
        }
    }

    /// Returns the options for the host cluster if these are for a dedicated one, and else these.
    public DcsOptions host() {
        return file != null && DedicatedFiles.isMarked(file) ? of(hostFile, null) : this;
    }

    /// Also finds the file of a second cluster that was set up by hand. If there is no such file,
    /// the name is returned as a path, and reading it reports the error.
    private static Path fileOfCluster(String name) throws CommandException {
        DcsOptions host = of(null, null);
        Path dedicated = DedicatedFiles.find(host, name);
        Path sibling =
                Objects.requireNonNullElse(host.place(), MACHINES_FILE)
                        .resolveSibling(name + ".yml");
        return dedicated != null
                ? dedicated
                : Files.isRegularFile(sibling) ? sibling : Path.of(name);
    }

    /// Whether the command uses a [RemoteCluster]. The options `-c` and `-d` override that.
    public boolean isRemote() {
        return file == null
                && store == null
                && RemoteCluster.isNamedIn(AgentInvocation.callerEnvironment());
    }

    public DcsSettings settings() throws CommandException {
        if (isRemote()) {
            if (remote == null) {
                remote = RemoteCluster.settings(AgentInvocation.callerEnvironment(), insecure);
            }
            return remote;
        }
        return switch (DcsSettings.read(place(), url(), overrides())) {
            case DcsSettings.DcsSettingsResult.Loaded(var settings) ->
                    insecure ? settings.insecure() : settings;
            case DcsSettings.DcsSettingsResult.Refused(var errors) ->
                    throw CommandException.usage(
                            hasNothing(errors)
                                    ? "no configuration file was found: use -c FILE or set PATRONICTL_CONFIG_FILE (could not read %s, %s or %s)"
                                            .formatted(usersFile(), MACHINES_FILE, usual())
                                    : String.join("\n", errors));
        };
    }

    /// Returns the variables that override the file. Those of the machine's main cluster must not
    /// redirect a command that has selected another cluster.
    private Map<String, String> overrides() {
        Map<String, String> environment = AgentInvocation.callerEnvironment();
        String scope = environment.getOrDefault("PATRONI_SCOPE", "");
        boolean areOfAnotherCluster =
                (file != null && DedicatedFiles.isMarked(file))
                        || (selected != null && !scope.isEmpty() && !scope.equals(selected));
        return areOfAnotherCluster ? Map.of() : environment;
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
        SettingsResult read = SettingsReader.read(place, overrides());
        boolean operators =
                read instanceof SettingsResult.Refused(var errors, _)
                        && errors.stream().anyMatch(line -> line.contains(": name: found nothing"))
                        && errors.stream()
                                .anyMatch(l -> l.contains(": postgresql.data_dir: found nothing"));
        return operators ? null : read;
    }

    private @Nullable String url() {
        Map<String, String> environment = AgentInvocation.callerEnvironment();
        String named = environment.get("DCS_URL");
        return store != null || named == null || named.isEmpty() ? store : named;
    }

    /// Returns the agent's settings, or null if the file is not a valid agent configuration.
    public @Nullable AgentSettings agent() {
        return agentFile() instanceof SettingsResult.Loaded(var loaded, _) ? loaded : null;
    }

    /// Returns the agent's settings or fails. Commands that act on the local agent use this,
    /// so it fails if the command names another cluster than that of the agent.
    public AgentSettings requireAgent() throws CommandException {
        if (isRemote()) {
            throw RemoteCluster.needsNode();
        }
        return switch (agentFile()) {
            case SettingsResult.Loaded(var loaded, _)
                    when namedCluster != null && !namedCluster.equals(loaded.scope()) ->
                    throw CommandException.usage(
                            "--cluster: found '%.80s', expected %s, because this command works only on a node of the cluster"
                                    .formatted(namedCluster, loaded.scope()));
            case SettingsResult.Loaded(var loaded, _) -> loaded;
            case SettingsResult.Refused(var errors, _) ->
                    throw CommandException.usage(String.join("\n", errors));
            case null ->
                    throw CommandException.usage(
                            "this command needs the configuration file of an agent: run it on a node, or use -c FILE");
        };
    }

    /// Returns the agent's settings for a command that acts on the files of the local node. The
    /// result is null if no file or cluster is named and there is no agent's file, as in a
    /// container that is still starting. A file that `-c` names must be valid, or another node
    /// could be addressed.
    public @Nullable AgentSettings localAgent() throws CommandException {
        return file == null && namedCluster == null ? agent() : requireAgent();
    }

    /// Returns the value of `-c`, or null if the option was not given.
    public @Nullable Path givenFile() {
        return file;
    }

    /// Returns the configuration file to use, or null if there is none.
    public @Nullable Path place() {
        if (file != null || isRemote()) {
            return file;
        }
        Map<String, String> environment = AgentInvocation.callerEnvironment();
        String named = environment.get("PATRONICTL_CONFIG_FILE");
        if (named != null && !named.isEmpty()) {
            return Path.of(named);
        }
        return Stream.concat(Stream.of(usersFile(), MACHINES_FILE, usual()), PATRONI_FILES.stream())
                .filter(Files::isReadable)
                .findFirst()
                .orElse(null);
    }

    /// Returns the file that `tamada setup` writes when it does not run as root.
    public static Path usersFile() {
        return Path.of(System.getProperty("user.home", "/"), ".config/tamada/tamada.yml");
    }

    /// Returns the copy of the CA certificate that every user can read. The node's own directory is
    /// private, so the copy is next to the configuration file.
    public static Path caCertificateOf(Path configuration) {
        String name = String.valueOf(configuration.getFileName()).replaceFirst("\\.ya?ml$", "");
        return configuration.resolveSibling(name + "-ca.pem");
    }

    private static Path usual() {
        return Path.of(System.getProperty("user.home", "/"), ".config/patroni/patronictl.yaml");
    }

    /// Returns the name of the cluster, from the argument or else from the configuration.
    public static String scope(@Nullable String named, DcsSettings settings)
            throws CommandException {
        String scope = named == null ? settings.scope() : named;
        if (settings.isRemote() && !Objects.equals(scope, settings.scope())) {
            throw CommandException.usage(
                    "cluster: found '%.80s', expected %s, to which %s leads"
                            .formatted(scope, settings.scope(), RemoteCluster.URL));
        }
        if (scope == null) {
            throw CommandException.usage(
                    "scope: found nothing, expected the name of the cluster as an argument, or"
                            + " scope in the configuration file");
        }
        return scope;
    }

    /// Reads each of the clusters with a linearizable read.
    public static List<Cluster> readAll(DcsSettings settings, List<String> scopes)
            throws CommandException {
        try (StoreConnection etcd = StoreConnection.open(settings)) {
            List<Cluster> clusters = new ArrayList<>();
            for (String scope : scopes) {
                var control =
                        new PatroniControlStore(
                                etcd.kv(), settings.namespace(), scope(scope, settings));
                switch (control.read(TIMEOUT)) {
                    case ControlStore.ClusterReadResult.Seen seen ->
                            clusters.add(new Cluster(scope, seen));
                    case ControlStore.ClusterReadResult.Unreachable(String reason) ->
                            throw CommandException.ofStore(
                                    settings.isRemote() || EtcdGrant.isDenied(reason)
                                            ? reason
                                            : "etcd is unreachable: " + reason);
                }
            }
            return clusters;
        }
    }

    /// Reads one cluster with a linearizable read.
    ///
    /// @param named null for the cluster in the configuration file.
    public static Cluster read(DcsSettings settings, @Nullable String named)
            throws CommandException {
        return readAll(settings, List.of(scope(named, settings))).getFirst();
    }

    /// Refuses a name other than the configured one if etcd has no trace of that cluster.
    ///
    /// @param named null for the cluster in the configuration file.
    public static ClusterView readExisting(DcsSettings settings, @Nullable String named)
            throws CommandException {
        String scope = scope(named, settings);
        ClusterView view = read(settings, scope).view();
        if (!scope.equals(settings.scope()) && view.config() == null && view.members().isEmpty()) {
            throw CommandException.usage(
                    "There is no cluster named %.80s. Run tamada cluster list.".formatted(scope));
        }
        return view;
    }

    /// Works like [#scope], and refuses the same names as [#readExisting].
    public static String existingScope(@Nullable String named, DcsSettings settings)
            throws CommandException {
        String scope = scope(named, settings);
        if (!scope.equals(settings.scope())) {
            var _ = readExisting(settings, scope);
        }
        return scope;
    }

    /// Connects to the DCS, runs a request for one cluster and closes the connection.
    public static <T> T query(
            DcsSettings settings, String scope, Function<PatroniControlStore, T> request)
            throws CommandException {
        try (StoreConnection etcd = StoreConnection.open(settings)) {
            return request.apply(new PatroniControlStore(etcd.kv(), settings.namespace(), scope));
        }
    }

    /// Aborts the command if a write was refused or its result is unknown.
    public static void require(WriteResult result) throws CommandException {
        switch (result) {
            case WriteResult.Done() -> {}
            case WriteResult.Refused(String reason) -> throw new CommandException(1, reason);
            case WriteResult.Unknown(String reason) -> throw new CommandException(1, reason);
        }
    }

    /// Opens a connection to etcd, which the caller has to close.
    public static EtcdConnection open(DcsSettings settings) throws CommandException {
        if (settings.isRemote()) {
            throw RemoteCluster.needsNode();
        }
        try {
            EtcdClientSettings etcd = SettingsMapping.etcd(settings.etcd3());
            return AgentInvocation.current() == null
                    ? EtcdConnection.openForCommand(etcd)
                    : EtcdConnection.openForCommand(etcd, AgentInvocation.MAX_ETCD_RESPONSE_BYTES);
        } catch (IllegalArgumentException wrong) {
            throw CommandException.usage("etcd3: " + wrong.getMessage());
        }
    }
}
