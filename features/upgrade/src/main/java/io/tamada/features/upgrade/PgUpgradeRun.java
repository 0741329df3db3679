package io.tamada.features.upgrade;

import io.tamada.core.postgres.ControlData;
import io.tamada.core.postgres.Upstream;
import io.tamada.core.text.Quoting;
import io.tamada.core.wal.Timeline;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.os.PosixKill;
import io.tamada.platform.process.CleanEnvironment;
import io.tamada.platform.process.ShortCommand;
import io.tamada.platform.process.Tool;
import io.tamada.postgres.config.ReplicationOrigins;
import io.tamada.postgres.files.ControlFile;
import io.tamada.postgres.files.DataEntries;
import io.tamada.postgres.files.StateDirectory;
import io.tamada.postgres.server.InstanceProcesses;
import io.tamada.postgres.server.SessionSettings;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.sql.SqlFailure;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs `initdb` and `pg_upgrade` of the new version on this member.
final class PgUpgradeRun {

    private static final int FIRST_WITH_DEFAULT_CHECKSUMS = 18;

    /// The index of the line of `postmaster.pid` that names the socket directory.
    private static final int SOCKET_LINE = 4;

    static final String TEMPORARY_PREFIX = "tamada-upgrade";
    private static final int MAX_LISTED_BYTES = 200;
    private static final String OUTPUT = "pg_upgrade_output.d";
    private static final String PARAMETERS = "tamada-parameters.conf";
    private static final String ALLOWED_PLUGINS = "output_plugin_libraries";
    private static final String OWNER = "tamada-owner";

    /// Replaces [#OWNER] when the cluster has the guard, so that an earlier release, which would
    /// not remove the guard, cannot use the cluster.
    private static final String GUARDED_OWNER = "tamada-owner-with-guard";

    private static final String TIMELINE = "tamada-timeline";

    /// Both servers listen only on a Unix socket in a private directory.
    private static final String PRIVATE_CONFIGURATION =
            """
            archive_command = ''
            huge_pages = off
            max_logical_replication_workers = 0
            """;

    private final UpgradeSite site;
    private final UpgradeDirectory directory;
    private final int major;
    private final Path binaries;

    /// The agent may select other binaries while the data is not in the data directory.
    private final Path formerBinaries;

    PgUpgradeRun(UpgradeSite site, int major) throws IOException {
        this.site = site;
        this.directory = site.directory();
        this.major = major;
        this.binaries = site.binariesOf(major);
        this.formerBinaries = site.settings().binaries().directory();
    }

    /// Lists the extensions that are installed for a version. `pg_config` is not used, because it
    /// is often missing on servers.
    static List<String> extensions(Path binaries, int major) throws IOException {
        for (Path place :
                List.of(
                        binaries.resolveSibling("share/extension"),
                        binaries.resolveSibling("share/postgresql/extension"),
                        Path.of("/usr/share/postgresql/%d/extension".formatted(major)))) {
            if (Files.exists(place.resolve("plpgsql.control"))) {
                try (Stream<Path> files = Files.list(place)) {
                    return files.map(file -> String.valueOf(file.getFileName()))
                            .filter(name -> name.endsWith(".control") && !name.contains("--"))
                            .map(name -> name.substring(0, name.lastIndexOf('.')))
                            .sorted()
                            .toList();
                }
            }
        }
        return List.of();
    }

    /// Creates the empty cluster of the new version.
    void initialize(SourceFacts source) throws IOException, SqlFailure, InterruptedException {
        killLeftovers(directory);
        Path fresh = directory.fresh();
        directory.discard(fresh);
        List<String> arguments =
                new ArrayList<>(
                        List.of(
                                "--pgdata=" + fresh,
                                "--username=" + source.owner(),
                                "--auth=trust"));
        arguments.addAll(source.initdbOptions());
        if (source.checksums()) {
            arguments.add("--data-checksums");
        } else if (major >= FIRST_WITH_DEFAULT_CHECKSUMS) {
            arguments.add("--no-data-checksums");
        }
        require("initdb", arguments, Map.of());
        StringBuilder parameters = new StringBuilder(PRIVATE_CONFIGURATION);
        Map<String, String> inherited = new TreeMap<>(source.parameters());
        // A minor release has added this parameter, and the new version may be an earlier one.
        if (!Files.readString(fresh.resolve("postgresql.conf")).contains(ALLOWED_PLUGINS)) {
            inherited.remove(ALLOWED_PLUGINS);
        }
        inherited.forEach((name, value) ->
                parameters.append(name + " = " + Quoting.parameterValue(value) + "\n"));
        DurableFiles.replace(fresh.resolve(PARAMETERS), parameters.toString());
        DurableFiles.replace(fresh.resolve(OWNER), source.owner());
        ExtensionOwners.record(site);
        if (source.gainsOriginLimitIn(major)) {
            // The old version does not know this parameter, so only the new cluster gets it.
            parameters.append(
                    "%s = %s\n".formatted(ReplicationOrigins.OWN_LIMIT, source.replicationSlots()));
        }
        Files.writeString(
                fresh.resolve("postgresql.conf"),
                parameters + "archive_mode = off\n",
                StandardOpenOption.APPEND);
    }

