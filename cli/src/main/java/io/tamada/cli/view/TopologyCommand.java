package io.tamada.cli.view;

import io.tamada.command.DcsCommand;
import io.tamada.command.DcsOptions;
import io.tamada.command.FormatOption;
import io.tamada.command.GroupedAs;
import io.tamada.command.MemberRows;
import io.tamada.command.OutputFormat;
import io.tamada.command.WatchOptions;
import io.tamada.config.DcsSettings;
import io.tamada.rest.api.Unaudited;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// Shows the members as a replication tree.
@Unaudited
@GroupedAs(parent = "cluster", name = "topology")
@Command(
        name = "topology",
        description = {
            "Show which member replicates from which.",
            "The formats for programs have the rows of tamada list, in which the tag replicatefrom names the upstream member."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tamada cluster topology"})
public final class TopologyCommand extends DcsCommand {

    @Parameters(
            arity = "0..*",
            paramLabel = "CLUSTER",
            description = "Names of the clusters. Default: scope in the configuration file.")
    private List<String> scopes = new ArrayList<>();

    @Mixin private FormatOption output = new FormatOption();

    @Mixin private WatchOptions watch = new WatchOptions();

    @Override
    public void run(DcsOptions store) throws DcsOptions.CommandException {
        DcsSettings settings = store.settings();
        List<String> wanted = scopes.isEmpty() ? List.of(DcsOptions.scope(null, settings)) : scopes;
        OutputFormat format =
                output.format().isForPeople() ? OutputFormat.TOPOLOGY : output.format();
        do {
            StringBuilder text = new StringBuilder(watch.clear());
            for (DcsOptions.Cluster cluster : DcsOptions.readAll(settings, wanted)) {
                text.append(new MemberRows(cluster).write(format, false));
            }
            print(text.toString());
        } while (watch.again());
    }
}
