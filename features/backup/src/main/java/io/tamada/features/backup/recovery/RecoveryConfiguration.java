package io.tamada.features.backup.recovery;

import io.tamada.command.PathCheck;
import io.tamada.command.ShellWord;
import io.tamada.core.wal.Timeline;
import io.tamada.features.backup.catalog.Ancestry;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.RestorePlan;
import io.tamada.features.backup.catalog.RestoreTarget;
import io.tamada.features.backup.recovery.RecoveryParameters.Adjustment;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.os.UnixUser;
import io.tamada.postgres.config.ParameterFiles;
import io.tamada.postgres.config.ReplicationOrigins;
import io.tamada.postgres.files.ControlFile;
import io.tamada.postgres.files.SkippedTimelines;
import io.tamada.postgres.offline.OfflineServer;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Replaces the configuration of a restored data directory during its recovery. The backup's own
/// files name the original's port, archive, standbys and files.
final class RecoveryConfiguration {

    private static final String MAIN = "postgresql.conf";
    private static final String BASE = "postgresql.base.conf";
    private static final String ALTER_SYSTEM = "postgresql.auto.conf";

    /// PostgreSQL always reads [#ALTER_SYSTEM], so that file has this name during the recovery.
    private static final String SET_ASIDE = ALTER_SYSTEM + ".restored";

    /// The value of each of these parameters is a file or a directory that must exist.
    private static final Pattern EXISTING_PATH =
            Pattern.compile("ssl_\\w+_(file|dir)|(hba|ident)_file|unix_socket_directories");

    /// The value of each of these parameters is created in a directory that must exist.
    private static final Pattern NEW_PATH =
            Pattern.compile("log_directory|external_pid_file|stats_temp_directory");

    private final RecoverySite site;
    private final RestorePlan plan;
    private final Map<String, String> wanted;
    private final Map<String, String> overrides;

    /// The original's settings that a rebuilt cluster would keep.
    private final SortedMap<String, String> kept = new TreeMap<>();

    private @Nullable RecoveryParameters parameters;
    private String written = "";

    RecoveryConfiguration(
            RecoverySite site,
            RestorePlan plan,
            Map<String, String> wanted,
            Map<String, String> overrides) {
        this.site = site;
        this.plan = plan;
        this.wanted = wanted;
        this.overrides = overrides;
    }

    /// Prepares a data directory into which a backup has just been restored.
    ///
    /// @param claimed the timeline that the server must begin; null for any unused one.
    void takeOver(@Nullable Timeline claimed) throws IOException {
        Path data = site.data();
        Files.move(
                data.resolve(ALTER_SYSTEM),
                data.resolve(SET_ASIDE),
                StandardCopyOption.ATOMIC_MOVE);
        Catalog catalog = plan.catalog();
        int highest = catalog.highestKnownTimeline();
        Timeline next =
                claimed == null ? new Timeline(Math.max(highest, plan.timeline()) + 1) : claimed;
        Path wal = data.resolve("pg_wal");
        Files.createDirectories(wal.resolve("archive_status"));
        InstanceSettings member = site.member();
        // A standby on an earlier timeline needs the history files, and a backup contains none.
        for (int id = 2; claimed != null && member != null && id < claimed.id(); id++) {
            String text =
                    DurableFiles.readOrNull(
                            member.dataDirectory()
                                    .resolve("pg_wal")
                                    .resolve(Ancestry.fileName(id)));
            if (text != null) {
                site.write(wal.resolve(Ancestry.fileName(id)), text);
            }
        }
        // PostgreSQL takes the first number for which it finds no history file.
        SkippedTimelines.skip(data, new Timeline(plan.timeline()), next);
        for (int id : catalog.histories().keySet()) {
            // A placeholder must never replace a real history file in the archive.
            boolean _ =
                    DurableFiles.remove(
                            wal.resolve("archive_status")
                                    .resolve(Ancestry.fileName(id) + ".ready"));
        }
        try (Stream<Path> all = Files.walk(wal)) {
            for (Path file : all.toList()) {
                UnixUser.giveTo(site.owner(), file);
            }
        }
    }