    /// Gives the empty cluster the [RestoreGuard], unless it has it.
    void installGuard() throws IOException, SqlFailure, InterruptedException {
        Path unguarded = directory.fresh().resolve(OWNER);
        if (Files.exists(unguarded)) {
            try (NewClusterServer server = newServer()) {
                server.start(NewClusterServer.BINARY_UPGRADE);
                server.installGuard();
                server.stop();
            }
            DurableFiles.replace(directory.fresh().resolve(GUARDED_OWNER), owner());
            Files.delete(unguarded);
        }
    }

    private String owner() throws IOException {
        String guarded = DurableFiles.readOrNull(directory.fresh().resolve(GUARDED_OWNER));
        return guarded == null ? Files.readString(directory.fresh().resolve(OWNER)) : guarded;
    }

    /// Makes [#upgrade] leave the data on this timeline instead of the first one.
    void continueOn(Timeline timeline) throws IOException {
        DurableFiles.replace(directory.fresh().resolve(TIMELINE), timeline.toString());
    }

    /// Replaces the WAL that `pg_upgrade` has left with a segment of the requested timeline, and a
    /// history file by which that timeline descends from the first one.
    private void changeTimeline() throws IOException, InterruptedException {
        String requested = DurableFiles.readOrNull(directory.fresh().resolve(TIMELINE));
        if (requested == null) {
            return;
        }
        int number = Integer.parseInt(requested);
        String timeline = "%08X".formatted(number);
        ControlFile.Parsed before = readUpgraded();
        // pg_resetwal begins with the segment after the last one that exists.
        require(
                "pg_resetwal",
                List.of(
                        "--next-wal-file=" + timeline + "0".repeat(15) + "1",
                        directory.fresh().toString()),
                Map.of());
        Path wal = directory.fresh().resolve(DataEntries.WAL);
        // Timelines that end where they begin are the ones that were skipped.
        String history =
                IntStream.range(1, number)
                        .mapToObj(id ->
                                "%d\t%s\tupgraded to PostgreSQL %d\n"
                                        .formatted(id, before.data().checkpoint(), major))
                        .collect(Collectors.joining());
        DurableFiles.replace(wal.resolve(timeline + ".history"), history);
        DurableFiles.replace(
                wal.resolve("archive_status").resolve(timeline + ".history.ready"), "");
    }

    private ControlFile.Parsed readUpgraded() throws IOException, InterruptedException {
        if (new ControlFile(InstanceSettings.PostgresBinaries.in(binaries), directory.fresh())
                        .read()
                instanceof ControlFile.Parsed parsed) {
            return parsed;
        }
        throw new IOException("The control file of the upgraded data cannot be read.");
    }

    /// Runs `pg_upgrade --check` against the running server, and returns its objection, or null.
    @Nullable String check() throws IOException, InterruptedException {
        Upstream server = site.context().server().sessions().localPlace();

        Path standIn = Files.createTempDirectory(TEMPORARY_PREFIX);
        Path socketLink = standIn.resolve("sockets");
        try {
            describeRunningServer(standIn, hostForTools(server, socketLink));
            return pgUpgrade(
                    standIn,
                    List.of(
                            "--check",
                            "--old-port=" + server.port(),
                            "--new-port=" + (server.port() ^ 1)),
                    password());
        } finally {
            Files.deleteIfExists(socketLink);
            DurableFiles.deleteTree(standIn);
        }
    }

