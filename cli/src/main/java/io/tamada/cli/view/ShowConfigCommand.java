package io.tamada.cli.view;

import io.tamada.command.ClusterArgument;
import io.tamada.command.DcsCommand;
import io.tamada.command.DcsOptions;
import io.tamada.command.GroupedAs;
import io.tamada.command.OutputFormat;
import io.tamada.config.DcsSettings;
import io.tamada.config.YamlText;
import io.tamada.core.cluster.ConfigChange;
import io.tamada.core.port.ControlStore.StoredConfig;
import io.tamada.dcs.codec.ConfigHistory;
import io.tamada.platform.json.Json;
import io.tamada.rest.api.Unaudited;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.core.JacksonException;

/// Shows the dynamic configuration or the history of its changes.
@Unaudited
@GroupedAs(parent = "config", name = "show")
@Command(
        name = "show-config",
        description = "Show the dynamic configuration or its recent changes.",
        footerHeading = "%nExamples:%n",
        footer = {"  tamada config show", "  tamada config show --history"})
public final class ShowConfigCommand extends DcsCommand {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    @Mixin private ClusterArgument clusterArgument = new ClusterArgument();

    @Option(
            names = {"--history"},
            description =
                    "Show the recent changes, with their time and author, instead of the configuration.")
    private boolean history;

    @Option(
            names = {"-f", "--format"},
            paramLabel = "FORMAT",
            converter = OutputFormat.FormatConverter.class,
            completionCandidates = OutputFormat.FormatCandidates.class,
            description =
                    "Output format: pretty, json or yaml, and with --history also tsv. Default: pretty.")
    private @Nullable OutputFormat format;

    @Override
    public void run(DcsOptions store) throws DcsOptions.CommandException {
        DcsSettings settings = store.settings();
        String name = DcsOptions.scope(clusterArgument.name, settings);
        if (history) {
            showHistory(settings, DcsOptions.existingScope(name, settings));
            return;
        }
        if (format == OutputFormat.TSV) {
            throw DcsOptions.CommandException.usage("--format tsv can be used only with --history");
        }
        StoredConfig config = DcsOptions.read(settings, name).seen().config();
        if (config == null) {
            throw new DcsOptions.CommandException(
                    1,
                    "cluster "
                            + name
                            + " has no configuration in etcd; check the name of the cluster");
        }
        try {
            Object tree = Json.MAPPER.readValue(config.json(), Object.class);
            print(
                    format == OutputFormat.JSON
                            ? OutputFormat.json(tree) + "\n"
                            : YamlText.block(tree));
        } catch (JacksonException malformed) {
            throw new DcsOptions.CommandException(
                    1,
                    "the config key in etcd does not contain valid JSON: "
                            + malformed.getOriginalMessage());
        }
    }

    private void showHistory(DcsSettings settings, String name) throws DcsOptions.CommandException {
        ConfigHistory known =
                DcsOptions.query(
                                settings,
                                name,
                                control -> Optional.ofNullable(control.configHistory(TIMEOUT)))
                        .orElseThrow(
                                () -> new DcsOptions.CommandException(1, "etcd is unreachable"));
        OutputFormat form = format == null ? OutputFormat.PRETTY : format;
        List<List<Object>> rows = new ArrayList<>();
        for (ConfigChange change : known.changes()) {
            rows.add(
                    List.of(
                            change.at(),
                            change.by(),
                            change.how(),
                            String.join(form.isForPeople() ? "\n" : "; ", lines(change))));
        }
        print(form.write("", List.of("Time", "By", "How", "Change"), Set.of(), rows, true));
    }

    /// Returns one line for each changed setting.
    static List<String> lines(ConfigChange change) {
        List<String> lines = new ArrayList<>();
        for (ConfigChange.ChangedSetting setting : change.settings()) {
            if (setting.from() == null && setting.to() == null) {
                lines.add(setting.path().isEmpty() ? "unknown change" : setting.path());
            } else {
                lines.add(
                        setting.path()
                                + ": "
                                + (setting.from() == null ? "none" : setting.from())
                                + " -> "
                                + (setting.to() == null ? "none" : setting.to()));
            }
        }
        return lines.isEmpty() ? List.of("a secret setting, which is not shown") : lines;
    }
}