    /// Returns the parameters, which are derived when the first backup has been restored.
    RecoveryParameters parameters() throws IOException {
        if (parameters == null) {
            SortedMap<String, String> altered = ParameterFiles.read(site.data().resolve(SET_ASIDE));
            SortedMap<String, String> original = ParameterFiles.read(site.data().resolve(MAIN));
            original.putAll(altered);
            SortedMap<String, String> own = new TreeMap<>();
            InstanceSettings member = site.member();
            if (member != null) {
                own.putAll(ParameterFiles.read(member.configFiles().resolve(MAIN)));
                own.putAll(ParameterFiles.read(member.dataDirectory().resolve(ALTER_SYSTEM)));
            }
            SortedMap<String, String> recent = new TreeMap<>(wanted);
            if (member == null) {
                // The rebuilt cluster keeps ALTER SYSTEM, which overrides its dynamic
                // configuration.
                recent.keySet().removeAll(altered.keySet());
            }
            parameters = new RecoveryParameters(site.purpose(), original, own, recent, overrides);
            // The generated file also has the settings of the former node. It matters only if
            // nothing else shows the dynamic configuration.
            Path base = site.data().resolve(BASE);
            kept.putAll(
                    wanted.isEmpty() || Files.notExists(base)
                            ? original
                            : ParameterFiles.read(base));
            kept.putAll(recent);
            kept.putAll(altered);
        }
        return parameters;
    }

    ControlFile.Parsed control() throws BackupException, IOException, InterruptedException {
        if (new ControlFile(site.binaries(), site.data()).read()
                instanceof ControlFile.Parsed control) {
            return control;
        }
        throw new BackupException("The control file of the restored backup cannot be read.");
    }

    /// Writes the files for the next start, and returns whether they differ from the previous ones.
    boolean write(RecoveryStop stop) throws BackupException, IOException, InterruptedException {
        Path directory = site.configDirectory();
        Path script = site.pgBackRest().workDirectory().resolve("restore-wal");
        SortedMap<String, String> values =
                parameters()
                        .values(
                                control().standbyMinimums(),
                                ReplicationOrigins.of(site.data()),
                                plan.catalog().segmentSize());
        values.putAll(stop.parameters());
        // PostgreSQL refuses the number of a timeline whose history file it cannot find.
        values.put(
                "recovery_target_timeline",
                plan.ancestry().forks().isEmpty() ? "current" : Integer.toString(plan.timeline()));
        values.put(
                "restore_command",
                "sh %s %%f %%p".formatted(ShellWord.of(script).replace("%", "%%")));
        values.put("hba_file", directory.resolve("pg_hba.conf").toString());
        values.put("ident_file", directory.resolve("pg_ident.conf").toString());
        String previous = written;
        written = RecoveryParameters.text(values);
        site.write(directory.resolve(MAIN), written);
        site.write(directory.resolve("pg_hba.conf"), "local all all trust\n");
        site.write(directory.resolve("pg_ident.conf"), "");
        site.write(script, script());
        return !written.equals(previous);
    }

    /// PostgreSQL takes any exit code below 126 for the end of the archive, and promotes. Only the
    /// code 1 of pgBackRest means that the file does not exist.
    private String script() {
        return keptWalScript()
                + """
                %s --log-level-console=off --log-level-stderr=error archive-get "$1" "$2"
                case $? in
                0) ;;
                1) echo "%s$1" >&2; exit 1 ;;
                *) echo "%s$1" >&2; exit 255 ;;
                esac
                """
                        .formatted(
                                site.pgBackRest().shellCommand(),
                                RecoveryLog.ABSENT,
                                RecoveryLog.UNREADABLE);
    }

    /// Kept WAL comes first, because the archive may have other files with the same names.
    private String keptWalScript() {
        return plan.target() instanceof RestoreTarget.EndOfDivergedWal(Path directory, _)
                ? """
                kept=%s/"$1"
                if [ -f "$kept" ]; then cp "$kept" "$2" || exit 255; exit 0; fi
                """
                        .formatted(ShellWord.of(directory))
                : "";
    }