    /// Returns the host of a server. A socket directory is replaced by a new symbolic link, because
    /// libpq would split its path at a comma.
    static String hostForTools(Upstream server, Path link) throws IOException {
        return server.host().startsWith("/")
                ? Files.createSymbolicLink(link, Path.of(server.host())).toString()
                : server.host();
    }

    /// Returns the variables that override an application's settings for its database, such as
    /// `role` and `statement_timeout`, in the sessions of a program. They suit both versions.
    static Map<String, String> ownSettings(Path formerData) {
        return Map.of("PGOPTIONS", SessionSettings.of(SessionSettings.major(formerData)));
    }

    /// Returns the variables with which a program logs in to the running server.
    Map<String, String> password() {
        String password = site.settings().roles().superuser().password();
        return password == null ? Map.of() : Map.of("PGPASSWORD", password);
    }

    /// Fills a directory with what `pg_upgrade --check` reads of a running server. Given the real
    /// data directory, it would try to start a server there, and would connect only to its first
    /// socket.
    private void describeRunningServer(Path standIn, String host) throws IOException {
        for (String name : DataEntries.DIRECTORIES) {
            Files.createDirectory(standIn.resolve(name));
        }
        Files.createDirectory(standIn.resolve(DataEntries.WAL));
        for (String name : List.of("PG_VERSION", "global/pg_control")) {
            Files.copy(directory.data().resolve(name), standIn.resolve(name));
        }
        List<String> lock =
                new ArrayList<>(Files.readAllLines(directory.data().resolve("postmaster.pid")));
        if (lock.size() <= SOCKET_LINE) {
            throw new IOException("The primary is not running.");
        }
        lock.set(SOCKET_LINE, host);
        Files.write(standIn.resolve("postmaster.pid"), lock);
    }

    /// Upgrades the data in `old`.
    ///
    /// @param keepsFormer whether `old` must stay usable after the new server has started.
    UpgradeDirectory.UpgradedData upgrade(boolean keepsFormer)
            throws IOException, SqlFailure, InterruptedException {
        Path former = directory.former();
        DurableFiles.replace(
                former.resolve("postgresql.conf"),
                Files.readString(directory.fresh().resolve(PARAMETERS)));
        DurableFiles.replace(former.resolve("pg_hba.conf"), "local all all trust\n");
        DurableFiles.replace(former.resolve("pg_ident.conf"), "");
        String mode = !keepsFormer ? "--link" : canClone() ? "--clone" : null;
        List<String> options =
                new ArrayList<>(List.of("--jobs=" + Runtime.getRuntime().availableProcessors()));
        if (mode != null) {
            options.add(mode);
        }
        installGuard();
        String failure = pgUpgrade(former, options, Map.of());
        if (failure != null) {
            throw new IOException("pg_upgrade has failed: " + failure);
        }
        try (NewClusterServer server = newServer()) {
            // This writes only catalogs, which the old version does not share. The background
            // worker of an extension could write to the linked tables, even in this mode.
            server.start(NewClusterServer.BINARY_UPGRADE + " -c max_worker_processes=0");
            server.removeGuard();
            ExtensionOwners.restore(directory, server);
            server.stop();
        }
        directory.removePrivateFiles();
        changeTimeline();
        ControlData upgraded = readUpgraded().data();
        return new UpgradeDirectory.UpgradedData(upgraded.system(), upgraded.checkpoint());
    }

    NewClusterServer newServer() throws IOException {
        return new NewClusterServer(this, directory, owner(), major);
    }

