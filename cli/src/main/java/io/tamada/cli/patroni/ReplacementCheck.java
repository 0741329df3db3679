package io.tamada.cli.patroni;

import io.tamada.cli.setup.PatroniService;
import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.config.AgentSettings;
import io.tamada.config.SettingsReader;
import io.tamada.config.SettingsResult;
import io.tamada.config.UnsupportedCheck;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Checks that the agent can replace Patroni on this machine. It changes nothing.
final class ReplacementCheck {

    private static final Path CONFIGURATIONS = Path.of("/etc/patroni");

    /// Neither Debian's `dcs.yml` nor a file of `patronictl` has this section.
    private static final Pattern OF_A_MEMBER = Pattern.compile("(?m)^postgresql:");

    private static final String HELPER_NOTICE =
            "the configuration uses %s, which works only while Patroni's package is installed. Before you remove that package, replace it with %s; see \"Other backup tools\" in the manual";

    private ReplacementCheck() {}

    static void run(List<PatroniUnit> units, Consumer<String> warnings)
            throws CommandException, IOException {
        boolean hasFile = false;
        for (PatroniUnit unit : units) {
            // Debian's `patroni.service` names a file that most machines do not have.
            if (unit.isRunning() || Files.exists(unit.file())) {
                hasFile = true;
                check(unit, warnings);
            }
        }
        if (!hasFile) {
            for (Path file : memberFiles()) {
                check(
                        new PatroniUnit(
                                "patroni", List.of("patroni", file.toString()), false, Map.of()),
                        warnings);
            }
        }
    }

    /// Returns the files that a unit which is neither running nor enabled may use later.
    private static List<Path> memberFiles() throws IOException {
        List<Path> files = new ArrayList<>();
        if (Files.isDirectory(CONFIGURATIONS)) {
            try (DirectoryStream<Path> all = Files.newDirectoryStream(CONFIGURATIONS, "*.yml")) {
                for (Path file : all) {
                    if (Files.isRegularFile(file)
                            && OF_A_MEMBER
                                    .matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
                                    .find()) {
                        files.add(file);
                    }
                }
            }
        }
        return files;
    }

    private static void check(PatroniUnit unit, Consumer<String> warnings)
            throws CommandException, IOException {
        SettingsResult read = unit.read().strict();
        read.warnings().forEach(warnings);
        if (read instanceof SettingsResult.Refused(var errors, var _)) {
            throw CommandException.usage(String.join("\n", errors));
        }
        AgentSettings settings = unit.settings();
        Path version = settings.postgresql().dataDirectory().resolve("PG_VERSION");
        String major = Files.exists(version) ? Files.readString(version).strip() : "";
        if (major.matches("[89]\\..*|1[0-2]")) {
            throw CommandException.invalid(version.toString(), major, "PostgreSQL 13 or later");
        }
        String texts = SettingsReader.document(unit.file(), unit.variables()).toString();
        if (unit.isRunning()) {
            ClusterView view = DcsOptions.read(unit.store(), settings.scope()).view();
            String refusal = whyNot(view, settings.name().value());
            if (refusal != null) {
                throw CommandException.usage(unit.name() + ".service: " + refusal);
            }
            texts += view.config() == null ? "" : view.config().json();
        }
        helperNotices(texts).forEach(warnings);
        String lost =
                new PatroniService(unit.name(), unit.isRunning(), new TreeMap<>(unit.variables()))
                        .lostVariablesWarning();
        if (lost != null) {
            warnings.accept(lost);
        }
    }

    /// Returns why the running member cannot be replaced, or null if it can.
    static @Nullable String whyNot(ClusterView view, String name) {
        if (view.member(name) == null || view.config() == null) {
            return "found no member %s of an initialized cluster under version 3 of etcd's API, expected the running one. Tamada needs the section etcd3; if Patroni uses that already, wait until the member has started"
                    .formatted(name);
        }
        List<String> unsupported = UnsupportedCheck.in(view.config().json());
        if (!unsupported.isEmpty()) {
            return String.join("\n", unsupported);
        }
        for (Member member : view.members()) {
            if (!member.isTamada() && member.version().matches("[0-2]\\..*")) {
                return "found Patroni %s on %s, expected 3.0 or later"
                        .formatted(member.version(), member.name());
            }
        }
        return null;
    }

    /// @param configuration the values of the file and of the dynamic configuration.
    static List<String> helperNotices(String configuration) {
        List<String> notices = new ArrayList<>();
        if (configuration.contains("patroni_barman")) {
            notices.add(
                    HELPER_NOTICE.formatted(
                            "patroni_barman",
                            "a script that runs barman recover --remote-ssh-command, or barman config-switch, on the Barman server"));
        }
        if (configuration.contains("patroni_wale_restore")) {
            notices.add(
                    HELPER_NOTICE.formatted(
                            "patroni_wale_restore",
                            "a replica method that runs wal-g backup-fetch, which also reads the backups of WAL-E"));
        }
        return notices;
    }
}
