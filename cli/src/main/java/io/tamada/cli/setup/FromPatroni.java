package io.tamada.cli.setup;

import io.tamada.agent.settings.AgentSettings;
import io.tamada.agent.settings.SettingsReader;
import io.tamada.agent.settings.SettingsResult;
import io.tamada.agent.settings.StoreSettings;
import io.tamada.cli.common.ExitCodes;
import io.tamada.cli.common.StoreOptions;
import io.tamada.core.fencing.FencingStatus.Mode;
import io.tamada.core.member.Member;
import io.tamada.postgres.os.FileFailure;
import io.tamada.postgres.os.UnixUser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Takes a node over from Patroni: its file as it is, and the order in which to swap the services.
final class FromPatroni {

    private static final String USUAL_USER = "postgres";

    private final Consumer<String> out;
    private final Consumer<String> warnings;

    /// @param out gets lines, as `warnings` does.
    FromPatroni(Consumer<String> out, Consumer<String> warnings) {
        this.out = out;
        this.warnings = warnings;
    }

    void run(Path source, NodeService service, boolean force) throws StoreOptions.Failure {
        try {
            take(source, service, force);
        } catch (IOException failure) {
            throw new StoreOptions.Failure(1, FileFailure.text(failure));
        }
    }

    private void take(Path source, NodeService service, boolean force)
            throws IOException, StoreOptions.Failure {
        if (Files.isDirectory(source)) {
            throw new StoreOptions.Failure(
                    ExitCodes.BAD_CONFIGURATION,
                    source + ": found a directory, expected Patroni's YAML file");
        }
        PatroniService patroni = PatroniService.of(source);
        SortedMap<String, String> variables = new TreeMap<>(patroni.variables());
        if (variables.isEmpty()) {
            variables.putAll(EnvironmentFile.read(service.environment()));
        }
        AgentSettings settings = settings(source, variables);
        write(source, service, force, settings, patroni.unit(), variables);
        service.installUnit(out);
        showOrder(source, variables, settings, patroni.unit(), service);
    }

    private AgentSettings settings(Path source, SortedMap<String, String> variables)
            throws StoreOptions.Failure {
        SettingsResult result = SettingsReader.read(source, variables);
        result.warnings().forEach(warnings);
        return switch (result) {
            case SettingsResult.Loaded(var loaded, var _) -> loaded;
            case SettingsResult.Refused(var errors, var _) ->
                    throw StoreOptions.Failure.bare(
                            ExitCodes.BAD_CONFIGURATION, String.join("\n", errors));
        };
    }

    /// A second look, when another node has been swapped, finds the file as it has written it.
    private void write(
            Path source,
            NodeService service,
            boolean force,
            AgentSettings settings,
            String unit,
            SortedMap<String, String> variables)
            throws IOException, StoreOptions.Failure {
        Path file = service.file();
        byte[] content = Files.readAllBytes(source);
        if (Files.isDirectory(file)) {
            throw new StoreOptions.Failure(
                    ExitCodes.BAD_CONFIGURATION,
                    file + ": found a directory, expected the name of a file to write");
        }
        boolean isThere = Files.exists(file) && Arrays.equals(content, Files.readAllBytes(file));
        UnixUser user = NodeFile.ownerOf(settings.postgresql().dataDirectory());
        if (!isThere) {
            NodeFile.refuseToReplace(file, force);
            NodeFile.write(file, content, user);
        }
        out.accept(
                "%s: %s %s, valid, member %s of %s"
                        .formatted(
                                file,
                                isThere ? "the same as" : "a copy of",
                                source,
                                settings.name(),
                                settings.scope()));
        if (!variables.isEmpty()) {
            NodeFile.write(service.environment(), EnvironmentFile.text(variables), user);
            out.accept(
                    service.environment()
                            + ": what the environment of "
                            + unit
                            + " sets, "
                            + String.join(", ", variables.keySet()));
        }
        service.runAs(user);
        String more = unitSettings(service, settings, user, !variables.isEmpty());
        if (service.unit() != null && !more.isEmpty()) {
            Path place = service.dropIn("patroni", more);
            out.accept(place + ": the same for " + service.unit());
        }
    }

    /// What the unit of the package does not say already.
    private static String unitSettings(
            NodeService service,
            AgentSettings settings,
            @Nullable UnixUser user,
            boolean hasVariables) {
        StringBuilder text = new StringBuilder();
        if (hasVariables) {
            text.append("EnvironmentFile=").append(service.environment()).append('\n');
        }
        String name = user == null ? USUAL_USER : user.name();
        if (settings.watchdog().mode() == Mode.REQUIRED) {
            text.append(
                    "ExecStartPre=+/bin/chown %s %s%n"
                            .formatted(name, settings.watchdog().device()));
        }
        return text.toString();
    }

    private void showOrder(
            Path source,
            SortedMap<String, String> variables,
            AgentSettings settings,
            String unit,
            NodeService service)
            throws StoreOptions.Failure {
        if (!(StoreSettings.read(source, null, variables)
                instanceof StoreSettings.Result.Loaded(var store))) {
            throw new IllegalStateException("an agent's file names its store");
        }
        StoreOptions.Cluster cluster = StoreOptions.read(store, settings.scope());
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