    /// Whether the file system can copy a file by sharing its blocks.
    private boolean canClone() {
        Path file = directory.fresh().resolve("PG_VERSION");
        try {
            var _ =
                    ShortCommand.run(
                            List.of("cp", "--reflink=always", file.toString(), file + ".clone"),
                            "");
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    private @Nullable String pgUpgrade(
            Path source, List<String> options, Map<String, String> variables)
            throws IOException, InterruptedException {
        String owner = owner();
        // The path of a socket is limited to about 100 characters.
        Path sockets = Files.createTempDirectory(TEMPORARY_PREFIX);
        try {
            List<String> arguments =
                    new ArrayList<>(
                            List.of(
                                    "--old-bindir=" + formerBinaries, "--new-bindir=" + binaries,
                                    "--old-datadir=" + source, "--new-datadir=" + directory.fresh(),
                                    "--username=" + owner, "--socketdir=" + sockets));
            arguments.addAll(options);
            Map<String, String> all = new HashMap<>(variables);
            all.putAll(ownSettings(source));
            return run("pg_upgrade", arguments, all).succeeded() ? null : explainFailure();
        } finally {
            killLeftovers(directory);
            DurableFiles.deleteTree(sockets);
        }
    }

    /// Returns what `pg_upgrade` has printed about the failure, and saves the files that it names.
    private String explainFailure() throws IOException {
        Path output = directory.fresh().resolve(OUTPUT);
        Path saved = directory.state().resolve(OUTPUT);
        if (Files.exists(output)) {
            if (Files.exists(saved)) {
                DurableFiles.deleteTree(saved);
            }
            Files.move(output, saved);
        }
        String objection =
                objection(Tool.lines(log("pg_upgrade"), 0))
                        .replace(output.toString(), saved.toString());
        return listedObjects(saved, objection) + objection;
    }

    /// Returns the beginning of each list of objects to which a message of `pg_upgrade` refers.
    static String listedObjects(Path directory, String message) throws IOException {
        if (!Files.exists(directory)) {
            return "";
        }
        var text = new StringBuilder();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path list :
                    files.filter(it ->
                                    it.toString().endsWith(".txt")
                                            && message.contains(it.toString()))
                            .sorted()
                            .toList()) {
                try (InputStream in = Files.newInputStream(list)) {
                    String names =
                            new String(in.readNBytes(MAX_LISTED_BYTES), StandardCharsets.UTF_8);
                    text.append(names.strip().replaceAll("\\s*\n\\s*", ", "))
                            .append(in.read() < 0 ? ". " : "... ");
                }
            }
        }
        return text.toString();
    }

    /// Returns the lines that follow the last successful check, as one line.
    static String objection(List<String> lines) {
        int first = 0;
        for (int i = 0; i < lines.size(); i++) {
            if (lines.get(i).matches(".*\\sok\\s*|-+")) {
                first = i + 1;
            }
        }
        return String.join(" ", lines.subList(first, lines.size()))
                .replace("Failure, exiting", "")
                .replaceAll("\\s+", " ")
                .strip();
    }

    Path log(String program) {
        return new StateDirectory(directory.state())
                .toolLog(program.equals("pg_upgrade") ? program : "upgrade-" + program);
    }

    Tool.ToolResult run(String program, List<String> arguments, Map<String, String> variables)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(binaries.resolve(program).toString()));
        command.addAll(arguments);
        Map<String, String> environment = CleanEnvironment.forServer();
        environment.putAll(variables);
        // pg_upgrade writes scripts to its working directory.
        Path place = Files.exists(directory.fresh()) ? directory.fresh() : directory.root();
        Tool tool = Tool.start(command, environment, place, log(program));
        return awaitResult(program, tool, UpgradeRules.LONG_TIMEOUT);
    }

    /// Waits for a program to exit. After a timeout or an interrupt, the program is killed.
    static Tool.ToolResult awaitResult(String program, Tool tool, Duration timeout)
            throws IOException, InterruptedException {
        try {
            if (!tool.await(timeout)) {
                throw new IOException(program + " has not finished in time.");
            }
            return tool.result();
        } finally {
            tool.kill();
        }
    }

    void require(String program, List<String> arguments, Map<String, String> variables)
            throws IOException, InterruptedException {
        Tool.ToolResult result = run(program, arguments, variables);
        if (!result.succeeded()) {
            throw new IOException("%s has failed: %s".formatted(program, result.lastLines()));
        }
    }

    /// Kills the programs and the servers of a run that was interrupted, or whose agent has died.
    static void killLeftovers(UpgradeDirectory directory) throws IOException {
        List<String> marks =
                List.of("--new-datadir=" + directory.fresh(), "--pgdata=" + directory.fresh());
        ProcessHandle.allProcesses()
                .filter(process ->
                        Stream.of(process.info().arguments().orElse(new String[0]))
                                .anyMatch(marks::contains))
                .forEach(process -> PosixKill.signalGroup(process.pid(), PosixKill.SIGKILL));
        for (Path data : List.of(directory.former(), directory.fresh())) {
            if (Files.exists(data) && !new InstanceProcesses(data).killAll()) {
                throw new IOException(
                        "Processes in %s survive SIGKILL. Check whether a disk is hung."
                                .formatted(data));
            }
        }
    }
}
