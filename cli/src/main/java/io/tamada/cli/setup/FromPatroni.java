package io.tamada.cli.setup;

import io.tamada.command.DcsOptions;
import io.tamada.command.ExitCodes;
import io.tamada.command.NodeFile;
import io.tamada.config.AgentSettings;
import io.tamada.config.DcsSettings;
import io.tamada.config.SettingsReader;
import io.tamada.config.SettingsResult;
import io.tamada.core.fencing.FencingStatus.FencingMode;
import io.tamada.core.member.Member;
import io.tamada.platform.os.UnixUser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Migrates a node from Patroni: copies its configuration file unchanged, and prints the order in
/// which to replace the services.
///
/// @param out receives complete lines, as does `warnings`.
record FromPatroni(Consumer<String> out, Consumer<String> warnings) {

    private static final String DEFAULT_USER = "postgres";

    void run(Path source, NodeService service, boolean force)
            throws IOException, DcsOptions.CommandException {
        if (Files.isDirectory(source)) {
            throw DcsOptions.CommandException.usage(
                    source + ": found a directory, expected Patroni's YAML file");
        }
        PatroniService.HostServices machine = PatroniService.HostServices.local();
        List<UnixUser> users = possibleUsers(source, machine);
        PatroniService patroni =
                PatroniService.of(
                        source,
                        users.stream().map(UnixUser::uid).collect(Collectors.toSet()),
                        machine,
                        warnings);
        SortedMap<String, String> variables =
                PatroniEnvironment.forAgent(
                        patroni,
                        EnvironmentFile.read(service.environment()),
                        users.stream().map(UnixUser::home).toList());
        AgentSettings settings = settings(source, variables);
        write(source, service, force, settings, variables);
        String lost = patroni.lostVariablesWarning();
        if (lost != null) {
            warnings.accept(lost);
        }
        service.installUnit(out);
        UnitSafeguards.install(
                service,
                List.of(
                        settings.postgresql().dataDirectory(),
                        settings.postgresql().configDirectory()),
                out);
        showSwapSequence(source, variables, settings, patroni.unit(), service);
    }

    /// The users that Patroni can run as: the owners of the data and of the file, and the usual
    /// ones.
    private static List<UnixUser> possibleUsers(Path source, PatroniService.HostServices machine)
            throws IOException {
        List<Path> owned = new ArrayList<>(List.of(source, Path.of("/proc/self/stat")));
        if (SettingsReader.read(source, PatroniService.configured(source, machine).variables())
                instanceof SettingsResult.Loaded(var settings, var _)) {
            owned.add(settings.postgresql().dataDirectory());
        }
        List<@Nullable UnixUser> users = new ArrayList<>();
        users.add(UnixUser.byId(0));
        users.add(UnixUser.byName(DEFAULT_USER));
        for (Path path : owned) {
            if (Files.exists(path)) {
                users.add(UnixUser.byId((Integer) Files.getAttribute(path, "unix:uid")));
            }
        }
        return users.stream().filter(Objects::nonNull).toList();
    }

    private AgentSettings settings(Path source, SortedMap<String, String> variables)
            throws DcsOptions.CommandException {
        SettingsResult result = SettingsReader.read(source, variables).strict();
        result.warnings().forEach(warnings);
        return switch (result) {
            case SettingsResult.Loaded(var loaded, var _) -> loaded;
            case SettingsResult.Refused(var errors, var _) ->
                    throw DcsOptions.CommandException.bare(
                            ExitCodes.BAD_CONFIGURATION, String.join("\n", errors));
        };
    }

    /// If the command is repeated after another node has been migrated, the file already has the
    /// right content and is not written again.
    private void write(
            Path source,
            NodeService service,
            boolean force,
            AgentSettings settings,
            SortedMap<String, String> variables)
            throws IOException, DcsOptions.CommandException {
        Path file = service.file();
        byte[] content = Files.readAllBytes(source);
        if (Files.isDirectory(file)) {
            throw DcsOptions.CommandException.usage(
                    file + ": found a directory, expected the name of a file to write");
        }
        boolean isThere = Files.exists(file) && Arrays.equals(content, Files.readAllBytes(file));
        UnixUser user = NodeFile.ownerOf(settings.postgresql().dataDirectory());
        if (!isThere) {
            NodeFile.refuseToReplace(file, force);
            NodeFile.write(file, content, user);
        }
        out.accept(
                "%s %s %s. The configuration is valid, for member %s of cluster %s."
                        .formatted(
                                file,
                                isThere ? "is identical to" : "was written as a copy of",
                                source,
                                settings.name(),
                                settings.scope()));
        if (!variables.isEmpty()) {
            NodeFile.write(service.environment(), EnvironmentFile.text(variables), user);
            out.accept(
                    service.environment()
                            + " contains these variables from Patroni's environment: "
                            + String.join(", ", variables.keySet()));
        }
        service.runAs(user);
        String more = unitSettings(service, settings, user, !variables.isEmpty());
        if (service.unit() != null && !more.isEmpty()) {
            Path place = service.dropIn("patroni", more);
            out.accept(
                    "Wrote %s with the settings that %s takes over from Patroni's service."
                            .formatted(place, service.unit()));
        }
    }

    /// Returns the unit settings that are needed in addition to those of the packaged unit.
    private static String unitSettings(
            NodeService service,
            AgentSettings settings,
            @Nullable UnixUser user,
            boolean hasVariables)
            throws IOException {
        StringBuilder text = new StringBuilder();
        if (hasVariables) {
            text.append("EnvironmentFile=").append(service.environment()).append('\n');
        }
        Path device = Path.of(settings.watchdog().device());
        // Patroni's unit may have prepared the device, and will not do so after the next boot.
        boolean isInUse =
                settings.watchdog().mode() != FencingMode.OFF
                        && user != null
                        && Files.exists(device)
                        && Files.getAttribute(device, "unix:uid").equals(user.uid());
        if (settings.watchdog().mode() == FencingMode.REQUIRED || isInUse) {
            text.append(watchdogSettings(user == null ? DEFAULT_USER : user.name(), device));
        }
        return text.toString();
    }

    /// With the prefix `-`, a failure does not keep the agent from running its server as a standby.
    static String watchdogSettings(String user, Path device) {
        return "ExecStartPre=-+/sbin/modprobe softdog\nExecStartPre=-+/bin/chown %s %s\n"
                .formatted(user, UnitSafeguards.quoted(device));
    }

    private void showSwapSequence(
            Path source,
            SortedMap<String, String> variables,
            AgentSettings settings,
            @Nullable String unit,
            NodeService service)
            throws DcsOptions.CommandException {
        if (!(DcsSettings.read(source, null, variables)
                instanceof DcsSettings.DcsSettingsResult.Loaded(var store))) {
            throw new IllegalStateException("a valid agent configuration must specify the DCS");
        }
        DcsOptions.Cluster cluster = DcsOptions.read(store, settings.scope());
        for (Member member : cluster.view().members()) {
            if (!member.isTamada() && member.version().matches("[0-2]\\..*")) {
                warnings.accept(
                        "%s runs Patroni %s, expected 3.0 or later"
                                .formatted(member.name(), member.version()));
            }
        }
        out.accept("");
        out.accept(
                new SwapOrder(settings.scope(), cluster.view(), settings.name().value())
                        .text(unit, service)
                        .stripTrailing());
    }
}