    /// Returns the original's settings that the isolated server has not tried, and that would keep
    /// the cluster from starting or from accepting clients on this machine.
    List<Adjustment> unavailable(RecoveryServer server) {
        List<Adjustment> found = new ArrayList<>();
        kept.forEach((name, value) -> {
            String reason =
                    overrides.containsKey(name) ? null : whyUnavailable(name, value, server);
            if (reason != null) {
                found.add(new Adjustment(name, null, reason));
            }
        });
        return found;
    }

    private @Nullable String whyUnavailable(String name, String value, RecoveryServer server) {
        for (String item :
                Pattern.compile(",")
                        .splitAsStream(value)
                        .map(it -> it.strip().replace("\"", ""))
                        .filter(it -> !it.isEmpty())
                        .toList()) {
            String statement =
                    switch (name) {
                        case "lc_messages" -> "SET lc_messages = " + SqlSession.literal(value);
                        case "session_preload_libraries" -> "LOAD " + SqlSession.literal(item);
                        case "local_preload_libraries" ->
                                "LOAD "
                                        + SqlSession.literal(
                                                item.contains("/")
                                                        ? item
                                                        : "$libdir/plugins/" + item);
                        default -> null;
                    };
            if (statement != null) {
                try (SqlSession session = server.connect()) {
                    session.execute(statement);
                } catch (SqlFailure failure) {
                    return String.valueOf(failure.getMessage());
                }
            } else if (item.startsWith("/")) {
                Path path = Path.of(item);
                boolean isNew = NEW_PATH.matcher(name).matches();
                Path needed = isNew && Files.notExists(path) ? path.getParent() : path;
                boolean isWritten = isNew || name.equals("unix_socket_directories");
                if (needed == null || !(isNew || EXISTING_PATH.matcher(name).matches())) {
                    return null;
                } else if (Files.notExists(needed)) {
                    return needed + " does not exist";
                } else if (!ownerPasses(isWritten ? "-w" : "-r", needed)) {
                    return "the server cannot %s %s"
                            .formatted(isWritten ? "write to" : "read", needed);
                }
            }
        }
        return null;
    }

    /// Runs a check of `test` as the user of the server, because this process may run as root.
    private boolean ownerPasses(String check, Path path) {
        return PathCheck.permits(site.owner(), check, path);
    }

    /// Puts the restored files back, without the original's archive and with the adjusted values.
    Map<String, @Nullable String> giveBack(List<Adjustment> adjustments, Consumer<String> notices)
            throws IOException {
        Path data = site.data();
        Files.move(
                data.resolve(SET_ASIDE),
                data.resolve(ALTER_SYSTEM),
                StandardCopyOption.ATOMIC_MOVE);
        var files =
                new OfflineServer(
                        site.binaries().directory(),
                        data,
                        site.pgBackRest().workDirectory(),
                        site.owner());
        files.resetMainConfiguration();
        Map<String, @Nullable String> changed = new TreeMap<>();
        // The other purposes have not tried the whole configuration, or do not keep it.
        if (site.purpose() == RecoveryPurpose.REBUILD) {
            adjustments.forEach(it -> changed.put(it.name(), it.value()));
            changed.putAll(overrides);
        }
        Map<String, @Nullable String> replaced = new TreeMap<>(changed);
        // This parameter overrides the option -D, so the server would run on the original's data.
        replaced.put("data_directory", null);
        if (site.purpose() != RecoveryPurpose.IN_PLACE) {
            Set<String> unwanted = new TreeSet<>(replaced.keySet());
            unwanted.addAll(List.of("archive_mode", "archive_command", "archive_library"));
            var includes = new IncludedFiles(unwanted, path -> ownerPasses("-r", path));
            includes.resolve(data.resolve(Files.exists(data.resolve(BASE)) ? BASE : MAIN));
            includes.resolve(data.resolve(ALTER_SYSTEM));
            for (Path missing : includes.missing()) {
                notices.accept(
                        "The configuration no longer includes %s, because the server cannot read it on this machine. A backup contains only the files in the data directory."
                                .formatted(missing));
            }
        }
        files.replaceSettings(replaced);
        return changed;
    }
}
